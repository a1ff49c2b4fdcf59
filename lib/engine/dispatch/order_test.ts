import assert from "node:assert/strict";
import * as fc from "fast-check";
import { STATUS } from "../buffer/mod.ts";
import type { Edge } from "../../../tests/support/pipelines.ts";
import { VirtualTime } from "../../../tests/support/virtual_time.ts";
import { FakeService, FakeServices, TestDriver } from "./fake_services_test.ts";

function every(divisor: number) {
  const expression = `record.sequence_number % ${divisor} == 0`;
  return { type: "expression", expression } as const;
}

/** Branches of different length that meet again, and a sink that only some records reach. */
const EDGES: Edge[] = [
  ["src", "a", every(2)],
  ["src", "b"],
  ["a", "c"],
  ["b", "merge"],
  ["c", "merge"],
  ["merge", "sink"],
  ["a", "rare", every(4)],
];

/** Sends batches of one partition through stages whose calls take as long as `delays` say. */
function start(delays: readonly number[], batchCount: number) {
  const time = new VirtualTime();
  let calls = 0;
  const services = new Map(["a", "b", "c", "merge", "sink", "rare"].map((id) => {
    const service = new FakeService(id, time);
    service.callMs = () => delays[calls++ % delays.length] ?? 0;
    if (id !== "sink" && id !== "rare") {
      service.handle = (_, records) => records.map((it) => ({ kind: "outputs", records: [it] }));
    }
    return [id, service];
  }));
  const test = new TestDriver(time, (id) => new FakeServices([services.get(id)!]), {
    edges: EDGES,
  });
  const all = Array.from({ length: 4 * batchCount }, (_, i) => i + 1);
  const lane = { waiting: [] };
  for (let at = 0; at < all.length; at += 4) void test.send(all.slice(at, at + 4), lane);
  return { time, test, services, all, received: (id: string) => services.get(id)!.calls.flat() };
}

const DELAYS = fc.array(fc.nat(100), { minLength: 1, maxLength: 12 });
const BATCH_COUNT = fc.integer({ min: 1, max: 6 });

Deno.test("every stage gets a partition's records in order, also where branches meet", async () => {
  const property = fc.property(DELAYS, BATCH_COUNT, async (delays, batchCount) => {
    const { time, test, services, all, received } = start(delays, batchCount);
    await time.advance(1_000_000);
    const even = all.filter((number) => number % 2 === 0);
    assert.deepEqual(received("a"), even);
    assert.deepEqual(received("b"), all);
    const entered = test.sentCounts.get("src");
    assert.deepEqual([entered?.get("a"), entered?.get("b")], [even.length, all.length]);
    assert.deepEqual(received("rare"), all.filter((number) => number % 4 === 0));
    // Even numbers come from both stages.
    const merged = all.flatMap((number) => number % 2 === 0 ? [number, number] : [number]);
    for (const id of ["merge", "sink"]) assert.deepEqual(received(id), merged);
    for (const [id, { mostCalls }] of services) assert.equal(mostCalls, 1, `calls of ${id}`);
    assert.deepEqual(test.outcomes, Array(batchCount).fill(STATUS.delivered));
  });
  await fc.assert(property, { numRuns: 100, seed: 7 });
});

Deno.test("whenever a stage is removed, the last deliveries are in order and no stage keeps records", async () => {
  const property = fc.property(DELAYS, BATCH_COUNT, fc.nat(600), async (delays, count, at) => {
    const { time, test, all, received } = start(delays, count);
    time.after(at, () => test.change([["src", "b"], ["b", "merge"], ["merge", "sink"]]));
    await time.advance(1_000_000);
    const written = received("sink");
    assert.deepEqual(written.filter((number, i) => written.lastIndexOf(number) === i), all);
    assert.equal(test.outcomes.length, count);
    for (const id of ["b", "merge", "sink"]) {
      const { recordCount, bytes } = test.driver.core.statusOf(id);
      assert.deepEqual([recordCount, bytes], [0, 0]);
    }
  });
  await fc.assert(property, { numRuns: 100, seed: 7 });
});
