import {
  type Outcome,
  type RecordRun,
  type StateChange,
  STATUS,
  type Status,
  type StatusRange,
} from "./record_run.ts";

/** Consecutive records of one run. */
export type RunPart = { readonly run: RecordRun; readonly from: number; readonly to: number };

/** Records that a pipeline has taken from a log to deliver them. */
export type Slice = {
  readonly log: RecordLog;
  readonly pipelineId: string;
  readonly parts: readonly RunPart[];
  readonly count: number;
  readonly bytes: number;
  /** A slice from before `RecordLog.restart` has no effect any more. */
  readonly generation: number;
};

/** A slice exceeds `records` and `bytes` in order to end with a transaction. */
export type SliceLimits = {
  readonly records: number;
  readonly bytes: number;
  /** Numbered records above this one aren't available yet. */
  readonly upTo?: bigint | undefined;
  /** Nor are records whose first copy is not stored yet. */
  readonly needsCopy?: boolean;
};

type Writable<T> = { -readonly [Name in keyof T]: T[Name] };

/** Position of a pipeline in a log. */
type Reader = {
  /** Index of the part, and of the record in its run. */
  part: number;
  index: number;
  /** Records that were inserted before that position, or were given back. */
  readonly missed: Writable<RunPart>[];
};

/** Removed parts are dropped when there are so many. */
const COMPACT_AT = 64;

/**
 * Stored records in the order in which every pipeline gets them. Each pipeline reads at its own pace,
 * as consumers read a topic.
 */
export class RecordLog {
  /** In the order of their numbers, without overlaps: a run can have several parts. */
  #parts: Writable<RunPart>[] = [];
  /** Parts before this index have been removed. */
  #start = 0;
  #generation = 0;
  /** This and the next are made on demand: a node can have 300,000 logs. */
  #readers: Map<string, Reader> | undefined;
  /** Settled slices whose outcome isn't in the store yet. */
  #unwritten: Set<Slice> | undefined;

  get isEmpty(): boolean {
    return this.#start === this.#parts.length;
  }

  get first(): RunPart | undefined {
    return this.#parts[this.#start];
  }

  get last(): RunPart | undefined {
    return this.isEmpty ? undefined : this.#parts[this.#parts.length - 1];
  }

  /** 0 for an empty log. */
  get lastNumber(): bigint {
    const { last } = this;
    return last === undefined ? 0n : lastNumberOf(last);
  }

