import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { Bytes } from "./bytes.ts";
import { toLogged } from "./columns.ts";
import { BINARY_COLLATION } from "./table_map.ts";

const INTEGERS = [
  { name: "tinyint", code: 1, byteCount: 1 },
  { name: "smallint", code: 2, byteCount: 2 },
  { name: "mediumint", code: 9, byteCount: 3 },
  { name: "int", code: 3, byteCount: 4 },
  { name: "bigint", code: 8, byteCount: 8 },
];

function encode(value: bigint, byteCount: number): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64LE(BigInt.asUintN(64, value));
  return bytes.subarray(0, byteCount);
}

Deno.test("an integer of each width keeps its value at both bounds and around its sign bit", () => {
  for (const { name, code, byteCount } of INTEGERS) {
    const half = 1n << BigInt(8 * byteCount - 1);
    for (const isUnsigned of [false, true]) {
      const values = [-half, 1n - half, -1n, 0n, 1n, half - 1n].map((it) =>
        isUnsigned ? it + half : it
      );
      const column = { name, code, isUnsigned, size: 0, scale: 0, labels: [] };
      const { base, read } = toLogged({ ...column, collation: BINARY_COLLATION }, undefined);
      const row = new Bytes(Buffer.concat(values.map((it) => encode(it, byteCount))));
      assert.equal(base, name);
      assert.deepEqual(values.map(() => read(row)), values.map(String));
    }
  }
});
