// Runs a SQL sink as a job does, in this process.

import assert from "node:assert/strict";
import { systemClock } from "../../lib/base/system.ts";
import { openStep } from "../../lib/engine/catalog/open_step.ts";
import { call, record, testContext } from "../../lib/steps/fixtures_test.ts";
import { StageNotices } from "../../lib/steps/stage_notices.ts";
import type { JobEnding, SinkKind } from "../../lib/steps/step.ts";

/** Writes the payloads and commits. Returns the warnings. Throws if the sink refuses the job or a record. */
export async function writeInJob(
  kind: SinkKind,
  options: object,
  payloads: readonly unknown[],
  folder?: string,
): Promise<readonly string[]> {
  const ending: JobEnding = {};
  const status = new StageNotices(systemClock);
  const context = testContext({
    ...folder && { folder },
    status,
    stage: { ordering: "partition", parallelism: 1 },
    mode: { kind: "whole_job", job: {} },
    ending,
  });
  const sink = openStep(kind, options, context);
  try {
    const results = await call(sink, payloads.map((it) => record(it)));
    assert.deepEqual(results.filter((it) => it !== "done"), []);
    await ending.output?.prepare();
    await ending.output?.commit();
    return status.warnings;
  } finally {
    await ending.output?.close();
    await sink.close();
  }
}
