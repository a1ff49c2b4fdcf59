import { formatValue } from "../../config/mod.ts";
import { RecordError } from "../record.ts";

const BOOLEANS: Readonly<Record<string, string>> = {
  true: "true",
  yes: "true",
  "1": "true",
  false: "false",
  no: "false",
  "0": "false",
};

export function parseJson(text: string): string {
  try {
    JSON.parse(text);
    return text;
  } catch {
    throw notA("JSON", text);
  }
}

/** All digits are kept; only zeros and a plus at the beginning are not allowed in JSON. */
export function parseNumber(text: string): string {
  const [, sign, digits] = /^\s*([+-]?)0*(\d+(?:\.\d+)?(?:[eE][+-]?\d+)?)\s*$/.exec(text) ?? [];
  if (digits === undefined) throw notA("a number", text);
  return sign === "-" ? `-${digits}` : digits;
}

export function parseBoolean(text: string): string {
  const value = BOOLEANS[text.trim().toLowerCase()];
  if (typeof value !== "string") throw notA("true or false", text);
  return value;
}

export function notA(type: string, text: string): RecordError {
  return new RecordError(`${formatValue(text)} is not ${type}`);
}
