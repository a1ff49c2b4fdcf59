import assert from "node:assert/strict";
import { STEP_LIMITS } from "../../../base/mod.ts";
import { Outbox } from "./outbox.ts";

async function pushesOf(eventRows: number, eventCount: number) {
  const sizes: number[] = [];
  const run = { push: (records: unknown[]) => sizes.push(records.length) };
  const outbox = new Outbox(run as never, {} as never, { run: "" } as never, 0n);
  for (let row = 1; row <= eventRows * eventCount; row++) {
    const isWithinEvent = row % eventRows > 0;
    outbox.add({ payload: "{}", key: "", metadata: new Map(), shape: undefined, isWithinEvent });
  }
  await outbox.flush();
  return sizes;
}

Deno.test("a push ends with an event, unless that is larger than a push", async () => {
  assert.deepEqual(await pushesOf(300, 30), [3_900, 3_900, 1_200]);
  assert.deepEqual(await pushesOf(STEP_LIMITS.pushRecords + 1, 1), [STEP_LIMITS.pushRecords, 1]);
});
