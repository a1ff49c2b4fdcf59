/** Payloads and other bytes of records, for people and for scripts. */
import { Buffer } from "node:buffer";
import type { OutputFormat } from "../flags.ts";
import { escapeControlCharacters } from "../output/format.ts";

/** The reviver's third argument, and what it allows, are too new for the types. */
type Reviver = (key: string, value: unknown, context: { readonly source?: string }) => unknown;
const json = JSON as unknown as {
  parse(text: string, reviver: Reviver): unknown;
  rawJSON(text: string): unknown;
};

/** One line of text. Bytes that are not text are shown in base64. */
export function formatBytes(bytes: Uint8Array, maxLength = Infinity): string {
  const text = toText(bytes);
  const line = text === undefined
    ? `base64 ${Buffer.from(bytes).toString("base64")}`
    : escapeControlCharacters(text.trimEnd());
  return line.length <= maxLength ? line : `${line.slice(0, maxLength)}…`;
}

/** Members for output as data: `name` with text, or `name_base64`. */
export function bytesData(name: string, bytes: Uint8Array): Record<string, string> {
  if (bytes.length === 0) return {};
  const text = toText(bytes);
  return text === undefined ? base64Data(name, bytes) : { [name]: text };
}

/** `payload` with JSON, or `payload_base64`. */
export function payloadData(payload: Uint8Array, output: OutputFormat): Record<string, unknown> {
  const text = toText(payload);
  if (text === undefined) return base64Data("payload", payload);
  try {
    return { payload: parseJson(text, output) };
  } catch {
    return base64Data("payload", payload);
  }
}

/** As `JSON.parse`, but numbers keep all their digits. Throws SyntaxError. */
export function parseJson(text: string, output: OutputFormat = "json"): unknown {
  return json.parse(text, (_key, value, { source = "" }) => {
    if (typeof value !== "number" || String(value) === source) return value;
    return output === "yaml" ? source : json.rawJSON(source);
  });
}

function base64Data(name: string, bytes: Uint8Array): Record<string, string> {
  return { [`${name}_base64`]: Buffer.from(bytes).toString("base64") };
}

function toText(bytes: Uint8Array): string | undefined {
  try {
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return undefined;
  }
}
