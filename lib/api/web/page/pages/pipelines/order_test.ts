import assert from "node:assert/strict";
import type { PipelineSummary } from "../../../../http/api/contract.ts";
import { byUrgency, matches } from "./order.ts";

const pipeline = (id: string, state: PipelineSummary["state"]) =>
  ({
    id,
    name: id,
    state,
    metadata: { team: "billing" },
    held_by: [3],
  }) as unknown as PipelineSummary;

Deno.test("pipelines that need attention come first", () => {
  const pipelines = [
    pipeline("a", "off"),
    pipeline("c", "flowing"),
    pipeline("b", "flowing"),
    pipeline("d", "held"),
    pipeline("e", "blocked"),
  ];
  assert.deepEqual(pipelines.sort(byUrgency).map(({ id }) => id), ["e", "d", "b", "c", "a"]);
});

Deno.test("the filter finds words of the name, the state and the labels", () => {
  const orders = pipeline("orders", "held");
  for (const filter of ["", "ord", "ORDERS billing", "node 3", "team=billing"]) {
    assert.ok(matches(orders, filter), filter);
  }
  assert.ok(!matches(orders, "orders blocked"));
});
