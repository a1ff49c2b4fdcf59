import { loadProtos } from "../../../../api/grpc/rpc/protos.ts";
import { JOB_ACTIONS, type RunData } from "../../../../api/table/mod.ts";
import { readGuard } from "../../action_flags.ts";
import { type ClusterClient, withClient } from "../../client.ts";
import type { Invocation } from "../../command.ts";
import { EXIT, UsageError, worseOf } from "../../errors.ts";
import type { Io } from "../../io.ts";
import { printItem, printResult } from "../../output/output.ts";
import { RunFollower } from "../../runs/follow_runs.ts";
import { formatResult } from "../../runs/format_run.ts";
import type { LoggedRun } from "../../runs/job_client.ts";

const [RUN, BACKFILL] = JOB_ACTIONS;

/** Any other status is a failure. */
const EXIT_CODES: Readonly<Partial<Record<RunData["status"], number>>> = {
  succeeded: EXIT.ok,
  dead_letters: EXIT.deadLetters,
  incorrect: EXIT.problems,
};

export function run(invocation: Invocation, io: Io): Promise<number> {
  const { servers, from, to, flagValues } = invocation;
  if (from === undefined && to === undefined) {
    return withClient(servers, io, (client) => runOnce(client, invocation, io));
  }
  if (from === undefined) throw new UsageError("--to: needs --from");
  if (to === undefined) throw new UsageError("--from: needs --to, which is not part of the range");
  if (flagValues.has("from-start")) {
    throw new UsageError("--from-start: cannot be combined with --from; each period is read whole");
  }
  return withClient(servers, io, (client) => runBackfill(client, { from, to }, invocation, io));
}

async function runOnce(client: ClusterClient, invocation: Invocation, io: Io): Promise<number> {
  const { args: [, id = ""], flagValues } = invocation;
  const requested = await RUN.run(
    { id, from_start: flagValues.has("from-start"), ...readGuards(invocation) },
    (request) => client.call(loadProtos().jobs.RunJob, request),
  );
  if (!announce(requested, invocation, io)) return EXIT.ok;
  const run = await new RunFollower(client, id, io).awaitRun(requested.number);
  if (run !== undefined) printResult(io, invocation, run, () => formatResult(run));
  return judge(run, io);
}

async function runBackfill(
  client: ClusterClient,
  times: { readonly from: string; readonly to: string },
  invocation: Invocation,
  io: Io,
): Promise<number> {
  const [, id = ""] = invocation.args;
  const requested = await BACKFILL.run(
    { id, ...times, ...readGuards(invocation) },
    (request) => client.call(loadProtos().jobs.BackfillJob, request),
  );
  if (!announce(requested, invocation, io)) return EXIT.ok;
  const { range, last_run: lastNumber } = requested;
  let worst: number = EXIT.ok;
  let isCancelled = true;
  for await (const run of new RunFollower(client, id, io).followBackfill(range, lastNumber)) {
    if (run !== undefined) printItem(io, invocation, run, () => formatResult(run));
    worst = worseOf(worst, judge(run, io));
    isCancelled = run !== undefined && run.period?.end !== range.end;
  }
  if (!isCancelled) return worst;
  io.err(`the backfill of job ${id} was cancelled before its last period\n`);
  return EXIT.failure;
}

function readGuards(invocation: Invocation): Record<"revision" | "last_run", number | undefined> {
  return {
    revision: readGuard("if-revision", invocation),
    last_run: readGuard("if-run", invocation),
  };
}

/** Returns whether the command waits. If it does, standard output is for the results. */
function announce(
  requested: { readonly message: string },
  invocation: Invocation,
  io: Io,
): boolean {
  const waits = !invocation.flagValues.has("no-wait");
  if (!waits || invocation.output === "table") {
    printResult(io, invocation, requested, () => requested.message);
  }
  return waits;
}

function judge(run: LoggedRun | undefined, io: Io): number {
  if (run !== undefined) return EXIT_CODES[run.status] ?? EXIT.failure;
  io.err('a run has left the history before its result was read; see "get problems"\n');
  return EXIT.failure;
}
