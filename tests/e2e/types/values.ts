// Values of each type as text, and one notation in which the answers of all clients are compared. Nothing here uses
// the product's own conversions.

import { Buffer } from "node:buffer";
import type { FieldType } from "../../../lib/model/record/mod.ts";
import { TYPE_ROWS } from "../../../scripts/docs/type_table.ts";

export type Cell = string | null;

/** The columns are `id`, then `c0`, `c1` and so on for the rows of the table of types. */
export const NAMES: readonly string[] = TYPE_ROWS.map((_, i) => `c${i}`);

const ROW_COUNT = 60;

/** One row is all null. Only the last two have floats that are not finite. */
export function createRows(seed: number): Cell[][] {
  let state = seed;
  const below = (end: number) => (state = state * 48_271 % 2_147_483_647) % end;
  const digits = (count: number) => Array.from({ length: count }, () => below(10)).join("");
  const columns = TYPE_ROWS.map(({ type }) => {
    const values: Cell[] = [null, ...edgesOf(type)];
    while (values.length < ROW_COUNT) values.push(randomOf(type, below, digits));
    if (type.kind === "float") values.splice(-2, 2, "NaN", "-Infinity");
    return values;
  });
  return Array.from({ length: ROW_COUNT }, (_, row) => columns.map((it) => it[row] as Cell));
}

/** Each row has one value, so that its dead letter hides no other: the edges of its type, and three seeded ones. */
export function createSparseRows(seed: number): Cell[][] {
  const dense = createRows(seed);
  return TYPE_ROWS.flatMap(({ type }, at) => {
    const rows = dense.slice(1, edgesOf(type).length + 4);
    return (type.kind === "float" ? [...rows, ...dense.slice(-2)] : rows)
      .map((row) => row.map((cell, i) => i === at ? cell : null));
  });
}

export function isFinite(row: readonly Cell[]): boolean {
  return !row.includes("NaN") && !row.includes("-Infinity");
}

function edgesOf(type: FieldType): string[] {
  switch (type.kind) {
    case "boolean":
      return ["true", "false"];
    case "integer": {
      const end = 2n ** BigInt(type.isSigned ? type.bits - 1 : type.bits);
      return ["0", `${end - 1n}`, type.isSigned ? `${-end}` : "9223372036854775808"];
    }
    case "decimal": {
      const { precision = 0, scale = 0 } = type;
      const most = `${"9".repeat(precision - scale)}.${"9".repeat(scale)}`;
      return ["0", most, `-${most}`, `0.${"1".padStart(scale, "0")}`];
    }
    case "float":
      return type.bits === 32
        ? ["0", "0.1", "16777216", "3.402823e38", "1.1754944e-38", "52.520008"]
        : ["0", "1.7976931348623157e308", "5e-324", "0.30000000000000004", "9007199254740992"];
    case "string":
      return [
        "01067",
        "null",
        " a ",
        "é😀",
        "a\"b'c\\d",
        "a,b\nc\td",
        "1e5",
        "\\x00",
        "2026-03-01",
      ];
    case "bytes":
      return ["\\x00", "\\xff00", "\\xfbefbe", "\\x5c78"];
    case "uuid":
      return ["00000000-0000-0000-0000-000000000000", "ffffffff-ffff-ffff-ffff-ffffffffffff"];
    case "date":
      return ["0001-01-01", "1582-10-10", "1969-12-31", "2024-02-29", "9999-12-31"];
    case "time":
      return ["00:00:00", "23:59:59.999999", "00:00:00.000001"];
    case "timestamp":
      return type.precision > 6
        ? ["1970-01-01 00:00:00", "1969-12-31 23:59:59.999999999", "2262-04-11 23:47:16.854775807"]
        : ["0001-01-01 00:00:00", "1969-12-31 23:59:59.999999", "9999-12-31 23:59:59.999999"];
    case "json":
      return ['{"a":[1,null,{"b":"é"}]}', "[]", '{"a":{}}'];
    default:
      return ["[]", "[-2147483648,2147483647]"];
  }
}

function randomOf(
  type: FieldType,
  below: (end: number) => number,
  digits: (count: number) => string,
): string {
  const sign = below(2) === 0 ? "-" : "";
  const instant = new Date(1_000 * (below(2e9) - 1e9) * 4).toISOString();
  const hex = (count: number) =>
    Buffer.from(Array.from({ length: count }, () => below(256))).toString("hex");
  switch (type.kind) {
    case "boolean":
      return `${below(2) === 0}`;
    case "integer":
      return `${(type.isSigned ? BigInt.asIntN : BigInt.asUintN)(type.bits, BigInt(digits(20)))}`;
    case "decimal": {
      const { precision = 0, scale = 0 } = type;
      return `${sign}${BigInt(digits(1 + below(precision - scale)))}.${digits(scale)}`;
    }
    case "float": {
      const value = Number(`${sign}1.${digits(17)}e${below(60) - 30}`);
      return type.bits === 32 ? Math.fround(value).toPrecision(9) : `${value}`;
    }
    case "string":
      return `s${String.fromCodePoint(32 + below(95), 0xa1 + below(2_000), 0x1f600 + below(50))}`;
    case "bytes":
      return `\\x${hex(1 + below(9))}`;
    case "uuid":
      return [4, 2, 2, 2, 6].map(hex).join("-");
    case "date":
      return instant.slice(0, 10);
    case "time":
      return `${instant.slice(11, 19)}.${digits(1 + below(type.precision))}`;
    case "timestamp":
      return `${instant.slice(0, 10)} ${instant.slice(11, 19)}.${
        digits(1 + below(type.precision))
      }`;
    case "json":
      return `{"n":${below(1e6)},"s":"${hex(2)}"}`;
    default:
      return `[${below(1e9)},${-below(1e9) - 1}]`;
  }
}

/** The same for every way in which a client prints the value. */
export function normalize(text: Cell, type: FieldType): Cell {
  if (text === null) return null;
  switch (type.kind) {
    case "boolean":
      return { "1": "true", "0": "false" }[text] ?? text.toLowerCase();
    case "integer":
    case "decimal": {
      const [, sign, whole, fraction = "", power = "0"] =
        /^(-?)(\d+)(?:\.(\d+))?(?:e([-+]?\d+))?$/i.exec(text) ?? [];
      const scaled = BigInt(`${sign}${whole}${fraction}`) *
        10n ** BigInt(60 + Number(power) - fraction.length);
      return `${scaled}e-60`.replace(/0+e/, (zeros) => ` and ${zeros.length - 1} zeros e`);
    }
    case "float": {
      const value = Number(text.replace(/^(-?)inf$/, "$1Infinity"));
      return `${type.bits === 32 ? Math.fround(value) : value}`;
    }
    case "bytes":
      return text.startsWith("\\x") ? text : `\\x${Buffer.from(text, "base64").toString("hex")}`;
    case "time":
    case "timestamp":
      return text.replace("T", " ").replace(/(Z|\+00(:?00)?)$/, "")
        .replace(/(\.\d*?)0*$/, "$1").replace(/\.$/, "");
    case "json":
    case "list":
      return JSON.stringify(
        JSON.parse(text),
        (_, value) =>
          value?.constructor === Object ? Object.fromEntries(Object.entries(value).sort()) : value,
      );
    default:
      return text;
  }
}
