import assert from "node:assert/strict";
import { HurriedTime } from "../../tests/support/hurried_time.ts";
import { DELIVERY_LIMITS, MIB } from "../base/mod.ts";
import { openStep } from "../engine/catalog/open_step.ts";
import { outputsOf, RecordList } from "../model/record/mod.ts";
import { record, testContext, transform } from "../steps/fixtures_test.ts";
import { Slices } from "../steps/in_slices.ts";
import type { TransformKind } from "../steps/step.ts";
import { type PassOptions, runPass } from "./pass.ts";
import { REMOVE } from "./remove.ts";
import { SET } from "./set.ts";
import { SPLIT } from "./split.ts";

type Member = readonly [TransformKind, unknown];

const COPY: Member = [SPLIT, { field: "items", set: { order: "record.json" } }];
const TOO_LARGE = /^the outputs of the record need too much memory: the limit is 33554432 bytes/;

/** Each item becomes an output of a little more than 1 MiB. */
function order(itemCount: number): object {
  return { id: 1, note: "x".repeat(MIB), items: Array(itemCount).fill({}) };
}

async function run(
  steps: readonly Member[],
  payloads: readonly object[],
  options: Partial<PassOptions> = {},
) {
  const members = steps.map(([kind, written], i) => ({
    id: `${i}`,
    join: openStep(kind, written, testContext()).join,
  }));
  const time = new HurriedTime();
  const outcome = await runPass(members, RecordList.of(payloads.map((it) => record(it))), {
    slices: new Slices({ clock: time, timers: time }),
    signal: new AbortController().signal,
    isTraced: false,
    maxGrowthBytes: Infinity,
    recordGrowthBytes: DELIVERY_LIMITS.recordGrowthBytes,
    ...options,
  });
  if ("error" in outcome) throw outcome.error;
  const errors = outcome.results.flatMap((it) => it.kind === "failed" ? it.error : []);
  return { ...outcome, errors, outputs: outputsOf(outcome.results) };
}

Deno.test("a record whose outputs exceed the limit is a dead letter, and costs only itself", async () => {
  const { errors, outputs } = await run([COPY], [order(33), order(32)]);
  assert.match(errors.join(), TOO_LARGE);
  assert.equal(outputs.length, 32);
});

Deno.test("only the last form of each output counts, also while a tap is open", async () => {
  for (const isTraced of [false, true]) {
    const { outputs } = await run([COPY, [REMOVE, ["order.note", "order.items"]]], [order(40)], {
      isTraced,
    });
    assert.deepEqual(Array.from(outputs, ({ text }) => text), Array(40).fill('{"order":{"id":1}}'));
  }
});

Deno.test("a chain of splits has one limit, and fails as a whole", async () => {
  const again: Member = [SPLIT, { field: "order.items", set: { note: "record.json.order.note" } }];
  const { errors, outputs, counts } = await run([COPY, again], [order(6)]);
  assert.match(errors.join(), TOO_LARGE);
  assert.deepEqual([outputs.length, ...counts.map(({ processed }) => processed)], [0, 0, 0]);
});

Deno.test("dead letters of later steps count towards the limit", async () => {
  const { errors } = await run([COPY, [SPLIT, "missing"]], [order(40)]);
  assert.match(errors.join(), TOO_LARGE);
});

Deno.test("a pass ends early when its outputs fill a round", async () => {
  const maxGrowthBytes = DELIVERY_LIMITS.roundGrowthBytes;
  const { results } = await run([COPY], Array(5).fill(order(4)), { maxGrowthBytes });
  assert.equal(results.length, 3);
});

Deno.test("expressions that multiply a record end at the limit", async () => {
  const fields = Object.fromEntries(
    Array.from({ length: 100 }, (_, i) => [`f${i}`, "record.json.note"]),
  );
  for (const options of [{ all: "record.json.items.map(i, record.json)" }, fields]) {
    assert.match(
      (await transform(SET, options, order(100))).join(),
      /the result is larger than 8388608 bytes$/,
    );
  }
});
