import { isSamePath, looseKey, nameKey, resolve } from "../../base/paths/mod.ts";

/** The same for all links to a file. Deno rounds the large file numbers of NTFS, so the time of creation is a part. */
export async function fileIdOf(path: string): Promise<string> {
  const info = await Deno.stat(path).catch(() => undefined);
  if (!info?.ino) return nameKey(resolve(path));
  return `${info.dev}:${info.ino}:${info.birthtime?.getTime()}`;
}

/** Whether two real paths are spellings of one file. Linux too can mount a file system that ignores letter case. */
export async function isSameEntry(a: string, b: string): Promise<boolean> {
  if (looseKey(a) !== looseKey(b)) return false;
  return isSamePath(a, b) || await fileIdOf(a) === await fileIdOf(b);
}
