/** Unwraps the change events of Debezium into records as `postgres_changes` makes them. */
import { Buffer } from "node:buffer";
import { parseJson } from "../../../model/expressions/mod.ts";
import {
  type FieldType,
  itemsOf,
  JsonObject,
  RecordError,
  stringOf,
} from "../../../model/record/mod.ts";
import { valuePrinter } from "../../../formats/schemas/values.ts";
import { connectPayload } from "./connect_json.ts";
import type { Decoded } from "./message_decoder.ts";

export type Change = Decoded & {
  readonly metadata: ReadonlyMap<string, string>;
  /** The columns whose values Debezium has not sent. */
  readonly absent: readonly string[];
};

const OPERATIONS: ReadonlyMap<string | undefined, string> = new Map(
  Object.entries({ r: "read", c: "insert", u: "update", d: "delete", t: "truncate" })
    .map(([letter, name]) => [`"${letter}"`, name]),
);

/** In place of a large value that has not changed: as a string, bytes or UUID, and in a list or map. */
const PLACEHOLDER = "__debezium_unavailable_value";
const AS_MAP = `{"${PLACEHOLDER}":"${PLACEHOLDER}"}`;
const PLACEHOLDERS: ReadonlySet<string> = new Set([
  ...[PLACEHOLDER, Buffer.from(PLACEHOLDER).toString("base64")]
    .flatMap((text) => [`"${text}"`, `["${text}"]`]),
  '["b68a35a7-17ad-35b3-af2a-ae46edb4545a"]',
  ...[AS_MAP, JSON.stringify(AS_MAP)],
]);
/** A list of numbers or times has one item for each byte. */
const AS_COUNTS = [...Buffer.from(PLACEHOLDER)];

/** For a message that no registry has decoded. Undefined if it is not JSON. */
export function plainJson(bytes: Uint8Array): Decoded | undefined {
  const json = Buffer.from(bytes).toString().trim();
  return parseJson(json) === undefined ? undefined : connectPayload(json);
}

/** `keyJson`: that of the message. Throws RecordError. */
export function unwrap({ json, type }: Decoded, keyJson: string | undefined): Change {
  const envelope = JsonObject.parse(json);
  const op = OPERATIONS.get(envelope?.get("op"));
  if (envelope === undefined || op === undefined) {
    throw new RecordError("the value is no change of Debezium: its op is not r, c, u, d or t");
  }
  const source = JsonObject.parse(envelope.get("source") ?? "");
  const textOf = (name: string): string | undefined => {
    const value = source?.get(name);
    return value?.[0] === '"' ? stringOf(value) : undefined;
  };
  const ms = Number(source?.get("ts_ms"));
  const entries = {
    op,
    schema: textOf("schema") ?? textOf("db"),
    table: textOf("table"),
    commit_time: op !== "read" && ms > 0 && ms < 8e15 ? new Date(ms).toISOString() : undefined,
  };
  const metadata = new Map(Object.entries(entries).flatMap(([k, v]) => v ? [[k, v] as const] : []));
  if (op === "truncate") return { json: "{}", type: undefined, metadata, absent: [] };
  const name = op === "delete" ? "before" : "after";
  const row = JsonObject.parse(envelope.get(name) ?? "") ??
    (op === "delete" ? JsonObject.parse(keyJson ?? "") : undefined);
  if (row === undefined) throw new RecordError(`the ${op} of Debezium has no object in ${name}`);
  const rowType = fieldIn(type, name);
  const absent: string[] = [];
  const kept = row.names.flatMap((column, i) => {
    const prefix = row.prefixes[i] as string;
    const value = row.values[i] as string;
    if (!isPlaceholder(value, column, rowType)) return prefix + value;
    // With `replica identity full`, the old row has it.
    const old = JsonObject.parse(envelope.get("before") ?? "")?.get(column) ?? "null";
    if (old !== "null" && !isPlaceholder(old, column, rowType)) return prefix + old;
    absent.push(column);
    return [];
  });
  if (op === "update" && absent.length > 0) metadata.set("unchanged", JSON.stringify(absent));
  return { json: `{${kept.join()}}`, type: rowType, metadata, absent };
}

function isPlaceholder(json: string, name: string, row: FieldType | undefined): boolean {
  if (PLACEHOLDERS.has(json)) return true;
  const items = json[0] === "[" && json.length < 64 * AS_COUNTS.length ? itemsOf(json) : undefined;
  if (items?.length !== AS_COUNTS.length) return false;
  const list = fieldIn(row, name);
  const type = list?.kind === "list" ? list.items : undefined;
  const isTime = type?.kind === "date" || type?.kind === "time" || type?.kind === "timestamp";
  return AS_COUNTS.every((count, i) => {
    const text = items[i]?.text;
    return Number(text) === count || (isTime && text === valuePrinter(type)(count));
  });
}

function fieldIn(type: FieldType | undefined, name: string): FieldType | undefined {
  return type?.kind === "object" ? type.fields.find((it) => it.name === name)?.type : undefined;
}
