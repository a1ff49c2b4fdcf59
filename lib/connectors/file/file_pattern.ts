import { join } from "@std/path";
import { Minimatch } from "minimatch";
import type { Clock, Millis } from "../../base/mod.ts";
import { type FileState, isMissing, isSameState, readState } from "../../steps/files/open_file.ts";
import { isLockFile, isWorkFolder, namesHidden } from "../../steps/formats/data_sets.ts";
import { PATTERN_OPTIONS } from "../../steps/files/would_read.ts";

/** A folder that has changed within this time may change again without a new time. */
export const FOLDER_SETTLE_MS: Millis = 2_000;

export function isPattern(path: string): boolean {
  return /[*?[{]/.test(path);
}

/** Finds the files that match a pattern. It lists folders again only when they have changed. */
export class FilePattern {
  readonly #pattern: Minimatch;
  #folders = new Map<string, FileState | undefined>();
  #files: readonly string[] | undefined;

  /** `checkFolder` throws if a folder must not be listed. */
  constructor(
    pattern: string,
    private readonly clock: Clock,
    private readonly checkFolder: (path: string) => Promise<unknown>,
  ) {
    this.#pattern = new Minimatch(pattern, PATTERN_OPTIONS);
  }

  /** Returns the same array while no folder has changed. */
  async match(): Promise<readonly string[]> {
    if (this.#files !== undefined && await this.#isCurrent()) return this.#files;
    [this.#files, this.#folders] = [undefined, new Map()];
    const found = new Set<string>();
    const { set, globParts } = this.#pattern;
    for (const [i, parts] of set.entries()) {
      const segments = parts.map((part, at) => ({ part, text: globParts[i]![at]! }));
      const isAbsolute = parts[0] === "";
      await this.#walk(isAbsolute ? "/" : ".", segments.slice(isAbsolute ? 1 : 0), found);
    }
    const now = this.clock.wall();
    const isSettled = this.#folders.values().every((it) =>
      now - (it?.changedMs ?? 0) > FOLDER_SETTLE_MS
    );
    const files = [...found].sort();
    if (isSettled) this.#files = files;
    return files;
  }

  /** The last change of the folders that `match` has listed. Undefined if none of them exists. */
  get changedMs(): Millis | undefined {
    const times = this.#folders.values().flatMap((state) => state ? [state.changedMs] : [])
      .toArray();
    return times.length === 0 ? undefined : times.reduce((a, b) => Math.max(a, b));
  }

  async #isCurrent(): Promise<boolean> {
    for (const [path, state] of this.#folders) {
      if (!isSameState(state, await readState(path))) return false;
    }
    return true;
  }

  async #walk(folder: string, [first, ...rest]: Segments, found: Set<string>): Promise<void> {
    if (first === undefined) return;
    const { part, text } = first;
    if (typeof part === "string" && !isPattern(text) && rest.length > 0) {
      return await this.#walk(join(folder, part), rest, found);
    }
    const entries = await this.#list(folder);
    if (typeof part === "symbol") {
      await this.#walk(folder, rest.length > 0 ? rest : ANY_NAME, found);
    }
    for (const { name, isFile, isDirectory, isSymlink } of entries) {
      const path = join(folder, name);
      if (typeof part === "symbol") {
        // Links can form a cycle.
        if (isDirectory && name[0] !== "." && !isWorkFolder(name) && await this.#mayList(path)) {
          await this.#walk(path, [first, ...rest], found);
        }
        continue;
      }
      // A name such as `export [1].csv` also matches itself.
      if (name !== text && !(typeof part === "string" ? part === name : part.test(name))) continue;
      if (rest.length > 0) {
        if (isWorkFolder(name) && !namesHidden(text)) continue;
        if (!isFile && await this.#mayList(path)) await this.#walk(path, rest, found);
      } else if (isLockFile(name) && !/^\.?~/.test(text)) continue;
      else if (isFile || (isSymlink && await isLinkToFile(path))) found.add(path);
    }
  }

  /** A wildcard skips the folders that must not be listed, such as the data directory. */
  #mayList(folder: string): Promise<boolean> {
    return this.checkFolder(folder).then(() => true, () => false);
  }

  async #list(folder: string): Promise<Deno.DirEntry[]> {
    await this.checkFolder(folder);
    this.#folders.set(folder, await readState(folder));
    try {
      return await Array.fromAsync(Deno.readDir(folder));
    } catch (error) {
      if (isMissing(error)) return [];
      throw error;
    }
  }
}

/** The symbol is `**`. */
type Segments = readonly {
  readonly part: string | symbol | { test(name: string): boolean };
  readonly text: string;
}[];

const ANY_NAME: Segments = [{ part: /^[^.]/, text: "*" }];

async function isLinkToFile(path: string): Promise<boolean> {
  return (await Deno.stat(path).catch(() => undefined))?.isFile ?? false;
}
