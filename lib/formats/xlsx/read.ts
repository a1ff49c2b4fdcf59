/** Reads the sheets of an Excel workbook. Its positions count the records of all sheets that are read. */
import { crc32 } from "node:zlib";
import { STEP_LIMITS } from "../../base/mod.ts";
import type { Block, BlockFile } from "../block_reader.ts";
import { DoubtError, quote } from "../file_text.ts";
import {
  countDataRows,
  findDoubtfulFooter,
  LAST_ROWS,
  looksForFooter,
} from "../header/find_footer.ts";
import type { ReadableFile } from "../input.ts";
import { doubtOf, type FormatOptions } from "../read_options.ts";
import { SkippedRows } from "../skipped_rows.ts";
import { type OpenSheet, openSheets } from "./open_sheets.ts";
import type { SheetRecord } from "./sheet_records.ts";
import { readRows, type SheetRow } from "./sheet_rows.ts";
import { openWorkbook, type Sheet, type Workbook } from "./workbook.ts";

/** The rows above a footer show whether it is one. */
const CHECKED_ROWS = 10 * LAST_ROWS;
const BLOCK_CHARS = STEP_LIMITS.pushBytes / 4;

/** Throws FileError. */
export async function openXlsx(file: ReadableFile, options: FormatOptions): Promise<BlockFile> {
  const { maxMemoryBytes = STEP_LIMITS.workbookMemoryBytes, memory } = options;
  const mostBytes = Math.floor(memory?.mostBytes ?? Infinity);
  const workbook = await openWorkbook(file, Math.min(maxMemoryBytes, mostBytes));
  if (workbook.hasDataModel) {
    options.notices?.onWarning("input_left_out", {
      text: "has a data model (Power Pivot), which is not read; " +
        "if you need its tables, load them into sheets, or export them as CSV",
    });
  }
  const sheets = await openSheets(workbook, options);
  // With another sheet or header, a position would count other rows.
  const starts = sheets.map(({ sheet, records }) => [sheet.name, records.header.lastRow]);
  return {
    checksum: crc32(JSON.stringify(starts), workbook.archive.checksum),
    async *blocksFrom(from) {
      const skipped = { count: from };
      for (const sheet of sheets) yield* blocksOf(workbook, sheet, skipped, options);
    },
  };
}

async function* blocksOf(
  workbook: Workbook,
  { sheet, records }: OpenSheet,
  skipped: { count: number },
  options: FormatOptions,
): AsyncGenerator<Block> {
  const { typing, signal } = options;
  let merged: string | undefined;
  const onMerge = (range: string): void => {
    if (Number(/\d+$/.exec(range)) > records.header.lastRow) merged ??= range;
  };
  let found: SheetRecord[] = [];
  let lines: number[] = [];
  let chars = 0;
  const take = (): Block => {
    const { name: table, shape } = records.label;
    const errors = new Map(
      found.flatMap(({ error }, i) => error === undefined ? [] : [[i, error]]),
    );
    const block = { rows: found.map(({ json }) => json), errors, lines, shape, table };
    found = [];
    lines = [];
    chars = 0;
    return block;
  };
  const all = readRows(workbook, sheet, onMerge);
  for await (const rows of withoutFooter(all, sheet, records.header.lastRow, options)) {
    signal?.throwIfAborted();
    for (const row of rows) {
      const record = records.toRecord(row);
      if (record === undefined || skipped.count-- > 0) continue;
      found.push(record);
      lines.push(row.number);
      chars += record.json.length;
      if (chars >= BLOCK_CHARS || found.length >= STEP_LIMITS.pushRecords) yield take();
    }
  }
  if (found.length > 0) yield take();
  if (merged === undefined) return;
  typing?.note(
    `sheet ${
      quote(sheet.name)
    } has merged cells, such as ${merged}; only the first of each range has the value`,
  );
}

/** Leaves out the rows of `skipFooter`. Throws FileError before last rows that are in doubt. */
async function* withoutFooter(
  all: AsyncIterable<SheetRow[]>,
  { name }: Sheet,
  headerRow: number,
  options: FormatOptions,
): AsyncGenerator<SheetRow[]> {
  const { skipFooter = 0, notices } = options;
  const heldCount = looksForFooter(options) || skipFooter > 0 ? CHECKED_ROWS + skipFooter : 0;
  let held: SheetRow[] = [];
  for await (const rows of all) {
    const data = [...held, ...rows.filter(({ number }) => number > headerRow)];
    held = data.splice(Math.max(0, data.length - heldCount));
    yield data;
  }
  let footerCount: number;
  try {
    footerCount = countFooterRows(held, options);
  } catch (error) {
    if (!(error instanceof DoubtError)) throw error;
    throw new DoubtError({ ...error.data, text: `sheet ${quote(name)}: ${error.data.text}` });
  }
  yield held.slice(0, held.length - footerCount);
  const skipped = new SkippedRows();
  skipped.add("footer", footerCount);
  const note = skipped.take();
  if (note !== undefined) notices?.onNote(`sheet ${quote(name)}: ${note}`);
}

/** Throws DoubtError. */
function countFooterRows(last: readonly SheetRow[], options: FormatOptions): number {
  const texts = last.map(({ cells }) => Array.from(cells, (cell) => cell?.text ?? ""));
  if (options.skipFooter) {
    const rows = texts.splice(-options.skipFooter);
    return rows.length - countDataRows(texts, rows, options);
  }
  const footer = findDoubtfulFooter(texts.filter((row) => row.some((it) => it.trim())));
  if (footer !== undefined) throw doubtOf(footer.refusal, options);
  return 0;
}
