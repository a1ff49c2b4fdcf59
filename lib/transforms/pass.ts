/** Runs consecutive built-in transforms on one record after the other, so that no form in between is kept. */
import { DELIVERY_LIMITS, KIB, type Work as Pausable } from "../base/mod.ts";
import {
  describeGrowth,
  DONE,
  growthOf,
  type InnerStep,
  Outputs,
  type RecordList,
  rejected,
  type StepRecord,
  type StepResult,
} from "../model/record/mod.ts";
import type { Slices } from "../steps/in_slices.ts";
import type { EachRecord, JoinPass, OutputStream, Work } from "../steps/step.ts";

export type PassMember = { readonly id: string; readonly join: JoinPass };

export type PassOptions = {
  readonly slices: Slices;
  readonly signal: AbortSignal;
  /** Whether the result has all steps of each record, and not only those that fail. */
  readonly isTraced: boolean;
  /** The pass ends early once its outputs exceed their inputs by so much. The other records have no result. */
  readonly maxGrowthBytes: number;
  /** A record fails if its outputs exceed it by so much. */
  readonly recordGrowthBytes: number;
  /** Waits until the outputs may grow by `bytes` more. */
  readonly reserve?: (bytes: number) => Promise<void>;
};

/** Of one member. */
export type PassCounts = {
  processed: number;
  outputs: number;
};

export type PassOutcome =
  | { readonly results: readonly StepResult[]; readonly counts: readonly PassCounts[] }
  /** The member with this index has thrown. */
  | { readonly failedAt: number; readonly error: unknown };

/** In steps of expressions: the least that a record costs, and the work between two looks at the clock. */
const [RECORD_STEPS, CLOCK_STEPS] = [20, 4_000];

/** An output that was larger at any step is compacted, since it can keep the bytes of that form. */
const COMPACTED_BYTES = 2 * KIB;

/** Growth that needs no reservation, and the factor by which a reservation exceeds the growth so far. */
const [FREE_GROWTH_BYTES, RESERVE_FACTOR] = [64 * KIB, 1.5];

/** The member `at` streams the outputs of `record`. */
type Streaming = {
  readonly kind: "streaming";
  readonly at: number;
  readonly record: StepRecord;
  readonly outputs: OutputStream;
};

/** The result of a record is that of the first member if that fails on it, else that of the last. */
export function runPass(
  members: readonly PassMember[],
  records: RecordList,
  options: PassOptions,
): Promise<PassOutcome> {
  const ready: EachRecord[] = [];
  // A member sees no error of another, which would make it start again.
  async function joinFrom(at: number): Promise<PassOutcome> {
    const member = members[at];
    if (member === undefined) return await new Pass(members, ready, options).run(records);
    try {
      return await member.join(records.length, options.signal, async (each) => {
        ready[at] = each;
        const outcome = await joinFrom(at + 1);
        if ("error" in outcome && outcome.failedAt === at) throw outcome.error;
        return outcome;
      });
    } catch (error) {
      return { failedAt: at, error };
    }
  }
  return joinFrom(0);
}

class Pass {
  readonly #counts: PassCounts[];
  readonly #work: Required<Work> = { steps: 0, refused: [] };
  /** The member that is running. */
  #at = 0;
  /** Of the current record. */
  #inner: InnerStep<StepRecord>[] | undefined;
  #isSplit = false;
  /** Memory of the outputs and dead letters of the current record, and its limit. */
  #keptBytes = 0;
  #maxKeptBytes = 0;
  /** The largest form of the current output. */
  #peakBytes = 0;
  #growthBytes = 0;
  #tracedBytes = 0;
  #allowedBytes: number;

  constructor(
    private readonly members: readonly PassMember[],
    private readonly steps: readonly EachRecord[],
    private readonly options: PassOptions,
  ) {
    this.#counts = members.map(() => ({ processed: 0, outputs: 0 }));
    this.#allowedBytes = options.reserve === undefined ? Infinity : FREE_GROWTH_BYTES;
  }

