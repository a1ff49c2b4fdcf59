/** The programs that the jobs of the benchmark `copy` compare. */
import { join } from "@std/path";
import { isInstalled } from "../../support/tools.ts";
import { eachVersion } from "../../support/versions.ts";
import type { Run } from "../job.ts";
import { type Env, runMeasured } from "./measure.ts";

/** A program's name in the results, and one run of it. */
export type Contender = readonly [name: string, run: () => Promise<Run>];

/** `copy` of the program under test, and of the baseline if it is set. `variant` is added to their names. */
export function conveyorCopy(args: readonly string[], variant = ""): Contender[] {
  return eachVersion(({ command, cwd }) => () =>
    runMeasured([...command, "copy", ...args], { cwd })
  )
    .map(([name, run]) => [name + variant, run]);
}

/** Empty if the program is not on PATH. */
export function peer(name: string, command: readonly string[]): Contender[] {
  return isInstalled(command[0] ?? "") ? [[name, () => runMeasured(command)]] : [];
}

export function pgloader(dir: string, args: readonly string[]): Contender[] {
  return peer("pgloader", ["pgloader", "--quiet", "--root-dir", join(dir, "pgloader"), ...args]);
}

/** A file, or a table with the URL of its database. */
export type SlingEnd = { readonly file: string } | { readonly url: string; readonly table: string };

/** Empty if Sling is not on PATH. */
export function sling(dir: string, source: SlingEnd, target: SlingEnd): Contender[] {
  // `isInstalled` would start Sling with its telemetry on.
  if (findOnPath("sling") === undefined) return [];
  const from = "file" in source
    ? ["--src-stream", `file://${source.file}`]
    : ["--src-conn", source.url, "--src-stream", source.table];
  const to = "file" in target
    ? ["--tgt-object", `file://${target.file}`]
    : ["--tgt-conn", target.url, "--tgt-object", target.table];
  const command = ["sling", "run", ...from, ...to, "--mode", "full-refresh"];
  const env = slingEnv(dir);
  return [["sling", () => runMeasured(command, { env })]];
}

function slingEnv(dir: string): Env {
  return {
    SLING_DISABLE_TELEMETRY: "true",
    SLING_HOME_DIR: join(dir, "sling"),
    // Sling adds this column to the rows of a file.
    SLING_LOADED_AT_COLUMN: "false",
    // Without this path, Sling downloads sqlite3.
    SQLITE_PATH: findOnPath("sqlite3") ?? "",
    // Sling's check for updates has no switch. With this proxy it fails at once.
    HTTPS_PROXY: "http://127.0.0.1:0",
    NO_PROXY: "127.0.0.1",
  };
}

function findOnPath(command: string): string | undefined {
  const args = ["-c", 'command -v "$0"', command];
  const { success, stdout } = new Deno.Command("sh", { args }).outputSync();
  return success ? new TextDecoder().decode(stdout).trim() : undefined;
}
