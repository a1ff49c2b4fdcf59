/** Subtracts the list of loads from a listing. */
import { appendTo } from "../../base/mod.ts";
import { clip, type FileLoad, type LoadMark } from "../../steps/mod.ts";
import { withoutCompression } from "../../formats/compression.ts";
import { orderKeyOf } from "../../formats/name_order.ts";
import type { Content, ReachedMark } from "./content.ts";
import { type ListedFile, loadedUpTo, newFileLoad } from "../../formats/files/listing.ts";

export type MatchRules = {
  readonly hasKey: boolean;
  readonly hasAppend: boolean;
  /** Whether other content under a loaded name is read, also without a key. */
  readonly readsReplaced?: boolean;
  /** Whether all that the files have now counts as loaded. */
  readonly skipsAll?: boolean;
  /** Whether rows get the name of their file, so that those of a copy differ. */
  readonly hasFileColumn: boolean;
  /** Returns what a name adds to the rows, such as their table. Only files that agree on it can be the same. */
  readonly scopeOf: (name: string) => string;
  /** Equal for the spellings of one name, if the store has several. */
  readonly nameKey?: ((name: string) => string) | undefined;
};

export type FileReads = {
  /** The result lacks the files that are left out. */
  readContents(files: readonly ListedFile[]): Promise<ReadonlyMap<ListedFile, Content>>;
  findMarks(file: ListedFile, marks: readonly LoadMark[]): Promise<readonly ReachedMark[]>;
};

/** `other` is the name of a file in the list. */
export type Finding =
  | { readonly kind: "same" | "new" | "continued_line" | "replaced" | "refused" }
  | { readonly kind: "copy" | "longer" | "repeat" | "later"; readonly other: string };

/** The file is read unless `load` is complete, or it is refused. */
export type Match = {
  readonly file: ListedFile;
  readonly load: FileLoad;
  readonly finding: Finding;
};

type Changed = { readonly file: ListedFile; readonly content: Content };

/** A log that grows between all runs keeps this many earlier digests. */
const KEPT_DIGESTS = 50;

/** Returns a match for each file that is not left out, in their order. */
export async function matchFiles(
  files: readonly ListedFile[],
  loads: readonly FileLoad[],
  rules: MatchRules,
  reads: FileReads,
): Promise<Match[]> {
  const matcher = new Matcher(loads, rules, reads);
  const unmatched = files.filter((it) => !matcher.matchVersion(it));
  const contents = await reads.readContents(unmatched);
  const changed = unmatched.flatMap((file): Changed | [] =>
    contents.has(file) ? { file, content: contents.get(file)! } : []
  );
  // A file comes after those that it can start with.
  changed.sort((a, b) => (a.content.end?.offset ?? 0) - (b.content.end?.offset ?? 0));
  const open = (): Changed[] => changed.filter(({ file }) => !matcher.matches.has(file));
  for (const it of changed) await matcher.matchName(it, "exact");
  for (const it of open()) await matcher.matchName(it, "other");
  for (const it of open()) await matcher.matchMoved(it);
  for (const it of open()) await matcher.matchRest(it);
  return files.flatMap((file) => matcher.matches.get(file) ?? []);
}

class Matcher {
  readonly matches = new Map<ListedFile, Match>();
  /** The ids of the entries that belong to a listed file. */
  readonly #claimed = new Set<string>();
  readonly #ids: Set<string>;
  readonly #byName: Map<string, FileLoad[]>;
  /** These two also get the content that this run will load. */
  readonly #byDigest = new Map<string, FileLoad[]>();
  readonly #byHead = new Map<number | "unknown", FileLoad[]>();
  readonly #latest: FileLoad | undefined;
  /** The number of files that have another version than the list has. */
  #changedCount = 0;

  constructor(
    given: readonly FileLoad[],
    private readonly rules: MatchRules,
    private readonly reads: FileReads,
  ) {
    const loads = given.toSorted((a, b) => a.order - b.order);
    this.#ids = new Set(loads.map(({ id }) => id));
    this.#byName = Map.groupBy(loads, ({ name }) => this.#keyOf(name));
    this.#latest = loads.findLast(({ copyOf }) => copyOf === undefined);
    for (const load of loads) this.#index(load);
  }

  matchVersion(file: ListedFile): boolean {
    const load = this.#named(file).findLast(({ name }) => name === file.name);
    if (file.version === undefined || load?.version !== file.version) {
      this.#changedCount++;
      return false;
    }
    const { copyOf: other } = load;
    if (other !== undefined && this.rules.hasAppend && !hasName(file, other)) {
      const again = { ...loadedUpTo(load, 0), copyOf: undefined, isComplete: false };
      this.#add(file, again, { kind: "repeat", other });
    } else this.#add(file, load, { kind: "same" });
    return true;
  }

