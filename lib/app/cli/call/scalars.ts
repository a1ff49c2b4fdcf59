/** Values of a request. protobufjs alone would wrap integers around, and skip parts of bad base64. */
import { Buffer } from "node:buffer";

export type Reading = { readonly value: unknown } | { readonly expected: string };

export const TIME_EXAMPLES: Readonly<Record<string, string>> = {
  "google.protobuf.Timestamp": "2026-01-31T12:00:00Z",
  "google.protobuf.Duration": "10s",
};

export function readScalar(type: string, value: unknown): Reading {
  switch (type) {
    case "string":
      return typeof value === "string" ? { value } : { expected: "a string" };
    case "bool":
      return typeof value === "boolean" ? { value } : { expected: "a bool" };
    case "bytes":
      return readBytes(value);
    case "float":
    case "double": {
      const isNumber = typeof value === "number" || typeof value === "bigint";
      return isNumber ? { value: Number(value) } : { expected: "a number" };
    }
    default:
      return readInteger(type, value);
  }
}

function readBytes(value: unknown): Reading {
  const text = String(value).replaceAll(/[\r\n]/g, "").replaceAll("+", "-").replaceAll("/", "_");
  const bytes = Buffer.from(text, "base64url");
  const isExact = typeof value === "string" &&
    bytes.toString("base64url") === text.replace(/==?$/, "");
  return isExact ? { value: bytes } : { expected: "bytes in base64" };
}

/** Integers can be strings, as in responses. */
function readInteger(type: string, value: unknown): Reading {
  const count = type.endsWith("64") ? 2n ** 64n : 2n ** 32n;
  const min = /^(uint|fixed)/.test(type) ? 0n : -count / 2n;
  const max = min + count - 1n;
  const isExact = Number.isSafeInteger(value) || typeof value === "bigint" ||
    typeof value === "string";
  const text = String(value);
  const isValid = isExact && /^-?\d+$/.test(text) && BigInt(text) >= min && BigInt(text) <= max;
  return isValid ? { value: text } : { expected: `an integer from ${min} to ${max}` };
}

/** Reads the string of a timestamp or a duration; undefined for other types. */
export function readTime(type: string, text: string): Reading | undefined {
  const example = TIME_EXAMPLES[type];
  if (example === undefined) return undefined;
  const [, fraction = ""] = /\.(\d{1,9})(?!\d)/.exec(text) ?? [];
  const whole = fraction === "" ? text : text.replace(`.${fraction}`, "");
  const seconds = type.endsWith("Duration")
    ? Number(/^(\d{1,12})s$/.exec(whole)?.[1])
    : toSeconds(whole);
  if (Number.isNaN(seconds)) return { expected: `a string such as "${example}"` };
  return { value: { seconds, nanos: Number(fraction.padEnd(9, "0")) } };
}

function toSeconds(time: string): number {
  const [, day] = /^(\d{4}-\d\d-\d\d)T\d\d:\d\d:\d\d(Z|[+-]\d\d:\d\d)$/.exec(time) ?? [];
  // Date reads February 30 as a day in March.
  return day !== undefined && new Date(day).toJSON()?.startsWith(day)
    ? Date.parse(time) / 1_000
    : NaN;
}
