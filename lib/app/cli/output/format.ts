/** Formats protobuf messages and values for output. */
import type { Timestamp__Output } from "../../../../proto/gen/google/protobuf/Timestamp.ts";
import { formatTime } from "../../../api/table/mod.ts";

export { formatCount, formatTime } from "../../../api/table/mod.ts";

/** Converts a message for JSON and YAML: times in RFC 3339, without the discriminators of oneofs. */
export function toPlainData(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(toPlainData);
  if (typeof value !== "object" || value === null) return value;
  if (isTimestamp(value)) return formatTime(value);
  const members = Object.entries(value).filter(([, item]) => !isOneofDiscriminator(value, item));
  const isNested = ([, item]: [string, unknown]) => typeof item === "object" && item !== null;
  // Scalars such as ids first: the library starts with lists.
  const entries = [...members.filter((member) => !isNested(member)), ...members.filter(isNested)];
  return Object.fromEntries(entries.map(([key, item]) => [key, toPlainData(item)]));
}

function isTimestamp(value: object): value is Timestamp__Output {
  const keys = Object.keys(value);
  return keys.length === 2 && "seconds" in value && "nanos" in value &&
    typeof value.seconds === "string" && typeof value.nanos === "number";
}

/** Conditions have the only oneof in the output: `condition: "expression"` next to `expression`. */
function isOneofDiscriminator(message: object, item: unknown): boolean {
  return "condition" in message && message.condition === item && typeof item === "string" &&
    Object.hasOwn(message, item);
}

/** Formats `SERVICE_TYPE_SINK` as `sink`. */
export function formatEnum(name: string, prefix: string): string {
  return name.replace(prefix, "").toLowerCase().replaceAll("_", " ");
}

/** For example `[::1]:7001 (TLS)`; "" without an endpoint. */
export function formatEndpoint(
  endpoint: { readonly host: string; readonly port: number; readonly use_tls: boolean } | null,
): string {
  if (endpoint === null) return "";
  const host = endpoint.host.includes(":") ? `[${endpoint.host}]` : endpoint.host;
  return `${host}:${endpoint.port}${endpoint.use_tls ? " (TLS)" : ""}`;
}

/** Prevents user input from controlling the terminal. */
export function escapeControlCharacters(text: string): string {
  return text.replace(/\p{C}/gu, (character) => {
    return `\\u{${(character.codePointAt(0) ?? 0).toString(16)}}`;
  });
}

/** `JSON.stringify` leaves some characters as they are that control a terminal. */
export function formatJson(data: unknown, indent?: number): string {
  return escapeForTerminal(JSON.stringify(data, null, indent));
}

/** Keeps line feeds and tabs. The escapes are those of strings in JSON. */
export function escapeForTerminal(text: string): string {
  return text.replace(/(?![\n\t])[\p{Cc}\p{Bidi_Control}]/gu, (character) => {
    return `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
  });
}
