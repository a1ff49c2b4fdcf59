// The saved data of releases, and nodes on it.

import { join } from "@std/path";
import { PROGRAM, type Program, ROOT, sourceProgram } from "../../scripts/program.ts";
import { run } from "../support/commands.ts";
import { type CommandResult, runCommand } from "../support/nodes.ts";

export const DIR = import.meta.dirname!;

/** Folder names: the version, and the commit if two releases have that version. */
export const RELEASES: readonly string[] = [...Deno.readDirSync(DIR)]
  .filter(({ isDirectory }) => isDirectory).map(({ name }) => name)
  .sort(new Intl.Collator("en", { numeric: true }).compare);

/** Unpacks the working directory of the release's node: `data/`, and the files of its pipelines. */
export async function unpack(release: string, dir: string, archive = "data.tar.gz"): Promise<void> {
  await run("tar", "-xzf", join(DIR, release, archive), "--no-same-owner", "-C", dir);
}

/** The program under test, or that of another checkout, with `cwd` as its working directory. */
export function programIn(cwd: string, checkout?: string): Program {
  const root = checkout ?? ROOT;
  const { command } = checkout === undefined ? PROGRAM : sourceProgram(checkout);
  const main = [`--config=${join(root, "deno.json")}`, join(root, "main.ts")];
  return { command: command.flatMap((word) => word === "main.ts" ? main : word), cwd };
}

export function runIn({ command, cwd }: Program, ...args: string[]): Promise<CommandResult> {
  return runCommand([...command, ...args], { cwd });
}

/** Whether `actual` has everything that `expected` has: later versions may add fields. */
export function includes(actual: unknown, expected: unknown): boolean {
  // The release did not have the field.
  if (expected === null || String(expected).endsWith("_UNSPECIFIED")) return true;
  if (typeof expected !== "object") return actual === expected;
  if (typeof actual !== "object" || actual === null) return false;
  if (Array.isArray(expected) && expected.length !== (actual as unknown[]).length) return false;
  return Object.entries(expected).every(([key, value]) => includes(actual[key as never], value));
}
