import assert from "node:assert/strict";
import * as fc from "fast-check";
import { status as Code } from "@grpc/grpc-js";
import { DELIVERY_LIMITS } from "../../base/mod.ts";
import { VirtualTime } from "../../../tests/support/virtual_time.ts";
import { ServiceCallError } from "../services/service_call_error.ts";
import {
  DONE,
  FakeService,
  FakeServices,
  type Handler,
  type ServiceResult,
  TestDriver,
} from "./fake_services_test.ts";

const MAX_RETRIES = 2;

/** A stage with one service, whose calls `handle` answers. */
function stageOf(handle: Handler, batchRecords = 100) {
  const time = new VirtualTime();
  const service = new FakeService("db-1", time);
  service.handle = handle;
  const stage = new TestDriver(time, new FakeServices([service]), {
    limits: {
      ...{ batchRecords, batchBytes: Infinity, concurrentCalls: 1, deadLettersInARow: Infinity },
      ...{ retries: MAX_RETRIES, initialBackoffMs: 10, maxBackoffMs: 100 },
    },
  });
  const deliver = async (count: number) => {
    let results: Awaited<ReturnType<TestDriver["send"]>> | undefined;
    const running = stage.send([...Array(count).keys()]).then((it) => results = it);
    for (let i = 0; i < 3_600 && results === undefined; i++) await time.advance(1_000);
    assert.ok(results !== undefined, "the delivery doesn't end");
    await running;
    return results;
  };
  return { time, service, stage, deliver };
}

function broken(): never {
  throw new ServiceCallError(Code.INTERNAL, "a bug");
}

function refusal(isRetryable: boolean): ServiceResult {
  return { kind: "failed", error: "no", isRetryable };
}

/** How a service treats a record: refuses it some times, for good, or breaks on it. */
type Treatment = number | "refused" | "breaks";

const treatment: fc.Arbitrary<Treatment> = fc.oneof(
  { weight: 6, arbitrary: fc.constant(0) },
  { weight: 2, arbitrary: fc.integer({ min: 1, max: MAX_RETRIES + 2 }) },
  { weight: 1, arbitrary: fc.constantFrom<Treatment>("refused", "breaks") },
);

Deno.test("each record gets its own verdict, whatever the others do, and the last deliveries are in order", async () => {
  const property = fc.property(
    fc.array(treatment, { minLength: 1, maxLength: 25 }),
    fc.integer({ min: 1, max: 9 }),
    fc.array(fc.nat(40), { maxLength: 3 }),
    async (treatments, batchRecords, outages) => {
      const refusals = new Map<number, number>();
      const written: number[] = [];
      let callCount = 0;
      const { time, service, deliver } = stageOf((numbers) => {
        if (outages.includes(callCount++)) {
          service.isDown = true;
          time.after(5_000, () => service.isDown = false);
          throw new ServiceCallError(Code.UNAVAILABLE, "connection refused");
        }
        if (numbers.some((number) => treatments[number] === "breaks")) broken();
        return numbers.map((number) => {
          const treated = treatments[number] ?? 0;
          const count = refusals.get(number) ?? 0;
          if (treated === "refused") return refusal(false);
          if (typeof treated === "number" && count < treated) {
            refusals.set(number, count + 1);
            return refusal(true);
          }
          written.push(number);
          return DONE;
        });
      }, batchRecords);
      const results = await deliver(treatments.length);
      const expected = treatments.map((treated) => {
        if (treated === "refused") return "dead 1";
        const isDead = treated === "breaks" || treated > MAX_RETRIES;
        return isDead ? `dead ${MAX_RETRIES + 1}` : "done";
      });
      const actual = results.map((it) => it.kind === "dead" ? `dead ${it.attempts}` : it.kind);
      assert.deepEqual(actual, expected);
      // Last deliveries, in the order in which they took place.
      const last = written.filter((number, i) => written.lastIndexOf(number) === i);
      assert.deepEqual(last, [...last].sort((a, b) => a - b));
    },
  );
  await fc.assert(property, { numRuns: 150, seed: 7 });
});

