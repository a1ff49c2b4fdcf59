/** What the catalog says about a cursor. The values of a cursor are SQL literals, which keep their types. */
import type { DatabaseSync } from "node:sqlite";
import { crc32 } from "node:zlib";
import type { Reading } from "../../databases/tables/snapshot.ts";
import type { Cursor } from "../../databases/tables/cursor.ts";
import { waitUntilEnded } from "../../databases/tables/open_transactions.ts";
import type { Facts } from "../../databases/tables/snapshot.ts";
import { PermanentError } from "../../steps/step.ts";
import type { ReadOnlyFile } from "./read_only_file.ts";
import type { SourceTable } from "./source_tables.ts";

export function factsOf({ name, select, isLimited }: SourceTable): Facts {
  return {
    name: `main.${name?.name ?? `query ${crc32(select).toString(16)}`}`,
    oid: name?.name ?? null,
    files: [null, null],
    isStandby: false,
    isLimited,
    isRandom: false,
    lacksIndex: false,
    sequence: null,
  };
}

export function isPlainRowId(
  database: DatabaseSync,
  { name, key, columns }: SourceTable,
  column: string,
): boolean {
  const isInteger = columns.some((it) => it.name === column && it.type === "integer");
  if (name === undefined || key.length !== 1 || key[0] !== column || !isInteger) return false;
  return database.prepare(
    "select 1 from sqlite_schema where name = ? and sql like '%autoincrement%'",
  )
    .get(name.name) === undefined;
}

/** SQLite has one writer at a time, so only a row with the same first column can still arrive before the newest. */
export function waitForWriter(
  file: ReadOnlyFile,
  { context, signal }: Reading,
  limitMs: number,
): Promise<string | undefined> {
  const writer = { id: "", name: "the transaction that writes to the file" };
  const list = () => Promise.resolve(file.hasWriter() ? [writer] : []);
  return waitUntilEnded({ product: "SQLite", step: "sqlite" }, [list], context, signal, limitMs);
}

export function compareCursor(
  columns: readonly string[],
  operator: ">" | ">=" | "<=",
  cursor: Cursor,
): string {
  if (!cursor.every(isLiteral)) {
    throw new PermanentError("the position is not one of SQLite; run with --from-start");
  }
  return `(${columns.slice(0, cursor.length)}) ${operator} (${cursor})`;
}

export function literalOf(value: unknown): string {
  if (value instanceof Uint8Array) return `X'${value.toHex()}'`;
  return typeof value === "string" ? `'${value.replaceAll("'", "''")}'` : String(value);
}

/** Whether the text is a number, string or blob as `quote` writes it. */
function isLiteral(text: string): boolean {
  return /^(-?\d[\d.e+-]*|X?'([^']|'')*')$/.test(text);
}
