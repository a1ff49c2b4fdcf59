import assert from "node:assert/strict";
import { STEP_LIMITS } from "../../base/mod.ts";
import type { SourceRecord } from "../../steps/step.ts";
import { ChangeBatcher } from "./change_batcher.ts";

async function pushesOf(eventRows: number, eventCount: number) {
  const sizes: number[] = [];
  const run = { push: (records: unknown[]) => sizes.push(records.length) };
  const batcher = new ChangeBatcher(run as never, {} as never, { run: "" } as never, 0n);
  for (let row = 1; row <= eventRows * eventCount; row++) {
    const isWithinEvent = row % eventRows > 0;
    batcher.add({ payload: "{}", key: "", metadata: new Map(), shape: undefined, isWithinEvent });
  }
  await batcher.flush();
  return sizes;
}

Deno.test("a push ends with an event, unless that is larger than a push", async () => {
  assert.deepEqual(await pushesOf(300, 30), [3_900, 3_900, 1_200]);
  assert.deepEqual(await pushesOf(STEP_LIMITS.pushRecords + 1, 1), [STEP_LIMITS.pushRecords, 1]);
});

function transactions() {
  const pushes: SourceRecord[][] = [];
  const warnings: string[] = [];
  const run = {
    push: (records: SourceRecord[]) => pushes.push(records),
    context: { status: { report: ({ text }: { text: string }) => warnings.push(text) } },
  };
  const batcher = new ChangeBatcher(
    run as never,
    { formatLsn: String } as never,
    { run: "" } as never,
    0n,
  );
  const begin = (count: number) => {
    batcher.beginTransaction();
    for (let i = 0; i < count; i++) {
      batcher.add({ payload: "{}", key: "", metadata: new Map(), shape: undefined });
    }
  };
  return { batcher, begin, pushes, warnings };
}

Deno.test("a transaction is held back until its end, and is pushed whole", async () => {
  const { batcher, begin, pushes } = transactions();
  begin(2);
  batcher.endTransaction();
  begin(STEP_LIMITS.transactionRecords);
  await batcher.mark();
  assert.deepEqual(pushes.flat().map((it) => it.isWithinTransaction), [true, false]);
  batcher.endTransaction();
  await batcher.flush();
  assert.deepEqual(pushes.map((it) => it.length), [2, STEP_LIMITS.transactionRecords]);
});

Deno.test("a transaction above the limit is pushed in parts, with a warning", async () => {
  const { batcher, begin, pushes, warnings } = transactions();
  begin(STEP_LIMITS.transactionRecords + 1);
  await batcher.flush();
  assert.equal(pushes.flat().length, STEP_LIMITS.transactionRecords + 1);
  assert.ok(pushes.flat().every((it) => !it.isWithinTransaction));
  assert.match(warnings.join(), /more than 10000 changes/);
});
