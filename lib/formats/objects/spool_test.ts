import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { STEP_LIMITS } from "../../base/mod.ts";
import { Spool } from "./spool.ts";

const PART_BYTES = STEP_LIMITS.spoolMemoryBytes / 2;

/** Returns the last byte of each part, and releases the parts. */
async function readMarks(spool: Spool<0>): Promise<(number | undefined)[]> {
  const marks: (number | undefined)[] = [];
  for await (const part of spool.read(0)) {
    marks.push(part.at(-1));
    spool.release(part);
  }
  return marks;
}

Deno.test("a spool frees what it has moved to its file, and can be read again after a release", async () => {
  const spool = new Spool<0>(undefined);
  const moved = [Buffer.alloc(PART_BYTES, 1), Buffer.alloc(PART_BYTES, 2)];
  for (const part of moved) spool.add(0, part);
  await spool.spill();
  assert.deepEqual(moved.map(({ length }) => length), [0, 0]);
  spool.add(0, Buffer.alloc(PART_BYTES, 3));
  assert.deepEqual(await readMarks(spool), [1, 2, 3]);
  assert.deepEqual(await readMarks(spool), [1, 2, 3]);
  await spool.close();
});

Deno.test("a spool does not free a part that a reader has", async () => {
  const spool = new Spool<0>(undefined);
  spool.add(0, Buffer.alloc(PART_BYTES, 1));
  const [kept] = await Array.fromAsync(spool.read(0));
  spool.add(0, Buffer.alloc(PART_BYTES, 2));
  await spool.spill();
  assert.equal(kept?.at(-1), 1);
  await spool.close();
});
