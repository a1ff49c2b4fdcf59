import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { ConveyorError, NO_BYTES } from "../../base/mod.ts";
import { systemTimers } from "../../base/system.ts";
import { Partition } from "../buffer/mod.ts";
import type { RecordWrite } from "../../cluster/storage/mod.ts";
import { RowNumbers } from "../progress/row_numbers.ts";
import { decodeNumberedRows } from "../store/notes.ts";
import { RowNumbering } from "./row_numbering.ts";

/** Each run is a new process on the same disk. A letter is a row, and a space ends a batch. */
function testDisk() {
  const disk = new Map<string, Uint8Array>();
  const write = ({ notes = [] }: RecordWrite) => {
    for (const { key, value } of notes) value ? disk.set(key, value) : disk.delete(key);
    return Promise.resolve([]);
  };
  async function run(
    clock: number,
    rows: string,
    { from = 0, offset = from, busyLooks = 0, isFull = 0, op = 0, commits = 0 }: Record<
      string,
      number
    > = {},
  ) {
    const partition = new Partition("s", 0);
    partition.applyCommittedOffset(BigInt(offset), () => {});
    const refuse = () => Promise.reject(new ConveyorError("unavailable", "the disk is full"));
    const numbers = new RowNumbers(
      { write: async (it) => void await write(it), writeOnce: isFull ? refuse : write },
      Array.from(disk.values(), (it) => [partition, decodeNumberedRows(it)] as const),
    );
    const numbering = new RowNumbering({
      ...{ numbers, partition, signal: new AbortController().signal },
      timers: { after: (_, task) => systemTimers.after(0, task) },
      expectsHandOver: () => busyLooks-- > 0,
    }, BigInt(from));
    const given: number[] = [];
    for (const names of rows.split(" ")) {
      const records = [...names].map((name) => ({
        ...{ sequence: BigInt(++clock), position: NO_BYTES, payload: Buffer.from(name) },
        metadata: new Map([["op", `${op}`]]),
      }));
      const batch = await numbering.toBatch(BigInt(given.at(-1) ?? from), records);
      given.push(...Array.from(batch, ({ sequence }) => Number(sequence)));
    }
    numbers.remove(partition, BigInt(commits));
    return given.join(" ");
  }
  return { disk, run };
}

Deno.test("rows keep their numbers over several crashes, in batches of any size", async () => {
  const { disk, run } = testDisk();
  assert.equal(await run(10, "ab bcd"), "11 12 13 14 15");
  assert.equal(await run(20, "a bb cde", { commits: 13 }), "11 12 13 14 15 26");
  assert.equal(await run(30, "cdef", { from: 13, commits: 34 }), "14 15 26 34");
  assert.equal(disk.size, 0);
});

Deno.test("from the first row that differs, rows get new numbers, and keep those", async () => {
  const { run } = testDisk();
  await run(10, "abcd");
  assert.equal(await run(20, "aX cd"), "11 22 23 24");
  assert.equal(await run(30, "aXcd"), "11 22 23 24");
  assert.equal(await run(40, "abcd"), "11 42 43 44", "a receiver has to take b again, after X");
  assert.equal(await run(50, "abcd", { op: 1 }), "51 52 53 54");
});

Deno.test("no number is given again where a higher one can pass it", async () => {
  const again = async (clock: number, options: Record<string, number>) => {
    const { run } = testDisk();
    await run(10, "ab");
    return await run(clock, "abc", options);
  };
  assert.equal(await again(20, { busyLooks: 3 }), "11 12 23");
  assert.equal(await again(20, { busyLooks: Infinity }), "21 22 23");
  assert.equal(await again(20, { offset: 15 }), "21 22 23");
  assert.equal(await again(20, { from: 15 }), "21 22 23");
  assert.equal(await again(5, {}), "6 7 8");
});

Deno.test("a full disk stops no row", async () => {
  assert.equal(await testDisk().run(10, "a b", { isFull: 1 }), "11 12");
});

Deno.test("the stored form of numbered rows stays", async () => {
  const { disk, run } = testDisk();
  await run(10, "ab", { from: 7 });
  assert.deepEqual(
    Array.from(disk, ([key, value]) => [key.split("\0"), Buffer.from(value).toString("hex")]),
    [
      [["rows", "s", "0", "7"], "0000000000000007000000000000000b65f53144f5edc52f"],
    ],
  );
});
