// The saved data of releases, and nodes on it.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { PROGRAM, type Program, ROOT, sourceProgram } from "../../scripts/program.ts";
import { run } from "../support/commands.ts";
import { type CommandResult, runCommand, type TestNode } from "../support/nodes.ts";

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

/** Runs a command that must succeed, and returns its output. */
export async function runOn(node: TestNode, program: Program, ...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await runIn(program, ...args, `--server=${node.address}`);
  assert.equal(code, 0, stdout + stderr);
  return stdout;
}

/** Applies pipelines, given as their `spec` by name, and leaves them in `pipelines.yaml`. */
export async function applyTo(
  node: TestNode,
  program: Program,
  specs: Readonly<Record<string, object>>,
): Promise<void> {
  const manifests = Object.entries(specs).map(([name, spec]) =>
    JSON.stringify({ apiVersion: "conveyor.etl/v1", kind: "Pipeline", metadata: { name }, spec })
  );
  await Deno.writeTextFile(join(program.cwd, "pipelines.yaml"), manifests.join("\n---\n"));
  await runOn(node, program, "apply", "-f", "pipelines.yaml");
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
