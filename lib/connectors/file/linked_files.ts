/** Finds paths that lead to the same file through a symbolic link. */
import { basename, dirname, join, readRealPath } from "../../base/paths/mod.ts";

export class LinkedFiles {
  /** The real paths of the folders of the previous search. */
  #folders: ReadonlyMap<string, string> = new Map();

  /** Returns the first two paths of one file. `links` are the paths whose last part is a link. */
  async findPair(
    paths: readonly string[],
    links: ReadonlySet<string>,
  ): Promise<readonly [string, string] | undefined> {
    const folders = new Map<string, string>();
    for (const folder of new Set(paths.map((it) => dirname(it)))) {
      folders.set(folder, this.#folders.get(folder) ?? await toRealPath(folder));
    }
    this.#folders = folders;
    if (links.size === 0 && new Set(folders.values()).size === folders.size) return undefined;
    const seen = new Map<string, string>();
    for (const path of paths) {
      const real = links.has(path)
        ? await toRealPath(path)
        : join(folders.get(dirname(path)) ?? "", basename(path));
      const other = seen.get(real);
      if (other !== undefined) return [other, path];
      seen.set(real, path);
    }
    return undefined;
  }
}

/** A path can vanish after its listing. */
function toRealPath(path: string): Promise<string> {
  return readRealPath(path).catch(() => path);
}
