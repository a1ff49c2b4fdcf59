import assert from "node:assert/strict";
import { RecordLog } from "./record_log.ts";
import { type Audience, RecordRun } from "./record_run.ts";

Deno.test("a pipeline that needs copies takes a record only when it has one", () => {
  const audience = { id: 1, pipelineIds: ["exact", "other"] } as unknown as Audience;
  const [log, run] = [new RecordLog(), new RecordRun(audience, { first: 1n }, Uint32Array.of(5))];
  log.add(run);
  run.markStored([1], 0);
  run.awaitsCopy = true;
  const limits = { records: 10, bytes: 100, needsCopy: true };
  assert.equal(log.take("other", { ...limits, needsCopy: false })?.count, 1);
  assert.equal(log.take("exact", limits), undefined);
  run.awaitsCopy = false;
  assert.equal(log.take("exact", limits)?.count, 1);
});
