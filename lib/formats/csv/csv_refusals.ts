/** The values and names that a CSV file cannot have as they are. The functions throw RecordError. */
import { type FieldType, RecordError } from "../../model/record/mod.ts";
import { shortValue } from "../../steps/short_value.ts";
import { isFormula } from "./formulas.ts";

/** An empty cell of such a column can only mean null. */
const NEVER_EMPTY: ReadonlySet<FieldType["kind"] | undefined> = new Set(
  ["integer", "decimal", "float", "boolean", "date", "time", "timestamp", "uuid"] as const,
);

/** `column`: undefined for a name in the header. */
export function checkText(
  text: string,
  column: string | undefined,
  escapeFormulas: boolean | undefined,
): void {
  if (!text.isWellFormed()) {
    throw new RecordError(
      `${describe(text, column)}, which has half a surrogate pair, and CSV stores only valid ` +
        "UTF-8; correct it, or write JSON lines",
    );
  }
  if (escapeFormulas !== undefined || !isFormula(text)) return;
  throw new RecordError({
    text: `${describe(text, column)}, which a spreadsheet would run as a formula; set ` +
      "escapeFormulas to true for a leading ', or to false to write it unchanged",
    options: [["escapeFormulas", "true"], ["escapeFormulas", "false"]],
  });
}

/** Checks null in a file with one column, where it is written as `""`, since readers skip an empty line. */
export function checkOnlyNull(column: string, type: FieldType | undefined): void {
  if (NEVER_EMPTY.has(type?.kind)) return;
  throw new RecordError({
    text: `column ${JSON.stringify(column)} is null, which a file with one column cannot tell ` +
      'from ""; add a column, or set quoteEmpty: false to write both as ""',
    options: [["quoteEmpty", "false"]],
  });
}

function describe(text: string, column: string | undefined): string {
  const shown = shortValue(JSON.stringify(text));
  return column === undefined
    ? `a column has the name ${shown}`
    : `column ${JSON.stringify(column)} is ${shown}`;
}
