/** Compares our Avro with fastavro, in both directions. */
import assert from "node:assert/strict";
import { join } from "@std/path";
import { python, testWithLakeTools } from "../../tests/support/s3/tools.ts";
import { Buffer } from "node:buffer";
import { withFolder } from "../steps/fixtures_test.ts";
import { avroCodec } from "./schemas/avro.ts";
import { ByteWriter } from "./schemas/bytes.ts";
import { openAvro } from "./avro_file.ts";
import { jsonOfRows } from "./block_reader.ts";
import { fileOf } from "./input.ts";

const logical = (type: string, logicalType: string, more = {}) => ({ type, logicalType, ...more });
const event = (name: string) => ({ type: "record", name, fields: [{ name: "id", type: "int" }] });

const COLUMNS: [type: unknown, json: string, python: string][] = [
  ["long", "-9223372036854775808", "-2**63"],
  ["float", "0.5", "0.5"],
  ["double", '"-Infinity"', "float('-inf')"],
  ["boolean", "true", "True"],
  ["string", '"é😀\\n"', "'é😀\\n'"],
  ["bytes", '"/wA="', "b'\\xff\\0'"],
  [["null", "string"], "null", "None"],
  [{ type: "enum", name: "E", symbols: ["A", "B"] }, '"B"', "'B'"],
  [{ type: "map", values: { type: "array", items: "int" } }, '{"a":[1,2]}', "{'a': [1, 2]}"],
  [[event("Created"), event("Deleted")], '{"Deleted":{"id":7}}', "('Deleted', {'id': 7})"],
  [
    logical("bytes", "decimal", { precision: 28, scale: 9 }),
    "-1234567890123456789.123456789",
    "Decimal('-1234567890123456789.123456789')",
  ],
  [
    logical("fixed", "decimal", { name: "F", size: 8, precision: 18, scale: 2 }),
    "-0.01",
    "Decimal('-0.01')",
  ],
  [logical("string", "uuid"), '"00000000-0000-0000-0000-000000000005"', "UUID(int=5)"],
  [logical("int", "date"), '"0001-01-01"', "date(1, 1, 1)"],
  [logical("int", "time-millis"), '"23:59:59.999"', "time(23, 59, 59, 999000)"],
  [logical("long", "time-micros"), '"00:00:00.000001"', "time(0, 0, 0, 1)"],
  [
    logical("long", "timestamp-millis"),
    '"2026-03-01T12:00:00.500Z"',
    "datetime(2026, 3, 1, 12, 0, 0, 500000, UTC)",
  ],
  [
    logical("long", "timestamp-micros"),
    '"1969-12-31T23:59:59.999999Z"',
    "datetime(1969, 12, 31, 23, 59, 59, 999999, UTC)",
  ],
  [logical("long", "local-timestamp-micros"), '"2026-03-01T00:00:00"', "datetime(2026, 3, 1)"],
];
const CODECS = ["null", "deflate", "snappy", "zstandard", "bzip2", "xz"];
const ROWS = 500;
const SCHEMA = JSON.stringify({
  ...{ type: "record", name: "Row" },
  fields: [{ name: "n", type: "int" }, ...COLUMNS.map(([type], i) => ({ name: `c${i}`, type }))],
});
const rowOf = (n: number) => `{"n":${n},${COLUMNS.map(([, json], i) => `"c${i}":${json}`)}}`;

const SCRIPT = `
import json, struct, zlib, fastavro, pyarrow
from datetime import *
from decimal import Decimal
from uuid import UUID
from fastavro._write_py import BLOCK_WRITERS, writer

schema = json.loads('${SCHEMA}')
rows = [{'n': n, ${COLUMNS.map(([, , it], i) => `'c${i}': ${it}`)}} for n in range(${ROWS})]

# fastavro leaves these two compressions to other packages.
def pack(name, data): return pyarrow.compress(data, name, asbytes=True)
BLOCK_WRITERS['zstandard'] = lambda out, data, _: out.write_bytes(pack('zstd', data))
BLOCK_WRITERS['snappy'] = lambda out, data, _: out.write_bytes(
  pack('snappy', data) + struct.pack('>I', zlib.crc32(data)))
for codec in ${JSON.stringify(CODECS)}:
  with open(codec + '.avro', 'wb') as file: writer(file, schema, rows, codec, sync_interval=8000)

with open('ours', 'rb') as file:
  for row in rows:
    read = fastavro.schemaless_reader(file, schema, return_record_name=True)
    assert read == row, (read, row)
  print(len(file.read()), 'bytes left')
`;

testWithLakeTools(
  "fastavro reads our Avro, and we read its files",
  () =>
    withFolder(async (folder) => {
      const expected = Array.from({ length: ROWS }, (_, n) => rowOf(n));
      const [output, encoder] = [
        new ByteWriter(),
        avroCodec([{ name: "", text: SCHEMA }]).encoder(),
      ];
      for (const row of expected) encoder.write(row, output);
      await Deno.writeFile(join(folder, "ours"), output.view());
      assert.equal(await python(folder, SCRIPT), "0 bytes left");
      for (const codec of CODECS) {
        const bytes = Buffer.from(await Deno.readFile(join(folder, `${codec}.avro`)));
        const read = async (bytes: Buffer) => {
          const iterator = (await openAvro(fileOf(bytes))).blocksFrom(0);
          const blocks = await Array.fromAsync({ [Symbol.asyncIterator]: () => iterator });
          return blocks.flatMap((it) => "rows" in it ? jsonOfRows(it.rows) : it.error);
        };
        assert.deepEqual(await read(bytes), expected, codec);
        if (codec === "null") continue;
        // Within the last block.
        const damaged = await read(bytes.fill(0xff, bytes.length - 120, bytes.length - 16));
        assert.match(damaged.at(-1) ?? "", /the rest of an Avro block cannot be read/, codec);
      }
    }),
);
