/** Finds the delimiter and the columns of a CSV file, and refuses to guess where that is ambiguous. */
import { readRow, type Row } from "./csv_row.ts";
import { ContentError, type FileText, quote } from "./file_text.ts";

export type CsvOptions = {
  readonly delimiter?: string | undefined;
  readonly columns?: readonly string[] | undefined;
  readonly header?: boolean | undefined;
};

/** A row at the beginning of a file. */
export type SampleRow = Row & { readonly start: number };

export type CsvHead = {
  readonly delimiter: string;
  /** The first row, which can be a header, and some that follow it. */
  readonly rows: readonly SampleRow[];
};

const DELIMITERS = ["\t", ",", ";", "|"];
const SAMPLE_ROWS = 30;

/** Undefined if the file is too short yet. Throws FileError. */
export function readCsvHead(
  head: FileText,
  options: CsvOptions,
  known: string | undefined,
): CsvHead | undefined {
  const first = head.skipEmptyLines(0);
  const lineEnd = head.lineEnd(first);
  if (lineEnd < 0 && head.ending === "more") throw new ContentError("the first row is too long");
  if (lineEnd < 0) return undefined;
  const [, announced] = /^"?sep=(.)"?[,;\t]*$/i.exec(head.chars.slice(first, lineEnd)) ?? [];
  const start = announced === undefined ? first : head.nextLine(lineEnd);
  const given = options.delimiter ?? announced ?? known;
  const samples = (given === undefined ? DELIMITERS : [given]).map((delimiter): CsvHead => {
    return { delimiter, rows: readSample(head, start, delimiter) };
  });
  // With the first row of data, more is known about the header.
  const isShort = samples.every(({ rows }) => rows.length < (options.columns ? 1 : 2));
  if (isShort && head.ending !== "final" && head.ending !== "more") return undefined;
  const chosen = samples.length === 1 ? samples[0]! : chooseDelimiter(head, samples, options);
  // A file that has been read in part is not refused any more.
  if (known === undefined && !options.columns && options.header === undefined) {
    checkHeader(head, chosen);
  }
  return chosen;
}

function readSample(head: FileText, from: number, delimiter: string): SampleRow[] {
  const rows: SampleRow[] = [];
  for (let start = head.skipEmptyLines(from); start < head.bytes.length;) {
    const row = readRow(head, start, delimiter);
    if ("waitsFor" in row) break;
    const isEmpty = row.values?.every((value) => value.trim() === "");
    if (!isEmpty && rows.push({ ...row, start }) === SAMPLE_ROWS) break;
    start = head.skipEmptyLines(head.nextLine(row.end));
  }
  return rows;
}

function chooseDelimiter(
  head: FileText,
  samples: readonly CsvHead[],
  { columns }: CsvOptions,
): CsvHead {
  const countOf = ({ rows }: CsvHead) => columns?.length ?? widthOf(rows[0]);
  const fitOf = (sample: CsvHead) =>
    sample.rows.filter((row) => widthOf(row) === countOf(sample)).length / sample.rows.length;
  const possible = samples.filter((sample) => countOf(sample) > 1 && fitOf(sample) > 0);
  const bestFit = Math.max(...possible.map(fitOf));
  const [best, second] = possible.filter((sample) => fitOf(sample) === bestFit);
  const titled = columns ? undefined : findTitled(samples);
  // One column, or a title above the rows.
  if (best === undefined) {
    return titled?.sample ?? samples.find(({ delimiter }) => delimiter === ",")!;
  }
  // A comma in the title can fit the decimal commas of the rows, but not their header.
  if (titled?.isRegular && widthOf(best.rows.find(({ start }) => start === titled.start)) === 1) {
    return titled.sample;
  }
  // Tabs do not occur in names by chance, and bars rarely separate values.
  if (second === undefined || best.delimiter === "\t") return best;
  if (second.delimiter === "|" && widthOf(best.rows[0]) > widthOf(second.rows[0])) return best;
  const [one, other] = [best, second].map(({ delimiter }) => JSON.stringify(delimiter));
  throw new ContentError({
    text: `both ${one} and ${other} can separate the columns ${textOf(head, best.rows[0]!)}; set ` +
      `delimiter: ${other} or delimiter: ${one}`,
    options: [["delimiter", other], ["delimiter", one]],
  });
}

