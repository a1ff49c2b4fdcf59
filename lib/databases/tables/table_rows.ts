/** Pushes the rows of a table as parts of its load. */
import { Buffer } from "node:buffer";
import { NO_BYTES, STEP_LIMITS } from "../../base/mod.ts";
import { hash } from "node:crypto";
import type { SourceRecord, SourceRecords } from "../../model/record/mod.ts";
import type { TableLoad } from "../../steps/loads.ts";
import type { AddPart, InputTable, LoadPart, Push } from "../../steps/step.ts";
import { type LineOrigin, linesOf, RecentPages, toLineBatch } from "../changes/line_batch.ts";
import type { ScannedRows, Tuple } from "../changes/ports.ts";
import { metadataOfTable } from "../changes/selection.ts";
import type { Cursor } from "./cursor.ts";
import type { OrderedRows, PreparedTable, Scan, SnapshotTable } from "./snapshot.ts";

type CursorAt = (index: number) => Cursor;

export type Output = {
  readonly id: string;
  readonly push: Push;
  readonly addPart: AddPart<TableLoad>;
};

/** `isUnique`: no two rows have the same cursor. */
export type Positions = { readonly isUnique: boolean };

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

  /** With `positions`, the entry follows the rows, so that the next run continues after a failure. */
  async push(scan: Scan, positions: Positions | undefined, output: Output): Promise<void> {
    let before: { next?: Cursor } = {};
    for await (const { records, cursorAt } of this.read(scan)) {
      // A part can be kept until the end of the job, so only one that needs its records may hold them.
      if (positions === undefined) {
        await pushPart(records, output);
        continue;
      }
      const own: typeof before = {};
      if (!positions.isUnique) before.next = cursorAt(0);
      before = own;
      await pushPart(records, output, (load, count) => {
        const position = cursorAt(count - 1);
        const next = count < records.length ? cursorAt(count) : own.next;
        // A position among equal cursors would skip the rest of them.
        return positions.isUnique || (next !== undefined && `${next}` !== `${position}`)
          ? { ...load, position }
          : load;
      });
    }
  }

  /** With `lastNumber`, the records get the numbers after it and no cursors, and need no list of loads. */
  async *read(
    scan: Scan,
    lastNumber?: () => bigint,
  ): AsyncGenerator<{ readonly records: SourceRecords; readonly cursorAt: CursorAt }> {
    const places = scan.order.map((column) => this.table.columns.indexOf(column));
    const origin = {
      format: this.prepared.format,
      metadata: this.input.metadata,
      recent: this.#recent,
      hasKeys: false,
      positionAfter: (row: Tuple) =>
        lastNumber ? NO_BYTES : new TextEncoder().encode(JSON.stringify(places.map((i) => row[i]))),
    };
    const open = this.#open = this.prepared.read(scan)[Symbol.asyncIterator]();
    for (let next; !(next = await open.next()).done;) {
      const { rows, cursorAt: ownCursorAt } = next.value;
      for (const records of toRecords(rows, { ...origin, base: lastNumber?.() ?? 0n })) {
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

export async function pushPart(
  records: SourceRecords,
  { id, push, addPart }: Output,
  onSettled: LoadPart<TableLoad>["onSettled"] = (load) => load,
): Promise<void> {
  const count = records.length;
  await push(addPart({ id, count, onSettled, stampOf: (_, payload) => stampOf(payload) }, records));
}

/** Identifies a version of a row. It survives a tool that formats the file of dead letters. */
export function stampOf(payload: Uint8Array): string {
  return hash("sha256", new TextDecoder().decode(payload).replaceAll(/\s/g, ""), "hex").slice(
    0,
    16,
  );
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
