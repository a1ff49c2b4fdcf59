/** Runs the portable suite. It imports no package, so it needs only Deno. README.md explains it. */
import { resolve } from "node:path";
import { runProgram, UsageError } from "../../scripts/usage_error.ts";
import { canRun, type Case, runCase, type Subject } from "./case.ts";
import { CASES } from "./cases.ts";

const HELP =
  `Usage: deno run --no-config --allow-all tests/portable/run.ts [flags] COMMAND [ARGUMENT ...]

  --only=TEXT  run the cases whose names contain TEXT
  --drive=DIR  Windows: a folder on another drive than the temporary folder
  --share=DIR  Windows: a folder on a network share`;

type Options = { readonly subject: Subject; readonly only: string };
type Outcome = "passed" | "failed" | "skipped";

function parseCommandLine(args: readonly string[]): Options {
  const flagCount = args.findIndex((arg) => !arg.startsWith("-"));
  if (flagCount < 0) throw new UsageError(HELP);
  const flags = new Map<string, string>();
  for (const arg of args.slice(0, flagCount)) {
    const [, name, value = ""] = /^--(only|drive|share)=(.+)$/.exec(arg) ?? [];
    if (name === undefined) throw new UsageError(`${arg}: unknown flag\n${HELP}`);
    flags.set(name, value);
  }
  const [program = "", ...rest] = args.slice(flagCount);
  // Each case has its own working directory.
  const command = [/[\\/]/.test(program) ? resolve(program) : program, ...rest];
  return {
    subject: { command, drive: flags.get("drive"), share: flags.get("share") },
    only: flags.get("only") ?? "",
  };
}

async function report(one: Case, subject: Subject): Promise<Outcome> {
  if (!canRun(one, subject)) {
    console.log(`SKIPPED: ${one.name}: needs ${one.needs}`);
    return "skipped";
  }
  const startedAt = performance.now();
  try {
    await runCase(one, subject);
    console.log(`ok: ${one.name} (${Math.round((performance.now() - startedAt) / 1_000)} s)`);
    return "passed";
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    console.log(`FAILED: ${one.name}\n${reason.replaceAll(/^/gm, "    ")}`);
    return "failed";
  }
}

await runProgram(async (args) => {
  const { subject, only } = parseCommandLine(args);
  const selected = CASES.filter(({ name }) => name.includes(only));
  if (selected.length === 0) throw new UsageError(`--only=${only}: no case has that in its name`);
  const counts = { passed: 0, failed: 0, skipped: 0 };
  for (const one of selected) counts[await report(one, subject)]++;
  console.log(`${counts.passed} passed, ${counts.failed} failed, ${counts.skipped} skipped`);
  return counts.failed > 0 ? 1 : 0;
});
