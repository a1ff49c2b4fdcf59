/** Finds the delimiter of a table below a title. Pure. */
import { guessKind, isMost } from "../header/cells.ts";
import { type CsvHead, filledWidthOf, type SampleRow, widthOf } from "./csv_row.ts";

export type TitledTable = {
  readonly sample: CsvHead;
  /** Where its header starts. */
  readonly start: number;
  readonly isRegular: boolean;
  /** Whether its header has only text, and a column has other values. */
  readonly isNamed: boolean;
};

/** Commas within values also look like a table, but without the header. `samples` has one per delimiter. */
export function findTitled(samples: readonly CsvHead[]): TitledTable | undefined {
  const found = samples.flatMap((sample) => findTable(sample) ?? []);
  const splitsHeaders = ({ sample, start }: TitledTable): boolean =>
    found.every((other) =>
      other.start <= start || widthOf(sample.rows.find((it) => it.start === other.start)) > 1
    );
  const prefer = (test: (it: TitledTable) => boolean, a: TitledTable, b: TitledTable): number =>
    Number(test(b)) - Number(test(a));
  return found.toSorted((a, b) =>
    prefer((it) => it.isNamed, a, b) || prefer(splitsHeaders, a, b) || a.start - b.start ||
    prefer((it) => it.isRegular, a, b)
  )[0];
}

/** The table has the most rows of one width, which is above that of the first row. */
function findTable(sample: CsvHead): TitledTable | undefined {
  const { rows, delimiter } = sample;
  const titleWidth = rows[0]?.values?.length ?? Infinity;
  const wider = rows.filter((row) => widthOf(row) > titleWidth);
  const [fitting = []] = [...Map.groupBy(wider, widthOf).values()]
    .sort((a, b) => b.length - a.length);
  const [header, ...data] = fitting;
  if (header === undefined || data.length === 0) return undefined;
  const table = rows.slice(rows.indexOf(header));
  if (fitting.length <= table.length / 2) return undefined;
  const isNamed = hasNames(header, data);
  // The very last row can be a footer.
  const body = table.slice(0, Math.max(2, table.length - 1));
  // A file of one column can have the delimiter in most values, but not also commas.
  const isPlainList = body.some((row) => filledWidthOf(row) <= titleWidth) && !isNamed &&
    (delimiter === "," || !isMost(data, ({ values }) => values?.join("").includes(",") === true));
  if (isPlainList) return undefined;
  const isRegular = body.every((row) => widthOf(row) === widthOf(header));
  return { sample, start: header.start, isRegular, isNamed };
}

function hasNames({ values = [] }: SampleRow, data: readonly SampleRow[]): boolean {
  const isValue = (text = ""): boolean => /number|time/.test(guessKind(text));
  // Text with a number in it, such as `Street 4`, is rather a part of a row.
  return values.every((it) => !/\b\d+\b/.test(it)) &&
    values.some((_, i) => isMost(data, (row) => isValue(row.values?.[i])));
}
