import { isBelow, join, matchKey, resolve } from "../../base/paths/mod.ts";
import { Semaphore } from "../../base/concurrency.ts";
import type { Millis } from "../../base/mod.ts";
import { isLockFile, isWorkFolder, namesHidden } from "../../formats/data_sets.ts";
import { matching } from "../../formats/files/path_patterns.ts";
import { listNames } from "../../formats/known_names.ts";
import { sortByName } from "../../formats/name_order.ts";
import {
  DecisionError,
  endsWithInput,
  PermanentError,
  type StepContext,
} from "../../steps/step.ts";
import { DanglingLinks } from "./dangling_links.ts";
import { excluding, excludingFolders } from "./exclusions.ts";
import { FolderListings, isDenied } from "./folder_listings.ts";
import { LinkedFiles } from "./linked_files.ts";
import {
  hasWildcard,
  type NameStep,
  type PatternStep,
  toStep,
  toWalks,
  type Walk,
} from "./pattern_steps.ts";

export type FileChoice = {
  /** A list has several paths or patterns. */
  readonly path: string | readonly string[];
  readonly exclude?: readonly string[] | undefined;
  readonly follow?: boolean;
};

/** A list counts as one pattern that matches the files of all its items. */
export function isPattern(path: FileChoice["path"]): boolean {
  return typeof path !== "string" || hasWildcard(path);
}

/** Returns a single path as it is, and a list for messages. */
export function pathOf({ path }: FileChoice): string {
  return typeof path === "string" ? path : `[${path.join(", ")}]`;
}

/** Undefined if the path names one file. */
export function patternOf(choice: FileChoice, context: StepContext): FilePattern | undefined {
  return isPattern(choice.path) ? new FilePattern(choice, context) : undefined;
}

/** An item of the option `path`, compiled for walking and matching. */
type Item = {
  readonly text: string;
  readonly walks: readonly Walk[];
  /** For paths as `match` returns them. */
  readonly matches: (path: string) => boolean;
};

const ANY_NAME: readonly PatternStep[] = [toStep("*")];

/** Finds the files that match a pattern. */
export class FilePattern {
  readonly #items: readonly Item[];
  /** The items of a list that have not matched a file yet. */
  readonly #unmatched: Set<Item>;
  readonly #isExcluded: (path: string) => boolean;
  readonly #isExcludedFolder: (path: string) => boolean;
  readonly #readsLogs: boolean;
  readonly #folders: FolderListings;
  /** Undefined for logs: only the first log that sees a file reads it. */
  readonly #linked: LinkedFiles | undefined;
  /** The matches that are symbolic links. */
  readonly #links = new Set<string>();
  /** The matching links that lead to no file. */
  readonly #otherLinks = new Set<string>();
  readonly #dangling: DanglingLinks;
  /** The files and folders that the pattern misses only by letter case or Unicode form. */
  readonly #nearMisses = new Set<string>();
  readonly #lock = new Semaphore(1);
  #files: readonly string[] | undefined;
  /** The folders that the last `match` could not list. */
  #unlisted: readonly string[] = [];
  #noticeKey: string | undefined;
  /** Whether the walk of the current item has passed an excluded folder. */
  #hasSkipped = false;

  constructor({ path, exclude, follow }: FileChoice, private readonly context: StepContext) {
    const { clock, files } = context;
    this.#items = [path].flat()
      .map((text) => ({ text, walks: toWalks(text), matches: matching(join(text)) }));
    this.#unmatched = new Set(this.#items.length > 1 ? this.#items : []);
    this.#isExcluded = excluding(exclude);
    this.#isExcludedFolder = excludingFolders(exclude);
    this.#readsLogs = follow === true;
    this.#linked = follow ? undefined : new LinkedFiles();
    this.#dangling = new DanglingLinks(context);
    this.#folders = new FolderListings(clock, (folder) => files.resolve(folder, "list"));
  }

  /** Returns the same array while no folder has changed. */
  match(): Promise<readonly string[]> {
    return this.#lock.run(async () => {
      const before = this.#files;
      this.#files = undefined;
      const hasChanged = await this.#folders.dropChanged() || await this.#dangling.hasNewTarget();
      if (!hasChanged && before !== undefined) return this.#files = before;
      const found = new Set<string>();
      this.#links.clear();
      this.#otherLinks.clear();
      this.#nearMisses.clear();
      await this.#folders.keepListed(() => this.#walkAll(found));
      const files = sortByName([...found].filter((path) => !this.#isExcluded(path)), String);
      await this.#checkLinks(files);
      await this.#dangling.update([...this.#otherLinks].sort());
      return this.#files = files;
    });
  }

