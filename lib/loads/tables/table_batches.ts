/** Reads the rows of a table as parts of its entry in the list of loads. */
import { hash } from "node:crypto";
import type { Cursor } from "../../databases/tables/cursor.ts";
import type { Scan } from "../../databases/tables/snapshot.ts";
import type { TableRows } from "../../databases/tables/table_rows.ts";
import type { SourceRecords } from "../../model/record/mod.ts";
import type { LoadPart, TableLoad } from "../../steps/mod.ts";
import type { Batch } from "../group.ts";

/** The rows of these scans change no position. */
export async function* readScans(
  id: string,
  rows: TableRows,
  scans: readonly Scan[],
): AsyncGenerator<Batch> {
  for (const scan of scans) {
    for await (const { records } of rows.read(scan)) yield toBatch(id, records);
  }
}

/** The entry follows the rows, so that the next run continues after a failure. `isUnique`: no two rows have the same cursor. */
export async function* readInOrder(
  id: string,
  rows: TableRows,
  scan: Scan,
  isUnique: boolean,
): AsyncGenerator<Batch> {
  let before: { next?: Cursor } = {};
  for await (const { records, cursorAt } of rows.read(scan, true)) {
    const own: typeof before = {};
    if (!isUnique) before.next = cursorAt(0);
    before = own;
    yield toBatch(id, records, (load, count) => {
      const position = cursorAt(count - 1);
      const next = count < records.length ? cursorAt(count) : own.next;
      // A position among equal cursors would skip the rest of them.
      return isUnique || (next !== undefined && `${next}` !== `${position}`)
        ? { ...load, position }
        : load;
    });
  }
}

/** A part can be kept until the end of the job, so only `onSettled` may hold the records. */
export function toBatch(
  id: string,
  records: SourceRecords,
  onSettled: LoadPart<TableLoad>["onSettled"] = keep,
): Batch {
  const part: LoadPart<TableLoad> = { id, count: records.length, onSettled, stampOf: stampAt };
  return { records, part };
}

/** Identifies a version of a row. It survives a tool that formats the file of dead letters. */
export function stampOf(payload: Uint8Array): string {
  const text = new TextDecoder().decode(payload).replaceAll(/\s/g, "");
  return hash("sha256", text, "hex").slice(0, 16);
}

const keep = (load: TableLoad): TableLoad => load;
const stampAt = (_index: number, payload: Uint8Array): string => stampOf(payload);
