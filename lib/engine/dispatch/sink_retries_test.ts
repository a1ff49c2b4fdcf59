// A built-in sink is `writeRecords` on a target in memory, in virtual time.

import assert from "node:assert/strict";
import * as fc from "fast-check";
import { DELIVERY_LIMITS } from "../../base/mod.ts";
import { type ErrorCause, WriteError, writeRecords } from "../../steps/write_records.ts";
import { VirtualTime } from "../../../tests/support/virtual_time.ts";
import { FakeService, FakeServices, TestDriver } from "./fake_services_test.ts";

/** Whether the request with this number, from 1, fails. */
type Fails = (record: number, request: number, nowMs: number) => boolean;

const range = (from: number, to: number): number[] =>
  Array.from({ length: to - from }, (_, i) => from + i);

/** Sends batches of these sizes in one partition, with a request for each record. */
async function deliver(sizes: readonly number[], fails: Fails, cause: ErrorCause = "transient") {
  const time = new VirtualTime();
  const stored: number[] = [];
  const requests: number[] = [];
  const service = new FakeService("db-1", time);
  service.call = async (records) => {
    const write = async ([item = 0]: readonly number[]): Promise<void> => {
      await new Promise<void>((resolve) => time.after(1, resolve));
      const number = Number(records.at(item).sequenceNumber);
      if (fails(number, requests.push(number), time.monotonic())) throw new WriteError("no", cause);
      stored.push(number);
    };
    const open = records.indexes.map(() => undefined);
    const results = await writeRecords(open, { write, maxItems: 1, isOrdered: true });
    return { results, unmatchedCount: 0 };
  };
  const test = new TestDriver(time, new FakeServices([service]), { hasBuiltInSinks: true });
  const lane = { waiting: [] };
  const dead: number[] = [];
  let count = 0;
  let openCount = sizes.length;
  for (const size of sizes) {
    const numbers = range(count, count += size);
    void test.send(numbers, lane).then((results) => {
      dead.push(...numbers.filter((_, i) => results[i]?.kind === "dead"));
      openCount--;
    });
  }
  while (openCount > 0 && time.monotonic() < 3_600_000) await time.advance(1_000);
  assert.equal(openCount, 0, "the delivery doesn't end");
  const isLate = test.driver.core.statusOf("db").health.repeats.has("overtaken");
  return { stored, dead, requests, isLate, elapsedMs: time.monotonic() };
}

Deno.test("nothing is sent past a record that is retried", async () => {
  const once = await deliver([100], (_, request) => request === 2);
  assert.deepEqual(once.requests, [0, 1, ...range(1, 100)]);
  const often = await deliver([250, 250], (_, request) => request % 50 === 0);
  assert.deepEqual([often.stored, often.dead], [range(0, 500), []]);
});

Deno.test("a record that always fails gets its retries, and none after the next record", async () => {
  const { requests, dead } = await deliver([4], (record) => record === 1);
  assert.deepEqual([requests, dead], [[0, 1, 1, 1, 1, 2, 3], [1]]);
});

Deno.test("good records do not wait behind refused ones", async () => {
  for (const cause of ["transient", "unknown"] as const) {
    for (const sizes of [[12, 25], [37], [3, 3, 3, 3, 25], [12, ...Array(25).fill(1)]]) {
      const { stored, dead, elapsedMs } = await deliver(sizes, (record) => record < 12, cause);
      assert.deepEqual([stored, dead], [range(12, 37), range(0, 12)], `${cause}, ${sizes}`);
      assert.ok(elapsedMs <= 10_000, `${cause}, ${sizes}: ${elapsedMs} ms`);
    }
  }
});

Deno.test("good records that failed in an outage are tried again behind refused ones", async () => {
  const { stored, elapsedMs } = await deliver([12, 5], (record, _, ms) => record < 12 || ms < 9e3);
  assert.deepEqual(stored, range(12, 17));
  assert.ok(elapsedMs < 2 * DELIVERY_LIMITS.lookAheadAgainMs, `${elapsedMs} ms`);
});

Deno.test("wherever an outage ends, no record repeats, and one that comes early is reported", async () => {
  for (let failures = 1; failures <= 70; failures++) {
    const { stored, dead, isLate } = await deliver([12, 12, 12], (_, n) => n <= failures);
    // The first record has used up its retries, and the next one succeeds.
    const expectedDead = failures === 4 || failures === 5 ? [0] : [];
    assert.deepEqual(dead, expectedDead, `${failures} failures`);
    const sorted = stored.toSorted((a, b) => a - b);
    assert.deepEqual(sorted, range(dead.length, 36), `${failures} failures`);
    const early = stored.filter((number, i) => number > (stored[i + 1] ?? Infinity));
    assert.deepEqual([early.length <= 1, isLate], [true, early.length > 0], `${failures} failures`);
  }
});

Deno.test("each record is stored once or is dead, and in order unless that is reported", async () => {
  const property = fc.property(
    fc.array(fc.integer({ min: 1, max: 8 }), { minLength: 1, maxLength: 6 }),
    fc.array(fc.nat(30), { maxLength: 9 }),
    fc.array(fc.tuple(fc.nat(60), fc.nat(12)), { maxLength: 4 }),
    fc.constantFrom<ErrorCause>("transient", "unknown"),
    async (sizes, bad, outages, cause) => {
      const fails: Fails = (record, request) =>
        bad.includes(record) || outages.some(([at, n]) => request >= at && request <= at + n);
      const { stored, dead, isLate } = await deliver(sizes, fails, cause);
      const count = sizes.reduce((sum, size) => sum + size);
      assert.deepEqual([...stored, ...dead].sort((a, b) => a - b), range(0, count));
      if (!isLate) assert.deepEqual(stored, stored.toSorted((a, b) => a - b));
    },
  );
  await fc.assert(property, { numRuns: 200, seed: 7 });
});
