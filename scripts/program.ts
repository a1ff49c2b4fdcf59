/** The program that tests and benchmarks start: the binary in NODE_BINARY, the bundle in NODE_BUNDLE, or the source. */
import { fromFileUrl, isAbsolute, join } from "@std/path";
import { RUN_FLAGS, START } from "./package/deno_flags.ts";

export const ROOT = fromFileUrl(new URL("..", import.meta.url));

/** An absolute path or one below ROOT. Without prefix CONVEYOR_: nodes reject unknown settings. */
const VARIABLE = "NODE_BINARY";

const NODE_FLAGS = START.slice(START.indexOf("main.ts") + 1);

/** Undefined if the program runs from source. */
export const BINARY: string | undefined = resolvePath(Deno.env.get(VARIABLE));

function resolvePath(path: string | undefined): string | undefined {
  if (path === undefined || path === "") return undefined;
  return isAbsolute(path) ? path : join(ROOT, path);
}

/** A command without program arguments, and its working directory. */
export type Program = { readonly command: readonly string[]; readonly cwd: string };

/** The program from source in the repository at `root`. */
export function sourceProgram(root: string, deno: readonly string[] = [Deno.execPath()]): Program {
  return { command: [...deno, ...START.slice(0, -NODE_FLAGS.length)], cwd: root };
}

/** The bundle in `folder`. */
export function bundleProgram(folder: string): Program {
  return { command: [Deno.execPath(), "run", ...RUN_FLAGS, join(folder, "main.js")], cwd: ROOT };
}

function selectProgram(): Program {
  if (BINARY !== undefined) return { command: [BINARY], cwd: "/" };
  const bundle = resolvePath(Deno.env.get("NODE_BUNDLE"));
  return bundle === undefined ? sourceProgram(ROOT) : bundleProgram(bundle);
}

export const PROGRAM: Program = selectProgram();

/** Starts a node, as `deno task start` does. */
export function nodeCommand({ command }: Program): string[] {
  return [...command, ...NODE_FLAGS];
}
