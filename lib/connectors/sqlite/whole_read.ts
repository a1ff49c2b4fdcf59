/**
 * Reads all rows into a temporary file, in one transaction. The types depend on all values, and a lock
 * that waited for the sink would stop the writers of the database, the sink among them.
 */
import type { DatabaseSync } from "node:sqlite";
import { Buffer } from "node:buffer";
import { STEP_LIMITS } from "../../base/mod.ts";
import type { Field, FieldType } from "../../model/record/mod.ts";
import type { Run, Tuple } from "../../steps/database/changes/ports.ts";
import { RowFormat } from "../../steps/database/changes/row_format.ts";
import type { WholeOptions } from "../../steps/database/whole/options.ts";
import type { WholeTable } from "../../steps/database/whole/read_whole.ts";
import { Slices } from "../../steps/in_slices.ts";
import { Spool } from "../../steps/objects/spool.ts";
import { PermanentError } from "../../steps/step.ts";
import { ColumnProfile } from "./column_profile.ts";
import { beginReading, isFile, openReadOnly } from "./read_only_file.ts";
import { findTables, type SourceTable } from "./source_tables.ts";
import { type Oversized, readRows, type Stored } from "./stored_values.ts";
import { inNotationOf } from "./time_notation.ts";

/** The text of a value, or its bytes in hex. */
type Spooled = null | string | readonly [hex: string] | Oversized;

const PART_BYTES = 256 * 1_024;
const NEWLINE = 0x0a;

export async function openWhole(
  options: WholeOptions & { readonly path: string },
  run: Run,
  cleanUp: AsyncDisposableStack,
): Promise<WholeTable[]> {
  const spool = new Spool<SourceTable>(run.context.spoolDir);
  cleanUp.defer(() => spool.close());
  const path = await run.context.files.resolve(options.path, "database");
  if (!isFile(path)) throw new PermanentError(`there is no file ${options.path}`);
  using file = await openReadOnly(path);
  const { database } = file;
  await beginReading(database, run.context, run.signal);
  const tables: WholeTable[] = [];
  const slices = new Slices(run.context);
  for (const table of findTables(database, options, run.context.status)) {
    const profiles = await spoolRows(database, table, spool, slices, run.signal);
    tables.push(toWholeTable(table, profiles, spool, run));
  }
  file.checkUnchanged();
  return tables;
}

async function spoolRows(
  database: DatabaseSync,
  table: SourceTable,
  spool: Spool<SourceTable>,
  slices: Slices,
  signal: AbortSignal,
): Promise<ColumnProfile[]> {
  const profiles = table.columns.map(({ type, isCreated }) => new ColumnProfile(type, isCreated));
  let rows: Spooled[][] = [];
  let bytes = 0;
  const flush = async (): Promise<void> => {
    spool.add(table, Buffer.from(`${JSON.stringify(rows)}\n`));
    rows = [];
    bytes = 0;
    await spool.spill();
    if (slices.isOver()) await slices.pause();
    signal.throwIfAborted();
  };
  for (const row of readRows(database, table.select, profiles.length)) {
    for (let i = 0; i < row.length; i++) {
      const value = row[i] as Stored | Oversized;
      if (isOversized(value)) {
        bytes += value.bytes;
        continue;
      }
      profiles[i]?.add(value);
      bytes += 16 + (typeof value === "string" || value instanceof Uint8Array ? value.length : 0);
    }
    rows.push(row.map(toSpooled));
    if (bytes >= PART_BYTES || (rows.length % 64 === 0 && slices.isOver())) await flush();
  }
  await flush();
  return profiles;
}

function isOversized(value: Stored | Spooled): value is Oversized {
  return typeof value === "object" && value !== null && "bytes" in value;
}

function toSpooled(value: Stored | Oversized): Spooled {
  if (isOversized(value)) return value;
  if (value instanceof Uint8Array) return [Buffer.from(value).toString("hex")];
  return value === null ? null : Object.is(value, -0) ? "-0" : String(value);
}

function toText(value: Spooled, { kind }: FieldType): string | null {
  // The stand-in is too large for a record as well, so its row becomes a dead letter.
  if (isOversized(value)) {
    return `a value of ${value.bytes} bytes`.padEnd(2 * STEP_LIMITS.sourceRecordBytes);
  }
  if (typeof value !== "string") return value && value[0];
  return kind === "bytes" ? Buffer.from(value).toString("hex") : value;
}

function toWholeTable(
  table: SourceTable,
  profiles: readonly ColumnProfile[],
  spool: Spool<SourceTable>,
  { context: { status } }: Run,
): WholeTable {
  const subject = table.name === undefined ? "the query" : `table ${table.name.name}`;
  const columns = table.columns.map((column, i) => {
    const { reading, hasNull, firstText } = profiles[i] as ColumnProfile;
    const sample = reading.type.kind.startsWith("time") ? firstText : undefined;
    return { ...column, ...reading, declared: column.type, hasNull, sample };
  });
  for (const { name, type, mixture } of columns.filter((it) => it.mixture !== undefined)) {
    const warning = `column "${name}" of ${subject} has ${mixture}, so its type is ${type.kind}`;
    status.report({ kind: "warning", key: `${subject} ${name}`, text: warning });
  }
  // SQLite allows null in a primary key, and tells 1 from '1'.
  const keyColumns = columns.filter(({ name }) => table.key.includes(name));
  const isUnique = keyColumns.every((it) => !it.hasNull && it.mixture === undefined);
  const key = isUnique ? table.key : [];
  if (!isUnique) {
    const warning = `the primary key of ${subject} has null or mixed values, so its copy has none`;
    status.report({ kind: "warning", key: `key of ${subject}`, text: warning });
  }
  const fields = columns.map(({ name, type, declared, mixture, isNotNull, sample }): Field => ({
    name,
    type,
    isNullable: !isNotNull && !key.includes(name),
    native: declared === "" || mixture ? undefined : { dialect: "sqlite", name: declared, sample },
  }));
  const inexactOf = (_: Field, position: number) => {
    const { sample, toJson } = columns[position] as typeof columns[number];
    if (sample === undefined) return undefined;
    return (text: string) =>
      text.length < STEP_LIMITS.sourceRecordBytes &&
      inNotationOf(sample, toJson(text).slice(1, -1)) !== text;
  };
  const toTuple = (row: readonly Spooled[]): Tuple =>
    columns.map(({ type }, i) => toText(row[i] ?? null, type));
  return {
    name: table.name,
    lastId: table.lastId,
    format: new RowFormat(columns, [], { fields, key }, columns.map(({ toJson }) => toJson), {
      inexactOf,
    }),
    async *scan() {
      for await (const parts of spool.read(table)) {
        for (let at = 0; at < parts.length;) {
          const end = parts.indexOf(NEWLINE, at);
          yield (JSON.parse(parts.toString("utf8", at, end)) as Spooled[][]).map(toTuple);
          at = end + 1;
        }
      }
    },
  };
}
