/** Turns the result of a job into what its run keeps. */
import {
  createProblem,
  isFault,
  JOB_LIMITS,
  type Problem,
  withoutRecordData,
} from "../../base/mod.ts";
import { type AttemptEnding, EMPTY_REPORT, type TableReport } from "../../cluster/state/mod.ts";
import { formatProblem } from "../../loads/mod.ts";
import { EXIT } from "../cli/jobs/mod.ts";
import type { JobResult } from "../jobs/mod.ts";
import type { Verdict } from "./exits.ts";

const NAME_LENGTH = 256;

/** `result` is undefined if an error has ended the job early. */
export function judgeRun(
  exitCode: number,
  result: JobResult | undefined,
  problems: readonly Problem[],
  repeats: readonly Problem[] = [],
): Verdict {
  const faults = [...problems.filter(isFault), ...repeats];
  // The next attempt would not report these again, and end with 0.
  const ending = faults.length > 0 ? "incorrect" : endingOf(exitCode);
  const errors = result?.errors.length
    ? result.errors
    : problems.filter(({ code }) => code === "job_failed");
  const causes = ending === "succeeded" ? [] : [...new Set([...faults, ...errors])];
  const { delivered = 0, filtered = 0, dead = 0 } = result?.pipelines[0] ?? {};
  const report = {
    ...EMPTY_REPORT,
    finished: delivered + filtered + dead,
    delivered,
    filtered,
    dead,
    tables: result === undefined ? [] : listTables(result),
    error: cut(causes.map(formatProblem).join("\n"), JOB_LIMITS.errorLength),
    cause: cut(
      causes.slice(0, 1).map((it) => describeCause(it)).join(),
      JOB_LIMITS.errorLength,
    ),
  };
  return { ending, report };
}

/** Call it if the data directory lacks an attempt. Returns the tables that can have its rows twice. */
export function findRepeats(result: JobResult | undefined): Problem[] {
  if (result?.kind !== "finished" || !result.pipelines.some(({ delivered }) => delivered > 0)) {
    return [];
  }
  const text =
    "the rows of an attempt on a lost node can be in the target twice; give the sink a key";
  return result.unkeyedSinks.map((place) => createProblem("job_incorrect", { ...place, text }));
}

/** Returns "" if nothing is known that could not quote a record. */
function describeCause(problem: Problem): string {
  const isBare = problem.code === "job_failed" && !problem.subject && !problem.failureKind;
  // The meaning of a code is a sentence, and more text follows the cause.
  return isBare ? "" : withoutRecordData(problem).text.replace(/\.$/, "");
}

function endingOf(exitCode: number): AttemptEnding {
  if (exitCode === EXIT.ok) return "succeeded";
  if (exitCode === EXIT.deadLetters) return "dead_letters";
  return exitCode === EXIT.failure ? "failed" : "stopped";
}

/** Failed tables come first, so that the limit cuts none of them. */
function listTables({ tables }: JobResult): TableReport[] {
  const { failed = [], others = [] } = Object.groupBy(
    tables,
    (it) => it.action === "failed" ? "failed" : "others",
  );
  return [...failed, ...others].slice(0, JOB_LIMITS.reportTables).map((
    { name, action, rows = 0, dead = 0, cursor = "" },
  ) => ({ name: cut(name, NAME_LENGTH), action, rows, dead, cursor: cut(cursor, NAME_LENGTH) }));
}

function cut(text: string, length: number): string {
  return (text.length > length ? `${text.slice(0, length - 1)}…` : text).toWellFormed();
}
