import { sep } from "node:path";
import { join, relative } from "@std/path";

/** All files below a directory, as sorted relative paths with `/` on every system. */
export function filesBelow(dir: string, from: string = dir): string[] {
  return [...Deno.readDirSync(dir)].flatMap((entry) => {
    const path = join(dir, entry.name);
    return entry.isDirectory ? filesBelow(path, from) : [withSlashes(relative(from, path))];
  }).sort();
}

/** Replaces the backslashes of Windows, which also accepts `/`. */
export function withSlashes(path: string): string {
  return path.replaceAll(sep, "/");
}
