import { resolve } from "../../base/paths/mod.ts";

/** The same for all links to a file. */
export async function fileIdOf(path: string): Promise<string> {
  const info = await Deno.stat(path).catch(() => undefined);
  return info?.ino ? `${info.dev}:${info.ino}` : resolve(path);
}
