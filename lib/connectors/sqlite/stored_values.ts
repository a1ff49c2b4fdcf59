/** Reads values as SQLite stores them, which the driver alone does not. */
import { Buffer, isUtf8 } from "node:buffer";
import type { DatabaseSync } from "node:sqlite";
import { STEP_LIMITS } from "../../base/mod.ts";
import { PermanentError } from "../../steps/step.ts";

/** Text that is not valid in the encoding of the database is bytes. */
export type Stored = null | bigint | number | string | Uint8Array;

/** The size of a value that is too large for a record. The value is not read, since it may not fit a string. */
export type Oversized = { readonly bytes: number };

/** Starts a text that is in hex. The driver cuts text at a null character, and replaces invalid bytes. */
const IN_HEX = "\x01";
/** The prefix of a result that has only the size of an oversized value. */
const OVERSIZED = "\x01\x02";
const COPY = "temp.conveyor_copy";

/** The rows of a `select` with `count` columns, in its order. It runs once, unless it fails. */
export function* readRows(
  database: DatabaseSync,
  select: string,
  count: number,
): Generator<(Stored | Oversized)[]> {
  const names = Array.from({ length: count }, (_, i) => `c${i}`);
  if (!lacksCollation(database, select)) return yield* readExactly(database, select, names);
  database.exec(`create table ${COPY} (${names})`);
  database.prepare(`insert into ${COPY} ${select}`).run();
  yield* readExactly(database, `select * from ${COPY}`, names);
  database.exec(`drop table ${COPY}`);
}

/** A subquery needs the collations of its columns, such as `LOCALIZED` of Android. An insert does not. */
function lacksCollation(database: DatabaseSync, select: string): boolean {
  try {
    database.prepare(`select * from (${select}) limit -1 offset 0`);
    return false;
  } catch (error) {
    return (error as Error).message.includes("no such collation sequence");
  }
}

function* readExactly(
  database: DatabaseSync,
  select: string,
  names: readonly string[],
): Generator<(Stored | Oversized)[]> {
  // `offset` keeps SQLite from computing a value once for each of its uses.
  const rows = `with conveyor_rows (${names}) as (select * from (${select}) limit -1 offset 0)`;
  // The driver takes an error for the end of the rows. So a last row proves that there was none.
  const last = names.map((_, i) => i === 0 ? "char(1, 1)" : "null");
  const sql = `${rows} select ${names.map(exactly)} from conveyor_rows union all select ${last}`;
  const statement = database.prepare(sql);
  statement.setReadBigInts(true);
  statement.setReturnArrays(true);
  const decode = decoderOf(database);
  for (const row of statement.iterate() as Iterable<unknown> as Iterable<(Stored | Oversized)[]>) {
    if (row[0] === IN_HEX + IN_HEX) return;
    for (let i = 0; i < names.length; i++) {
      const value = row[i];
      if (typeof value !== "string" || value[0] !== IN_HEX) continue;
      row[i] = value.startsWith(OVERSIZED)
        ? { bytes: Number(value.slice(OVERSIZED.length)) }
        : decode(Buffer.from(value.slice(1), "hex"));
    }
    yield row;
  }
  // This throws the error.
  database.prepare(`${rows} select ${names.map((it) => `count(${it})`)} from conveyor_rows`).get();
  throw new PermanentError("SQLite has ended the rows early; run the job again");
}

function exactly(name: string): string {
  const isOdd = `length(${name}) <> octet_length(${name}) or ${name} glob '*[^\x02-\x7f]*'`;
  // Text in UTF-16 can have twice the bytes that a record needs for it.
  return `case when octet_length(${name}) > ${
    2 * STEP_LIMITS.sourceRecordBytes
  } then char(1, 2) || octet_length(${name})
    when typeof(${name}) = 'text' and (${isOdd})
    then char(1) || hex(cast(${name} as blob)) else ${name} end`;
}

function decoderOf(database: DatabaseSync): (bytes: Buffer) => Stored {
  const encoding = database.prepare("pragma encoding").get()?.encoding;
  if (encoding === "UTF-8") return (bytes) => isUtf8(bytes) ? bytes.toString() : bytes;
  const decoder = new TextDecoder(String(encoding), { fatal: true, ignoreBOM: true });
  return (bytes) => {
    try {
      return decoder.decode(bytes);
    } catch {
      return bytes;
    }
  };
}
