import assert from "node:assert/strict";
import { status as Code } from "@grpc/grpc-js";
import { VirtualTime } from "../../../tests/support/virtual_time.ts";
import { ServiceCallError } from "../services/service_call_error.ts";
import {
  DONE,
  FakeService,
  FakeServices,
  TestDriver,
  type TestDriverOptions,
} from "./fake_services_test.ts";

function setUp(options: TestDriverOptions = {}) {
  const time = new VirtualTime();
  const service = new FakeService("db-1", time);
  const services = new FakeServices([service]);
  return { time, service, services, test: new TestDriver(time, services, options) };
}

Deno.test("requests that wait are merged into one call, and each gets its own results", async () => {
  const { time, service, test } = setUp({ limits: { batchRecords: 5, concurrentCalls: 1 } });
  service.handle = (numbers) =>
    numbers.map((number) => ({ kind: "failed", error: `${number}`, isRetryable: false }));
  const requests = [[1], [2, 3], [4, 5], [6], [7]].map((numbers) => test.send(numbers));
  await time.advance(1_000);
  assert.deepEqual(service.calls, [[1], [2, 3, 4, 5, 6], [7]]);
  const errors = (await Promise.all(requests)).map((results) =>
    results.map((result) => result.kind === "dead" ? Number(result.error) : 0)
  );
  assert.deepEqual(errors, [[1], [2, 3], [4, 5], [6], [7]]);
});

Deno.test("batches whose common call has broken are sent alone", async () => {
  const { time, service, test } = setUp({ limits: { concurrentCalls: 1 } });
  service.handle = (numbers) => {
    if (service.calls.length === 2) throw new ServiceCallError(Code.INTERNAL, "a bug");
    return numbers.map(() => DONE);
  };
  const sending = Promise.all([1, 2, 3].map((number) => test.send([number])));
  await time.advance(100);
  assert.deepEqual(service.calls, [[1], [2, 3], [2], [3]]);
  await sending;
});

Deno.test("the size of calls that a service takes is remembered for later batches", async () => {
  const { time, service, test } = setUp();
  service.handle = (numbers) => {
    if (numbers.length > 40) throw new ServiceCallError(Code.RESOURCE_EXHAUSTED, "too large");
    return numbers.map(() => DONE);
  };
  const lane = { waiting: [] };
  const batches = Array.from({ length: 20 }, () => test.send([...Array(500).keys()], lane));
  await time.advance(60_000);
  assert.ok((await Promise.all(batches)).flat().every(({ kind }) => kind === "done"));
  const refused = service.calls.filter(({ length }) => length > 40).length;
  assert.ok(refused < service.calls.length / 20, `${refused} of ${service.calls.length} calls`);
});

Deno.test("while a service is away, one probe at a time tries, and everything waits", async () => {
  const { time, service, test } = setUp();
  service.isDown = true;
  let hasResult = false;
  const requests = [1, 2, 3, 4, 5, 6].map((number) => test.send([number]));
  const all = Promise.all(requests).finally(() => hasResult = true);
  await time.advance(50);
  service.mostCalls = 0;
  await time.advance(240_000);
  assert.deepEqual([hasResult, service.mostCalls, service.calls], [false, 1, []]);
  const { reason, since } = test.blockage ?? {};
  assert.equal(reason, 'service "db": UNAVAILABLE: connection refused');
  assert.ok(since !== undefined && since <= time.wall() - 239_000, "since the first failure");

  service.isDown = false;
  await time.advance(2_000);
  assert.equal((await all).length, 6);
  assert.deepEqual(service.calls.flat().sort(), [1, 2, 3, 4, 5, 6], "each once");
  assert.equal(test.blockage, undefined);
});

Deno.test("a stage without a service waits for one to register", async () => {
  const { time, service, services, test } = setUp();
  services.all.length = 0;
  const sending = test.send([1]);
  await time.advance(60_000);
  assert.equal(test.blockage?.reason, 'no healthy service "db" is registered');
  services.all.push(service);
  test.driver.send({ type: "wake" });
  await time.advance(20);
  assert.deepEqual(await sending, [DONE]);
  assert.deepEqual(test.failures, []);
});

