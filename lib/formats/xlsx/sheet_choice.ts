/** Which sheets of a workbook are read, and what their tables are called. Pure. */
import { closestMatch, didYouMean } from "../../base/config/mod.ts";
import { FileError, quote } from "../file_text.ts";
import type { FormatOptions } from "../read_options.ts";
import type { Header } from "../typing/typing.ts";
import type { Sheet } from "./workbook.ts";

export type SheetNaming = Pick<
  Header,
  "sheet" | "otherTableName" | "loneSheetName" | "isOnlySheet"
>;

/** What spreadsheets call a new sheet, in the common languages. */
const DEFAULT_NAME = new RegExp(
  "^(sheet|worksheet|tabelle|feuil|feuille|hoja|foglio|blad|plan|planilha|folha|ark|arkusz|list|" +
    "taul|munka|sayfa|foaie|hárok|лист|аркуш|φύλλο|工作表|גיליון|ورقة) ?\\d+$",
  "iu",
);

export function hasDefaultName({ name }: Sheet): boolean {
  return DEFAULT_NAME.test(name);
}

/** In the order of the workbook. A hidden sheet is read only if it is named in full. Throws FileError. */
export function selectSheets(all: readonly Sheet[], options: FormatOptions): Sheet[] {
  const { sheet, sheets = ["*"] } = options;
  if (sheet !== undefined) return [findSheet(all, sheet)];
  const wanted = new Set(sheets.flatMap((name) => {
    if (!/[*?]/.test(name)) return findSheet(all, name);
    const found = all.filter((it) => !it.isHidden && matches(name, it));
    return found.length > 0 || name === "*" ? found : findSheet(all, name);
  }));
  return all.filter((it) => wanted.has(it) && !isExcluded(it, options));
}

export function isExcluded(sheet: Sheet, { excludeSheets = [] }: FormatOptions): boolean {
  return excludeSheets.some((pattern) => matches(pattern, sheet));
}

/** Excel allows neither `*` nor `?` in a name. */
export function matches(pattern: string, { name }: Sheet): boolean {
  const source = fold(pattern).replaceAll(/[$()+.[\\\]^{|}]/g, "\\$&")
    .replaceAll(/\*+/g, ".*").replaceAll("?", ".");
  return new RegExp(`^${source}$`, "su").test(fold(name));
}

/**
 * The sheet whose table has the name of the file: the first, if the others are hidden or were never named. Only
 * names decide, so that a table keeps its name when a sheet is blank or is not read.
 */
export function findMainSheet(all: readonly Sheet[]): Sheet | undefined {
  const [first, ...others] = all.filter((it) => !it.isHidden);
  return others.every(hasDefaultName) ? first : undefined;
}

/** `file`: the name of the file as that of a table. `isOnlySheet`: no other sheet that is read has data. */
export function nameTable(
  sheet: Sheet,
  all: readonly Sheet[],
  file: string,
  isOnlySheet: boolean,
): SheetNaming {
  const main = findMainSheet(all);
  if (sheet === main) {
    const hasOthers = all.some((it) => it !== sheet && !it.isHidden);
    return hasOthers
      ? { otherTableName: sheet.name, isOnlySheet }
      : { loneSheetName: sheet.name, isOnlySheet };
  }
  // The table with the name of the file can be that of another sheet.
  const isTaken = all.some((it) => it !== sheet && fold(it.name) === fold(file));
  const otherTableName = isOnlySheet && !isTaken && main === undefined ? file : undefined;
  return { sheet: sheet.name, otherTableName, isOnlySheet };
}

export function listOf(sheets: readonly Sheet[]): string {
  return sheets.map(({ name }) => quote(name)).join(", ");
}

function findSheet(sheets: readonly Sheet[], name: string): Sheet {
  const found = sheets.find((it) => it.name === name) ??
    sheets.find((it) => fold(it.name) === fold(name));
  if (found !== undefined) return found;
  const hint = didYouMean(closestMatch(name, sheets.map((it) => it.name)));
  throw new FileError(`does not have the sheet ${quote(name)}, only ${listOf(sheets)}${hint}`);
}

/** Excel ignores the case of names. */
function fold(name: string): string {
  return name.trim().toLowerCase();
}