  /** Whether `match` would find a file with this path. */
  matches(path: string): boolean {
    return this.#items.some(({ matches }) => matches(path)) && !this.#isExcluded(path);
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
    const items = new Map<Item, boolean>();
    for (const item of this.#items) {
      // Compares absolute paths, since a list can mix relative and absolute patterns.
      const earlier = new Set(found.values().map(keyOf));
      const own = new Set<string>();
      this.#hasSkipped = false;
      for (const { start, steps } of item.walks) await this.#walk(start, steps, own);
      for (const path of own) {
        if (earlier.size === 0 || !earlier.has(keyOf(path))) found.add(path);
      }
      if (this.#unmatched.has(item)) items.set(item, own.size > 0 || this.#hasSkipped);
    }
    this.#checkNearMisses(found);
    await this.#checkFolders();
    for (const [item, hasFiles] of items) this.#checkItem(item, hasFiles);
  }

  /** A job fails. A node shows as blocked, and reads the files that match. */
  #checkNearMisses(found: ReadonlySet<string>): void {
    const missed = [...this.#nearMisses].filter((path) => !this.#isExcluded(path));
    const read = new Set(missed.length > 0 ? found.values().map((path) => resolve(path)) : []);
    const unread = missed.filter((path) =>
      path.endsWith("/")
        ? !this.#isExcludedFolder(path) && !read.values().some((it) => isBelow(it, path))
        : !read.has(resolve(path))
    );
    const text = unread.length === 0
      ? undefined
      : `${listNames(unread)} ${unread.length === 1 ? "is" : "are"} not read, since the ` +
        "pattern differs in letter case or Unicode form; rename the files, put * or " +
        "[cC] for the letters that differ, or exclude them";
    const { mode, status } = this.context;
    if (text !== undefined && endsWithInput(mode)) {
      throw new DecisionError({ text, options: [["exclude"]] });
    }
    status.report({ kind: "wait", key: "spelling", text, failureKind: "input_file" });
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
      status.report({ kind: "wait", key: "folders", text, failureKind: "input_file" });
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
  #checkItem(item: Item, hasFiles: boolean): void {
    const { mode, status } = this.context;
    const text = hasFiles ? undefined : `${item.text} matches no file`;
    if (text === undefined) this.#unmatched.delete(item);
    else if (mode.kind === "whole_job") throw new PermanentError(text);
    status.report({
      kind: "warning",
      code: "input_empty",
      key: `path ${this.#items.indexOf(item)}`,
      text,
    });
  }

  async #walk(folder: string, steps: readonly PatternStep[], found: Set<string>): Promise<void> {
    const [step, ...rest] = steps;
    if (step === undefined) return;
    if (step.kind === "name" && !step.hasWildcard && rest.length > 0) {
      return await this.#walk(join(folder, step.text), rest, found);
    }
    if (this.#isExcludedFolder(folder)) return void (this.#hasSkipped = true);
    const entries = await this.#folders.list(folder);
    if (step.kind === "folders") {
      await this.#walk(folder, rest.length > 0 ? rest : ANY_NAME, found);
      // Links are not followed, since they can form a cycle.
      for (const { name, isDirectory } of entries) {
        if (!isDirectory || name[0] === "." || isWorkFolder(name)) continue;
        const path = join(folder, name);
        if (await this.#folders.mayList(path)) await this.#walk(path, steps, found);
      }
      return;
    }
    const isLast = rest.length === 0;
    // A folder such as `export [1]` matches only itself, and not also `export 1`.
    const named = isLast || /[*?]/.test(step.text)
      ? undefined
      : entries.find(({ name }) => name === step.text);
    for (const entry of named === undefined ? entries : [named]) {
      const match = step.match(entry.name);
      if (match === "no" || isSkipped(entry.name, step, isLast)) continue;
      const path = join(folder, entry.name);
      if (match === "nearly") {
        if (isLast ? !entry.isDirectory : !entry.isFile) {
          this.#nearMisses.add(isLast ? path : `${path}/`);
        }
      } else if (isLast) await this.#take(path, entry, found);
      else if (!entry.isFile && await this.#folders.mayList(path)) {
        await this.#walk(path, rest, found);
      }
    }
  }

  async #take(
    path: string,
    { isFile, isSymlink }: Deno.DirEntry,
    found: Set<string>,
  ): Promise<void> {
    if (isFile || (isSymlink && await isLinkToFile(path))) {
      found.add(path);
      if (isSymlink) this.#links.add(path);
    } else if (isSymlink && !this.#isExcluded(path)) {
      // If the link leads into a closed folder, its failed listing is reported, and is tried again.
      if (await isDenied(path)) await this.#folders.list(path);
      else this.#otherLinks.add(path);
    }
  }
}

function keyOf(path: string): string {
  return matchKey(resolve(path));
}

/** A wildcard alone matches neither a lock file nor a folder with unfinished work. */
function isSkipped(name: string, { text }: NameStep, isLast: boolean): boolean {
  return isLast
    ? isLockFile(name) && !/^\.?~/.test(text)
    : isWorkFolder(name) && !namesHidden(text);
}

async function isLinkToFile(path: string): Promise<boolean> {
  return (await Deno.stat(path).catch(() => undefined))?.isFile ?? false;
}
