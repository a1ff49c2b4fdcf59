import assert from "node:assert/strict";
import { VirtualTime } from "../../../tests/support/virtual_time.ts";
import { readAll, SourceRun, testContext } from "../../steps/fixtures_test.ts";
import { openSource } from "../../engine/catalog/open_step.ts";
import { GENERATE } from "./source.ts";

Deno.test("records are numbered, and made from the template", async () => {
  const template = {
    id: "record.sequence_number",
    "customer.name": '"c" + string(record.sequence_number % 2)',
    source: "record.source_id",
  };
  const options = { rate: 1_000_000, count: 2_500, template };
  const payloads = await readAll(GENERATE, options, testContext());
  assert.equal(payloads.length, 2_500);
  assert.equal(payloads[2], '{"id":3,"customer":{"name":"c1"},"source":"orders/stage"}');
});

Deno.test("a restart goes on with the next number, up to the count", async () => {
  const source = openSource(GENERATE, { rate: 1_000, count: 5 }, testContext());
  const first = new SourceRun(source);
  await first.finished;
  const second = new SourceRun(source, { from: first.resumeAfter(2) });
  await second.finished;
  assert.deepEqual(second.payloads, ['{"id":4}', '{"id":5}']);
});

Deno.test("records come at the rate, also after a pause", async () => {
  const time = new VirtualTime();
  const source = openSource(GENERATE, { rate: 100 }, testContext({ clock: time, timers: time }));
  const run = new SourceRun(source);
  await time.advance(1_000);
  // The first one is due at once.
  assert.equal(run.records.length, 101);
  time.stall(5_000);
  await time.advance(1_000);
  assert.equal(run.records.length, 701);
  await run.stop();
});

Deno.test("the offset of another kind of source is reported, and skips no records", async () => {
  const source = openSource(GENERATE, { count: 3 }, testContext());
  const from = { sequence: 7n, position: Uint8Array.of(1) };
  const { signal } = new AbortController();
  const running = source.run({ partition: 0, from, push: () => Promise.resolve(), signal });
  await assert.rejects(running, /"offsets delete orders\/stage"$/);
});
