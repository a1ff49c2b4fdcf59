import { join, resolve } from "@std/path";
import { PROGRAM, type Program } from "../../program.ts";

/** The version whose bundle `BASELINE_BUNDLE` names. It runs in its own folder, since it may refuse newer settings. */
export function findBaseline(): Program | undefined {
  const bundle = Deno.env.get("BASELINE_BUNDLE");
  if (bundle === undefined) return undefined;
  const flags = JSON.parse(Deno.readTextFileSync(join(bundle, "deno_flags.json"))) as string[];
  const command = [Deno.execPath(), "run", ...flags, resolve(bundle, "main.js")];
  return { command, cwd: resolve(bundle) };
}

/** The program under test, and the baseline if it is set. */
export function findVersions(): ReadonlyMap<string, Program> {
  const versions = new Map([["conveyor", PROGRAM]]);
  const baseline = findBaseline();
  return baseline === undefined ? versions : versions.set("baseline", baseline);
}

/** Returns an entry of `runs` for the program under test, and one for the baseline if it is set. */
export function eachVersion<T>(runOf: (program: Program) => T): (readonly [string, T])[] {
  return Array.from(findVersions(), ([name, program]) => [name, runOf(program)]);
}