  async run(records: RecordList): Promise<PassOutcome> {
    const { slices, signal } = this.options;
    const results: StepResult[] = [];
    const outputs = new Outputs(records);
    try {
      const work = this.#runAll(records, results, outputs);
      while (!slices.timed(() => this.#runSlice(work))) {
        if (this.#neededBytes > this.#allowedBytes) await this.#reserve();
        // Expressions can be expensive; the node must answer heartbeats in between.
        else await slices.pause();
        signal.throwIfAborted();
      }
      return { results, counts: this.#counts };
    } catch (error) {
      return { failedAt: this.#at, error };
    }
  }

  /** Returns whether the work has ended. */
  #runSlice(work: Pausable<void>): boolean {
    while (!work.next().done) {
      if (this.options.slices.isOver() || this.#neededBytes > this.#allowedBytes) return false;
    }
    return true;
  }

  get #neededBytes(): number {
    return this.#growthBytes + this.#keptBytes;
  }

  async #reserve(): Promise<void> {
    const bytes = Math.ceil(RESERVE_FACTOR * this.#neededBytes);
    await this.options.reserve?.(bytes - this.#allowedBytes);
    this.#allowedBytes = bytes;
  }

  *#runAll(records: RecordList, results: StepResult[], outputs: Outputs): Pausable<void> {
    const { maxGrowthBytes } = this.options;
    while (results.length < records.length && this.#growthBytes < maxGrowthBytes) {
      const record = records.at(results.length);
      const { entry } = record;
      this.#inner = undefined;
      this.#isSplit = false;
      this.#peakBytes = 0;
      let result = this.#apply(entry === undefined ? 0 : this.#indexOf(entry), record);
      if (result.kind === "streaming") {
        this.#maxKeptBytes = record.size + this.options.recordGrowthBytes;
        result = yield* this.#follow(result, true);
      }
      const isPlain = this.#inner === undefined && !this.#isSplit;
      result = isPlain ? outputs.add(results.length, record, result) : this.#withSteps(result);
      results.push(result);
      const growthBytes = growthOf(result, record.size);
      this.#growthBytes += growthBytes;
      this.#keptBytes = 0;
      if (this.#isClockDue(record.size + growthBytes) && results.length < records.length) yield;
    }
  }

  /** Reading the clock costs as much as a simple transform. */
  #isClockDue(size: number): boolean {
    if ((this.#work.steps += RECORD_STEPS + size / 16) < CLOCK_STEPS) return false;
    this.#work.steps = 0;
    return true;
  }

  #withSteps(result: StepResult): StepResult {
    if (result.kind === "failed") return result;
    const records = result.kind === "outputs" ? result.records : [];
    return { kind: "outputs", records, inner: this.#inner ?? [], isSplit: this.#isSplit };
  }

  /** Takes the record from the member `at` to the end, or to a member that streams its outputs. */
  #apply(at: number, record: StepRecord): StepResult | Streaming {
    if (record.size > this.#peakBytes) this.#peakBytes = record.size;
    const result = (this.steps[this.#at = at] as EachRecord)(record, this.#work);
    if ("next" in result) return { kind: "streaming", at, record, outputs: result };
    if (result.kind === "failed") return this.#fail(at, record, result);
    const count = result.kind === "outputs" ? result.records.length : 0;
    if (result.kind === "outputs" && count > 1) {
      return { kind: "streaming", at, record, outputs: streamOf(result.records) };
    }
    this.#countSuccess(at, count);
    if (this.#mayTrace(record)) this.#addStep(at, record, result);
    if (result.kind !== "outputs" || count === 0) return DONE;
    if (at === this.steps.length - 1) return result;
    return this.#apply(at + 1, result.records[0] as StepRecord);
  }

  /**
   * Takes each output to the end before the next is made, so only their last forms are in memory. If these exceed the
   * limit, the record of the outermost stream fails as a whole.
   */
  *#follow({ at, record, outputs }: Streaming, isOutermost: boolean): Pausable<StepResult> {
    const undo = this.#mark(at);
    const records: StepRecord[] = [];
    const traced: StepRecord[] = [];
    const stepIndex = this.#inner?.length ?? 0;
    const peakBytes = isOutermost ? 0 : Math.max(this.#peakBytes, record.size);
    let count = 0;
    let error: string | void;
    yield;
    for (;;) {
      this.#at = at;
      const next = outputs.next();
      if (next.done) {
        error = next.value;
        break;
      }
      const output = next.value;
      if (!output || this.#isClockDue(output.size)) yield;
      if (!output) continue;
      if (++count > 1) this.#isSplit = true;
      if (this.#mayTrace(output)) traced.push(output);
      this.#peakBytes = Math.max(peakBytes, output.size);
      const result = at === this.steps.length - 1 ? undefined : this.#apply(at + 1, output);
      if (result === undefined) records.push(this.#keep(output));
      else if (result.kind === "outputs") records.push(this.#keep(result.records[0] as StepRecord));
      else if (result.kind === "streaming") {
        const last = yield* this.#follow(result, false);
        if (last.kind === "outputs") { for (const it of last.records) records.push(it); }
      }
      if (this.#keptBytes <= this.#maxKeptBytes) continue;
      if (!isOutermost) return DONE;
      error = describeGrowth(this.options.recordGrowthBytes);
      break;
    }
    if (typeof error === "string") {
      undo();
      return this.#fail(at, record, rejected(error));
    }
    this.#countSuccess(at, count);
    if (traced.length > 0 || this.#mayTrace(record)) {
      this.#addStep(
        at,
        record,
        count === 0 ? DONE : { kind: "outputs", records: traced },
        stepIndex,
      );
    }
    return records.length === 0 ? DONE : { kind: "outputs", records };
  }

  /** Returns a function that forgets what the members behind `at` have done since. */
  #mark(at: number): () => void {
    const counts = this.#counts.slice(at + 1).map((it) => ({ ...it }));
    const stepCount = this.#inner?.length ?? 0;
    const keptBytes = this.#keptBytes;
    return () => {
      this.#counts.splice(at + 1, counts.length, ...counts);
      this.#inner?.splice(stepCount);
      this.#keptBytes = keptBytes;
    };
  }

  #keep(record: StepRecord): StepRecord {
    this.#keptBytes += record.size + DELIVERY_LIMITS.recordOverheadBytes;
    const hasShrunk = this.#peakBytes > 2 * record.size;
    const isCompacted = this.#peakBytes > COMPACTED_BYTES && (this.#isSplit || hasShrunk);
    return isCompacted ? record.compact() : record;
  }

  #fail(at: number, record: StepRecord, result: StepResult): StepResult {
    if (at === 0) return result;
    this.#work.refused.push(record);
    this.#addStep(at, this.#keep(record), result);
    return DONE;
  }

  #countSuccess(at: number, outputCount: number): void {
    const counts = this.#counts[at] as PassCounts;
    counts.processed++;
    counts.outputs += outputCount;
  }

  /** A trace keeps every form of a record, so it ends at a limit of its own. It never changes a result. */
  #mayTrace({ size }: StepRecord): boolean {
    if (!this.options.isTraced || this.steps.length === 1) return false;
    this.#tracedBytes += size + DELIVERY_LIMITS.recordOverheadBytes;
    return this.#tracedBytes <= DELIVERY_LIMITS.recordGrowthBytes;
  }

  #addStep(at: number, record: StepRecord, result: StepResult, index = Infinity): void {
    const stageId = (this.members[at] as PassMember).id;
    (this.#inner ??= []).splice(index, 0, { stageId, record, result });
  }

  // A function with a closure allocates at every call, so rare cases have methods of their own.
  #indexOf(stageId: string): number {
    return Math.max(0, this.members.findIndex(({ id }) => id === stageId));
  }
}

function* streamOf(records: readonly StepRecord[]): OutputStream {
  yield* records;
}
