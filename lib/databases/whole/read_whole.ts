/** Reads tables or a query once, from one snapshot, for a job that keeps no position. */
import { Buffer } from "node:buffer";
import { NO_BYTES, STEP_LIMITS } from "../../base/mod.ts";
import type { SourceRecord, SourceRecords } from "../../model/record/mod.ts";
import { baseNumber } from "../../steps/numbering.ts";
import { PermanentError } from "../../steps/step.ts";
import { type LineOrigin, linesOf, RecentPages, toLineBatch } from "../changes/line_batch.ts";
import { CatalogChanged, type Run, type ScannedRows } from "../changes/ports.ts";
import type { RowFormat } from "../changes/row_format.ts";
import type { SkippedTable, TableName } from "../changes/selection.ts";

/** A table, view or query. */
export type WholeTable = {
  /** Undefined for a query. */
  readonly name: TableName | undefined;
  readonly format: RowFormat;
  /** See `InputTable.lastId`. */
  readonly lastId?: bigint | undefined;
  /** Called once. */
  scan(): AsyncIterable<ScannedRows>;
};

export type WholeDatabase = {
  /** Takes the snapshot, and returns its tables in the order in which they are read. */
  open(cleanUp: AsyncDisposableStack): Promise<readonly WholeTable[]>;
  toError(error: unknown): Error;
};

/** The run is repeated after a failure of `open`. Later failures are permanent. */
export async function readWhole(
  database: WholeDatabase,
  { context, from, push, progress, signal }: Run,
): Promise<void> {
  if (from !== undefined || (progress?.usedUpTo ?? 0n) > 0n) {
    throw new PermanentError("the read was interrupted, and cannot continue; run the job again");
  }
  await using cleanUp = new AsyncDisposableStack();
  const tables = await database.open(cleanUp).catch((error: unknown) => {
    throw signal.aborted ? error : database.toError(error);
  });
  const declared = tables.map((it) => ({
    metadata: metadataOf(it),
    shape: it.format.shape,
    lastId: it.lastId,
  }));
  await context.mode.job?.declare?.(context.pipelineId, context.stageId, { tables: declared });
  await context.mode.job?.waitForStart?.();
  let sequence = baseNumber("records", context.clock.wall());
  for (const table of tables) {
    const start = sequence;
    const { format } = table;
    const metadata = metadataOf(table);
    const recent = new RecentPages();
    const origin = { format, metadata, recent, hasKeys: false, positionAfter: () => NO_BYTES };
    try {
      for await (const rows of table.scan()) {
        for (const records of toRecords(rows, { ...origin, base: sequence })) {
          if (records.length > 0) await push(records);
          sequence += BigInt(records.length);
        }
      }
    } catch (error) {
      if (signal.aborted) throw error;
      const cause = error instanceof CatalogChanged
        ? "it was altered or truncated after the job had started; run the job again"
        : database.toError(error).message;
      const subject = table.name === undefined ? "the query" : `table ${table.name.name}`;
      throw new PermanentError(
        `reading ${subject} failed after ${sequence - start} rows: ${cause}`,
      );
    }
  }
}

/** Rows with a long value become lists, which are checked for the limit of a record. */
export function* toRecords(rows: ScannedRows, origin: LineOrigin): Generator<SourceRecords> {
  const { format, metadata } = origin;
  const lines = linesOf(rows, format);
  if (lines !== undefined) return yield toLineBatch(lines, origin);
  let records: SourceRecord[] = [];
  let sequence = origin.base;
  let bytes = 0;
  for (const row of rows) {
    const payload = Buffer.from(format.payloadOf(row));
    const shape = format.shapeOf(row);
    records.push({
      sequence: ++sequence,
      position: origin.positionAfter(row),
      payload,
      shape,
      metadata,
    });
    bytes += payload.length;
    if (bytes < STEP_LIMITS.pushBytes && records.length < STEP_LIMITS.pushRecords) continue;
    yield records;
    records = [];
    bytes = 0;
  }
  yield records;
}

/** A job that cannot read all that it was asked to reads nothing. */
export function refuseSkipped([first, ...others]: readonly SkippedTable[]): void {
  if (first === undefined) return;
  const more = others.length > 0 ? ` (${others.length} more cannot be read)` : "";
  throw new PermanentError(`${first.problem}${more}`);
}

/** The columns that order the rows. `fold`: gives all spellings of a name the same one. */
export function findCursor(
  cursor: readonly string[],
  columns: readonly { readonly name: string }[],
  fold: (name: string) => string = (name) => name,
): string[] {
  return cursor.map((name) => {
    const column = columns.find((it) => fold(it.name) === fold(name));
    if (column !== undefined) return column.name;
    throw new PermanentError(`there is no column "${name}"; correct cursor`);
  });
}

export function metadataOf({ name }: Pick<WholeTable, "name">): ReadonlyMap<string, string> {
  return new Map(name && [["schema", name.schema], ["table", name.name]]);
}