Deno.test("the record that breaks a service is found by halving", async () => {
  const { service, deliver } = stageOf((numbers) => {
    service.calls.splice(-1, 1, numbers);
    return numbers.includes(300) ? broken() : numbers.map(() => DONE);
  }, 500);
  const results = await deliver(500);
  const dead = results.flatMap((it, i) => it.kind === "dead" ? [[i, it.error]] : []);
  assert.deepEqual(dead, [[300, "INTERNAL: a bug"]]);
  assert.ok(service.calls.length < 40, `${service.calls.length} calls`);
});

Deno.test("a service that answers nothing gives up no record", async () => {
  const { time, service, deliver } = stageOf((numbers) => numbers.map(() => DONE));
  service.isHanging = true;
  time.after(600_000, () => service.isHanging = false);
  const results = await deliver(8);
  assert.ok(time.monotonic() >= 600_000);
  assert.ok(results.every(({ kind }) => kind === "done"));
});

Deno.test("hundreds of thousands of records can fail at once", async () => {
  const { deliver } = stageOf((numbers) => numbers.map(() => refusal(true)), 200_000);
  const results = await deliver(200_000);
  assert.ok(results.every(({ kind }) => kind === "dead"));
});

Deno.test("a service that fails every call gets all records in order when it is back", async () => {
  for (const count of [1, 2, 8]) {
    // The outage ends at every point of the search for a cause.
    for (let failures = 1; failures <= 20; failures++) {
      const written: number[] = [];
      const { service, deliver } = stageOf((numbers) => {
        if (service.calls.length <= failures) broken();
        written.push(...numbers);
        return numbers.map(() => DONE);
      });
      await deliver(count);
      assert.deepEqual(written, [...Array(count).keys()], `${failures} failures`);
    }
  }
});

Deno.test("a service that breaks on every record, but answers other calls, gives up none", async () => {
  let reason: string | undefined;
  const { time, stage, deliver } = stageOf((numbers) =>
    numbers.map(() => time.monotonic() < 20_000 ? broken() : DONE)
  );
  time.after(19_000, () => reason = stage.blockage?.reason);
  const results = await deliver(DELIVERY_LIMITS.brokenRecordsInARow);
  assert.ok(results.every(({ kind }) => kind === "done"));
  assert.equal(reason, "the service fails on every record: INTERNAL: a bug");
  assert.equal(stage.blockage, undefined);
});

Deno.test("many records in a row that break a service die once it answers about another", async () => {
  const { deliver } = stageOf((numbers) => numbers.map((number) => number < 5 ? broken() : DONE));
  const results = await deliver(6);
  assert.deepEqual(results.map(({ kind }) => kind), [...Array(5).fill("dead"), "done"]);
});

Deno.test("a record is not blamed for one of another partition in the same call", async () => {
  const { time, stage } = stageOf((numbers) => {
    if (numbers.includes(2)) throw new ServiceCallError(Code.INVALID_ARGUMENT, "no");
    return numbers.map(() => DONE);
  });
  const running = [0, 1, 2].map((it) => stage.send([it]));
  await time.advance(1_000);
  const results = (await Promise.all(running)).flat();
  assert.deepEqual(results.map(({ kind }) => kind), ["done", "done", "dead"]);
});

Deno.test("a few records that break a service block it for a limited time, many until it is back", async () => {
  const { suspectedOutageMs, brokenRecordsOfLongOutage: many } = DELIVERY_LIMITS;
  for (const [count, expected] of [[many - 1, "dead"], [many, "done"]] as const) {
    const { time, deliver } = stageOf((numbers) =>
      numbers.map(() => time.monotonic() < 2 * suspectedOutageMs ? broken() : DONE)
    );
    const results = await deliver(count);
    assert.deepEqual(results.map(({ kind }) => kind), Array(count).fill(expected));
    assert.ok(time.monotonic() >= suspectedOutageMs);
  }
});
