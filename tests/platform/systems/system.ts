/** A suite that runs the program of one system, and needs no box. */
import { ROOT } from "../../../scripts/program.ts";
import type { Tool } from "../install.ts";
import type { Need, Stages } from "../needs.ts";

export type System = {
  readonly needs: Stages;
  readonly tools: readonly Tool[];
  /** The flags of `task compile`. Undefined if the suite runs the source. */
  readonly compileFlags: readonly string[] | undefined;
  /** Returns whether all tests have passed. `dir` is an empty folder. */
  run(dir: string, only: string | undefined): Promise<boolean>;
};

export const X86_LINUX: Need = {
  name: "Linux on x86-64",
  check: 'test "$(uname -sm)" = "Linux x86_64"',
};

/** The arguments of Deno that run the portable suite, before further flags and the command. */
export function portableArguments(only: string | undefined): string[] {
  const flags = only === undefined ? [] : [`--only=${only}`];
  return ["run", "--no-config", "--allow-all", "tests/portable/run.ts", ...flags];
}

/** Runs a command in the repository, and shows its output. Returns whether it has succeeded. */
export async function runVisibly([program = "", ...args]: readonly string[]): Promise<boolean> {
  const child = new Deno.Command(program, { args, cwd: ROOT, stdin: "null" }).spawn();
  return (await child.status).success;
}
