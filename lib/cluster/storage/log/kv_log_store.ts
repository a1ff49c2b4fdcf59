import {
  FatalError,
  joinBytes,
  type LogIndex,
  splitBytes,
  STORAGE_LIMITS,
} from "../../../base/mod.ts";
import { type Entry, type HardState, type LogPosition, ORIGIN } from "../../raft/mod.ts";
import { checkFormat, FORMAT } from "../files/checksummed_json.ts";
import { KvBatch } from "../files/kv_batch.ts";
import { decodeKvValue, encodeKvValue } from "../files/kv_values.ts";
import { decodeEntries, encodedBytes, encodeEntries } from "./entry_codec.ts";
import { EntryTable, type LogBase } from "./entry_table.ts";
import type { LogMarkFile } from "./log_mark_file.ts";
import type { EntryVisitor, LogBatch, LogStore, RecoveredLog } from "./log_store.ts";

/** Absent for the first format. */
const FORMAT_KEY = ["format"];
const HARD_STATE_KEY = ["hard_state"];
const BASE_KEY = ["base"];

const EMPTY_LOG: LogBase = { ...ORIGIN, checksum: 0 };

/** The entry table stores the number of parts in one byte. */
const MAX_PARTS = 255;

/**
 * Stores the log in a Deno KV file. Entries that are appended together form groups, as many as fit in
 * one value, which is stored under `["log", index of the first entry]`. An entry above Deno KV's value
 * limit is a group of its own and continues under `["log", index, part]`, in the same atomic operation.
 */
export class KvLogStore implements LogStore {
  readonly #markFile: LogMarkFile | undefined;
  #table = new EntryTable(EMPTY_LOG);
  #hardState: HardState = { term: 0, votedFor: undefined };

  /** `markFile` records every write outside the database, to detect data loss on a disk. */
  constructor(private readonly kv: Deno.Kv, markFile?: LogMarkFile) {
    this.#markFile = markFile;
  }

  async recover(visit: EntryVisitor): Promise<RecoveredLog> {
    await this.#checkFormat();
    const base = await this.#read<LogBase>(BASE_KEY, "base") ?? EMPTY_LOG;
    this.#table = new EntryTable(base);
    const termRuns = await this.#scan(visit);
    this.#hardState = await this.#recoverHardState(termRuns.at(-1)?.term ?? base.term);
    const { lastIndex } = this.#table;
    this.#markFile?.verify(lastIndex, (at) => this.#table.checksumAt(at), this.#hardState);
    return {
      hardState: this.#hardState,
      base: { index: base.index, term: base.term },
      termRuns,
      lastIndex,
      commitIndex: this.#markFile?.commitIndex ?? 0,
    };
  }

