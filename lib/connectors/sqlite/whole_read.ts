/**
 * Reads all rows into a temporary file, in one transaction. The types depend on all values, and a lock
 * that waited for the sink would stop the writers of the database, the sink among them.
 */
import type { DatabaseSync } from "node:sqlite";
import { Buffer } from "node:buffer";
import type { Run } from "../../databases/changes/ports.ts";
import type { WholeOptions } from "../../databases/whole/options.ts";
import type { WholeTable } from "../../databases/whole/read_whole.ts";
import { Slices } from "../../steps/in_slices.ts";
import { Spool } from "../../formats/objects/spool.ts";
import { ColumnProfile } from "./column_profile.ts";
import { beginReading } from "./read_only_file.ts";
import { openSourceFile } from "./source_file.ts";
import { findTables, type SourceTable } from "./source_tables.ts";
import { type Oversized, readRows, type Stored } from "./stored_values.ts";
import { formatTable, isOversized, type Spooled, toSpooled } from "./table_format.ts";

const PART_BYTES = 256 * 1_024;
const NEWLINE = 0x0a;

export async function openWhole(
  options: WholeOptions & { readonly path: string },
  run: Run,
  cleanUp: AsyncDisposableStack,
): Promise<WholeTable[]> {
  const spool = new Spool<SourceTable>(run.context.spoolDir);
  cleanUp.defer(() => spool.close());
  using file = await openSourceFile(options.path, run);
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

function toWholeTable(
  table: SourceTable,
  profiles: readonly ColumnProfile[],
  spool: Spool<SourceTable>,
  { context: { status } }: Run,
): WholeTable {
  const { format, toTuple } = formatTable(table, profiles, status);
  return {
    name: table.name,
    lastId: table.lastId,
    format,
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
