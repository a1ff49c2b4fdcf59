import type { Millis, Revision } from "../../base/mod.ts";
import type { ReadBatch } from "../../model/record/mod.ts";
import type { IndexSet } from "./index_set.ts";

/** What became of a record in one pipeline. */
export const STATUS = { waiting: 0, delivered: 1, filtered: 2, dead: 3 } as const;
export type Status = typeof STATUS[keyof typeof STATUS];
export type Outcome = Exclude<Status, typeof STATUS.waiting>;
export const OUTCOMES: readonly Outcome[] = [STATUS.delivered, STATUS.filtered, STATUS.dead];
/** Indexed by status. */
export type StatusCounts = [waiting: number, delivered: number, filtered: number, dead: number];

/** The pipelines that a record enters; stored with it by id. */
export type Audience = {
  readonly id: number;
  readonly pipelineIds: readonly string[];
  /** Where delivery starts: a replayed dead letter starts at the stage that it failed in. */
  readonly stageId: string | undefined;
  /** Set for replays of dead letters that the ledger does not count: another one has the same record. */
  readonly isUncounted?: true | undefined;
  /** Of replayed dead letters: finds `stageId` after an edit. */
  readonly place?: string | undefined;
};

const BITS = 2;
/** One bit of the stored state says that the record exists, so 15 pipelines fit. */
const PIPELINES_PER_WORD = 15;
const LOW_BITS = 0x15555555;

/** Sequence numbers in ascending order. */
export type Numbers = {
  /** 0 if the records have none. */
  readonly first: bigint;
  /** Distance of each number from the first; undefined if the numbers are consecutive. */
  readonly distances?: Float64Array | undefined;
};

/** Records from `from` up to and excluding `to`. */
export type StatusRange = { readonly status: Status; readonly from: number; readonly to: number };

/** A new state for `count` consecutive positions of the store; 0 removes their records. */
export type StateChange = {
  readonly position: number;
  readonly count: number;
  readonly state: number;
};

/** The state of a run that is neither committed nor stored with its copy. */
export type Provisional = {
  /** It is dropped when this epoch has ended. */
  readonly epoch: Revision;
  /** It is delivered only once it is accepted. */
  readonly storesFirst: boolean;
  phase: "memory" | "writing" | "copying";
  /** Whether the sinks that hold its records are writing them now. */
  isFinishing?: () => boolean;
  /** Whether a sink will hold its records for longer than they can stay unstored. */
  isLasting?: () => boolean;
};

/** Whether one run can have both numbers: distances are exact up to 2^53. */
export function fitInRun(first: bigint, last: bigint): boolean {
  return last - first <= BigInt(Number.MAX_SAFE_INTEGER);
}

/**
 * Records of a source partition that were admitted together. Keeps a few bytes per record: its size,
 * where it is stored, and its status in each pipeline.
 */
export class RecordRun {
  /** On the monotonic clock; the start of the node for records that it found on disk. */
  storedAt: Millis = 0;
  /** Whether another node, or an earlier run of this one, has accepted the records. */
  isInherited = false;
  /** The offset must not pass it: its ack waits for the copy. */
  awaitsCopy = false;
  /** Of records with internal numbers: their idempotency keys, which leave the node with them. */
  keys: readonly string[] | undefined;
  /** Of replays, by index: their dead letters, if those have a copy. */
  letters: { readonly position: number; readonly failedAt: Millis }[] | undefined;
  /** Whether it was on disk at the start. A crash can have come between its write and its copy. */
  isRestored = false;
  /** Set until records that a built-in source has read count as accepted. */
  provisional: Provisional | undefined;
  /** Set while the records are in memory: they are those of this batch, from `from` on. */
  memory: { readonly batch: ReadBatch; readonly from: number } | undefined;
  /** Where its built-in source continues after it. Undefined unless this process has read it. */
  sourcePosition: (() => Uint8Array) | undefined;
  /** The indexes of the records whose transaction continues with the next one. */
  withinTransactions: IndexSet | undefined;
  /** Position of the first record in the store, or all positions if they aren't consecutive. */
  #positions: number | Float64Array | undefined;
  /** Two bits per record and pipeline; a number while all records are alike. */
  readonly #words: (number | Uint32Array)[];
  /** The records before this index are finished. Each settled batch asks for them again. */
  #finishedCount = 0;

  constructor(
    readonly audience: Audience,
    readonly numbers: Numbers,
    readonly sizes: Uint32Array,
  ) {
    const { length } = audience.pipelineIds;
    this.#words = new Array(Math.max(1, Math.ceil(length / PIPELINES_PER_WORD))).fill(0);
  }

  get count(): number {
    return this.sizes.length;
  }

  /** The first sequence number; 0 if the records have none. */
  get first(): bigint {
    return this.numbers.first;
  }

  get last(): bigint {
    return this.numberAt(this.count - 1);
  }