/** The delimiter whose table starts first. Decimal commas also look like a table, but without the header. */
function findTitled(
  samples: readonly CsvHead[],
): { readonly sample: CsvHead; readonly start: number; readonly isRegular: boolean } | undefined {
  const found = samples.flatMap((sample) => {
    const header = findTable(sample.rows);
    if (header === undefined) return [];
    const { start } = header;
    // The very last row can be a footer.
    const isRegular = sample.rows.slice(0, -1)
      .every((row) => row.start < start || widthOf(row) === widthOf(header));
    return { sample, start, isRegular };
  });
  return found.sort((a, b) => Number(b.isRegular) - Number(a.isRegular) || a.start - b.start)[0];
}

function checkHeader(head: FileText, { rows }: CsvHead): void {
  const [header] = rows;
  const table = findTable(rows) ?? findBelowPaddedTitle(rows);
  if (header === undefined || table === undefined) return;
  const above = head.countLineBreaks(0, table.start);
  throw new ContentError({
    text:
      `the first row, ${textOf(head, header)}, does not name the ${
        widthOf(table)
      } columns of the ` +
      `rows below it; if it is a title, skip ${above} more ${
        above === 1 ? "line" : "lines"
      } with ` +
      "skipRows, else set header: true",
    options: [["skipRows"], ["header", "true"]],
  });
}

/** The first of the rows at the end that are all wider than the first row. */
function findTable(rows: readonly SampleRow[]): SampleRow | undefined {
  // The very last row can be a footer.
  const width = Math.max(widthOf(rows.at(-1)), widthOf(rows.at(-2)));
  const table = rows.slice(rows.findIndex((row) => widthOf(row) === width));
  const headerWidth = rows[0]?.values?.length ?? Infinity;
  const fitsHeader = (row: SampleRow) => filledWidthOf(row) <= headerWidth;
  const isTable = table.length >= 2 &&
    !table.slice(0, Math.max(2, table.length - 1)).some(fitsHeader) &&
    table.filter((row) => widthOf(row) === width).length > table.length / 2;
  return isTable ? table[0] : undefined;
}

/** Spreadsheets fill the row of a title with empty cells. */
function findBelowPaddedTitle(rows: readonly SampleRow[]): SampleRow | undefined {
  const [first, ...rest] = rows;
  const names = first?.values?.map((name) => name.trim()) ?? [];
  const unnamedCount = names.filter((name) => name === "").length;
  const isTitle = unnamedCount >= 2
    ? unnamedCount >= names.length / 2
    : names[1] === "" && names.length === 2;
  const isFull = ({ values }: SampleRow) => values?.every((value) => value.trim() !== "");
  return isTitle ? rest.find(isFull) : undefined;
}

function widthOf(row: Row | undefined): number {
  return row?.values?.length ?? 0;
}

/** Without empty values at its end. */
export function filledWidthOf(row: Pick<Row, "values"> | undefined): number {
  return (row?.values?.findLastIndex((value) => value.trim() !== "") ?? -1) + 1;
}

export function textOf({ bytes }: FileText, { start, end }: SampleRow): string {
  return quote(bytes.toString("utf8", start, end));
}

/** Unique names for all columns: `column_3` for one without a name, `x_2` for the second `x`. */
export function nameColumns(header: readonly string[]): string[] {
  const given = header.map((name) => name.trim());
  const [taken, used] = [new Set(given), new Set<string>()];
  return given.map((name, i) => {
    const base = name || `column_${i + 1}`;
    let unique = base;
    for (let n = 2; used.has(unique) || (unique !== name && taken.has(unique)); n++) {
      unique = `${base}_${n}`;
    }
    used.add(unique);
    return unique;
  });
}
