import { join, resolve } from "@std/path";
import { PROGRAM, type Program } from "../program.ts";

/** The program under test, and the version whose bundle `BASELINE_BUNDLE` names. */
export function findVersions(): ReadonlyMap<string, Program> {
  const versions = new Map([["conveyor", PROGRAM]]);
  const bundle = Deno.env.get("BASELINE_BUNDLE");
  if (bundle === undefined) return versions;
  const flags = JSON.parse(Deno.readTextFileSync(join(bundle, "deno_flags.json"))) as string[];
  const command = [Deno.execPath(), "run", ...flags, resolve(bundle, "main.js")];
  return versions.set("baseline", { command, cwd: PROGRAM.cwd });
}

/** Returns an entry of `runs` for the program under test, and one for the baseline if it is set. */
export function eachVersion<T>(runOf: (program: Program) => T): (readonly [string, T])[] {
  return Array.from(findVersions(), ([name, program]) => [name, runOf(program)]);
}
