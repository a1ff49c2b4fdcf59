// Makes a table from a seed, and saves it in one of the dialects that people use.

import { Buffer } from "node:buffer";
import type { Random } from "../../../simulation/random.ts";
import type { Kind } from "../../copy/database_clients.ts";

export type Column = { readonly name: string; readonly kind: Kind };
/** `value` is in the notation of SQL, and `text` in that of the file. */
export type Cell = { readonly value: string; readonly text: string } | null;

export type SavedTable = {
  /** The first one is the key `id`. */
  readonly columns: readonly Column[];
  /** In the order of the files' names. Keys repeat. */
  readonly rows: readonly (readonly Cell[])[];
  /** The rows whose key an earlier row of the same file has. */
  readonly repeatedKeyCount: number;
  readonly files: ReadonlyMap<string, Uint8Array>;
  /** The flags of `copy` that describe the dialect. */
  readonly flags: readonly string[];
  /** The word that means null in the files. */
  readonly nullWord: string;
};

const KINDS: readonly Kind[] = ["integer", "code", "text", "date", "timestamp", "boolean"];
const TEXTS = [
  "plain",
  "a,b;c",
  'say "hi"',
  "two\nlines",
  "Größe 日本",
  "it's",
  "tab\there",
  "=1+1",
];
const REGIONS = [
  { delimiter: ",", mark: ".", thousands: "", date: "Y-M-D" },
  { delimiter: ",", mark: ".", thousands: ",", date: "m/d/Y", order: "mdy" },
  { delimiter: ",", mark: ".", thousands: "", date: "D/M/Y", order: "dmy" },
  { delimiter: ";", mark: ",", thousands: ".", date: "D.M.Y", order: "dmy" },
  { delimiter: ";", mark: ",", thousands: "", date: "D/M/Y", order: "dmy" },
  { delimiter: "\t", mark: ",", thousands: ".", date: "D-M-Y", order: "dmy" },
  { delimiter: "|", mark: ".", thousands: "", date: "Y/M/D" },
];
type Region = typeof REGIONS[number];

export function saveTable(random: Random): SavedTable {
  const region = random.pick(REGIONS);
  const kinds = Array.from({ length: random.integer(2, 6) }, () => random.pick(KINDS));
  const columns: Column[] = [
    { name: "id", kind: "integer" },
    { name: "amount", kind: "amount" },
    ...kinds.map((kind, i) => ({ name: `${kind}_${i}`, kind })),
  ];
  // With few days, no value may show the order of day and month.
  const lastDay = random.pick([12, 28]);
  const booleans = random.pick([["true", "false"], ["TRUE", "FALSE"]]);
  const nullWord = random.pick(["", "", "NA", "-"]);
  const parts = Array.from(
    { length: random.integer(1, 4) },
    () =>
      Array.from(
        { length: random.integer(2, 10) },
        (_, row) =>
          columns.map(({ kind }, i): Cell => {
            if (i === 0) {
              return same(String(random.integer(1, 16)));
            }
            if (row > 0 && random.integer(0, 6) === 0) return null;
            return makeCell(random, kind, region, lastDay, booleans);
          }),
      ),
  );
  const style = {
    delimiter: region.delimiter,
    nullWord,
    lineEnd: random.pick(["\n", "\r\n"]),
    quotesAll: random.pick([false, false, true]),
    encoding: random.pick(["utf8", "utf8", "utf8 with mark", "utf16"]),
    title: random.pick([[], [], [], ["Monthly report", ""]]),
  };
  const files = new Map(parts.map((rows, i) => {
    const names = columns.map(({ name }) => random.pick([name, name, name.toUpperCase()]));
    return [`in/2026-0${i + 1}.csv`, toCsv(names, rows, style)];
  }));
  const flags = [
    ...["--read", `decimalMark=${region.mark}`],
    ...region.order ? ["--read", `dateOrder=${region.order}`] : [],
    ...nullWord ? [`--null=${nullWord}`] : [],
    ...style.title.length > 0 ? ["--read", `skipRows=${style.title.length}`] : [],
  ];
  const rows = parts.flat();
  const keysByFile = parts.flatMap((part) => [...new Set(part.map(([id]) => id?.value))]);
  const repeatedKeyCount = rows.length - keysByFile.length;
  return { columns, rows, repeatedKeyCount, files, flags, nullWord };
}

function same(text: string): Cell {
  return { value: text, text };
}

function makeCell(
  random: Random,
  kind: Kind,
  region: Region,
  lastDay: number,
  booleans: string[],
): Cell {
  const number = (low: number, high: number, digits = 0) =>
    String(random.integer(low, high + 1)).padStart(digits, "0");
  const grouped = (digits: string) => digits.replaceAll(/\B(?=(\d{3})+$)/g, region.thousands);
  switch (kind) {
    case "integer": {
      const value = number(0, random.pick([99, 9_999, 99_999_999]));
      return { value, text: grouped(value) };
    }
    case "amount": {
      const sign = random.pick(["", "", "-"]);
      const whole = number(1, 99_999);
      const cents = number(0, 99, 2);
      return {
        value: `${sign}${whole}.${cents}`,
        text: sign + grouped(whole) + region.mark + cents,
      };
    }
    case "code":
      return same(number(1, 9_999, 5));
    case "text":
      return same(random.pick(TEXTS));
    case "boolean": {
      const text = random.pick(booleans);
      return { value: text.toLowerCase(), text };
    }
    case "date":
    case "timestamp": {
      const m = number(1, 12);
      const d = number(1, lastDay);
      const parts = { Y: "2026", M: m.padStart(2, "0"), D: d.padStart(2, "0"), m, d };
      const format = (pattern: string) => pattern.replaceAll(/\w/g, (it) => parts[it as "Y"]);
      const time = kind === "date" ? "" : ` ${number(0, 23, 2)}:${number(0, 59, 2)}:00`;
      return { value: format("Y-M-D") + time, text: format(region.date) + time };
    }
  }
}

type Style = {
  readonly delimiter: string;
  readonly nullWord: string;
  readonly lineEnd: string;
  readonly quotesAll: boolean;
  readonly encoding: string;
  readonly title: readonly string[];
};

function toCsv(names: string[], rows: readonly (readonly Cell[])[], style: Style): Uint8Array {
  const quote = (text: string) => {
    const isPlain = !style.quotesAll && !text.includes(style.delimiter) && !/["\n]/.test(text);
    return isPlain ? text : `"${text.replaceAll('"', '""')}"`;
  };
  const lines = [
    names.map(quote),
    ...rows.map((row) => row.map((cell) => cell === null ? style.nullWord : quote(cell.text))),
  ].map((cells) => cells.join(style.delimiter));
  const text = [...style.title, ...lines, ""].join(style.lineEnd);
  if (style.encoding === "utf8") return Buffer.from(text);
  return Buffer.from(`\ufeff${text}`, style.encoding === "utf16" ? "utf16le" : "utf8");
}
