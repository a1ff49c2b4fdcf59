import assert from "node:assert/strict";
import { RunLease } from "../../../lib/app/runs/lease.ts";
import { JobTable } from "../../../lib/cluster/state/jobs/job_table.ts";
import type { Job } from "../../../lib/cluster/state/mod.ts";
import { ExpiryWatch } from "../../../lib/scheduler/core/mod.ts";
import { JOB_CHECKS } from "../jobs/oracle.ts";
import { simulateJobs } from "../mod.ts";
import { findSeed } from "./find_seed.ts";
import { patch, patchValue } from "./mutant.ts";

/** Lets the state store something else than its rules have decided. */
function corrupt(change: (job: Job, before: Job) => Partial<Job> | false): () => void {
  return patch(JobTable.prototype, "put", (put) =>
    function (job) {
      const before = this.get(job.spec.pipeline.id);
      put.call(this, { ...job, ...before && change(job, before) });
    });
}

const hasFinished = (job: Job, before: Job) =>
  before.current !== undefined && job.current === undefined;

const BUGS = [{
  name: "a run ignores the end of its lease",
  check: JOB_CHECKS.oneWriter,
  apply: () => patchValue(RunLease.prototype, "isHeld", true),
}, {
  name: "the leader ends an attempt before its lease",
  check: JOB_CHECKS.oneWriter,
  apply: () =>
    patch(ExpiryWatch.prototype, "findExpired", (find) =>
      function (now) {
        return find.call(this, now + 2_000);
      }),
}, {
  name: "the attempt of a lost node never expires",
  check: JOB_CHECKS.progress,
  apply: () => patch(ExpiryWatch.prototype, "findExpired", () => () => []),
}, {
  name: "the slot of a failed run opens again",
  check: JOB_CHECKS.slots,
  apply: () =>
    corrupt((job, before) =>
      hasFinished(job, before) && job.failure !== undefined && { openedUpTo: before.endedUpTo }
    ),
}, {
  name: "a pause drops the slots of its time",
  check: JOB_CHECKS.slots,
  apply: () =>
    corrupt((job, before) =>
      before.isPaused && !job.isPaused && { openedUpTo: job.openedUpTo + 5_000 }
    ),
}, {
  name: "a backfill leaves out a period",
  check: JOB_CHECKS.periods,
  apply: () =>
    corrupt(({ backfill }, before) =>
      backfill !== undefined && before.backfill !== undefined && backfill !== before.backfill &&
      { backfill: { ...backfill, start: backfill.end - 5_000 } }
    ),
}, {
  name: "a failed run releases the jobs after it",
  check: JOB_CHECKS.order,
  apply: () =>
    corrupt(({ result }) =>
      result?.status === "failed" && { result: { ...result, status: "succeeded" } }
    ),
}, {
  name: "a slot counts as finished when it opens",
  check: JOB_CHECKS.order,
  apply: () => corrupt(({ openedUpTo }) => ({ endedUpTo: openedUpTo })),
}, {
  name: "a cancelled run is retried",
  check: JOB_CHECKS.retries,
  apply: () =>
    corrupt((job, { current, history }) =>
      job.current === undefined && current?.isCancelling === true &&
      { history, current: { ...current, status: "waiting", attempt: undefined } }
    ),
}, {
  name: "the state of a job is not replicated",
  check: JOB_CHECKS.memory,
  apply: () => corrupt(({ memory }) => ({ memory: { ...memory, chunks: [] } })),
}, {
  name: "a node uses its directory after another node has had the job",
  check: JOB_CHECKS.memory,
  apply: () => corrupt(({ memory }) => ({ memory: { ...memory, directoryId: "kept" } })),
}, {
  name: "a new run drops the dead letters of earlier ones",
  check: JOB_CHECKS.letters,
  apply: () =>
    corrupt((job, before) => job.lastRunNumber > before.lastRunNumber && { letters: [] }),
}];

for (const { name, check, apply } of BUGS) {
  Deno.test(`the simulator finds the bug: ${name}`, async () => {
    const found = await findSeed(name, 12, async (seed) => {
      const undo = apply();
      const { violation } = await simulateJobs(seed).finally(undo);
      return violation?.invariant === check;
    });
    assert.ok(found !== undefined, "not found with the seeds that pass without it");
  });
}
