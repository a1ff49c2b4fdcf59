import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { deflateRawSync } from "node:zlib";
import { ByteWriter } from "./schemas/bytes.ts";
import { openAvro } from "./avro_file.ts";
import { jsonOfRows } from "./block_reader.ts";
import { fileOf } from "./input.ts";

const SYNC = Buffer.from("0123456789abcdef");

/** A file of longs. */
function container(blocks: number[][], codec = "null"): Buffer {
  const output = new ByteWriter();
  const delimited = (bytes: Uint8Array) => (output.zigzag(bytes.length), output.append(bytes));
  output.append(Buffer.from("Obj\x01\x04"));
  for (const it of ["avro.schema", '"long"', "avro.codec", codec]) delimited(Buffer.from(it));
  output.byte(0);
  output.append(SYNC);
  for (const numbers of blocks) {
    const data = Buffer.from(numbers.map((it) => 2 * it));
    output.zigzag(numbers.length);
    delimited(codec === "deflate" ? deflateRawSync(data) : data);
    output.append(SYNC);
  }
  return output.view();
}

async function rowsOf(bytes: Buffer, from = 0): Promise<string> {
  const iterator = (await openAvro(fileOf(bytes))).blocksFrom(from);
  const blocks = await Array.fromAsync({ [Symbol.asyncIterator]: () => iterator });
  return blocks.map((it) => "rows" in it ? jsonOfRows(it.rows).join() : `${it.lostRows} lost`)
    .join();
}

Deno.test("an Avro file is read from any row", async () => {
  for (const codec of ["null", "deflate"]) {
    const file = container([[1, 2], [], [3, 4, 5]], codec);
    const rests = await Promise.all([0, 2, 3, 5].map((row) => rowsOf(file, row)));
    assert.deepEqual(rests, ["1,2,3,4,5", "3,4,5", "4,5", ""]);
  }
});

Deno.test("damage in an Avro file costs its block, and the rest is read", async () => {
  const file = container([[1, 2], [3, 4, 5], [6]]);
  const second = container([[1, 2]]).length;
  const damaged = (at: number, byte: number) => Buffer.from(file).fill(byte, at, at + 1);
  assert.equal(await rowsOf(damaged(second + 1, 0x7e)), "1,2,1 lost,6");
  assert.equal(await rowsOf(damaged(second + 4, 0x80)), "1,2,3,4,1 lost,6");
  assert.equal(await rowsOf(damaged(second + 4, 0x80), 5), "6");
  await assert.rejects(rowsOf(file.subarray(0, -3)), /not a complete Avro file \(it is cut/);
  assert.equal(await rowsOf(Buffer.concat([file, Buffer.of(0)])), "1,2,3,4,5,6");
  await assert.rejects(rowsOf(file.subarray(0, 20)), /header is damaged/);
  await assert.rejects(rowsOf(container([], "lz4")), /has the codec lz4/);
});
