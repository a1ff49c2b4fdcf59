/**
 * Keeps rows in a temporary file. The types depend on all values, and a lock that waited for the sink would stop the
 * writers of the database, the sink among them.
 */
import { Buffer } from "node:buffer";
import type { DatabaseSync } from "node:sqlite";
import type { Reading } from "../../databases/tables/snapshot.ts";
import { Spool } from "../../formats/objects/spool.ts";
import { Slices } from "../../steps/in_slices.ts";
import { ColumnProfile } from "./column_profile.ts";
import type { SourceTable } from "./source_tables.ts";
import { type Oversized, readRows, type Stored } from "./stored_values.ts";
import { isOversized, type Spooled, toSpooled } from "./table_format.ts";

type Row = readonly (Stored | Oversized)[];

const PART_BYTES = 256 * 1_024;
const NEWLINE = 0x0a;

export function profilesOf({ columns }: SourceTable): ColumnProfile[] {
  return columns.map(({ type, isCreated }) => new ColumnProfile(type, isCreated));
}

export class RowSpool implements AsyncDisposable {
  readonly #spool: Spool<object>;
  readonly #slices: Slices;

  constructor(private readonly database: DatabaseSync, private readonly run: Reading) {
    this.#spool = new Spool(run.context.spoolDir);
    this.#slices = new Slices(run.context);
  }

  /** Keeps the rows under `key`, each followed by its `extrasOf`. */
  add(
    key: object,
    select: string,
    profiles: readonly ColumnProfile[],
    extrasOf?: (row: Row) => string[],
  ): Promise<void> {
    return this.survey(select, profiles, async (rows) => {
      const spooled = rows.map((row) =>
        extrasOf ? row.map(toSpooled).concat(extrasOf(row)) : row.map(toSpooled)
      );
      this.#spool.add(key, Buffer.from(`${JSON.stringify(spooled)}\n`));
      await this.#spool.spill();
    });
  }

  /** Adds the values of the rows to the profiles of their columns. */
  async survey(
    select: string,
    profiles: readonly ColumnProfile[],
    onRows?: (rows: readonly Row[]) => Promise<void>,
  ): Promise<void> {
    const slices = this.#slices;
    let rows: Row[] = [];
    let bytes = 0;
    const flush = async (): Promise<void> => {
      await onRows?.(rows);
      rows = [];
      bytes = 0;
      if (slices.isOver()) await slices.pause();
      this.run.signal.throwIfAborted();
    };
    for (const row of readRows(this.database, select, profiles.length)) {
      for (let i = 0; i < row.length; i++) {
        const value = row[i] as Stored | Oversized;
        if (isOversized(value)) {
          bytes += value.bytes;
          continue;
        }
        profiles[i]?.add(value);
        bytes += 16 + (typeof value === "string" || value instanceof Uint8Array ? value.length : 0);
      }
      rows.push(row);
      if (bytes >= PART_BYTES || (rows.length % 64 === 0 && slices.isOver())) await flush();
    }
    await flush();
  }

  async *read(key: object): AsyncGenerator<Spooled[][]> {
    for await (const parts of this.#spool.read(key)) {
      for (let at = 0; at < parts.length;) {
        const end = parts.indexOf(NEWLINE, at);
        yield JSON.parse(parts.toString("utf8", at, end));
        at = end + 1;
      }
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#spool.close();
  }
}
