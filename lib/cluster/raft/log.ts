import { ARRAY_BYTES, type LogIndex, NO_BYTES, type Term } from "../../base/mod.ts";
import type { Entry, LogPosition, RecoveredState } from "./types.ts";

/**
 * The log as the core sees it: the term of every entry (stored as runs, since terms change rarely)
 * and the newest entries. Older entries are on disk and are loaded when a follower needs them. The
 * log is compacted up to `base`.
 */
export class RaftLog {
  #base: LogPosition;
  /** The first position of each term after the base, ascending. */
  #termRuns: LogPosition[];
  #lastIndex: LogIndex;
  #cache: EntryCache;
  /** Entries up to here are on this node's disk. */
  persistedIndex: LogIndex;
  commitIndex: LogIndex;
  /** Entries up to here have been handed out to be applied. */
  appliedIndex: LogIndex;

  constructor(recovered: RecoveredState, cacheBytes: number) {
    this.#base = recovered.base;
    this.#termRuns = [...recovered.termRuns];
    this.#lastIndex = recovered.lastIndex;
    this.#cache = new EntryCache(recovered.applied + 1, cacheBytes);
    for (const entry of recovered.entries) this.#cache.push(entry);
    this.persistedIndex = recovered.lastIndex;
    this.commitIndex = recovered.applied;
    this.appliedIndex = recovered.applied;
  }

  get base(): LogPosition {
    return this.#base;
  }

  get lastIndex(): LogIndex {
    return this.#lastIndex;
  }

