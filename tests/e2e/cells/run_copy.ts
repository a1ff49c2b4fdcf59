// Runs `copy` in this process, where the test can replace methods of the product.

import assert from "node:assert/strict";
import { runCommand, selectProgram } from "../../../lib/app/cli/mod.ts";
import type { ProblemJson } from "../../../lib/base/mod.ts";
import { systemClock, systemTimers } from "../../../lib/base/system.ts";
import type { Program } from "../../../scripts/program.ts";

export type CopyResult = {
  readonly code: number;
  /** Standard output: the errors and the counts, as JSON. */
  readonly summary: string;
  /** The lines of standard error, sorted, since stages report in any order. */
  readonly messages: readonly string[];
  readonly deadLetters: readonly string[];
};

/** The fields of a dead letter that differ between any two runs. */
const VOLATILE_FIELDS = /"(id|failed_at|event_time|place)":"[^"]*",?/g;

/** This warning appears only if the search takes long. */
const SLOW_SEARCH = "searching a batch for the rows that the database refuses";

type Ended = { readonly code: number; readonly out: string; readonly err: string };

/** Without `program`, the copy runs in this process. */
export async function runCopy(
  args: readonly string[],
  rejectsPath: string,
  program?: Program,
): Promise<CopyResult> {
  await Deno.writeTextFile(rejectsPath, "");
  const all = ["copy", ...args, "--rejects", rejectsPath, "-o", "json"];
  const { code, out, err } = await (program ? runProgram(program, all) : runInProcess(all));
  const messages = err.split("\n").filter((line) => !line.includes(SLOW_SEARCH)).sort();
  const deadLetters = readDeadLetters(await Deno.readTextFile(rejectsPath));
  return { code, summary: withoutTiming(out), messages, deadLetters };
}

/** Leaves out the warning of a slow search, and the time at which each problem has started. */
function withoutTiming(out: string): string {
  if (out === "") return out;
  const summary: { problems: ProblemJson[] } = JSON.parse(out);
  const problems = summary.problems.filter(({ text }) => !text.includes(SLOW_SEARCH))
    .map((it) => ({ ...it, since: null }));
  return JSON.stringify({ ...summary, problems }, null, 2);
}

async function runInProcess(args: readonly string[]): Promise<Ended> {
  const selected = selectProgram(args);
  assert(selected.kind === "command");
  let out = "";
  let err = "";
  const code = await runCommand(selected.command, selected.args, {
    out: (text) => void (out += text),
    outBytes: () => Promise.reject(new Error("the target is not standard output")),
    err: (text) => void (err += text),
    env: {},
    readFile: () => undefined,
    clock: systemClock,
    timers: systemTimers,
    isTerminal: false,
    version: { version: "test" },
  });
  return { code, out, err };
}

async function runProgram({ command, cwd }: Program, args: readonly string[]): Promise<Ended> {
  const [name = "", ...rest] = [...command, ...args];
  const { code, stdout, stderr } = await new Deno.Command(name, { args: rest, cwd }).output();
  return { code, out: new TextDecoder().decode(stdout), err: new TextDecoder().decode(stderr) };
}

/** Returns them by stage, and within a stage in their order. The payload keeps its text. */
function readDeadLetters(text: string): string[] {
  const lines = text.split("\n").filter((line) => line !== "").map((line) => {
    const payloadAt = line.search(/"payload\w*":/);
    return line.slice(0, payloadAt).replace(VOLATILE_FIELDS, "") + line.slice(payloadAt);
  });
  const stageOf = (line: string): string => /"stage_id":"(\w+)"/.exec(line)?.[1] ?? "";
  return lines.sort((a, b) => stageOf(a).localeCompare(stageOf(b)));
}
