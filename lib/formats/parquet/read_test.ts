import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { parquetMetadata } from "hyparquet";
import { parquetWriteBuffer } from "hyparquet-writer";
import { type Block, jsonOfRows } from "../block_reader.ts";
import { FileError } from "../file_text.ts";
import { fileOf, type ReadableFile } from "../input.ts";
import { parseFooter } from "./footer.ts";
import { openParquet } from "./read.ts";

type Options = Omit<Parameters<typeof parquetWriteBuffer>[0], "columnData">;

function parquetOf(texts: readonly (string | null)[], options: Options): Buffer {
  const columnData = [
    { name: "id", type: "INT32" as const, data: texts.map((_, i) => i) },
    { name: 'té"xt', type: "STRING" as const, data: [...texts] },
  ];
  return Buffer.from(parquetWriteBuffer({ columnData, ...options }));
}

async function blocksOf(file: ReadableFile, from = 0): Promise<Block[]> {
  const iterator = (await openParquet(file)).blocksFrom(from);
  return await Array.fromAsync({ [Symbol.asyncIterator]: () => iterator });
}

function rowsIn(blocks: readonly Block[]): string[] {
  return blocks.flatMap((it) => "rows" in it ? jsonOfRows(it.rows) : it.error);
}

function jsonOf(texts: readonly (string | null)[]): string[] {
  return texts.map((text, id) => JSON.stringify({ id, 'té"xt': text }));
}

Deno.test("parquet: a string is read as JSON.stringify writes it, wherever a character is", async () => {
  const characters = [...Array.from({ length: 0x82 }, (_, i) => String.fromCharCode(i)), "€", "😀"];
  const distinct = characters.flatMap((character) =>
    [0, 1, 2, 3, 4, 5].map((at) => `${"a !#[".slice(0, at)}${character}${"]~ z~".slice(at)}`)
  );
  const plain = [...distinct, "", null, "\ufeffa", "\ufffd", "x".repeat(300_000)];
  const repeated = distinct.flatMap((text) => Array<string>(8).fill(text));
  for (const texts of [plain, repeated]) {
    const file = fileOf(parquetOf(texts, { rowGroupSize: 1_000, pageSize: 256 }));
    assert.deepEqual(rowsIn(await blocksOf(file)), jsonOf(texts));
    assert.deepEqual(rowsIn(await blocksOf(file, 777)), jsonOf(texts).slice(777));
  }
});

Deno.test("parquet: small row groups need no more requests and pushes than one large group", async () => {
  const texts = Array.from({ length: 3_000 }, (_, i) => `${i}`.padEnd(500, "x"));
  const counts: number[][] = [];
  for (const rowGroupSize of [3_000, 200, 5]) {
    const { read, readSize } = fileOf(parquetOf(texts, { rowGroupSize, codec: "UNCOMPRESSED" }));
    let requestCount = 0;
    const counted: ReadableFile["read"] = (at, count) => {
      requestCount++;
      return read(at, count);
    };
    const blocks = await blocksOf({ readSize, read: counted });
    assert.deepEqual(rowsIn(blocks), jsonOf(texts));
    const shapes = new Set(blocks.map((it) => "rows" in it && it.shape));
    counts.push([requestCount, blocks.length, shapes.size]);
  }
  assert.deepEqual(counts, [[3, 6, 1], [3, 6, 1], [3, 6, 1]]);
});

Deno.test("parquet: the row groups of a footer are those that the library finds", () => {
  const texts = Array.from({ length: 700 }, (_, i) => i < 300 ? `${i}` : "the same text");
  const bytes = new Uint8Array(parquetOf(texts, {
    rowGroupSize: 40,
    kvMetadata: [{ key: "a", value: "b" }],
  }));
  const { row_groups, schema, key_value_metadata } = parquetMetadata(bytes.buffer);
  const length = new DataView(bytes.buffer).getUint32(bytes.length - 8, true);
  const { groups, metadata } = parseFooter(bytes.subarray(-length - 8));
  assert.deepEqual([metadata.schema, metadata.key_value_metadata], [schema, key_value_metadata]);
  assert.deepEqual(
    groups.map(({ rowCount, chunks }) => [rowCount, chunks]),
    row_groups.map(({ num_rows, columns }) => [
      Number(num_rows),
      columns.map(({ meta_data: it }) => {
        const start = Number(it?.dictionary_page_offset ?? it?.data_page_offset);
        const end = start + Number(it?.total_compressed_size);
        return { type: it?.type, codec: it?.codec, start, end };
      }),
    ]),
  );
});

Deno.test("parquet: with any damaged byte, a file is refused or has only whole rows", async () => {
  const texts = ["a", null, "b", "é", "same", "same", "same", "same"];
  const whole = parquetOf(texts, { rowGroupSize: 4, codec: "UNCOMPRESSED" });
  let lostCount = 0;
  for (let at = 0; at < whole.length; at++) {
    const bytes = Buffer.from(whole).fill(0x7f ^ whole[at]!, at, at + 1);
    const blocks = await blocksOf(fileOf(bytes)).catch((error) => {
      assert.ok(error instanceof FileError, `byte ${at}: ${error}`);
      return [];
    });
    for (const block of blocks) {
      if (!("rows" in block)) lostCount++;
      else for (const row of jsonOfRows(block.rows)) assert.equal(typeof JSON.parse(row), "object");
    }
  }
  assert.ok(lostCount > 0);
});
