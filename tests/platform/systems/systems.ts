/** The suites that need no box. */
import { compile } from "../compile.ts";
import { install } from "../install.ts";
import { ARM64_BINARY, ARM64_IMAGE } from "./arm64.ts";
import { LINUX } from "./linux.ts";
import type { System } from "./system.ts";
import { WINE_BUNDLE, WINE_QUICK_TESTS } from "./wine.ts";

export const SYSTEMS: ReadonlyMap<string, System> = new Map([
  ["linux", LINUX],
  ["wine", WINE_BUNDLE],
  ["wine-tests", WINE_QUICK_TESTS],
  ["arm64", ARM64_BINARY],
  ["arm64-image", ARM64_IMAGE],
]);

/** Returns whether all tests have passed. */
export async function runSystem(
  system: System,
  { builds, only }: { readonly builds: boolean; readonly only: string | undefined },
): Promise<boolean> {
  for (const tool of system.tools) await install(tool);
  if (builds && system.compileFlags !== undefined) await compile(...system.compileFlags);
  const dir = await Deno.makeTempDir({ prefix: "conveyor-system-" });
  try {
    return await system.run(dir, only);
  } finally {
    await Deno.remove(dir, { recursive: true });
  }
}