  numberAt(index: number): bigint {
    const { first, distances } = this.numbers;
    return first + BigInt(distances === undefined ? index : distances[index] ?? 0);
  }

  /** How many of the records have numbers up to `sequence`. */
  countUpTo(sequence: bigint): number {
    const { first, distances } = this.numbers;
    if (sequence < first) return 0;
    if (sequence >= this.last) return this.count;
    const distance = Number(sequence - first);
    if (distances === undefined) return distance + 1;
    let [low, high] = [0, distances.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((distances[middle] ?? 0) <= distance) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** How many records from `from` up to and excluding `to` have consecutive numbers. */
  countConsecutive(from: number, to: number): number {
    const { distances } = this.numbers;
    if (distances === undefined) return to - from;
    let end = from + 1;
    while (end < to && distances[end] === (distances[end - 1] ?? 0) + 1) end++;
    return end - from;
  }

  /** Highest number that follows `sequence` without a gap; `sequence` if the next one is missing. */
  withoutGapFrom(sequence: bigint): bigint {
    const from = this.countUpTo(sequence);
    if (from === this.count || this.numberAt(from) !== sequence + 1n) return sequence;
    return sequence + BigInt(this.countConsecutive(from, this.count));
  }

  /** The size of the records from `from` up to and excluding `to`. */
  countBytes(from: number, to: number): number {
    const { sizes } = this;
    let sum = 0;
    for (let i = from; i < to; i++) sum += sizes[i] as number;
    return sum;
  }

  isWithinTransaction(index: number): boolean {
    return this.withinTransactions?.has(index) === true;
  }

  /** Whether the records can be delivered. */
  get isAvailable(): boolean {
    return this.provisional === undefined ? this.isStored : !this.provisional.storesFirst;
  }

  /** Whether a crash would leave no trace of records that may have been delivered. */
  get isOnlyInMemory(): boolean {
    return this.sourcePosition !== undefined && !this.isStored;
  }

  get isStored(): boolean {
    return this.#positions !== undefined;
  }

  /** Computes the source position now: the function that does so keeps the whole batch in memory. */
  freezePosition(): Uint8Array {
    const bytes = (this.sourcePosition as () => Uint8Array)();
    this.sourcePosition = () => bytes;
    return bytes;
  }

  /** Drops the records, which cannot be delivered again unless they are stored. */
  freeMemory(): void {
    this.freezePosition();
    this.memory = undefined;
  }

  markStored(positions: readonly number[], now: Millis): void {
    this.storedAt = now;
    const [first = 0] = positions;
    const isConsecutive = positions.at(-1) === first + positions.length - 1;
    this.#positions = isConsecutive ? first : new Float64Array(positions);
  }

  positionOf(index: number): number {
    const positions = this.#positions;
    if (typeof positions === "number") return positions + index;
    return positions?.[index] ?? -1;
  }

  /** False if none of its records is stored from one position to the other. */
  mayBeBetween(lowest: number, highest: number): boolean {
    const first = this.#positions;
    return typeof first !== "number" || (first <= highest && first + this.count > lowest);
  }

  /** The record was stored again. */
  move(index: number, position: number): void {
    if (typeof this.#positions === "number") {
      this.#positions = Float64Array.from(this.sizes, (_, i) => this.positionOf(i));
    }
    if (this.#positions !== undefined) this.#positions[index] = position;
  }

  /** Index of the pipeline in the audience; -1 if the records don't enter it. */
  slotOf(pipelineId: string): number {
    return this.audience.pipelineIds.indexOf(pipelineId);
  }

  statusOf(index: number, slot: number): Status {
    const word = this.#word(Math.floor(slot / PIPELINES_PER_WORD), index);
    return (word >>> (slot % PIPELINES_PER_WORD * BITS) & 3) as Status;
  }

  /** Ranges of records with the same status in a pipeline. */
  *statusRanges(slot: number, from: number, to: number): Generator<StatusRange> {
    for (let start = from; start < to;) {
      const status = this.statusOf(start, slot);
      const end = this.sameStatusUntil(slot, start, to);
      yield { status, from: start, to: end };
      start = end;
    }
  }

  /** Index of the first record after `from` that has another status in a pipeline; `to` if there is none before. */
  sameStatusUntil(slot: number, from: number, to: number): number {
    const words = this.#words[Math.floor(slot / PIPELINES_PER_WORD)] ?? 0;
    if (typeof words === "number") return to;
    const mask = 3 << slot % PIPELINES_PER_WORD * BITS;
    const first = words[from] as number;
    let end = from + 1;
    while (end < to && (((words[end] as number) ^ first) & mask) === 0) end++;
    return end;
  }

  countStatuses(slot: number, from: number, to: number): StatusCounts {
    const counts: StatusCounts = [0, 0, 0, 0];
    const words = this.#words[Math.floor(slot / PIPELINES_PER_WORD)] ?? 0;
    const shift = slot % PIPELINES_PER_WORD * BITS;
    if (typeof words === "number") counts[(words >>> shift & 3) as Status] = Math.max(0, to - from);
    else for (let i = from; i < to; i++) counts[((words[i] ?? 0) >>> shift & 3) as Status]++;
    return counts;
  }

  countWaiting(slot: number, from: number, to: number): number {
    return this.countStatuses(slot, from, to)[STATUS.waiting];
  }

  /** Sets the status of the records from `from` up to and excluding `to`. */
  setStatus(from: number, to: number, slot: number, status: Status): void {
    const at = Math.floor(slot / PIPELINES_PER_WORD);
    const shift = slot % PIPELINES_PER_WORD * BITS;
    const set = (word: number) => (word & ~(3 << shift) | status << shift) >>> 0;
    this.#finishedCount = Math.min(this.#finishedCount, from);
    let words = this.#words[at] ?? 0;
    if (typeof words === "number") {
      if (from === 0 && to === this.count) {
        this.#words[at] = set(words);
        return;
      }
      this.#words[at] = words = new Uint32Array(this.count).fill(words);
    }
    for (let i = from; i < to; i++) words[i] = set(words[i] ?? 0);
  }

  /** Sets those of the records from `from` on. */
  setStatuses(from: number, slot: number, statuses: readonly Status[]): void {
    const at = Math.floor(slot / PIPELINES_PER_WORD);
    const shift = slot % PIPELINES_PER_WORD * BITS;
    const known = this.#words[at] ?? 0;
    const words = typeof known === "number" ? new Uint32Array(this.count).fill(known) : known;
    this.#words[at] = words;
    this.#finishedCount = Math.min(this.#finishedCount, from);
    for (let i = 0; i < statuses.length; i++) {
      words[from + i] = words[from + i]! & ~(3 << shift) | statuses[i]! << shift;
    }
  }

  /**
   * Pipelines to which another owner has to deliver the record, as indexes of the audience. It repeats
   * numbered records, since later ones may have been delivered here.
   */
  slotsToHandOver(index: number): number[] {
    const slots = this.audience.pipelineIds.map((_, slot) => slot);
    if (this.first > 0n) return slots;
    return slots.filter((slot) => this.statusOf(index, slot) === STATUS.waiting);
  }

  /** Whether no pipeline has the record waiting. */
  isFinished(index: number): boolean {
    return this.#findUnfinished(index, index + 1) > index;
  }

  get isWhollyFinished(): boolean {
    return this.finishedUntil(0, this.count) === this.count;
  }

  /** Index of the first unfinished record from `from` on; `to` if there is none before. */
  finishedUntil(from: number, to: number): number {
    if (from > this.#finishedCount) return this.#findUnfinished(from, to);
    if (to > this.#finishedCount) {
      this.#finishedCount = this.#findUnfinished(this.#finishedCount, to);
    }
    return Math.min(to, this.#finishedCount);
  }

  #findUnfinished(from: number, to: number): number {
    let end = to;
    let pipelines = this.audience.pipelineIds.length;
    for (const words of this.#words) {
      const mask = LOW_BITS & (1 << Math.min(pipelines, PIPELINES_PER_WORD) * BITS) - 1;
      pipelines -= PIPELINES_PER_WORD;
      if (typeof words === "number") {
        if (!hasOutcomes(words, mask)) end = Math.min(end, from);
        continue;
      }
      let index = from;
      while (index < end && hasOutcomes(words[index] as number, mask)) index++;
      end = Math.min(end, index);
    }
    return end;
  }

  /**
   * What the store keeps of the record's status. The status in pipelines beyond the first 15 isn't
   * stored: after a restart the record is delivered to them again.
   */
  storedState(index: number): number {
    return (this.#word(0, index) << 1 | 1) >>> 0;
  }

  /** Changes that store the current status of the records, or `newState` for all of them. */
  stateChanges(from: number, to: number, newState?: number): StateChange[] {
    const changes: StateChange[] = [];
    if (this.isOnlyInMemory) return changes;
    let last: { position: number; count: number; state: number } | undefined;
    for (let i = from; i < to; i++) {
      const position = this.positionOf(i);
      const state = newState ?? this.storedState(i);
      if (last?.state === state && last.position + last.count === position) last.count++;
      else changes.push(last = { position, count: 1, state });
    }
    return changes;
  }

  restoreStates(states: readonly number[]): void {
    this.#finishedCount = 0;
    const [first = 1] = states;
    const isUniform = states.every((state) => state === first);
    this.#words[0] = isUniform ? first >>> 1 : Uint32Array.from(states, (state) => state >>> 1);
  }

  #word(at: number, index: number): number {
    const words = this.#words[at] ?? 0;
    return typeof words === "number" ? words : words[index] ?? 0;
  }
}

/** `mask` has the low bit of each pipeline. */
function hasOutcomes(word: number, mask: number): boolean {
  return ((word | word >>> 1) & mask) === mask;
}
