import { join, resolve } from "@std/path";
import { findDeno } from "../../../tests/support/deno_versions.ts";
import { PROGRAM, type Program } from "../../program.ts";

/** Each version of Deno empties the caches of another, so the baseline gets a folder within the usual one. */
const WITH_OWN_CACHE = [
  "sh",
  "-c",
  'DENO_DIR="${DENO_DIR:-$HOME/.cache/deno}/baseline" exec "$@"',
  "sh",
];

const BASELINE = await loadBaseline(Deno.env.get("BASELINE_BUNDLE"));

/** The bundle runs on the Deno that its package names, and in its own folder, since it may refuse newer settings. */
async function loadBaseline(bundle: string | undefined): Promise<Program | undefined> {
  if (bundle === undefined) return undefined;
  const flags: string[] = JSON.parse(await Deno.readTextFile(join(bundle, "deno_flags.json")));
  const { peerDependencies } = JSON.parse(
    await Deno.readTextFile(join(bundle, "../../package.json")),
  );
  const deno = await findDeno(peerDependencies.deno);
  const command = [...WITH_OWN_CACHE, deno, "run", ...flags, resolve(bundle, "main.js")];
  return { command, cwd: resolve(bundle) };
}

/** The version whose bundle `BASELINE_BUNDLE` names. */
export function findBaseline(): Program | undefined {
  return BASELINE;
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
