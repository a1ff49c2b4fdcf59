/** Runs test cases and reports them. */
import { messageOf } from "../../../base/mod.ts";
import type { PipelineSpec } from "../../../model/pipeline/mod.ts";
import type { Invocation } from "../command.ts";
import { EXIT } from "../errors.ts";
import { escapeControlCharacters, formatCount } from "../output/format.ts";
import type { Io } from "../io.ts";
import { printItem } from "../output/output.ts";
import { isStdout, withoutStdout } from "../standard_streams.ts";
import type { TestCase } from "./find_cases.ts";
import { formatJunit } from "./junit.ts";
import { type CaseReport, runCase, writeFile } from "./run_case.ts";

const LABELS = { passed: "ok", updated: "updated", failed: "FAILED", error: "ERROR" } as const;

/** Returns the exit code. */
export async function runCases(
  cases: readonly TestCase[],
  pipelines: readonly PipelineSpec[],
  invocation: Invocation,
  io: Io,
): Promise<number> {
  const { flagValues } = invocation;
  const junit = flagValues.get("junit")?.at(-1);
  const reports: CaseReport[] = [];
  for (const testCase of cases) {
    const startedAt = io.clock.monotonic();
    const verdict = await runCase(testCase, pipelines, flagValues.has("update"));
    const report = { ...testCase, ...verdict, durationMs: io.clock.monotonic() - startedAt };
    reports.push(report);
    printReport(report, invocation, isStdout(junit) ? withoutStdout(io) : io);
  }
  if (junit !== undefined) await writeJunit(junit, reports, io);
  const { passed = [], updated = [], failed = [], error = [] } = Object.groupBy(
    reports,
    ({ result }) => result,
  );
  const failedCount = failed.length + error.length;
  io.err(
    `${formatCount(reports.length, "case")}: ${passed.length} passed, ${failedCount} failed` +
      `${updated.length > 0 ? `, ${updated.length} updated` : ""}\n`,
  );
  if (failed.length > 0) io.err("- is expected, + is the result; --update accepts the results\n");
  return failedCount > 0 ? EXIT.failure : EXIT.ok;
}

/** Without it, CI would show the report of an earlier run, or none. */
export async function reportEarlyEnd(
  error: unknown,
  { flagValues }: Invocation,
  io: Io,
): Promise<void> {
  const junit = flagValues.get("junit")?.at(-1);
  if (junit === undefined) return;
  const report: CaseReport = {
    ...{ pipelineId: "test", name: "read manifests and cases", inputs: [], expected: "" },
    result: "error",
    details: messageOf(error).split("\n"),
    warnings: [],
    durationMs: 0,
  };
  // The error that ended the run is the one to print.
  await writeJunit(junit, [report], io).catch(() => {});
}

async function writeJunit(path: string, reports: readonly CaseReport[], io: Io): Promise<void> {
  if (isStdout(path)) io.out(formatJunit(reports));
  else await writeFile(path, formatJunit(reports));
}

function printReport(report: CaseReport, invocation: Invocation, io: Io): void {
  const { pipelineId, name, expected, result, details, warnings } = report;
  const data = { pipeline: pipelineId, case: name, expected, result, details, warnings };
  printItem(io, invocation, data, () => {
    const file = result === "failed" || result === "updated" ? `  (${expected})` : "";
    return [
      `${LABELS[result].padEnd(8)}${pipelineId}/${name}${file}`,
      ...details.map((line) => `  ${line}`),
      ...warnings.map((warning) => `  warning: ${warning}`),
    ].map(escapeControlCharacters).join("\n");
  });
}
