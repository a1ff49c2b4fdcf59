/** Judges results, and prints them as text. */
import { SYSTEM_NEEDS, type SystemNeed } from "../../tests/support/needs/system.ts";
import type { Result } from "./events.ts";
import type { Tier } from "./suites.ts";

/** The reason, by the need that may be unmet; `all` outside CI. */
export type AllowedSkips = Readonly<Record<string, string>> | "all";

export type Verdict = {
  readonly kind: "passed" | "failed" | "skipped";
  readonly title: string;
  readonly details: readonly string[];
  /** Runs this test alone. */
  readonly command: string;
};

const TASK = `npx -y deno@${Deno.version.deno} task`;
const SUMMARY_LINES = 25;
const SUMMARY_COLUMNS = 300;

/** A file that has loaded without an error is no test, and gets no verdict. */
export function judge(
  results: readonly Result[],
  tier: Tier,
  suite: string,
  allowed: AllowedSkips,
  seed?: number,
): Verdict[] {
  const env = seed === undefined ? "" : `SEED=${seed} `;
  return results.filter(({ name, errors }) => name !== undefined || errors.length > 0)
    .map((result) => {
      const { file, name } = result;
      const only = name === undefined ? "" : ` --only=${quote(name)}`;
      return {
        ...outcomeOf(result, allowed),
        title: name === undefined ? file : `${file}: ${name}`,
        command: `${env}${TASK} ${tier} ${suite} ${file}${only}`,
      };
    });
}

function outcomeOf(result: Result, allowed: AllowedSkips): Pick<Verdict, "kind" | "details"> {
  if (result.errors.length > 0) return { kind: "failed", details: result.errors };
  if (result.unmetNeeds.length === 0) return { kind: "passed", details: [] };
  const reasons = allowed === "all" ? {} : allowed;
  const isAllowed = allowed === "all" || result.unmetNeeds.every((need) => reasons[need]);
  const details = [...new Set(result.unmetNeeds)]
    .map((need) => `needs ${need}: ${reasons[need] || explain(need)}`);
  return { kind: isAllowed ? "skipped" : "failed", details };
}

function explain(need: string): string {
  const ofSystem: Readonly<Record<string, SystemNeed>> = SYSTEM_NEEDS;
  return ofSystem[need]?.description ?? `see \`${TASK} test:install\``;
}

/** Quotes for PowerShell on Windows, and for a POSIX shell elsewhere. */
function quote(text: string): string {
  return `'${text.replaceAll("'", Deno.build.os === "windows" ? "''" : "'\\''")}'`;
}

export function countOf(verdicts: readonly Verdict[], kind: Verdict["kind"]): number {
  return verdicts.filter((verdict) => verdict.kind === kind).length;
}

export function formatCounts(verdicts: readonly Verdict[]): string {
  return `${countOf(verdicts, "passed")} passed, ${countOf(verdicts, "failed")} failed`;
}

export function formatFailure({ title, details, command }: Verdict): string {
  return [`FAILED: ${title}`, ...details, `repeat: ${command}`, ""].join("\n");
}

/** Repeats skips and failures, since long logs are read from the end. .ci/run reads the last line. */
export function formatSummary(verdicts: readonly Verdict[]): string {
  const skips = verdicts.filter(({ kind }) => kind === "skipped")
    .map(({ title, details }) => `SKIPPED: ${title}: ${details.join("; ")}`);
  const failures = verdicts.filter(({ kind }) => kind === "failed")
    .map((verdict) => formatFailure({ ...verdict, details: verdict.details.map(shorten) }));
  return [...skips, ...failures, `${skips.length} skipped`, formatCounts(verdicts)].join("\n");
}

function shorten(text: string): string {
  return text.split("\n", SUMMARY_LINES).map((line) => line.slice(0, SUMMARY_COLUMNS)).join("\n");
}
