/** How an existing CSV file is written, so that a sink can append to it in the same way. Pure. */
import { Buffer, isUtf8 } from "node:buffer";
import { formatValue } from "../../../base/config/mod.ts";
import { parseCsvRow } from "../../../formats/csv/csv.ts";
import type { CsvOutput, FileStyle } from "../../../formats/csv/csv_output.ts";
import type { CsvHead } from "../../../formats/csv/csv_row.ts";
import { readCsvHead } from "../../../formats/csv/csv_sample.ts";
import { FileError, FileText } from "../../../formats/file_text.ts";
import { TargetError } from "../../../steps/write_records.ts";

export const REMEDY = "move the file away, or write to another path";

export type CsvDialect = FileStyle & {
  /** In bytes. A byte order mark, empty lines and `sep=;` come before the header. */
  readonly headerStart: number;
  readonly headerEnd: number;
  readonly header: string;
};

const QUOTED = { quote: '"' };
const MARK_BYTES = 3;
const DECIMAL_COMMA = /^-?(\d+|\d{1,3}(\.\d{3})+),\d+$/;
/** Numbers whose point or comma can also separate thousands. */
const AMBIGUOUS = /^-?[1-9]\d{0,2}[.,]\d{3}$/;
const DECIMAL_POINT = /^-?\d*\.\d+$/;

/** Throws TargetError for the first bytes of a file to which no UTF-8 can be appended. */
export function checkNotUtf16(head: Uint8Array): void {
  if (!/^(fffe|feff|([2-7].00){4}|(00[2-7].){4})/.test(head.subarray(0, 8).toHex())) return;
  throw new TargetError(`is UTF-16, but the sink writes UTF-8; convert it, ${REMEDY}`);
}

/** `head`: the first bytes of the file. Undefined if they have no whole header. Throws TargetError. */
export function detectDialect(
  head: Buffer,
  isWhole: boolean,
  csv: CsvOutput,
): CsvDialect | undefined {
  checkNotUtf16(head);
  const markBytes = head.toString("hex", 0, MARK_BYTES) === "efbbbf" ? MARK_BYTES : 0;
  const bytes = head.subarray(markBytes);
  // The rows show only the delimiter and the decimal mark, so their invalid bytes can be replaced.
  const text = new FileText(Buffer.from(bytes.toString()), isWhole ? "final" : "more");
  if (/^\s*(\[\s*)?\{\s*"/.test(text.chars)) throw new TargetError(`has JSON, not CSV; ${REMEDY}`);
  if (text.lineEnd(text.skipEmptyLines(0)) < 0) return undefined;
  const sample = findDelimiter(text, csv);
  const [first] = sample?.rows ?? [];
  if (sample === undefined || first?.values === undefined) return undefined;
  if (!isUtf8(bytes.subarray(0, first.end))) {
    throw new TargetError(`has a header that is not UTF-8; convert the file to UTF-8, ${REMEDY}`);
  }
  const lineEnd = text.chars.slice(first.end, text.nextLine(first.end));
  if (lineEnd === "\r") {
    throw new TargetError(
      `has lines that end with CR alone; convert them to LF or CRLF, ${REMEDY}`,
    );
  }
  return {
    delimiter: sample.delimiter,
    lineEnd: lineEnd.endsWith("\r\n") ? "\r\n" : "\n",
    commaColumns: csv.options.decimalMark === undefined ? findCommaColumns(text, sample) : [],
    headerStart: markBytes + first.start,
    headerEnd: markBytes + first.end,
    header: text.decode(first.start, first.end),
  };
}

function findDelimiter(text: FileText, csv: CsvOutput): CsvHead | undefined {
  const given = csv.options.delimiter;
  // A line `sep=;` overrides the last argument.
  const own = readCsvHead(text, QUOTED, csv.delimiter);
  const [first] = own?.rows ?? [];
  if (own === undefined || first === undefined) return undefined;
  const isSplit = (first.values?.length ?? 0) > 1;
  if (given === own.delimiter && isSplit) return own;
  // The sink puts a name in quotes if it has one of the first three.
  const unquoted = text.chars.slice(first.start, first.end).replaceAll(/"[^"]*"/g, "");
  const isForeign = [",", ";", "\t", ...isSplit || csv.options.columns?.length === 1 ? [] : ["|"]]
    .some((other) => other !== own.delimiter && unquoted.includes(other));
  const found = isForeign ? detectDelimiter(text) : own;
  if (found === undefined || given === undefined || found.delimiter === given) return found;
  throw new TargetError(
    `has ${JSON.stringify(found.delimiter)} between its columns, but the sink writes ` +
      `${JSON.stringify(given)}; set that delimiter, ${REMEDY}`,
  );
}

function detectDelimiter(text: FileText): CsvHead | undefined {
  try {
    return readCsvHead(text, QUOTED, undefined);
  } catch (error) {
    throw error instanceof FileError ? new TargetError(error.message) : error;
  }
}

/** The sink writes a string such as `1,5` in quotes, so a quoted one says nothing about other columns. */
function findCommaColumns(text: FileText, { rows, delimiter }: CsvHead): FileStyle["commaColumns"] {
  const commas = new Set<number>();
  const points = new Set<number>();
  let hasUnquoted = false;
  for (const { start, end } of rows.slice(1).filter(({ values }) => values !== undefined)) {
    const quoted = new Set<number>();
    for (const [i, value] of parseCsvRow(text.decode(start, end), delimiter, quoted).entries()) {
      if (AMBIGUOUS.test(value)) continue;
      if (DECIMAL_POINT.test(value)) points.add(i);
      if (!DECIMAL_COMMA.test(value)) continue;
      commas.add(i);
      hasUnquoted ||= !quoted.has(i);
    }
  }
  return hasUnquoted && points.size === 0 ? "all" : [...commas.difference(points)];
}

/** The columns of the file. Throws TargetError if they are not those of the options. */
export function columnsOf({ header }: CsvDialect, csv: CsvOutput): readonly string[] {
  const names = csv.columnsOf(header);
  const { columns } = csv.options;
  const fold = (all: readonly string[]): string =>
    JSON.stringify(all.map((name) => name.trim().toLowerCase()));
  if (columns === undefined || fold(columns) === fold(names)) return names;
  throw new TargetError(
    `has the header ${formatValue(header)}, which differs from columns; ${REMEDY}`,
  );
}
