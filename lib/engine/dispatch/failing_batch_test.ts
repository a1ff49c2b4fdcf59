// The numbers are those of docs/records.md, so that a changed limit fails here.

import assert from "node:assert/strict";
import { status as Code } from "@grpc/grpc-js";
import { VirtualTime } from "../../../tests/support/virtual_time.ts";
import { ServiceCallError } from "../services/service_call_error.ts";
import { FakeService, FakeServices, TestDriver } from "./fake_services_test.ts";

const MINUTE_MS = 60_000;

/** Sends records to a service that accepts only empty batches. */
function sendFailing(count: number) {
  const time = new VirtualTime();
  const service = new FakeService("db-1", time);
  service.handle = (numbers) => {
    if (numbers.length > 0) throw new ServiceCallError(Code.INTERNAL, "no database");
    return [];
  };
  const limits = { batchRecords: 100, retries: 3, initialBackoffMs: 100, maxBackoffMs: 10_000 };
  const stage = new TestDriver(time, new FakeServices([service]), { limits });
  const outcomes: string[] = [];
  void stage.send([...Array(count).keys()])
    .then((results) => outcomes.push(...results.map(({ kind }) => kind)));
  return { time, stage, outcomes };
}

Deno.test("1 or 2 failing records become dead letters after their retries", async () => {
  for (const count of [1, 2]) {
    const { time, outcomes } = sendFailing(count);
    await time.advance(MINUTE_MS);
    assert.deepEqual(outcomes, Array(count).fill("dead"));
  }
});

Deno.test("3 to 9 failing records become dead letters after 5 minutes", async () => {
  for (const count of [3, 9]) {
    const { time, outcomes } = sendFailing(count);
    await time.advance(5 * MINUTE_MS - 1);
    assert.equal(outcomes.length, 0);
    await time.advance(MINUTE_MS);
    assert.deepEqual(outcomes, Array(count).fill("dead"));
  }
});

Deno.test("10 failing records block the stage and wait", async () => {
  const { time, stage, outcomes } = sendFailing(10);
  await time.advance(15 * MINUTE_MS);
  assert.deepEqual(outcomes, []);
  assert.match(stage.blockage?.reason ?? "", /fails on every record/);
});
