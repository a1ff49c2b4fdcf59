/** Builds the forms of the program that suites test. */
import { join } from "@std/path";
import { ROOT } from "../program.ts";
import { startDeno } from "./process.ts";
import type { Suite } from "./suites.ts";

type Env = Readonly<Record<string, string>>;

const BUILDERS: Readonly<Record<Suite["program"], () => Promise<Env>>> = {
  source: () => Promise.resolve({}),
  async bundle() {
    const folder = claimFolder();
    const { bundleInto } = await import("../compile/bundle.ts");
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

/**
 * Another run in the same clone must not replace the bundle, so the lock is held until this process ends.
 * A new name for each run would fill the code cache of Deno.
 */
function claimFolder(): string {
  Deno.mkdirSync(join(ROOT, "dist"), { recursive: true });
  for (let index = 0;; index++) {
    const folder = join(ROOT, "dist", `tested-${index}`);
    const lock = Deno.openSync(`${folder}.lock`, { create: true, write: true });
    if (lock.tryLockSync(true)) return folder;
    lock.close();
  }
}

const builds: Partial<Record<Suite["program"], Promise<Env>>> = {};

/** Builds it once. Returns the variables that select it in scripts/program.ts. */
export function buildProgram(program: Suite["program"]): Promise<Env> {
  return builds[program] ??= BUILDERS[program]();
}
