import { readRealPath } from "../../lib/base/paths/mod.ts";

/**
 * Creates a folder, and returns its path as the program prints it: with `/` on Windows, and without
 * the symbolic link that leads to the temporary folder of a Mac.
 */
export async function makeTempFolder(prefix: string): Promise<string> {
  return await readRealPath(await Deno.makeTempDir({ prefix }));
}
