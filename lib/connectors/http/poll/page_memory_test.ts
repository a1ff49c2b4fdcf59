import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import { settled, VirtualTime } from "../../../../tests/support/virtual_time.ts";
import { MIB } from "../../../base/mod.ts";
import type { ReadMemory } from "../../../steps/step.ts";
import { Job, serve } from "./fixtures_test.ts";
import { PageMemory } from "./page_memory.ts";

const PAGE = [{ id: 1, text: "x".repeat(MIB) }];

function memoryOf(mostBytes: number, reserve: ReadMemory["reserve"]): ReadMemory {
  return { mostBytes, reserve, lower: () => {}, finish: () => Promise.resolve() };
}

Deno.test("a page reserves its memory, and is refused by name if it can never fit", async () => {
  await using api = serve(() => PAGE);
  const job = new Job({ url: api.url, resume: false });
  let mostReserved = 0;
  const reserve = (bytes: number) =>
    Promise.resolve(void (mostReserved = Math.max(mostReserved, bytes)));
  job.memory = memoryOf(5 * MIB, reserve);
  assert.deepEqual(await job.ids(), [1]);
  assert.ok(mostReserved > 4 * MIB, `${mostReserved} bytes`);
  job.memory = memoryOf(3 * MIB, reserve);
  assert.match(
    (await job.run()).failure,
    /127\.0\.0\.1:\d+ needs \d MiB, more than the memory limit/,
  );
});

Deno.test("a compressed page waits for memory while it is unpacked", async () => {
  await using api = serve(() => new Response(gzipSync(JSON.stringify(PAGE))));
  const job = new Job({ url: api.url });
  const asked: number[] = [];
  job.memory = memoryOf(Infinity, (bytes) => Promise.resolve(void asked.push(bytes)));
  assert.deepEqual(await job.ids(), [1]);
  assert.ok(asked.some((it) => it > MIB / 4 && it < 4 * MIB), asked.join());
});

Deno.test("the time limit of a request stands still while its response waits for memory", async () => {
  const time = new VirtualTime();
  const turn = Promise.withResolvers<void>();
  const asked: number[] = [];
  const memory = new PageMemory(
    memoryOf(Infinity, (bytes) => (asked.push(bytes), turn.promise)),
    time,
  );
  let isLate = false;
  memory.excuse(time).afterRunning?.(1_000, () => isLate = true);
  await time.advance(600);
  void memory.reserveBody(MIB);
  await time.advance(60_000);
  turn.resolve();
  await settled();
  await time.advance(300);
  assert.equal(isLate, false);
  await time.advance(200);
  assert.equal(isLate, true);
  await memory.startRequest();
  assert.deepEqual(asked, [4 * MIB, 4 * MIB], "the repeat has its memory before the request");
});
