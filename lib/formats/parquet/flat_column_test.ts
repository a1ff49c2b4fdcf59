import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { ByteWriter, ParquetWriter } from "hyparquet-writer";
import { parseType, type ScalarType } from "../../model/values/mod.ts";
import { FlatColumn, type GroupColumn } from "./flat_column.ts";
import { LibraryColumn } from "./library_column.ts";
import { converterOf, elementOf } from "./scalars.ts";

const signed = (n: number): number => n % 3 === 0 ? -n : n;
const text = (n: number): string =>
  JSON.stringify(`${["", "é", "😀", "\uffee", "a\n", '"'][n % 6]}${n}`.repeat(n % 5));

/** The JSON of the value with a number. */
const VALUES: Readonly<Record<string, (n: number) => string>> = {
  "string": (n) => n % 11 === 10 ? `${n}` : text(n),
  "json": (n) => `[${text(n)}]`,
  "bytes": (n) => `"${Buffer.from(text(n)).toString("base64")}"`,
  "uuid": (n) => `"${`${n}`.padEnd(8, "f")}-0000-4000-8000-000000000000"`,
  "int32": (n) => `${signed(n)}`,
  "uint32": (n) => `${2 ** 32 - 1 - n * 99_999}`,
  "int64": (n) => `${BigInt(signed(n)) * 10n ** 14n}`,
  "uint64": (n) => `${2n ** 64n - 1n - BigInt(n) * 10n ** 15n}`,
  "float": (n) => n === 1 ? '"NaN"' : `${signed(n) / 4}`,
  "double": (n) => ['"NaN"', "0", '"-Infinity"', "-0.0"][n] ?? `${signed(n) / 10}`,
  "decimal(9,2)": (n) => `${signed(n)}.25`,
  "decimal(18,2)": (n) => `${signed(n)}.25`,
  "decimal(20,2)": (n) => `${signed(n)}.25`,
  "decimal(38,9)": (n) => `${signed(n)}e22`,
  "date": (n) => `"${1_900 + n}-01-01"`,
  "timestamp(6)": (n) => `"${1_900 + n}-01-01T00:00:00.5Z"`,
};

/** Each group has the JSON of its rows; undefined for an absent field. */
function assertSameFile(name: string, groups: readonly (readonly (string | undefined)[])[]): void {
  const bits = name === "uint32" ? 32 : 64;
  const type = (parseType(name) ?? { kind: "integer", bits, isSigned: false }) as ScalarType;
  const element = { ...elementOf(type), name: "v", repetition_type: "OPTIONAL" as const };
  const parse = converterOf(type);
  const convert = (json: string): unknown =>
    json === "null" ? null : parse(json) ?? assert.fail(json);
  const fileOf = (column: GroupColumn): Buffer => {
    const bytes = new ByteWriter();
    const schema = [{ name: "schema", num_children: 1 }, element];
    const writer = new ParquetWriter({ writer: bytes, schema: schema as never });
    for (const rows of groups) {
      rows.forEach((json, row) => json !== undefined && column.set(row, json));
      const columns = column.write(writer, rows.length);
      writer.row_groups.push({ columns, num_rows: BigInt(rows.length), total_byte_size: 0n });
    }
    writer.finish();
    return Buffer.from(bytes.getBytes());
  };
  const expected = fileOf(new LibraryColumn("v", convert, type.kind === "float"));
  assert.ok(fileOf(new FlatColumn(element, convert)).equals(expected), name);
}

Deno.test("parquet: a column of scalars has the bytes that the library writes", () => {
  for (const [name, jsonOf] of Object.entries(VALUES)) {
    const groups = [1, 2, 3, 40, 90, 130, 300].flatMap((distinct) => [
      Array.from({ length: 300 }, (_, i) => jsonOf(i * 7 % distinct)),
      Array.from({ length: 60 }, (_, i) => [undefined, "null"][i % 9] ?? jsonOf(i % distinct)),
    ]);
    const sampled = Array.from({ length: 2_500 }, (_, i) => jsonOf(i % 300));
    assertSameFile(name, [...groups, sampled, [jsonOf(5)], [undefined, "null"]]);
  }
});

Deno.test("parquet: long strings are split into the pages of the library", () => {
  const long = (n: number, length: number): string => `"${`${n}`.padEnd(length, "x")}"`;
  const rows = [long(0, 2 ** 20), "null", long(1, 600_000), undefined, long(2, 600_000), '""'];
  assertSameFile("string", [rows]);
});