  async #checkFormat(): Promise<void> {
    const { value } = await this.kv.get(FORMAT_KEY).catch(throwUnreadable);
    checkFormat("the log", value ?? FORMAT);
  }

  async #read<T>(key: Deno.KvKey, kind: string): Promise<T | undefined> {
    const { value } = await this.kv.get(key).catch(throwUnreadable);
    return value === null ? undefined : decodeKvValue<T>(kind, value, `the ${kind} of the log`);
  }

  async #recoverHardState(lastTerm: number): Promise<HardState> {
    const stored = await this.#read<HardState>(HARD_STATE_KEY, "hard state");
    const { term, votedFor } = stored ?? { term: 0, votedFor: undefined };
    if (term < lastTerm) {
      throw new FatalError(`the log ends in term ${lastTerm}, but the stored term is ${term}`);
    }
    return { term, votedFor };
  }

  /** Reads and verifies all entries. Returns the first position of each term. */
  async #scan(visit: EntryVisitor): Promise<LogPosition[]> {
    const runs: LogPosition[] = [];
    let last: LogBase = this.#table.base;
    for await (const { first, parts } of this.#readGroups(1, Infinity)) {
      this.#verifyStart(first);
      for (const { entry, checksum } of decodeEntries(first, joinBytes(parts), last.checksum)) {
        const { index, term } = entry;
        if (term < last.term) {
          throw new FatalError(`log entry ${index} has an older term than the entry before it`);
        }
        if (term > last.term || runs.length === 0) runs.push({ index, term });
        last = { index, term, checksum };
        this.#table.push({ checksum, term, parts: index === first ? parts.length : 0 });
        visit(entry, index <= (this.#markFile?.commitIndex ?? 0));
      }
    }
    return runs;
  }

  /** Throws FatalError unless the group that starts at `first` continues the log. */
  #verifyStart(first: LogIndex): void {
    const { base, lastIndex } = this.#table;
    if (first <= base.index) {
      throw new FatalError(
        `unexpected log entry ${first}: the log is compacted up to entry ${base.index}`,
      );
    }
    if (first !== lastIndex + 1) throw new FatalError(`log entry ${lastIndex + 1} is missing`);
  }

  /** Reads the groups whose first entry is between `from` and `to`, in order. */
  async *#readGroups(
    from: LogIndex,
    to: LogIndex,
  ): AsyncGenerator<{ first: LogIndex; parts: Uint8Array[] }> {
    const options = { batchSize: STORAGE_LIMITS.listBatch };
    const selector = { start: ["log", from], end: ["log", to === Infinity ? to : to + 1] };
    const values = this.kv.list<Uint8Array>(selector, options);
    let first = -1;
    let parts: Uint8Array[] = [];
    for (;;) {
      const { done, value: found } = await values.next().catch(throwUnreadable);
      if (done) break;
      const { key, value } = found;
      if (typeof key[1] !== "number" || !(value instanceof Uint8Array)) {
        throw new FatalError("the log database contains an invalid key or value");
      }
      if (key[1] !== first) {
        if (parts.length > 0) yield { first, parts };
        first = key[1];
        parts = [];
      }
      parts.push(value);
    }
    if (parts.length > 0) yield { first, parts };
  }

  async append({ hardState, entries, commitIndex }: LogBatch): Promise<void> {
    const batch = new KvBatch(this.kv);
    if (hardState !== undefined) {
      batch.set(HARD_STATE_KEY, encodeKvValue("hard state", hardState), 128);
    }
    const first = entries[0];
    if (first !== undefined) {
      if (first.index <= this.#table.base.index) {
        throw new FatalError(`log entry ${first.index} is already compacted`);
      }
      if (first.index <= this.#table.lastIndex) await this.#truncateFrom(first.index);
      for (const group of formGroups(entries)) await this.#appendGroup(batch, group);
    }
    await batch.commit();
    if (hardState !== undefined) this.#hardState = hardState;
    const { lastIndex } = this.#table;
    this.#markFile?.write({
      index: lastIndex,
      checksum: this.#table.at(lastIndex).checksum,
      commitIndex: Math.min(commitIndex, lastIndex),
      hardState: this.#hardState,
    });
  }

  async #appendGroup(batch: KvBatch, group: readonly Entry[]): Promise<void> {
    const first = this.#table.lastIndex + 1;
    const { bytes, checksums } = encodeEntries(group, this.#table.at(first - 1).checksum);
    const parts = splitBytes(bytes, STORAGE_LIMITS.valueBytes);
    if (parts.length > MAX_PARTS) {
      throw new FatalError(
        `log entry ${first} is too large: it needs ${parts.length} values; the limit is ${MAX_PARTS}`,
      );
    }
    group.forEach(({ index, term }, i) => {
      if (index !== first + i) {
        throw new FatalError(`log entry ${index} leaves a gap after entry ${first + i - 1}`);
      }
      this.#table.push({ checksum: checksums[i]!, term, parts: i === 0 ? parts.length : 0 });
    });
    await batch.reserve(parts.length, bytes.length);
    parts.forEach((part, i) => batch.set(entryKey(first, i), part, part.length));
  }

  /** Deletes backwards from the end, so that a crash leaves a valid log. */
  async #truncateFrom(index: LogIndex): Promise<void> {
    await this.#splitBefore(index);
    const { checksum } = this.#table.at(index - 1);
    this.#markFile?.writeDurably({ index: index - 1, checksum, hardState: this.#hardState });
    const batch = new KvBatch(this.kv);
    for (let at = this.#table.lastIndex; at >= index; at--) {
      const { parts } = this.#table.at(at);
      await batch.reserve(parts, 0);
      for (let part = 0; part < parts; part++) batch.delete(entryKey(at, part));
    }
    await batch.commit();
    this.#table.truncateFrom(index);
  }

  /**
   * Divides the group that contains `index` into two, the second of which starts there. This changes no
   * entry, and lets all deletions remove whole groups.
   */
  async #splitBefore(index: LogIndex): Promise<void> {
    if (index > this.#table.lastIndex) return;
    const first = this.#table.groupStart(index);
    if (first === index) return;
    const { value } = await this.kv.get<Uint8Array>(entryKey(first, 0)).catch(throwUnreadable);
    if (value === null) throw new FatalError(`log entry ${first} is missing`);
    let offset = 0;
    for (const { entry } of decodeEntries(first, value, this.#table.at(first - 1).checksum)) {
      if (entry.index === index) break;
      offset += encodedBytes(entry);
    }
    await this.kv.atomic()
      .set(entryKey(first, 0), value.subarray(0, offset))
      .set(entryKey(index, 0), value.subarray(offset))
      .commit();
    this.#table.startGroup(index);
  }

  async read(from: LogIndex, to: LogIndex, maxBytes: number): Promise<Entry[]> {
    const entries: Entry[] = [];
    if (from <= this.#table.base.index || from > this.#table.lastIndex) return entries;
    const start = this.#table.groupStart(from);
    let previous = this.#table.at(start - 1).checksum;
    let bytes = 0;
    for await (const { first, parts } of this.#readGroups(start, to)) {
      for (const { entry, checksum } of decodeEntries(first, joinBytes(parts), previous)) {
        previous = checksum;
        if (entry.index < from) continue;
        bytes += entry.data.length;
        if (entry.index > to || entries.length > 0 && bytes > maxBytes) return entries;
        entries.push(entry);
      }
    }
    return entries;
  }

  async compact(to: LogPosition): Promise<void> {
    if (to.index <= this.#table.base.index) return;
    await this.#splitBefore(to.index + 1);
    // Deletes from the front and moves the base in the same atomic operation, so that a crash
    // leaves a valid log.
    while (this.#table.base.index < to.index) {
      const atomic = this.kv.atomic();
      let { index } = this.#table.base;
      let mutations = 1;
      while (index < to.index) {
        const { parts } = this.#table.at(index + 1);
        if (mutations + parts > STORAGE_LIMITS.atomicMutations) break;
        index++;
        mutations += parts;
        for (let part = 0; part < parts; part++) atomic.delete(entryKey(index, part));
      }
      const { term, checksum } = this.#table.at(index);
      const base: LogBase = { index, term, checksum };
      await atomic.set(BASE_KEY, encodeKvValue("base", base)).commit();
      this.#table.compactTo(index);
    }
  }

  async reset(base: LogPosition): Promise<void> {
    await this.#truncateFrom(this.#table.base.index + 1);
    const next: LogBase = { ...base, checksum: 0 };
    const { term } = this.#hardState;
    const hardState = term < base.term ? { term: base.term, votedFor: undefined } : this.#hardState;
    await this.kv.atomic()
      .set(BASE_KEY, encodeKvValue("base", next))
      .set(HARD_STATE_KEY, encodeKvValue("hard state", hardState))
      .commit();
    this.#hardState = hardState;
    this.#table = new EntryTable(next);
    this.#markFile?.writeDurably({ index: base.index, checksum: 0, hardState });
  }
}

/** Forms the largest groups that fit in one value. A larger entry is a group of its own. */
function formGroups(entries: readonly Entry[]): Entry[][] {
  const groups: Entry[][] = [];
  let bytes = Infinity;
  for (const entry of entries) {
    bytes += encodedBytes(entry);
    if (bytes > STORAGE_LIMITS.valueBytes) {
      groups.push([]);
      bytes = encodedBytes(entry);
    }
    groups.at(-1)!.push(entry);
  }
  return groups;
}

function entryKey(index: LogIndex, part: number): Deno.KvKey {
  return part === 0 ? ["log", index] : ["log", index, part];
}

/** A damaged file causes many kinds of errors in SQLite and in Deno KV's decoder. */
function throwUnreadable(error: unknown): never {
  throw new FatalError(`cannot read the log database: ${error}`);
}
