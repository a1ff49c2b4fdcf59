/** The program of the process of a run: `once`, with the limits and the lease of its node. */
import { ConveyorError, createProblem, messageOf, type Millis } from "../../base/mod.ts";
import { freeUnusedMemory, limitProcessMemory } from "../../base/memory/mod.ts";
import { bindJobValues, checkPeriodTargets } from "../../engine/catalog/mod.ts";
import { timeZoneOf } from "../../model/job/mod.ts";
import { EXIT, type Io, ProblemReport, runPipelines, toOnceInvocation } from "../cli/jobs/mod.ts";
import type { JobProgress, JobResult } from "../jobs/mod.ts";
import { describeMemoryLimit, toVerdict, type Verdict } from "./exits.ts";
import { guardSockets, RunLease } from "./lease.ts";
import type { Assignment } from "./messages.ts";
import { NodeLink } from "./node_link.ts";
import { findRepeats, judgeRun } from "./run_report.ts";
import { StoredRejects } from "./stored_rejects.ts";

const CHECK_MS: Millis = 100;
const PROGRESS_MS: Millis = 500;
const LEASE_LOST =
  "the node has not renewed the lease of the run, as after a loss of contact to the leader";

/** Ends the process. */
export async function runAttempt(given: Io): Promise<never> {
  const lease = new RunLease(given, () => end(toVerdict("stopped", LEASE_LOST)));
  const link = new NodeLink(lease);
  const end = (verdict: Verdict): never => {
    link.send({ type: "ended", ...verdict });
    return Deno.exit(EXIT.ok);
  };
  const assignment = await link.assignment;
  if (assignment.version !== given.version.version) {
    end(
      toVerdict("failed", `the program was replaced by ${given.version.version}; restart the node`),
    );
  }
  const { settings } = assignment.spec;
  const watch = async (): Promise<void> => {
    await lease.require();
    if (exceedsMemory(settings.memoryBytes)) {
      end(toVerdict("failed", describeMemoryLimit(settings)));
    }
    given.timers.after(CHECK_MS, watch);
  };
  limitProcessMemory(settings.memoryBytes);
  guardSockets(lease);
  await watch();
  const print = (text: string): void => link.send({ type: "output", text });
  return end(await runOnce(assignment, { ...given, out: print, err: print }, link, lease));
}

function exceedsMemory(limitBytes: number): boolean {
  if (Deno.memoryUsage().rss <= limitBytes) return false;
  freeUnusedMemory("all");
  return Deno.memoryUsage().rss > limitBytes;
}

async function runOnce(
  assignment: Assignment,
  io: Io,
  link: NodeLink,
  lease: RunLease,
): Promise<Verdict> {
  const { spec: { pipeline, settings, traits }, period, config, files, letters } = assignment;
  const problems = new ProblemReport(io);
  let result: JobResult | undefined;
  let hasWritten = false;
  let reportedAt = io.clock.monotonic();
  const node = {
    config,
    files,
    rejects: new StoredRejects(link, letters),
    stopping: link.stopping,
    beforeWrite(hasRecords: boolean): Promise<void> {
      if (hasRecords && !hasWritten) link.send({ type: "writing" });
      hasWritten ||= hasRecords;
      return lease.require();
    },
    onProgress({ finishedRecords: finished, share }: JobProgress): void {
      if (io.clock.monotonic() - reportedAt < PROGRESS_MS) return;
      reportedAt = io.clock.monotonic();
      link.send({ type: "progress", finished, share });
    },
    onResult: (it: JobResult): void => void (result = it),
  };
  try {
    const values = { env: (name: string) => io.env[name], period, timeZone: timeZoneOf(settings) };
    const spec = { ...bindJobValues(pipeline, values), enabled: true };
    const { schedule } = settings;
    if (schedule && period) {
      checkPeriodTargets(pipeline, { ...values, schedule, period, written: assignment.written });
    }
    const exitCode = await runPipelines(
      [{ spec, unnamedIds: new Set() }],
      toOnceInvocation(assignment),
      io,
      {
        problems,
        canContinue: false,
        replayRemedy: traits.replaces ? "run the job again" : "replay them with `dead replay`",
        node,
      },
    );
    const repeats = assignment.isBehind && !assignment.isReplay ? findRepeats(result) : [];
    for (const problem of repeats) problems.warn(problem);
    return judgeRun(exitCode, result, problems.all, repeats);
  } catch (error) {
    const failureKind = error instanceof ConveyorError ? "setup" : undefined;
    problems.add(createProblem("job_failed", { text: messageOf(error), failureKind }));
    return judgeRun(EXIT.failure, undefined, problems.all);
  } finally {
    problems.endWarnings();
  }
}
