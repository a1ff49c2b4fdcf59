import assert from "node:assert/strict";
import { DELIVERY_LIMITS } from "../../../base/mod.ts";
import { Delivery, type DeliveryStage } from "./delivery.ts";
import { RecordList, type Result } from "../../../model/record/mod.ts";
import type { Item } from "./protocol.ts";
import { StageHealth } from "./stage_health.ts";

const NOW = { wall: 0, monotonic: 0 };
const DONE: Result<Item> = { kind: "done" };
const FAILED: Result<Item> = { kind: "failed", error: "busy", isRetryable: true };

/** Of four records, the first has succeeded at a retry, after the others. */
function afterLateSuccess(isOrdered: boolean, last = DONE): Delivery<Item> {
  const delivery = beforeRetry(isOrdered, last);
  delivery.onVerdicts([DONE], 0, NOW);
  return delivery;
}

function beforeRetry(isOrdered: boolean, last = DONE): Delivery<Item> {
  const stage: DeliveryStage = {
    health: new StageHealth(),
    retry: { maxRetries: 3, backoff: { initial: 1, max: 1 } },
    isOrdered,
    callRecords: 1,
    limits: DELIVERY_LIMITS,
    rng: { next: () => 0 },
  };
  const delivery = new Delivery(
    stage,
    RecordList.of(Array.from({ length: 4 }, (_, index) => ({ index, size: 1 }))),
    false,
  );
  for (const verdict of [FAILED, DONE, DONE, last]) delivery.onVerdicts([verdict], 0, NOW);
  delivery.retry();
  return delivery;
}

function giveUp(delivery: Delivery<Item>): string[] {
  delivery.giveUp("pipeline is full");
  return delivery.results.map(({ kind }) => kind);
}

Deno.test("records that were not sent again after a late success become dead letters", () => {
  const delivery = afterLateSuccess(true);
  delivery.onVerdicts([DONE], 0, NOW);
  assert.deepEqual(giveUp(delivery), ["done", "done", "dead", "dead"]);
});

Deno.test("a record that fails when it is sent again does not keep its first success", () => {
  const delivery = afterLateSuccess(true);
  for (const verdict of [DONE, FAILED, DONE]) delivery.onVerdicts([verdict], 0, NOW);
  assert.deepEqual(giveUp(delivery), ["done", "done", "dead", "done"]);
});

Deno.test("records behind a late success become dead letters while another is retried", () => {
  assert.deepEqual(giveUp(afterLateSuccess(true, FAILED)), ["done", "dead", "dead", "dead"]);
});

Deno.test("without ordering, a success stays when the delivery is given up", () => {
  assert.deepEqual(giveUp(afterLateSuccess(false, FAILED)), ["done", "done", "done", "dead"]);
});

Deno.test("records behind a retry without an answer are sent again, even if it fails for good", () => {
  const delivery = beforeRetry(true);
  delivery.onUnanswered();
  delivery.onVerdicts([{ kind: "failed", error: "invalid", isRetryable: false }], 0, NOW);
  assert.deepEqual(delivery.openIndexes, [1, 2, 3]);
});