  /** Finds the entry of a file that was touched, has grown, was compressed or is spelled in another way. */
  async matchName(changed: Changed, spelling: "exact" | "other"): Promise<void> {
    const { file, content } = changed;
    const { hasKey, hasAppend, readsReplaced } = this.rules;
    const named = this.#named(file).filter((it) =>
      (it.name === file.name) === (spelling === "exact")
    );
    // With these flags, an earlier content that comes back is news.
    const loads = this.#unclaimed(hasKey || hasAppend || readsReplaced ? named.slice(-1) : named);
    const same = loads.findLast(({ digest }) => digest === content.digest);
    if (same !== undefined) {
      const other = same.name;
      return this.#takeOver(
        changed,
        same,
        other === file.name ? { kind: "same" } : { kind: "copy", other },
      );
    }
    const start = await this.#findStart(file, loads);
    if (start !== undefined) this.#continue(changed, start.load, start, { kind: "same" });
  }

  /** Finds the entry of a file that was renamed. A file that could also be a new export needs an equal time. */
  async matchMoved(changed: Changed): Promise<void> {
    const { file, content } = changed;
    const { hasKey, hasAppend, hasFileColumn, readsReplaced } = this.rules;
    const canBeNew = hasAppend || hasFileColumn ||
      (hasKey && this.#isLast(file)) || ((hasKey || readsReplaced) && this.#named(file).length > 0);
    const isMoved = (load: FileLoad): boolean => !canBeNew || hasTime(file, load);
    const same = this.#unclaimed(this.#withContent(changed)).filter(isMoved)
      .findLast(({ digest = content.digest }) => digest === content.digest);
    if (same !== undefined) {
      return this.#takeOver(changed, same, { kind: "copy", other: same.name });
    }
    if (this.#withContent(changed).length > 0) return;
    const loads = this.#withHead(changed).filter(isMoved);
    if (this.#unclaimed(loads).length === 0) return;
    const start = await this.#findStart(file, loads);
    if (start === undefined || this.#claimed.has(start.load.id)) return;
    this.#continue(changed, start.load, start, { kind: "longer", other: start.load.name });
  }

  async matchRest(changed: Changed): Promise<void> {
    const { file, content } = changed;
    const { hasKey, hasAppend, hasFileColumn, readsReplaced, skipsAll } = this.rules;
    const fresh = this.#newLoad(changed);
    const end = content.head === undefined ? undefined : content.end;
    const skipped = { ...loadedUpTo(fresh, end?.offset ?? 0), mark: end, isComplete: true };
    if (skipsAll) return this.#add(file, skipped, { kind: "same" });
    const before = this.#unclaimed(this.#named(file)).at(-1);
    const isReplaced = before !== undefined && (before.rows > 0 || before.settled > 0);
    const original = this.#withContent(changed)
      .findLast((it) => it.isComplete || this.#claimed.has(it.id));
    if (original !== undefined && !(isReplaced && (hasKey || readsReplaced))) {
      const other = original.name;
      const kind = this.#judgeCopy(file, original, isReplaced);
      const copy = { ...skipped, copyOf: other };
      return this.#addNew(changed, kind === "copy" ? copy : fresh, { kind, other });
    }
    const start = hasKey || (isReplaced && readsReplaced)
      ? undefined
      : await this.#findStart(file, this.#withHead(changed));
    if (start !== undefined && !start.isMidLine) {
      const { mark, load: { name: other, detected } } = start;
      if (hasAppend || hasFileColumn) {
        return this.#addNew(changed, fresh, { kind: "repeat", other });
      }
      const rest = { ...loadedUpTo(fresh, mark.offset), mark, detected };
      return this.#addNew(changed, rest, { kind: "longer", other });
    }
    if (!isReplaced) this.#addNew(changed, fresh, { kind: "new" });
    else if (hasKey || hasAppend || readsReplaced) {
      this.#addNew(changed, fresh, { kind: "replaced" });
    } else this.#add(file, before, { kind: "refused" });
  }

  #isLast({ name }: ListedFile): boolean {
    return orderKeyOf(name) > orderKeyOf(this.#latest?.name ?? "");
  }

  /** With a key, the last file wins: Wednesday's export can undo Tuesday's, and so equal Monday's. */
  #judgeCopy(
    file: ListedFile,
    original: FileLoad,
    isReplaced: boolean,
  ): "copy" | "repeat" | "later" {
    const { hasKey, hasAppend, hasFileColumn } = this.rules;
    if (hasName(file, original.name) && !isReplaced) return "copy";
    if (hasAppend || hasFileColumn) return "repeat";
    const isFirstSince = original.id === this.#latest?.id && this.#changedCount === 1;
    return hasKey && this.#isLast(file) && !isFirstSince ? "later" : "copy";
  }

  #continue(
    changed: Changed,
    load: FileLoad,
    { mark, isMidLine }: ReachedMark,
    finding: Finding,
  ): void {
    const end = mark.offset - (isMidLine ? mark.openBytes : 0);
    const grown = {
      ...load,
      otherDigests: [...load.otherDigests, ...load.digest ? [load.digest] : []].slice(
        -KEPT_DIGESTS,
      ),
      copyOf: undefined,
      written: clip(load.written, [0, isMidLine ? end : Infinity]),
      settled: isMidLine ? Math.min(load.settled, end) : load.settled,
      isComplete: load.settled === changed.content.end?.offset,
    };
    this.#addNew(
      changed,
      describe(grown, changed),
      isMidLine ? { kind: "continued_line" } : finding,
    );
  }

  #takeOver(changed: Changed, load: FileLoad, finding: Finding): void {
    this.#addNew(changed, describe(load, changed), finding);
  }

  #addNew({ file, content }: Changed, load: FileLoad, finding: Finding): void {
    this.#add(file, load, finding);
    if (!load.isComplete) this.#index({ ...load, mark: content.end });
  }

  #add(file: ListedFile, load: FileLoad, finding: Finding): void {
    this.#ids.add(load.id);
    this.#claimed.add(load.id);
    this.matches.set(file, { file, load, finding });
  }

  /** After a restore, a file gets the same id again, which its dead letters have. */
  #newLoad(changed: Changed): FileLoad {
    const { file, content: { digest } } = changed;
    for (let attempt = 0;; attempt++) {
      const subject = attempt === 0 ? digest : `${digest} ${file.name} ${attempt}`;
      const load = newFileLoad(subject, file.name, file.modifiedMs);
      if (!this.#ids.has(load.id)) return describe(load, changed);
    }
  }

  /** Returns the longest content that the file starts with. */
  async #findStart(
    file: ListedFile,
    loads: readonly FileLoad[],
  ): Promise<(ReachedMark & { readonly load: FileLoad }) | undefined> {
    const byMark = new Map(loads.flatMap((load) => load.mark ? [[load.mark, load]] : []));
    if (byMark.size === 0) return undefined;
    const reached = (await this.reads.findMarks(file, [...byMark.keys()])).at(-1);
    return reached && { ...reached, load: byMark.get(reached.mark) as FileLoad };
  }

  #index(load: FileLoad): void {
    const { digest, otherDigests, head } = load;
    for (const it of otherDigests) appendTo(this.#byDigest, it, load);
    if (digest === undefined) appendTo(this.#byHead, "unknown", load);
    else appendTo(this.#byDigest, digest, load);
    if (head !== undefined) appendTo(this.#byHead, head, load);
  }

  #named({ name }: ListedFile): readonly FileLoad[] {
    return this.#byName.get(this.#keyOf(name)) ?? [];
  }

  #keyOf(name: string): string {
    return withoutCompression(this.rules.nameKey?.(name) ?? name);
  }

  #withContent({ file, content }: Changed): FileLoad[] {
    const digests = [content.digest, file.etag ?? ""];
    return this.#inScope(file, digests.flatMap((it) => this.#byDigest.get(it) ?? []));
  }

  #withHead({ file, content }: Changed): FileLoad[] {
    const heads = ["unknown" as const, content.head ?? -1];
    return this.#inScope(file, heads.flatMap((it) => this.#byHead.get(it) ?? []));
  }

  /** An entry from 0.6.0 can lack its name. */
  #inScope(file: ListedFile, loads: readonly FileLoad[]): FileLoad[] {
    const { scopeOf } = this.rules;
    const scope = scopeOf(file.name);
    return loads.filter(({ name }) => (name === "" ? "" : scopeOf(name)) === scope);
  }

  #unclaimed(loads: readonly FileLoad[]): FileLoad[] {
    return loads.filter(({ id }) => !this.#claimed.has(id));
  }
}

function describe(load: FileLoad, { file, content: { digest, head } }: Changed): FileLoad {
  const { name, version, modifiedMs } = file;
  return { ...load, name, version, modifiedMs, digest, head };
}

function hasName(file: ListedFile, name: string): boolean {
  return withoutCompression(file.name) === withoutCompression(name);
}

/** Archives keep whole seconds. */
function hasTime({ modifiedMs }: ListedFile, load: FileLoad): boolean {
  return [load.modifiedMs, load.modifiedMs - load.modifiedMs % 1_000].includes(modifiedMs);
}
