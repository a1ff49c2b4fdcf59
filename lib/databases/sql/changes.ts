/** What `deletes` adds to a SQL sink: keys that come from the table, and rows that are to be deleted. */
import { isUtf8 } from "node:buffer";
import { JsonObject, quoteString } from "../../model/record/mod.ts";
import { adviceOf } from "../../steps/advice.ts";
import { DecisionError, PermanentError, type SinkContext } from "../../steps/step.ts";
import { WriteError } from "../../steps/write_records.ts";
import { isPartial, isSame, missingKey, type Row } from "./rows.ts";
import type { Column, TableShape } from "./table_shape.ts";

const DECODER = new TextDecoder();

/** Refuses deletes, since the options do not say whether the sink applies them or is an archive. Throws DecisionError. */
export function refuseDeletes(
  rows: readonly (Row | undefined)[],
  { mode, takesDeadLetters }: SinkContext,
): void {
  const first = rows.find((it) => it !== undefined);
  // Reading the metadata of each row would slow down plain loads.
  if (takesDeadLetters || first?.record.change.op === undefined) return;
  const found = rows.find((it) => it?.record.change.op === "delete");
  if (found === undefined) return;
  throw new DecisionError(
    `a record deletes a row of table ${found.table}; ${
      adviceOf(mode).setInSink("deletes", "true")
    } to ` +
      "apply it, or false to keep deleted rows",
  );
}

/** For `deletes`: the row with the key of its table. One that is to be deleted keeps only the fields that find it. */
export function withKey(row: Row, shape: TableShape<Column>): Row {
  const { key } = shape;
  if (row.op === "truncate" || row.key !== undefined) return row;
  if (key.length === 0) {
    if (row.record.key.length === 0) return row;
    throw new PermanentError(
      `table ${row.table} has no primary key, but its records have keys; add one, or set key`,
    );
  }
  let values = valuesOf(row.object, shape);
  if (row.op === "delete" && values.includes("null")) values = valuesOfKey(row.record.key, shape);
  const missing = key[values.indexOf("null")];
  if (missing !== undefined) throw new WriteError(missingKey(missing), "record");
  if (row.op === "upsert") return row.withKey(values.join());
  const json = `{${key.map((name, i) => `${quoteString(name)}:${values[i]}`).join()}}`;
  return row.withKey(values.join(), JsonObject.parse(json));
}

function valuesOf(object: JsonObject, shape: TableShape<Column>): string[] {
  return shape.key.map((name) =>
    object.get(name) ??
      object.get(object.names.find((it) => shape.find(it) === shape.find(name)) ?? name) ?? "null"
  );
}

function valuesOfKey(recordKey: Uint8Array, shape: TableShape<Column>): string[] {
  const text = isUtf8(recordKey) ? DECODER.decode(recordKey) : "";
  const object = JsonObject.parse(text);
  if (object !== undefined) return valuesOf(object, shape);
  if (text === "" || shape.key.length > 1) return shape.key.map(() => "null");
  return [/^"([^"\\]|\\.)*"$/.test(text) ? text : quoteString(text)];
}

/** The primary key of a table that is created for `rows`. */
export function keyForNewTable(rows: readonly Row[]): readonly string[] {
  const row = rows.find(({ op }) => op === "upsert");
  if (row === undefined || row.record.key.length === 0) return [];
  const names = JsonObject.parse(DECODER.decode(row.record.key))?.names ?? [];
  if (names.length > 0 && names.every((name) => row.names.includes(name))) return names;
  throw new PermanentError(
    `the key of a record names no fields for the primary key of table ${row.table}; create the ` +
      "table, or set key",
  );
}

/** Splits rows where their table or operation changes. */
export function splitByOperation(rows: readonly Row[]): (readonly [Row, ...Row[]])[] {
  const parts: [Row, ...Row[]][] = [];
  for (const row of rows) {
    const part = parts.at(-1);
    if (part?.[0].op === row.op && part[0].table === row.table) part.push(row);
    else parts.push([row]);
  }
  return parts;
}

/** The changes of one table without those that later ones replace; deletes come before upserts. */
export function netChanges(rows: readonly Row[]): Row[] {
  const start = rows.findLastIndex(({ op }) => op === "truncate");
  const deletes: Row[] = rows.slice(Math.max(0, start), start + 1);
  const upserts: Row[] = [];
  /** The next change of each key. */
  const later = new Map<string | undefined, Row>();
  for (let i = rows.length - 1; i > start; i--) {
    const row = rows[i] as Row;
    const next = later.get(row.key);
    if (
      next?.op === "delete" ||
      (next && row.op === "upsert" && !isPartial(next) && isSame(next.names, row.names))
    ) {
      continue;
    }
    later.set(row.key, row);
    (row.op === "delete" ? deletes : upserts).push(row);
  }
  return [...deletes, ...upserts.reverse()];
}
