import { join } from "@std/path";
import { integerBetween, type Rng } from "../../../../lib/base/rng.ts";
import { pick } from "../pick.ts";
import { emptyFolder } from "../places.ts";
import { chance, type Column, FIRST_BATCH_ROWS, type Row, type Table } from "../table.ts";
import type { Kind } from "../values.ts";
import { kindsOf, type Source } from "./source.ts";

type Dialect = {
  readonly delimiter: string;
  readonly decimalMark: string;
  readonly newline: string;
  readonly nullWord: string;
  readonly quotesAll: boolean;
};

/** The names of the types in `--type`. */
const TYPES: Partial<Record<Kind, string>> = {
  text: "string",
  code: "string",
  int32: "int32",
  int64: "int64",
  uint64: "uint64",
  amount: "decimal(9,2)",
  decimal38: "decimal(38,10)",
  numeric: "decimal(38,18)",
  float: "float",
  double: "double",
  boolean: "boolean",
  date: "date",
  time: "time",
  local: "local_timestamp",
  instant: "timestamp",
  uuid: "uuid",
  json: "json",
};
const FRACTIONAL: readonly Kind[] = ["amount", "decimal38", "numeric", "float", "double"];
const PLAIN: Dialect = {
  delimiter: ",",
  decimalMark: ".",
  newline: "\n",
  nullWord: "",
  quotesAll: false,
};
const LONG_FRACTIONS = [".1234567", ".12345678", ".123456789", ".100000000"];

export const CSV: Source = {
  kinds: kindsOf(TYPES),
  extremes: {
    text: ["\0", "a\0b"],
    int32: ["-0", " 7 ", "2147483648"],
    int64: ["9223372036854775808", "+5", "007", "1.0"],
    uint64: ["18446744073709551616", "-1"],
    amount: ["-0.00", "5", ".5", "5.", "1.2345"],
    numeric: ["1e3", "9".repeat(20)],
    double: ["-0", "-0.0", "NaN", "Infinity", "-Infinity", "1E5", "5e-324"],
    boolean: ["TRUE", "False"],
    date: ["0001-01-01", "2026-02-29"],
    time: ["09:30", ...LONG_FRACTIONS.map((it) => `12:00:00${it}`)],
    local: [
      "0001-01-01T00:00:00",
      "2026-03-01 12:00",
      ...LONG_FRACTIONS.map((it) => `2026-03-01 12:00:00${it}`),
    ],
    instant: [
      "0001-01-01 00:00:00+05:30",
      "9999-12-31 23:59:59-08",
      "1677-09-21 00:12:43.145224192Z",
      "2262-04-11 23:47:16.854775807Z",
      ...LONG_FRACTIONS.map((it) => `2026-03-01 12:00:00${it}+00`),
    ],
    uuid: ["123e4567e89b42d3a456426614174000"],
    json: ["{"],
  },
  async create(table, places, rng) {
    const folder = await emptyFolder(join(places.folder, "csv"));
    const isPlain = table.level === "plain";
    const dialect = isPlain ? PLAIN : chooseDialect(rng, table);
    for (const [i, part] of splitIntoFiles(rng, table).entries()) {
      const lines = linesOf(part, dialect);
      if (table.level === "extreme") addBadRows(rng, lines, dialect);
      const end = isPlain ? dialect.newline : pick(rng, [dialect.newline, ""]);
      await Deno.writeTextFile(join(folder, `${i}.csv`), lines.join(dialect.newline) + end);
    }
    const flags = ["--read", `decimalMark=${dialect.decimalMark}`];
    if (dialect.nullWord !== "") flags.push("--null", dialect.nullWord);
    // Without a stated type, one extreme value makes strings of its whole column.
    const stated = isPlain ? [] : table.columns.filter(() => chance(rng, 0.5));
    for (const { name, kind } of stated) flags.push("--type", `${name}=${TYPES[kind]}`);
    return { location: join(folder, "*.csv"), flags };
  },
};

function chooseDialect(rng: Rng, { columns }: Table): Dialect {
  const delimiter = columns.length === 1 ? "," : pick(rng, [",", ",", ";", "\t"]);
  return {
    delimiter,
    decimalMark: delimiter === ";" ? "," : ".",
    newline: pick(rng, ["\n", "\r\n"]),
    nullWord: pick(rng, ["", "", "NA", "\\N"]),
    quotesAll: chance(rng, 0.2),
  };
}

type Part = { readonly columns: readonly Column[]; readonly rows: readonly Row[] };

/** Splits the rows into two files. One lacks the last column, and has the others in reverse order. */
function splitIntoFiles(rng: Rng, table: Table): Part[] {
  const { level, columns, rows } = table;
  if (level === "plain" || columns.length < 3 || chance(rng, 0.6)) return [table];
  const at = integerBetween(rng, FIRST_BATCH_ROWS, rows.length - 1_000);
  const narrow = (part: readonly Row[]): Part => ({
    columns: columns.slice(0, -1).reverse(),
    rows: part.map((row) => row.slice(0, -1).reverse()),
  });
  return chance(rng, 0.5)
    ? [narrow(rows.slice(0, at)), { columns, rows: rows.slice(at) }]
    : [{ columns, rows: rows.slice(0, at) }, narrow(rows.slice(at))];
}

function linesOf({ columns, rows }: Part, dialect: Dialect): string[] {
  const cellOf = (value: string | null, { kind }: Column): string => {
    if (value === null) return dialect.nullWord;
    const text = FRACTIONAL.includes(kind) ? value.replace(".", dialect.decimalMark) : value;
    const needsQuotes = dialect.quotesAll || /^$|["\r\n]/.test(text) ||
      text.includes(dialect.delimiter);
    return needsQuotes ? `"${text.replaceAll('"', '""')}"` : text;
  };
  const cells = rows.map((row) => columns.map((column, i) => cellOf(row[i] ?? null, column)));
  return [columns.map(({ name }) => name), ...cells].map((it) => it.join(dialect.delimiter));
}

/** Adds rows with too few and too many values, an empty line, and the header again. */
function addBadRows(rng: Rng, lines: string[], { delimiter }: Dialect): void {
  const [header = "", first = ""] = lines;
  for (const line of ["7", `${first}${delimiter}more`, "", header]) {
    if (chance(rng, 0.5)) lines.splice(integerBetween(rng, 500, lines.length), 0, line);
  }
}
