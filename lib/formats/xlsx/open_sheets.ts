/** Opens the sheets that are read, and reports those that are not. */
import type { Message } from "../../base/mod.ts";
import { whyExclusionFails } from "../../steps/unused_exclusion.ts";
import { ContentError, DoubtError, quote } from "../file_text.ts";
import { SAMPLE_ROWS } from "../header/find_header.ts";
import { type FormatOptions, noteSkipped } from "../read_options.ts";
import { nameColumns } from "../header/names.ts";
import { tableNameOf } from "../typing/names.ts";
import {
  findMainSheet,
  hasDefaultName,
  isExcluded,
  listOf,
  matches,
  nameTable,
  selectSheets,
} from "./sheet_choice.ts";
import { readSheetHeader, type SheetHeader } from "./sheet_header.ts";
import { SheetRecords } from "./sheet_records.ts";
import { readRows, type SheetRow } from "./sheet_rows.ts";
import type { Sheet, Workbook } from "./workbook.ts";

export type OpenSheet = { readonly sheet: Sheet; readonly records: SheetRecords };

type Sampled = { readonly sheet: Sheet; readonly sample: readonly SheetRow[] };
type Headed = { readonly sheet: Sheet; readonly header: SheetHeader };

/** Leaves out sheets without any value. Throws FileError. */
export async function openSheets(workbook: Workbook, options: FormatOptions): Promise<OpenSheet[]> {
  const { sheets: all } = workbook;
  const filled: Sampled[] = [];
  const blank: Sheet[] = [];
  for (const sheet of selectSheets(all, options)) {
    const sample = await readSample(workbook, sheet, options.skipRows ?? 0);
    if (sample.length > 0) filled.push({ sheet, sample });
    else blank.push(sheet);
  }
  checkChoice(all, filled.map((it) => it.sheet), options);
  reportBlank(all, blank, options);
  const isOnlySheet = filled.length === 1;
  const headed = filled.map((it) => readHeader(it, isOnlySheet, options));
  if (!options.tables) checkOneTable(headed);
  const file = tableNameOf(options.name ?? "");
  return headed.map(({ sheet, header }) => {
    options.checkColumns?.(nameColumns(header.titles), false);
    const naming = nameTable(sheet, all, file, isOnlySheet);
    return { sheet, records: new SheetRecords(sheet.name, naming, header, options) };
  });
}

async function readSample(workbook: Workbook, sheet: Sheet, skipRows: number): Promise<SheetRow[]> {
  let sample: SheetRow[] = [];
  for await (const rows of readRows(workbook, sheet)) {
    sample = [...sample, ...rows.filter(({ number }) => number > skipRows)];
    if (sample.length >= SAMPLE_ROWS) break;
  }
  return sample.slice(0, SAMPLE_ROWS);
}

function checkChoice(
  all: readonly Sheet[],
  filled: readonly Sheet[],
  options: FormatOptions,
): void {
  const { sheet, sheets, excludeSheets = [], tables, typing, notices } = options;
  if (sheet !== undefined) return;
  if (filled.length > 1 && !tables && sheets === undefined) {
    throw new ContentError({
      text: `it has the sheets ${listOf(filled)}; choose one with sheet, or set sheets: ["*"] on ` +
        "a file or s3 source to read all as one table",
      options: [["sheet", filled[0]?.name], ["sheets", "*"]],
    });
  }
  for (const name of excludeSheets.filter((it) => !all.some((sheet) => matches(it, sheet)))) {
    const problem = whyExclusionFails(name, filled.map((it) => it.name), "sheet");
    if (problem !== undefined) {
      throw new ContentError({ text: `cannot leave out a sheet: ${problem}` });
    }
  }
  const hidden = all.filter((it) =>
    it.isHidden && !filled.includes(it) && !isExcluded(it, options)
  );
  if (hidden.length === 0 || sheets?.includes("*") === false) return;
  const choice: Message["options"] = [["sheet", hidden[0]?.name]];
  if (filled.length === 0) {
    const text = "all visible sheets are empty; these hidden ones may have data: " +
      `${listOf(hidden)}; choose one with sheet`;
    throw new ContentError({ text, options: choice });
  }
  const text = `skipped what is hidden: sheet ${listOf(hidden)}; the option sheet reads one`;
  if (typing === undefined) notices?.onWarning("input_left_out", { text, options: choice });
  else typing.note(text);
}

/** Most workbooks have blank sheets that were never named, so these get only a note. */
function reportBlank(all: readonly Sheet[], blank: readonly Sheet[], options: FormatOptions): void {
  const { tables, sheets, notices } = options;
  if (!tables && sheets === undefined) return;
  const main = findMainSheet(all);
  const named = blank.filter((it) => it === main || !hasDefaultName(it));
  const result = tables ? ", so its table is not written and keeps any rows that it has" : "";
  for (const sheet of named) {
    const { name } = sheet;
    if (!hasDefaultName(sheet)) options.typing?.onBlankSheet?.(name);
    notices?.onWarning("input_empty", {
      text: `sheet ${quote(name)} is blank${result}; if that is expected, list it in excludeSheets`,
      options: [["excludeSheets", name]],
    });
  }
  const others = blank.filter((it) => !named.includes(it));
  if (others.length > 0) notices?.onNote(`skipped what is blank: sheet ${listOf(others)}`);
}

function readHeader({ sheet, sample }: Sampled, isOnly: boolean, options: FormatOptions): Headed {
  try {
    const header = readSheetHeader(sheet.name, sample, options);
    if (header.note !== undefined) noteSkipped(header.note, options);
    return { sheet, header };
  } catch (error) {
    if (isOnly || !(error instanceof ContentError)) throw error;
    // Such an option would apply to the other sheets too, and take rows from them.
    throw new DoubtError({
      text:
        `${error.message}; such an option applies to all sheets, so read this one separately: ` +
        "select it with sheet, and the others with excludeSheets",
      options: [["sheet", sheet.name], ["excludeSheets", sheet.name]],
    });
  }
}

/** A cover or a sheet of notes would add its lines as rows. */
function checkOneTable(sheets: readonly Headed[]): void {
  const namesOf = ({ header }: Headed): Set<string> =>
    new Set(header.titles.flatMap((title) => title.trim().toLowerCase() || []));
  const odd = sheets.find((one) =>
    sheets.every((other) => other === one || namesOf(one).isDisjointFrom(namesOf(other)))
  );
  if (odd === undefined || sheets.length < 2) return;
  const { name } = odd.sheet;
  const others = sheets.filter((it) => it !== odd).map((it) => it.sheet);
  throw new ContentError({
    text: `sheet ${quote(name)} shares no column with ${listOf(others)}, so they make no table; ` +
      "choose one with sheet, or list one in excludeSheets",
    options: [["sheet", others[0]?.name], ["excludeSheets", name]],
  });
}
