/** The end of `once` and `copy`: their exit code and their problems. */
import {
  compareEffects,
  createProblem,
  type Effect,
  EFFECTS,
  isFault,
  messageOf,
  type Problem,
  toProblemJson,
} from "../../../base/mod.ts";
import type { Invocation } from "../command.ts";
import { EXIT, UsageError } from "../errors.ts";
import type { Io } from "../io.ts";
import { printResult } from "../output/output.ts";
import { postFailure, sendHeartbeat } from "./job_alert.ts";
import { ProblemReport } from "./problem_report.ts";

type Ending = { readonly exitCode: number; readonly thrown?: unknown };

/** Returns the exit code of `task`, or that of its problems. Throws what `task` throws. */
export async function runJobCommand(
  invocation: Invocation,
  io: Io,
  task: (problems: ProblemReport) => Promise<number>,
): Promise<number> {
  const failOn = parseFailOn(invocation);
  const problems = new ProblemReport(io);
  let ending: Ending;
  try {
    const exitCode = await task(problems).finally(() => problems.endWarnings());
    ending = { exitCode: exitCode === EXIT.ok ? judgeProblems(failOn, problems) : exitCode };
  } catch (thrown) {
    problems.add(createProblem("job_failed", { text: messageOf(thrown) }));
    if (!(thrown instanceof UsageError)) printFailure(invocation, io, messageOf(thrown), problems);
    ending = { exitCode: thrown instanceof UsageError ? EXIT.usage : EXIT.failure, thrown };
  }
  if (ending.exitCode === EXIT.ok) await sendHeartbeat(invocation, io);
  else await postFailure(invocation, io, ending.exitCode, problems.all);
  if ("thrown" in ending) throw ending.thrown;
  return ending.exitCode;
}

/** A program that reads the result gets one also from a job that has not started. */
function printFailure(
  invocation: Invocation,
  io: Io,
  error: string,
  problems: ProblemReport,
): void {
  if (invocation.output === "table" || problems.isStdoutTaken) return;
  const result = {
    outcome: "failed",
    errors: [error],
    problems: problems.all.map(toProblemJson),
    pipelines: [],
  };
  printResult(io, invocation, result, () => "");
}

function parseFailOn({ flagValues }: Invocation): Effect | undefined {
  const value = flagValues.get("fail-on")?.at(-1);
  const effect = EFFECTS.find((it) => it === value);
  if (value === effect) return effect;
  throw new UsageError(
    `--fail-on: must be one of ${EFFECTS.join(", ")}; got ${JSON.stringify(value)}`,
  );
}

function judgeProblems(failOn: Effect | undefined, problems: ProblemReport): number {
  const isChosen = ({ effect }: Problem): boolean =>
    failOn !== undefined && compareEffects(effect, failOn) <= 0;
  const failing = problems.all.filter((it) => isFault(it) || isChosen(it));
  if (failing.length === 0) return EXIT.ok;
  const codes = [...new Set(failing.map(({ code }) => code))].join(", ");
  const cause = failing.some(isFault) ? "the target is incomplete or wrong" : `--fail-on ${failOn}`;
  problems.print(`${cause}: the job has finished with ${codes}\n`);
  return EXIT.problems;
}
