/** Reads the rows of a table as records. */
import { Buffer } from "node:buffer";
import { NO_BYTES, STEP_LIMITS } from "../../base/mod.ts";
import { RecentPages, type SourceRecord, type SourceRecords } from "../../model/record/mod.ts";
import type { InputTable } from "../../steps/step.ts";
import { type LineOrigin, linesOf, toLineBatch } from "../changes/line_batch.ts";
import type { ScannedRows, Tuple } from "../changes/ports.ts";
import { metadataOfTable } from "../changes/selection.ts";
import type { Cursor } from "./cursor.ts";
import type { OrderedRows, PreparedTable, Scan, SnapshotTable } from "./snapshot.ts";

type CursorAt = (index: number) => Cursor;

export class TableRows {
  readonly input: InputTable;
  readonly #recent = new RecentPages();
  #open: AsyncIterator<OrderedRows> | undefined;

  constructor(readonly table: SnapshotTable, private readonly prepared: PreparedTable) {
    this.input = {
      metadata: metadataOf(table),
      shape: prepared.format.shape,
      lastId: prepared.lastId,
    };
  }

  /** `cursorAt` works only with `hasCursors`. The numbers of the records start again in each batch. */
  async *read(
    scan: Scan,
    hasCursors = false,
  ): AsyncGenerator<{ readonly records: SourceRecords; readonly cursorAt: CursorAt }> {
    const places = scan.order.map((column) => this.table.columns.indexOf(column));
    const origin = {
      format: this.prepared.format,
      metadata: this.input.metadata,
      recent: this.#recent,
      hasKeys: false,
      positionAfter: (row: Tuple) =>
        hasCursors ? new TextEncoder().encode(JSON.stringify(places.map((i) => row[i]))) : NO_BYTES,
      base: 0n,
    };
    const open = this.#open = this.prepared.read(scan)[Symbol.asyncIterator]();
    for (let next; !(next = await open.next()).done;) {
      const { rows, cursorAt: ownCursorAt } = next.value;
      for (const records of toRecords(rows, origin)) {
        const cursorAt: CursorAt = (index) => {
          const record = records.at(index);
          return ownCursorAt?.(Number(record?.sequence) - 1) ??
            JSON.parse(new TextDecoder().decode(record?.position));
        };
        if (records.length > 0) yield { records, cursorAt };
      }
    }
  }

  /** After a failure, the connection is free for the next table only at the end of these rows. */
  async skipRest(): Promise<void> {
    while ((await this.#open?.next().catch(() => undefined))?.done === false);
  }
}

/** Rows with a long value become lists, which are checked for the limit of a record. */
function* toRecords(rows: ScannedRows, origin: LineOrigin): Generator<SourceRecords> {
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

export function metadataOf({ name }: SnapshotTable): ReadonlyMap<string, string> {
  return metadataOfTable(name);
}
