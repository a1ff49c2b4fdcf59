/** Builds the forms of the program that suites test. */
import { join } from "@std/path";
import { ROOT } from "../program.ts";
import { startDeno } from "./process.ts";
import type { Suite } from "./suites.ts";

type Env = Readonly<Record<string, string>>;

const BUILDERS: Readonly<Record<Suite["program"], () => Promise<Env>>> = {
  source: () => Promise.resolve({}),
  async bundle() {
    // Of this run alone, so that another run in the same clone does not replace it.
    const folder = join(ROOT, "dist", `tested-${Deno.pid}`);
    const { bundleInto } = await import("../compile/bundle.ts");
    addEventListener("unload", () => Deno.removeSync(folder, { recursive: true }));
    const problem = await bundleInto(ROOT, folder);
    if (problem !== undefined) throw new Error(`cannot bundle the program: ${problem}`);
    return { NODE_BUNDLE: folder };
  },
  async binary() {
    const { success, output } = await startDeno(["task", "--quiet", "compile"]).ended;
    if (!success) throw new Error(`cannot compile the program: ${output}`);
    return { NODE_BINARY: "dist/conveyor-etl-router" };
  },
};

const builds: Partial<Record<Suite["program"], Promise<Env>>> = {};

/** Builds it once. Returns the variables that select it in scripts/program.ts. */
export function buildProgram(program: Suite["program"]): Promise<Env> {
  return builds[program] ??= BUILDERS[program]();
}
