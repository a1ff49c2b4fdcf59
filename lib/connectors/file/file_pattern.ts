import { isBelow, join, resolve } from "../../base/paths/mod.ts";
import { Minimatch } from "minimatch";
import { Semaphore } from "../../base/concurrency.ts";
import type { Millis } from "../../base/mod.ts";
import { isLockFile, isWorkFolder, namesHidden } from "../../formats/data_sets.ts";
import { PATTERN_OPTIONS } from "../../formats/files/would_read.ts";
import { endsWithInput, PermanentError, type StepContext } from "../../steps/step.ts";
import { excluding, excludingFolders } from "./exclusions.ts";
import { FolderListings, isDenied } from "./folder_listings.ts";
import { LinkedFiles } from "./linked_files.ts";

export type FileChoice = {
  /** A list has several paths or patterns. */
  readonly path: string | readonly string[];
  readonly exclude?: readonly string[] | undefined;
  readonly follow?: boolean;
};

/** A list counts as one pattern that matches the files of all its items. */
export function isPattern(path: FileChoice["path"]): boolean {
  return typeof path !== "string" || /[*?[{]/.test(path);
}

/** Returns a single path as it is, and a list for messages. */
export function pathOf({ path }: FileChoice): string {
  return typeof path === "string" ? path : `[${path.join(", ")}]`;
}

/** Undefined if the path names one file. */
export function patternOf(choice: FileChoice, context: StepContext): FilePattern | undefined {
  return isPattern(choice.path) ? new FilePattern(choice, context) : undefined;
}

/** Finds the files that match a pattern. */
export class FilePattern {
  readonly #patterns: readonly Minimatch[];
  /** The patterns as the paths of `match` are written. */
  readonly #normalized: readonly Minimatch[];
  /** The items of a list that have not matched a file yet. */
  readonly #unmatched: Set<Minimatch>;
  readonly #isExcluded: (path: string) => boolean;
  readonly #isExcludedFolder: (path: string) => boolean;
  readonly #readsLogs: boolean;
  readonly #folders: FolderListings;
  /** Undefined for logs: only the first log that sees a file reads it. */
  readonly #linked: LinkedFiles | undefined;
  /** The matches that are symbolic links. */
  readonly #links = new Set<string>();
  readonly #lock = new Semaphore(1);
  #files: readonly string[] | undefined;
  /** The folders that the last `match` could not list. */
  #unlisted: readonly string[] = [];
  #noticeKey: string | undefined;
  /** Whether the walk of the current item has passed an excluded folder. */
  #hasSkipped = false;

  constructor({ path, exclude, follow }: FileChoice, private readonly context: StepContext) {
    const { clock, files } = context;
    const paths = [path].flat();
    this.#patterns = paths.map((it) => new Minimatch(it, PATTERN_OPTIONS));
    this.#normalized = paths.map((it) => new Minimatch(join(it), PATTERN_OPTIONS));
    this.#unmatched = new Set(paths.length > 1 ? this.#patterns : []);
    this.#isExcluded = excluding(exclude);
    this.#isExcludedFolder = excludingFolders(exclude);
    this.#readsLogs = follow === true;
    this.#linked = follow ? undefined : new LinkedFiles();
    this.#folders = new FolderListings(clock, (folder) => files.resolve(folder, "list"));
  }

  /** Returns the same array while no folder has changed. */
  match(): Promise<readonly string[]> {
    return this.#lock.run(async () => {
      const before = this.#files;
      this.#files = undefined;
      if (!await this.#folders.dropChanged() && before !== undefined) return this.#files = before;
      const found = new Set<string>();
      this.#links.clear();
      await this.#folders.keepListed(() => this.#walkAll(found));
      const files = [...found].filter((path) => !this.#isExcluded(path)).sort();
      await this.#checkLinks(files);
      return this.#files = files;
    });
  }

  /** Whether `match` would find a file with this path. */
  matches(path: string): boolean {
    return this.#normalized.some((it) => path === it.pattern || it.match(path)) &&
      !this.#isExcluded(path);
  }

  /** Whether `match` can lack the file because a folder cannot be listed. A file without a path can be in any folder. */
  mayHide(path: string | undefined): boolean {
    return this.#unlisted.some((folder) => path === undefined || isBelow(path, folder));
  }

  /** The last change of the folders that `match` has listed. Undefined if none of them exists. */
  get changedMs(): Millis | undefined {
    return this.#folders.changedMs;
  }

  /** All entries of those folders. */
  get seenPaths(): string[] {
    return this.#folders.paths;
  }

  async #walkAll(found: Set<string>): Promise<void> {
    const items = new Map<Minimatch, boolean>();
    for (const pattern of this.#patterns) {
      // Compares absolute paths, since a list can mix relative and absolute patterns.
      const earlier = new Set(found.values().map((path) => resolve(path)));
      const own = new Set<string>();
      this.#hasSkipped = false;
      await this.#walkPattern(pattern, own);
      for (const path of own) {
        if (earlier.size === 0 || !earlier.has(resolve(path))) found.add(path);
      }
      if (this.#unmatched.has(pattern)) items.set(pattern, own.size > 0 || this.#hasSkipped);
    }
    await this.#checkFolders();
    for (const [item, hasFiles] of items) this.#checkItem(item, hasFiles);
  }

  /** A load fails at once, since it could replace a table with a part of its input. A job on logs fails at its end. */
  async #checkFolders(): Promise<void> {
    const { mode, status, clock } = this.context;
    const { failures } = this.#folders;
    this.#unlisted = [...failures.keys()].sort();
    const [first, ...others] = this.#unlisted;
    const more = others.length > 0 ? ` (and ${others.length} more)` : "";
    const text = first &&
      `cannot list ${first}${more}: ${failures.get(first)}; make it readable, or exclude it`;
    if (text === undefined || !endsWithInput(mode)) {
      status.report({ kind: "wait", key: "folders", text });
    } else if (this.#readsLogs) {
      // A notice with a known key would fail only the first run.
      const key = this.#noticeKey ??= `folders ${clock.wall()}`;
      await status.report({ kind: "vanished", key, text });
    } else throw new PermanentError(text);
  }

  /** Both paths are read, since a path can decide on the table and the columns of its records. */
  async #checkLinks(files: readonly string[]): Promise<void> {
    const pair = await this.#linked?.findPair(files, this.#links);
    const text = pair &&
      `${
        pair.join(" and ")
      } are the same file, so its records can arrive twice; exclude one of them`;
    this.context.status.report({
      kind: "warning",
      code: "input_read_again",
      key: "linked files",
      text,
    });
  }

  /** The other items of a list would hide a mistyped one. Only a whole job cannot read its file later. */
  #checkItem(item: Minimatch, hasFiles: boolean): void {
    const { mode, status } = this.context;
    const text = hasFiles ? undefined : `${item.pattern} matches no file`;
    if (text === undefined) this.#unmatched.delete(item);
    else if (mode.kind === "whole_job") throw new PermanentError(text);
    status.report({
      kind: "warning",
      code: "input_empty",
      key: `path ${this.#patterns.indexOf(item)}`,
      text,
    });
  }

  async #walkPattern({ set, globParts }: Minimatch, found: Set<string>): Promise<void> {
    for (const [i, parts] of set.entries()) {
      const segments = parts.map((part, at) => ({ part, text: globParts[i]![at]! }));
      const isAbsolute = parts[0] === "";
      await this.#walk(isAbsolute ? "/" : ".", segments.slice(isAbsolute ? 1 : 0), found);
    }
  }

  async #walk(folder: string, [first, ...rest]: Segments, found: Set<string>): Promise<void> {
    if (first === undefined) return;
    const { part, text } = first;
    if (typeof part === "string" && !isPattern(text) && rest.length > 0) {
      return await this.#walk(join(folder, part), rest, found);
    }
    if (this.#isExcludedFolder(folder)) return void (this.#hasSkipped = true);
    const entries = await this.#folders.list(folder);
    if (typeof part === "symbol") {
      await this.#walk(folder, rest.length > 0 ? rest : ANY_NAME, found);
    }
    for (const { name, isFile, isDirectory, isSymlink } of entries) {
      const path = join(folder, name);
      if (typeof part === "symbol") {
        // Links can form a cycle.
        if (
          isDirectory && name[0] !== "." && !isWorkFolder(name) && await this.#folders.mayList(path)
        ) {
          await this.#walk(path, [first, ...rest], found);
        }
        continue;
      }
      // A name such as `export [1].csv` also matches itself.
      if (name !== text && !(typeof part === "string" ? part === name : part.test(name))) continue;
      if (rest.length > 0) {
        if (isWorkFolder(name) && !namesHidden(text)) continue;
        if (!isFile && await this.#folders.mayList(path)) await this.#walk(path, rest, found);
      } else if (isLockFile(name) && !/^\.?~/.test(text)) continue;
      else if (isFile || (isSymlink && await isLinkToFile(path))) {
        found.add(path);
        if (isSymlink) this.#links.add(path);
      } else if (isSymlink && !this.#isExcluded(path) && await isDenied(path)) {
        // The link leads into a closed folder. Its failed listing is reported, and is tried again.
        await this.#folders.list(path);
      }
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
