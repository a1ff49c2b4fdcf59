/** Fetches the records of a set from npm, and repeats them into a file of JSON lines. */
import { existsSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "@std/path";
import { runTool } from "../../compile/run_tool.ts";
import { writeLines } from "../pipelines/job.ts";
import { requireTools } from "../support/tools.ts";
import type { RecordSet } from "./record_set.ts";

export async function writeInputFile(set: RecordSet, path: string, count: number): Promise<void> {
  const folder = await fetchPackage(set.npmPackage);
  const lines = set.extract((file) => JSON.parse(Deno.readTextFileSync(join(folder, file))))
    .map((record) => JSON.stringify(record));
  await writeLines(path, count, (id) => lines[(id - 1) % lines.length] ?? "");
}

/** Returns the folder of the package in the user's cache. */
async function fetchPackage({ name, version }: RecordSet["npmPackage"]): Promise<string> {
  const cache = Deno.env.get("XDG_CACHE_HOME") ?? join(homedir(), ".cache");
  const prefix = join(cache, "conveyor-bench", `${name}@${version}`);
  // npm writes the lock file last, so an interrupted download is repeated.
  if (!existsSync(join(prefix, "package-lock.json"))) {
    requireTools("npm");
    await Deno.mkdir(prefix, { recursive: true });
    const flags = ["--prefix", prefix, "--ignore-scripts", "--no-audit", "--package-lock"];
    await runTool(prefix, "npm", ["install", ...flags, `${name}@${version}`]);
  }
  return join(prefix, "node_modules", name);
}