Deno.test("a service at its limit of concurrent calls is no failure", async () => {
  const { time, service, test } = setUp({ limits: { batchRecords: 1 } });
  service.maxCalls = 1;
  const sending = Promise.all([1, 2, 3, 4, 5].map((number) => test.send([number])));
  for (let ms = 0; ms < 2_000; ms += 5) {
    await time.advance(5);
    assert.equal(test.blockage, undefined);
  }
  assert.equal((await sending).length, 5);
  assert.deepEqual([service.mostCalls, test.failures], [1, []]);
});

Deno.test("with keyed services, an absent one neither repeats calls to the others nor spins", async () => {
  const { time } = setUp();
  const [even, odd] = [new FakeService("even", time), new FakeService("odd", time)];
  const test = new TestDriver(time, new FakeServices([even, odd], true));
  odd.isDown = true;
  const sending = test.send([1, 2, 3, 4]);
  await time.advance(10_000);
  assert.deepEqual(even.calls, [[2, 4]]);
  assert.ok(test.failures.length > 10 && test.failures.length < 200, `${test.failures.length}`);
  odd.isDown = false;
  await time.advance(200);
  assert.deepEqual(await sending, [DONE, DONE, DONE, DONE]);
  assert.deepEqual([even.calls, odd.calls], [[[2, 4]], [[1, 3]]]);
  // A record that is sent again on purpose reaches its service again.
  const again = test.send([2]);
  await time.advance(20);
  assert.deepEqual([await again, even.calls], [[DONE], [[2, 4], [2]]]);
});

Deno.test("a paused stage sends nothing until it is resumed", async () => {
  const { time, service, test } = setUp();
  test.change(undefined, "paused: maintenance");
  const sending = test.send([1]);
  await time.advance(60_000);
  assert.deepEqual([service.calls, test.blockage?.reason], [[], "paused: maintenance"]);
  test.change();
  await time.advance(20);
  assert.deepEqual(await sending, [DONE]);
  assert.equal(test.blockage, undefined);
});

Deno.test("without a majority calls are cancelled and wait, and none is sent", async () => {
  const { time, service, test } = setUp();
  const sending = test.send([1]);
  await time.advance(5);
  test.cutOff();
  await time.advance(60_000);
  assert.deepEqual([service.calls, service.openCalls], [[], 0]);
  assert.match(test.blockage?.reason ?? "", /no contact with a majority/);
  test.reconnect();
  await time.advance(1_000);
  assert.deepEqual(await sending, [DONE]);
});

Deno.test("records of a partition that gets another owner wait, and are then refused", async () => {
  const { time, service, test } = setUp();
  test.permission = "later";
  const sending = test.send([1]);
  await time.advance(60_000);
  assert.deepEqual([service.calls, test.driver.isBusy], [[], true]);
  test.permission = "never";
  await time.advance(1_000);
  assert.deepEqual([await sending, service.calls, test.driver.isBusy], [[], [], false]);
  test.permission = "now";
  const other = test.send([2]);
  await time.advance(20);
  assert.deepEqual(await other, [DONE]);
});

Deno.test("after a call without results, only a later response shows that the service works", async () => {
  const { time, service, test } = setUp();
  service.handle = () => {
    throw new ServiceCallError(Code.INTERNAL, "a bug");
  };
  void test.send([1]);
  await time.advance(10);
  service.isDown = true;
  await time.advance(10_000);
  assert.ok(service.probes > 1);
  assert.deepEqual(service.calls, [[1]]);
  service.isDown = false;
  await time.advance(200);
  assert.ok(service.calls.length > 1);
});

Deno.test("a removed stage makes no more calls, and leaves no timer", async () => {
  const time = new VirtualTime();
  const [old, next] = [new FakeService("old", time), new FakeService("next", time)];
  const test = new TestDriver(time, (id) => new FakeServices([id === "db" ? old : next]));
  old.isDown = true;
  const sending = test.send([1]);
  await time.advance(500);
  test.change([["src", "next"]]);
  old.isDown = false;
  await time.advance(500);
  assert.deepEqual([await sending, old.calls, next.calls], [[DONE], [], [[1]]]);
  assert.equal(time.next, undefined, "no timer is left");
});
