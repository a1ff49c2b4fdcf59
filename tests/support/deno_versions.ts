import { mkdir, symlink } from "node:fs/promises";
import { join } from "@std/path";
import { run } from "./commands.ts";

/** The Deno of the releases up to 0.7.0. Tests run those releases on it, and compile with it. */
export const OLDEST_DENO = "2.8.3";

/** Returns the executable of a version of Deno, which npx downloads if necessary. */
export async function findDeno(version: string): Promise<string> {
  if (version === Deno.version.deno) return Deno.execPath();
  const script = "console.log(Deno.execPath())";
  const command = ["npx", "-y", `deno@${version}`, "eval", "--no-config", script];
  // The other version would empty the caches of all running tests.
  const cache = await Deno.makeTempDir({ prefix: "conveyor-deno-" });
  try {
    return (await run("env", `DENO_DIR=${cache}`, ...command)).trim();
  } finally {
    await Deno.remove(cache, { recursive: true });
  }
}

/**
 * Returns the command of a version of Deno. Each version empties the caches of another, so it gets its own
 * in `dir`, and shares only the packages.
 */
export async function denoCommand(version: string, dir: string): Promise<[string, ...string[]]> {
  if (version === Deno.version.deno) return [Deno.execPath()];
  const { npmCache } = JSON.parse(await run(Deno.execPath(), "info", "--json"));
  const cache = join(dir, `deno-${version}`);
  await mkdir(cache);
  await symlink(npmCache, join(cache, "npm"));
  return ["env", `DENO_DIR=${cache}`, await findDeno(version)];
}
