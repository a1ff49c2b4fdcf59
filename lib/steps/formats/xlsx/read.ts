/** Reads the sheets of an Excel workbook. Its positions count the records of all sheets that are read. */
import { crc32 } from "node:zlib";
import { closestMatch, didYouMean } from "../../../base/config/mod.ts";
import { STEP_LIMITS } from "../../../base/mod.ts";
import type { Block, BlockFile } from "../block_reader.ts";
import { ContentError, FileError, quote } from "../file_text.ts";
import { describeFooter, LAST_ROWS, looksForFooter } from "../header/find_footer.ts";
import { SAMPLE_ROWS } from "../header/find_header.ts";
import type { ReadableFile } from "../input.ts";
import type { FormatOptions } from "../read_options.ts";
import { SkippedRows } from "../skipped_rows.ts";
import { readSheetHeader } from "./sheet_header.ts";
import { type SheetRecord, SheetRecords } from "./sheet_records.ts";
import { readRows, type SheetRow } from "./sheet_rows.ts";
import { openWorkbook, type Sheet, type Workbook } from "./workbook.ts";

const BLOCK_CHARS = STEP_LIMITS.pushBytes / 4;

type Sampled = { readonly sheet: Sheet; readonly sample: readonly SheetRow[] };
type OpenSheet = { readonly sheet: Sheet; readonly records: SheetRecords };

/** Throws FileError. */
export async function openXlsx(file: ReadableFile, options: FormatOptions): Promise<BlockFile> {
  const workbook = await openWorkbook(file, options.maxMemoryBytes);
  const chosen = await chooseSheets(workbook, options);
  const sheets = chosen.map(({ sheet, sample }): OpenSheet => {
    const header = readSheetHeader(sheet.name, sample, options);
    if (header.note !== undefined) options.typing?.note(header.note);
    const table = chosen.length > 1 ? sheet.name : undefined;
    return { sheet, records: new SheetRecords(sheet.name, table, header, options) };
  });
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

/** Leaves out sheets without any value. */
async function chooseSheets(workbook: Workbook, options: FormatOptions): Promise<Sampled[]> {
  const { sheet: wanted, tables, typing, skipRows = 0 } = options;
  const { sheets } = workbook;
  const sampleAll = async (all: readonly Sheet[]): Promise<Sampled[]> => {
    const found: Sampled[] = [];
    for (const sheet of all) {
      found.push({ sheet, sample: await readSample(workbook, sheet, skipRows) });
    }
    return found.filter(({ sample }) => sample.length > 0);
  };
  if (wanted !== undefined) return await sampleAll([findSheet(sheets, wanted)]);
  const visible = await sampleAll(sheets.filter((it) => !it.isHidden));
  const hidden = sheets.filter((it) => it.isHidden);
  if (visible.length > 1 && !tables) {
    throw new ContentError({
      text: `it has the sheets ${
        listOf(visible.map((it) => it.sheet))
      }; choose one with sheet, or set ` +
        "tables: true on a file or s3 source to read each as a table",
      options: [["tables", "true"]],
    });
  }
  if (hidden.length === 0) return visible;
  if (visible.length === 0) {
    throw new ContentError(
      `only its hidden sheets can have data: ${listOf(hidden)}; choose one with sheet`,
    );
  }
  const note = `skipped what is hidden: sheet ${listOf(hidden)}; the option sheet reads one`;
  if (typing === undefined) options.notices?.onWarning({ text: note });
  else typing.note(note);
  return visible;
}

/** Excel ignores the case of names. */
function findSheet(sheets: readonly Sheet[], name: string): Sheet {
  const found = sheets.find((it) => it.name === name) ??
    sheets.find((it) => it.name.trim().toLowerCase() === name.trim().toLowerCase());
  if (found !== undefined) return found;
  const hint = didYouMean(closestMatch(name, sheets.map((it) => it.name)));
  throw new FileError(`does not have the sheet ${quote(name)}, only ${listOf(sheets)}${hint}`);
}

function listOf(sheets: readonly Sheet[]): string {
  return sheets.map(({ name }) => quote(name)).join(", ");
}

async function readSample(workbook: Workbook, sheet: Sheet, skipRows: number): Promise<SheetRow[]> {
  let sample: SheetRow[] = [];
  for await (const rows of readRows(workbook, sheet)) {
    sample = [...sample, ...rows.filter(({ number }) => number > skipRows)];
    if (sample.length >= SAMPLE_ROWS) break;
  }
  return sample.slice(0, SAMPLE_ROWS);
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

/** Holds back the rows of `skipFooter`, and without it warns of a footer. */
async function* withoutFooter(
  all: AsyncIterable<SheetRow[]>,
  { name }: Sheet,
  headerRow: number,
  options: FormatOptions,
): AsyncGenerator<SheetRow[]> {
  const { skipFooter = 0, notices } = options;
  let held: SheetRow[] = [];
  let last: SheetRow[] = [];
  for await (const rows of all) {
    const data = [...held, ...rows.filter(({ number }) => number > headerRow)];
    held = data.splice(Math.max(0, data.length - skipFooter));
    last = [...last, ...data.slice(-LAST_ROWS)].slice(-LAST_ROWS);
    yield data;
  }
  const skipped = new SkippedRows();
  skipped.add("footer", held.length);
  const note = skipped.take();
  if (note !== undefined) notices?.onNote(`sheet ${quote(name)}: ${note}`);
  if (!looksForFooter(options)) return;
  const footer = describeFooter(last.map(({ cells }) => cells.flatMap((cell) => cell?.text ?? [])));
  if (footer) notices?.onWarning({ ...footer, text: `sheet ${quote(name)}: ${footer.text}` });
}
