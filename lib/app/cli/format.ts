/** Formats protobuf messages and values for output. */
import type { Timestamp__Output } from "../../../proto/gen/google/protobuf/Timestamp.ts";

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

/** For example `2026-01-31T12:00:00.5Z`; "" without a time. */
export function formatTime(time: Timestamp__Output | null | undefined): string {
  if (!time) return "";
  const date = new Date(Number(time.seconds) * 1_000);
  if (Number.isNaN(date.getTime())) return `${time.seconds} s`;
  const fraction = String(time.nanos).padStart(9, "0").replace(/0+$/, "");
  return date.toISOString().replace(".000Z", fraction === "" ? "Z" : `.${fraction}Z`);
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

/** Returns "1 record" or "2 records". */
export function formatCount(count: number | string, noun: string): string {
  return `${count} ${noun}${Number(count) === 1 ? "" : "s"}`;
}

/** Prevents user input from controlling the terminal. */
export function escapeControlCharacters(text: string): string {
  return text.replace(/\p{C}/gu, (character) => {
    return `\\u{${(character.codePointAt(0) ?? 0).toString(16)}}`;
  });
}
