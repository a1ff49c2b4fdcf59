import assert from "node:assert/strict";
import { Receipts } from "../../../lib/engine/buffer/receipts.ts";
import { RecordBuffer } from "../../../lib/engine/buffer/record_buffer.ts";
import { LateWrites } from "../../../lib/engine/sources/late_writes.ts";
import { ORDERLY_RUNS } from "../mod.ts";
import { REPEAT_CHECKS } from "../orderly/repeats.ts";
import { findSeed } from "./find_seed.ts";
import { patch } from "./mutant.ts";

const BUGS = [{
  name: "a stop forgets what the sinks have written",
  run: ORDERLY_RUNS.edits,
  apply: () => patch(Receipts.prototype, "put", () => () => {}),
}, {
  name: "a stop without a majority drops the records that are only in memory",
  run: ORDERLY_RUNS.sources,
  apply: () => patch(LateWrites.prototype, "storeRest", () => () => Promise.resolve()),
}, {
  name: "a stop gives up a partition whose records a sink has written",
  run: ORDERLY_RUNS.records,
  apply: () => patch(RecordBuffer.prototype, "hasWritten", () => () => false),
}, {
  name: "the repeats of a move are not counted",
  run: ORDERLY_RUNS.edits,
  apply: () => patch(RecordBuffer.prototype, "addRepeats", () => () => {}),
}, {
  name: "a move counts ten times its repeats",
  run: ORDERLY_RUNS.edits,
  apply: () =>
    patch(
      RecordBuffer.prototype,
      "addRepeats",
      (original) =>
        function (this: RecordBuffer, pipelineId, count) {
          original.call(this, pipelineId, 10 * count);
        },
    ),
}];

for (const { name, run, apply } of BUGS) {
  Deno.test(`the simulator finds the bug: ${name}`, async () => {
    const seed = await findSeed(name, 300, async (seed) => {
      const undo = apply();
      const { violation } = await run(seed).finally(undo);
      return Object.values(REPEAT_CHECKS).some((check) => check === violation?.invariant);
    });
    assert.ok(seed !== undefined, "not found with the seeds that pass without it");
  });
}