  get lastPosition(): LogPosition {
    return { index: this.#lastIndex, term: this.termAt(this.#lastIndex)! };
  }

  /** The term of the entry at `index`; undefined if it is compacted or not in the log yet. */
  termAt(index: LogIndex): Term | undefined {
    if (index === this.#base.index) return this.#base.term;
    if (index < this.#base.index || index > this.#lastIndex) return undefined;
    return this.#termRuns.findLast((run) => run.index <= index)?.term;
  }

  matches(position: LogPosition): boolean {
    return this.termAt(position.index) === position.term;
  }

  /** Whether a log that ends at `last` contains every entry that may be committed in this one. */
  isUpToDate(last: LogPosition): boolean {
    const own = this.lastPosition;
    return last.term > own.term || (last.term === own.term && last.index >= own.index);
  }

  /**
   * Appends `entries`. If they overlap the log, they replace its tail from the first of them on.
   */
  append(entries: readonly Entry[]): void {
    const first = entries[0];
    if (first === undefined) return;
    if (first.index <= this.#lastIndex) this.#truncateFrom(first.index);
    for (const entry of entries) {
      if (
        (this.#termRuns.at(-1)?.term ?? this.#base.term) !== entry.term ||
        this.#termRuns.length === 0
      ) {
        this.#termRuns.push({ index: entry.index, term: entry.term });
      }
      this.#cache.push(entry);
    }
    this.#lastIndex = entries.at(-1)!.index;
  }

  #truncateFrom(index: LogIndex): void {
    if (index <= this.commitIndex) {
      throw new Error(
        `cannot truncate the log at entry ${index}: it is committed up to entry ${this.commitIndex}`,
      );
    }
    while (this.#termRuns.length > 0 && this.#termRuns.at(-1)!.index >= index) this.#termRuns.pop();
    this.#cache.truncateFrom(index);
    this.#lastIndex = index - 1;
    this.persistedIndex = Math.min(this.persistedIndex, index - 1);
  }

  /**
   * The last position at or before `index` whose term is at most `term`, or the base. The logs may
   * match there. Skips a whole term at a time (Raft paper, end of 5.3).
   */
  findLastWithTermAtMost(index: LogIndex, term: Term): LogPosition {
    const from = Math.min(index, this.#lastIndex);
    for (let i = this.#termRuns.length - 1; i >= 0; i--) {
      const run = this.#termRuns[i]!;
      if (run.index > from || run.term > term) continue;
      const next = this.#termRuns[i + 1];
      return { index: Math.min(from, (next?.index ?? Infinity) - 1), term: run.term };
    }
    return this.#base;
  }

  /**
   * Returns entries from `from` on, within the limits but at least one; undefined if they are not
   * in memory.
   */
  read(from: LogIndex, maxEntries: number, maxBytes: number): Entry[] | undefined {
    return from > this.#lastIndex ? [] : this.#cache.read(from, maxEntries, maxBytes);
  }

  /** Returns the entries that are committed and on this node's disk but not applied yet. */
  takeEntriesToApply(): Entry[] {
    const to = Math.min(this.commitIndex, this.persistedIndex);
    if (to <= this.appliedIndex) return [];
    const entries = this.#cache.range(this.appliedIndex + 1, to);
    this.appliedIndex = to;
    this.#cache.evict(this.appliedIndex);
    return entries;
  }

  compactTo(base: LogPosition): void {
    if (base.index <= this.#base.index) return;
    const runs = this.#termRuns.filter((run) => run.index > base.index);
    const termAfter = this.termAt(base.index + 1);
    if (termAfter !== undefined && runs[0]?.index !== base.index + 1) {
      runs.unshift({ index: base.index + 1, term: termAfter });
    }
    this.#termRuns = runs;
    this.#base = base;
  }

  /** Restarts the log after a snapshot, without entries. */
  resetTo(base: LogPosition): void {
    this.#base = base;
    this.#termRuns = [];
    this.#lastIndex = base.index;
    this.#cache.clear(base.index + 1);
    this.persistedIndex = base.index;
    this.commitIndex = base.index;
    this.appliedIndex = base.index;
  }
}

const EVICTED: Entry = { index: 0, term: 0, kind: "noop", data: NO_BYTES };

/** The newest entries, without gaps. Only applied entries are evicted. */
class EntryCache {
  #entries: Entry[] = [];
  #head = 0;
  #bytes = 0;

  constructor(private first: LogIndex, private readonly maxBytes: number) {}

  push(entry: Entry): void {
    this.#entries.push(entry);
    this.#bytes += memoryBytes(entry);
  }

  clear(first: LogIndex): void {
    this.#entries = [];
    this.#head = 0;
    this.#bytes = 0;
    this.first = first;
  }

  truncateFrom(index: LogIndex): void {
    if (index <= this.first) return this.clear(index);
    const keep = this.#head + (index - this.first);
    for (let i = keep; i < this.#entries.length; i++) this.#bytes -= memoryBytes(this.#entries[i]!);
    this.#entries.length = Math.min(this.#entries.length, keep);
  }

  range(from: LogIndex, to: LogIndex): Entry[] {
    if (from < this.first) throw new Error(`log entry ${from} is not in memory`);
    const at = this.#head + (from - this.first);
    return this.#entries.slice(at, at + (to - from) + 1);
  }

  read(from: LogIndex, maxEntries: number, maxBytes: number): Entry[] | undefined {
    if (from < this.first) return undefined;
    const taken: Entry[] = [];
    let bytes = 0;
    for (let at = this.#head + (from - this.first); at < this.#entries.length; at++) {
      const entry = this.#entries[at]!;
      bytes += wireBytes(entry);
      if (taken.length > 0 && (taken.length >= maxEntries || bytes > maxBytes)) break;
      taken.push(entry);
    }
    return taken;
  }

  /** Evicts the oldest applied entries until the cache is within its limit. */
  evict(applied: LogIndex): void {
    while (this.#bytes > this.maxBytes && this.first <= applied) {
      this.#bytes -= memoryBytes(this.#entries[this.#head]!);
      this.#entries[this.#head] = EVICTED; // The array shrinks later, but the entry's memory must be released now.
      this.#head++;
      this.first++;
    }
    if (this.#head > 1_024 && this.#head * 2 > this.#entries.length) {
      this.#entries.splice(0, this.#head);
      this.#head = 0;
    }
  }
}

/** Approximate size of an entry in memory. */
function memoryBytes(entry: Entry): number {
  return entry.data.length + ARRAY_BYTES;
}

/** Upper estimate of an entry's size in a message. */
function wireBytes(entry: Entry): number {
  return entry.data.length + 100;
}
