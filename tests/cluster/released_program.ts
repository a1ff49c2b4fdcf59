// The program of an earlier commit, from its source.

import { join } from "@std/path";
import manifest from "../../deno.json" with { type: "json" };
import { type Program, ROOT, sourceProgram } from "../../scripts/program.ts";
import { run } from "../support/commands.ts";
import { denoCommand } from "../support/deno_versions.ts";
import { needs } from "../support/needs/mod.ts";

export const RELEASE_0_1_0 = "95644da";
export const RELEASE_0_2_0 = "75e3a02";
export const RELEASE_0_3_0 = "ea53e51";
export const RELEASE_0_4_0 = "112db96";
export const RELEASE_0_5_0 = "74a8556";
export const RELEASE_0_6_0 = "d1dce35c";
export const RELEASE_0_7_0 = "079193b3";
export const RELEASE_0_8_0 = "8810612c";

/** Packages that only releases import, or whose later versions hide a file that they import. */
const FORMER_IMPORTS = {
  "@nats-io/jetstream": "npm:@nats-io/jetstream@3.4.0",
  "@nats-io/transport-node": "npm:@nats-io/transport-node@3.4.0",
  "cli-table3": "npm:cli-table3@0.6.5",
  "d3-time-format": "npm:d3-time-format@4.1.0",
  "string-width": "npm:string-width@8.1.0",
};

/** Returns the version of Deno that the README of a release names. */
async function denoVersionOf(release: string): Promise<string> {
  const readme = await run("git", "-C", ROOT, "show", `${release}:README.md`);
  return /deno@(\d+\.\d+\.\d+)/.exec(readme)![1]!;
}

/** The release runs on its own Deno, with today's packages: its own would include a browser. */
export async function checkOut(dir: string, release: string): Promise<Program> {
  await needs("git-history", "oldest-deno");
  await Deno.mkdir(dir);
  const archive = join(dir, "source.tar");
  await run(
    "git",
    "-C",
    ROOT,
    "archive",
    "-o",
    archive,
    release,
    // 0.1.0 has a second file beside `main.ts`.
    ":(glob)*.ts",
    "lib",
    "proto",
    "config",
  );
  await run("tar", "-xf", archive, "-C", dir);
  await run("cp", "-r", ...["deno.lock", "scripts"].map((it) => join(ROOT, it)), dir);
  const imports = { ...manifest.imports, ...FORMER_IMPORTS };
  const config = { ...manifest, imports, workspace: [], lock: { frozen: false } };
  await Deno.writeTextFile(join(dir, "deno.json"), JSON.stringify(config));
  const deno = await denoCommand(await denoVersionOf(release), dir);
  // Otherwise every node translates the same files.
  await run(
    ...deno,
    "cache",
    "--quiet",
    "--config",
    join(dir, "deno.json"),
    join(dir, "main.ts"),
  );
  return sourceProgram(dir, deno);
}
