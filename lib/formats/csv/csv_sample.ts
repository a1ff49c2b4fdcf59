/** Finds the delimiter of a CSV file from its first rows, and refuses to guess where that is ambiguous. */
import { type CsvHead, type Dialect, readRow, type SampleRow, widthOf } from "./csv_row.ts";
import { findTitled } from "./find_table.ts";
import { TabQuotes } from "./tab_quotes.ts";
import { ContentError, type FileText, quote } from "../file_text.ts";
import { isComment, SAMPLE_ROWS } from "../header/find_header.ts";
import type { CsvOptions } from "../read_options.ts";

const DELIMITERS = ["\t", ",", ";", "|"];
/** The limit of `skipRows`. */
const MAX_COMMENT_ROWS = 1_000;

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
    const dialect = delimiter === "\t" && options.quote === undefined && !options.escape
      ? findTabDialect(head, start)
      : dialectOf(delimiter, options);
    return { ...dialect, rows: readSample(head, start, dialect, options.comment) };
  });
  // With the first row of data, more is known about the header.
  const needed = (options.headerRows ?? 1) + (options.columns ? 0 : 1);
  const isShort = samples.every(({ rows }) => rows.length < needed);
  if (isShort && head.ending !== "final" && head.ending !== "more") return undefined;
  return samples.length === 1 ? samples[0]! : chooseDelimiter(head, samples, options);
}

function dialectOf(delimiter: string, { quote = '"', escape }: CsvOptions): Dialect {
  return {
    delimiter,
    quote: quote === "none" ? undefined : quote,
    // A doubled quote is always read as one.
    escape: escape === quote ? undefined : escape,
  };
}

function findTabDialect(head: FileText, start: number): Omit<CsvHead, "rows"> {
  const dialect = dialectOf("\t", {});
  const text = head.chars.slice(start);
  // Only a writer of CSV encloses the names.
  const hasQuotedNames = /^("[^"\t\r\n]*"\t)+"[^"\t\r\n]*"[\r\n]/.test(text);
  if (hasQuotedNames || !text.includes("\t")) return dialect;
  const { use } = new TabQuotes().add(text, head.ending === "final");
  if (use === "text") return { ...dialect, quote: undefined };
  return { ...dialect, isQuoteOpen: use === undefined && head.ending !== "final" };
}

function readSample(
  head: FileText,
  from: number,
  dialect: Dialect,
  comment: string | undefined,
): SampleRow[] {
  const rows: SampleRow[] = [];
  let commentCount = 0;
  for (let start = head.skipEmptyLines(from); start < head.bytes.length;) {
    const isSkipped = comment !== undefined && head.chars.startsWith(comment, start);
    const row = isSkipped
      ? { end: head.lineEnd(start), values: [] }
      : readRow(head, start, dialect);
    if ("waitsFor" in row || row.end < 0) break;
    if (!row.values?.every((value) => value.trim() === "")) {
      const isLeading = rows.length === commentCount && commentCount < MAX_COMMENT_ROWS;
      if (isLeading && isComment(head.chars.slice(start, start + 2))) commentCount++;
      if (rows.push({ ...row, start }) === SAMPLE_ROWS + commentCount) break;
    }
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
  // The file has one column, or a title above its rows.
  if (best === undefined) {
    return titled?.sample ?? samples.find(({ delimiter }) => delimiter === ",")!;
  }
  // A comma in the title can fit the decimal commas of the rows, but not their header.
  const isTable = titled !== undefined &&
    (titled.isRegular || titled.isNamed || best.delimiter === ",");
  if (isTable && widthOf(best.rows.find(({ start }) => start === titled.start)) === 1) {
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

export function textOf({ bytes }: FileText, { start, end }: SampleRow): string {
  return quote(bytes.toString("utf8", start, end));
}
