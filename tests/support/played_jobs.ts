// A gRPC server with jobs, whose runs the test plays in place of a scheduler.

import assert from "node:assert/strict";
import { nodeId } from "../../lib/base/mod.ts";
import {
  type AttemptEnding,
  EMPTY_REPORT,
  JOBS_VERSION,
  type RunReport,
} from "../../lib/cluster/state/mod.ts";
import { findNextRun } from "../../lib/scheduler/core/mod.ts";
import { eventually } from "./eventually.ts";
import { type TestGrpcServer, type TestGrpcServerOptions, withGrpcServer } from "./grpc_server.ts";
import type { MemoryPlane } from "./memory_plane.ts";

type Attempt = { readonly jobId: string; readonly attemptId: string };

export function withJobServer(
  body: (grpc: TestGrpcServer) => Promise<void>,
  options: TestGrpcServerOptions = {},
): Promise<void> {
  return withGrpcServer(async (grpc) => {
    grpc.plane.now = Date.now();
    await grpc.plane.propose({ type: "raise_feature_version", version: JOBS_VERSION });
    await body(grpc);
  }, options);
}

/** Waits until the job has a run or one is due, and starts an attempt of it. */
export async function startAttempt(plane: MemoryPlane, jobId: string): Promise<Attempt> {
  const { jobs } = plane.state;
  const job = () => jobs.get(jobId) ?? assert.fail(`no job ${jobId}`);
  const findDue = () => findNextRun(job(), jobs, plane.now);
  await eventually("a run is due", () => (job().current ?? findDue()) !== undefined);
  const due = findDue();
  if (due !== undefined) await plane.propose(due);
  const { number, attempts } = job().current ?? assert.fail("no run");
  const attempt = { jobId, attemptId: `attempt-${plane.revision}` };
  await plane.propose({
    type: "start_attempt",
    ...attempt,
    version: job().version,
    number,
    attempts,
    nodeId: nodeId(1),
    leaseMs: 10_000,
  });
  return attempt;
}

export async function endAttempt(
  plane: MemoryPlane,
  attempt: Attempt,
  ending: AttemptEnding,
  report: Partial<RunReport> = {},
): Promise<void> {
  plane.now += 1_500;
  await plane.propose({
    type: "end_attempt",
    ...attempt,
    ending,
    mayHaveWritten: true,
    report: { ...EMPTY_REPORT, ...report },
    upload: undefined,
    isKeptOnNode: false,
    removedLetters: [],
  });
}

export async function playRun(
  plane: MemoryPlane,
  jobId: string,
  ending: AttemptEnding,
  report: Partial<RunReport> = {},
): Promise<void> {
  await endAttempt(plane, await startAttempt(plane, jobId), ending, report);
}