  *parts(): Generator<RunPart> {
    for (let i = this.#start; i < this.#parts.length; i++) yield this.#parts[i] as RunPart;
  }

  /** The records with numbers from `first` to `last`. */
  *partsIn(first: bigint, last: bigint): Generator<RunPart> {
    for (let i = this.#indexOf(first); i < this.#parts.length; i++) {
      const { run, ...part } = this.#parts[i] as RunPart;
      const from = Math.max(part.from, run.countUpTo(first - 1n));
      const to = Math.min(part.to, run.countUpTo(last));
      if (to <= from) return;
      yield { run, from, to };
    }
  }

  /**
   * Adds a run: one without numbers at the end, others where their numbers belong. Pipelines that have
   * read further get it next.
   */
  add(run: RecordRun): void {
    if (run.first === 0n || run.first > this.lastNumber) {
      this.#parts.push({ run, from: 0, to: run.count });
      return;
    }
    for (let from = 0; from < run.count;) {
      const number = run.numberAt(from);
      const at = this.#indexOf(number);
      const next = this.#parts[at];
      const first = next && firstNumberOf(next);
      if (first !== undefined && first < number) {
        this.#split(at, number);
        continue;
      }
      const to = first === undefined ? run.count : run.countUpTo(first);
      this.#insert(at, { run, from, to });
      from = to;
    }
  }

  /** Removes a run that was not accepted. */
  withdraw(run: RecordRun): void {
    for (let at = this.#parts.length - 1; at >= this.#start; at--) {
      if (this.#parts[at]?.run !== run) continue;
      this.#parts.splice(at, 1);
      for (const reader of this.#readers?.values() ?? []) {
        if (reader.part > at) reader.part--;
        else if (reader.part === at) reader.index = 0;
      }
    }
    for (const { missed } of this.#readers?.values() ?? []) {
      missed.splice(0, missed.length, ...missed.filter((part) => part.run !== run));
    }
  }

  /** Whether the log has the number, and how many numbers from there on are alike; at most `most`. */
  look(sequence: bigint, most: number): { readonly isKnown: boolean; readonly count: number } {
    const part = sequence > this.lastNumber ? undefined : this.#parts[this.#indexOf(sequence)];
    if (part === undefined) return { isKnown: false, count: most };
    const { run } = part;
    const index = Math.max(part.from, run.countUpTo(sequence - 1n));
    const next = run.numberAt(index);
    if (next > sequence) return { isKnown: false, count: atMost(next - sequence, most) };
    return { isKnown: true, count: Math.min(most, run.countConsecutive(index, part.to)) };
  }

  /** The highest number up to which all records above `sequence` are finished, also in the store. */
  finishedAfter(sequence: bigint): bigint {
    let finished = sequence;
    const unwritten = this.#firstUnwritten();
    for (const { run, from, to } of this.parts()) {
      const isBusy = run.awaitsCopy || run.provisional?.phase === "writing";
      let end = run.isAvailable && !isBusy ? run.finishedUntil(from, to) : from;
      if (unwritten !== undefined) end = Math.min(end, run.countUpTo(unwritten - 1n));
      // Only its end has a position, so a crash would count the first records twice.
      if (end < to && run.provisional !== undefined) break;
      if (end > from) finished = run.numberAt(end - 1);
      if (end < to) break;
    }
    return finished;
  }

  /** Returns the first part with a record that waits for the pipeline. */
  firstWaiting(pipelineId: string): RunPart | undefined {
    // Without a generator: every status visits all partitions.
    for (let i = this.#start; i < this.#parts.length; i++) {
      const { run, from, to } = this.#parts[i] as RunPart;
      const slot = run.slotOf(pipelineId);
      if (slot >= 0 && run.isAvailable && run.countWaiting(slot, from, to) > 0) {
        return this.#parts[i];
      }
    }
    return undefined;
  }

  /** The next records that wait for the pipeline; undefined if there are none. */
  take(pipelineId: string, limits: SliceLimits): Slice | undefined {
    if (this.isEmpty) return undefined;
    const reader = this.#readerOf(pipelineId);
    const slice = { parts: [] as RunPart[], count: 0, bytes: 0 };
    for (let part = reader.missed[0]; part !== undefined; part = reader.missed[0]) {
      part.from = takeFrom(part, pipelineId, limits, slice);
      if (part.from < part.to) break;
      reader.missed.shift();
    }
    if (reader.missed.length === 0) this.#read(reader, pipelineId, limits, slice);
    if (slice.count === 0) return undefined;
    return { log: this, pipelineId, ...slice, generation: this.#generation };
  }

  /** Undoes `take`: the pipeline gets the records of the slice again, before later ones. O(parts of the log). */
  giveBack({ pipelineId, parts }: Slice): void {
    const reader = this.#readerOf(pipelineId);
    const byRun = Map.groupBy([...reader.missed.splice(0), ...parts], ({ run }) => run);
    // Only the log has the order of records without numbers, and it can have split a part since the take.
    for (const { run, ...own } of this.parts()) {
      for (const part of byRun.get(run)?.sort((a, b) => a.from - b.from) ?? []) {
        const from = Math.max(own.from, part.from);
        const to = Math.min(own.to, part.to);
        if (from < to) reader.missed.push({ run, from, to });
      }
    }
  }

  /** The size of the records after the last one that the pipeline has taken. Counting ends above `enoughBytes`. */
  countUntakenBytes(pipelineId: string, enoughBytes: number): number {
    if (this.isEmpty) return 0;
    const reader = this.#readerOf(pipelineId);
    let sum = 0;
    for (let at = reader.part; at < this.#parts.length && sum <= enoughBytes; at++) {
      const { run, from, to } = this.#parts[at] as RunPart;
      sum += run.countBytes(at === reader.part ? Math.max(from, reader.index) : from, to);
    }
    return sum;
  }

  #read(reader: Reader, pipelineId: string, limits: SliceLimits, slice: NewSlice): void {
    for (; reader.part < this.#parts.length; reader.part++, reader.index = 0) {
      const { run, from, to } = this.#parts[reader.part] as RunPart;
      const rest = { run, from: Math.max(from, reader.index), to };
      reader.index = takeFrom(rest, pipelineId, limits, slice);
      if (reader.index < to) return;
    }
  }

  /** Forgets the positions of deleted pipelines. */
  removeReaders(pipelineIds: ReadonlySet<string>): void {
    for (const id of this.#readers?.keys() ?? []) {
      if (pipelineIds.has(id)) this.#readers?.delete(id);
    }
  }

  /** False for a slice from before `restart`: its outcome doesn't count. */
  isCurrent({ generation }: Slice): boolean {
    return generation === this.#generation;
  }

  /**
   * Sets what became of the records of a slice: one outcome for all, or one for each. Call `markWritten`
   * once the returned changes are in the store.
   */
  settle(slice: Slice, outcomes: Outcome | readonly Status[]): StateChange[] {
    (this.#unwritten ??= new Set()).add(slice);
    let at = 0;
    for (const { run, from, to } of slice.parts) {
      const slot = run.slotOf(slice.pipelineId);
      if (typeof outcomes === "number") run.setStatus(from, to, slot, outcomes);
      else run.setStatuses(from, slot, outcomes.slice(at, at += to - from));
    }
    return slice.parts.flatMap(stateChangesOf);
  }

  /** From now on the committed offset can pass the records of the slice. */
  markWritten(slice: Slice): void {
    this.#unwritten?.delete(slice);
  }

  /** Removes records in order. `endOf` returns the index up to which those of a part can go. */
  removeWhile(endOf: (part: RunPart) => number, onRemoved: (part: RunPart) => void): void {
    for (; !this.isEmpty; this.#start++) {
      const part = this.#parts[this.#start] as Writable<RunPart>;
      const to = Math.min(part.to, endOf(part));
      if (to > part.from) onRemoved({ ...part, to });
      part.from = Math.max(part.from, to);
      if (part.from < part.to) break;
    }
    this.#compact();
  }

  /** Slices that were taken before have no effect any more, and their records are taken again. */
  invalidate(): void {
    this.#generation++;
    this.#readers = undefined;
  }

  /**
   * Makes the records wait again for every pipeline, except for dead letters: those are kept, or have
   * been replayed. `onRestarted` gets the records whose status changes.
   */
  restart(onRestarted: (pipelineId: string, range: StatusRange) => void): StateChange[] {
    this.invalidate();
    for (const { run, from, to } of this.parts()) {
      run.audience.pipelineIds.forEach((id, slot) => {
        for (const range of run.statusRanges(slot, from, to)) {
          if (range.status === STATUS.waiting || range.status === STATUS.dead) continue;
          run.setStatus(range.from, range.to, slot, STATUS.waiting);
          onRestarted(id, range);
        }
      });
    }
    return this.parts().flatMap(stateChangesOf).toArray();
  }

  /** Index of the first part that ends at `number` or above. */
  #indexOf(number: bigint): number {
    let [low, high] = [this.#start, this.#parts.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (lastNumberOf(this.#parts[middle] as RunPart) < number) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #firstUnwritten(): bigint | undefined {
    let first: bigint | undefined;
    for (const { parts: [part] } of this.#unwritten ?? []) {
      const number = part && firstNumberOf(part);
      if (number !== undefined && (first === undefined || number < first)) first = number;
    }
    return first;
  }

  #insert(at: number, part: RunPart): void {
    this.#parts.splice(at, 0, part);
    for (const reader of this.#readers?.values() ?? []) {
      if (reader.part < at || (reader.part === at && reader.index === 0)) continue;
      reader.part++;
      reader.missed.push({ ...part });
      reader.missed.sort((a, b) => firstNumberOf(a) < firstNumberOf(b) ? -1 : 1);
    }
  }

  /** Splits a part before the first number above `number`. */
  #split(at: number, number: bigint): void {
    const part = this.#parts[at] as Writable<RunPart>;
    const middle = part.run.countUpTo(number);
    this.#parts.splice(at + 1, 0, { ...part, from: middle });
    part.to = middle;
    for (const reader of this.#readers?.values() ?? []) {
      if (reader.part > at || (reader.part === at && reader.index >= middle)) reader.part++;
      const missed = reader.missed.find(({ run, from, to }) => {
        return run === part.run && from < middle && middle < to;
      });
      if (missed === undefined) continue;
      reader.missed.splice(reader.missed.indexOf(missed) + 1, 0, { ...missed, from: middle });
      missed.to = middle;
    }
  }

  #readerOf(pipelineId: string): Reader {
    let reader = (this.#readers ??= new Map<string, Reader>()).get(pipelineId);
    if (reader === undefined) {
      this.#readers.set(pipelineId, reader = { part: this.#start, index: 0, missed: [] });
    }
    if (reader.part < this.#start) [reader.part, reader.index] = [this.#start, 0];
    return reader;
  }

  #compact(): void {
    // Idle partitions, of which there can be many, keep nothing.
    const minimum = this.isEmpty ? 1 : COMPACT_AT;
    if (this.#start < minimum || this.#start * 2 < this.#parts.length) return;
    if (this.isEmpty) this.#readers = undefined;
    this.#parts.splice(0, this.#start);
    for (const reader of this.#readers?.values() ?? []) {
      reader.part -= this.#start;
      if (reader.part < 0) [reader.part, reader.index] = [0, 0];
    }
    this.#start = 0;
  }
}

/** Whether `concatSlices` can join the two. Records that fill a gap are taken after higher numbers. */
export function isSliceBefore(first: Slice, second: Slice): boolean {
  if (first.log !== second.log || first.generation !== second.generation) return false;
  const next = second.parts[0] as RunPart;
  return next.run.first === 0n || lastNumberOf(first.parts.at(-1) as RunPart) < firstNumberOf(next);
}

export function concatSlices(first: Slice, second: Slice): Slice {
  return {
    ...first,
    parts: first.parts.concat(second.parts),
    count: first.count + second.count,
    bytes: first.bytes + second.bytes,
  };
}

type NewSlice = { readonly parts: RunPart[]; count: number; bytes: number };

/**
 * Adds records of a part that wait for the pipeline. Returns the index of the first one that the limits
 * exclude or that isn't available yet.
 */
function takeFrom(
  { run, from, to }: RunPart,
  pipelineId: string,
  limits: SliceLimits,
  slice: NewSlice,
): number {
  const slot = run.slotOf(pipelineId);
  if (!run.isAvailable || (limits.needsCopy && run.awaitsCopy)) return from;
  if (slot < 0) return to;
  const { upTo } = limits;
  const end = upTo === undefined || run.first === 0n ? to : Math.min(to, run.countUpTo(upTo));
  const { sizes } = run;
  let index = from;
  while (index < end) {
    const start = index;
    const sameUntil = run.sameStatusUntil(slot, start, end);
    if (run.statusOf(start, slot) !== STATUS.waiting) {
      index = sameUntil;
      continue;
    }
    for (; index < sameUntil; index++) {
      const size = sizes[index] as number;
      const isFull = slice.count >= limits.records ||
        (slice.count > 0 && slice.bytes + size > limits.bytes);
      if (isFull && !endsWithinTransaction(slice, run, start, index)) break;
      slice.count++;
      slice.bytes += size;
    }
    if (index === start) return index;
    slice.parts.push({ run, from: start, to: index });
  }
  return index;
}

/** The slice is about to get the records of `run` from `start` up to and excluding `end`. */
function endsWithinTransaction(
  { parts }: NewSlice,
  run: RecordRun,
  start: number,
  end: number,
): boolean {
  if (end > start) return run.isWithinTransaction(end - 1);
  const last = parts.at(-1);
  return last !== undefined && last.run.isWithinTransaction(last.to - 1);
}

function stateChangesOf({ run, from, to }: RunPart): StateChange[] {
  return run.stateChanges(from, to);
}

function firstNumberOf({ run, from }: RunPart): bigint {
  return run.numberAt(from);
}

function lastNumberOf({ run, to }: RunPart): bigint {
  return run.numberAt(to - 1);
}

function atMost(count: bigint, most: number): number {
  return count < BigInt(most) ? Number(count) : most;
}
