/** Runs consecutive built-in transforms on one record after the other, so that no form in between is kept. */
import { DELIVERY_LIMITS } from "../base/mod.ts";
import {
  DONE,
  type InnerStep,
  type LayoutMatcher,
  Outputs,
  type RecordList,
  type StepRecord,
  type StepResult,
} from "../model/record/mod.ts";
import type { Slices } from "../steps/in_slices.ts";
import type { EachRecord, JoinPass, Work } from "../steps/step.ts";

export type PassMember = { readonly id: string; readonly join: JoinPass };

export type PassOptions = {
  readonly slices: Slices;
  readonly signal: AbortSignal;
  readonly matcher: LayoutMatcher;
  /** Whether the result has all steps of each record, and not only those that fail. */
  readonly isTraced: boolean;
};

/** Of one member. */
export type PassCounts = {
  processed: number;
  outputs: number;
  /** After the last record that it has processed. */
  lastFailures: number;
};

export type PassOutcome =
  | { readonly results: readonly StepResult[]; readonly counts: readonly PassCounts[] }
  /** The member with this index has thrown. */
  | { readonly failedAt: number; readonly error: unknown };

/** In steps of expressions: the least that a record costs, and the work between two looks at the clock. */
const [RECORD_STEPS, CLOCK_STEPS] = [20, 4_000];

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
  readonly #work: Work = { steps: 0 };
  /** The member that is running. */
  #at = 0;
  /** Of the current record. */
  #inner: InnerStep<StepRecord>[] | undefined;
  #isSplit = false;

  constructor(
    private readonly members: readonly PassMember[],
    private readonly steps: readonly EachRecord[],
    private readonly options: PassOptions,
  ) {
    this.#counts = members.map(() => ({ processed: 0, outputs: 0, lastFailures: 0 }));
  }

  async run(records: RecordList): Promise<PassOutcome> {
    const { slices, signal } = this.options;
    const [results, outputs] = [[] as StepResult[], new Outputs(records)];
    // A bulk sink starts a call at the same time. Its server is idle until it has handled a few short answers.
    if (records.length > DELIVERY_LIMITS.batchRecords) slices.startShort();
    try {
      while (!this.#runSlice(records, results, outputs)) {
        // Expressions can be expensive; the node must answer heartbeats in between.
        await slices.pause();
        signal.throwIfAborted();
      }
      return { results, counts: this.#counts };
    } catch (error) {
      return { failedAt: this.#at, error };
    }
  }

  /** Returns whether all records have a result. */
  #runSlice(records: RecordList, results: StepResult[], outputs: Outputs): boolean {
    const work = this.#work;
    while (results.length < records.length) {
      const record = records.at(results.length);
      const result = this.#resultOf(record);
      const isPlain = this.#inner === undefined && !this.#isSplit;
      results.push(isPlain ? outputs.add(results.length, record, result) : result);
      // Reading the clock costs as much as a simple transform.
      if ((work.steps += RECORD_STEPS + record.size / 16) < CLOCK_STEPS) continue;
      work.steps = 0;
      if (this.options.slices.isOver()) break;
    }
    return results.length === records.length;
  }

  #resultOf(record: StepRecord): StepResult {
    const { matcher } = this.options;
    const { entry } = record;
    this.#inner = undefined;
    this.#isSplit = false;
    record.findFields(matcher);
    const result = this.#apply(entry === undefined ? 0 : this.#indexOf(entry), record);
    if (this.#inner === undefined && !this.#isSplit) return result;
    const records = result.kind === "outputs" ? result.records : [];
    return { kind: "outputs", records, inner: this.#inner ?? [], isSplit: this.#isSplit };
  }

  /** Takes the record from the member `at` to the end. */
  #apply(at: number, record: StepRecord): StepResult {
    const result = (this.steps[this.#at = at] as EachRecord)(record, this.#work);
    const counts = this.#counts[at] as PassCounts;
    const isFailed = result.kind === "failed";
    const isLast = at === this.steps.length - 1;
    if (isFailed && at === 0) return result;
    if (isFailed || (this.options.isTraced && this.steps.length > 1)) {
      (this.#inner ??= []).push({ stageId: (this.members[at] as PassMember).id, record, result });
    }
    counts.lastFailures = isFailed ? counts.lastFailures + 1 : 0;
    if (!isFailed) counts.processed++;
    if (result.kind !== "outputs") return DONE;
    const { records } = result;
    counts.outputs += records.length;
    if (isLast) return result;
    return records.length === 1
      ? this.#apply(at + 1, records[0] as StepRecord)
      : this.#applyToParts(at + 1, records);
  }

  // A function with a closure allocates at every call, so rare cases have methods of their own.
  #indexOf(stageId: string): number {
    return Math.max(0, this.members.findIndex(({ id }) => id === stageId));
  }

  #applyToParts(at: number, parts: readonly StepRecord[]): StepResult {
    this.#isSplit = true;
    const outputs = parts.flatMap((part) => {
      const next = this.#apply(at, part);
      return next.kind === "outputs" ? next.records : [];
    });
    return { kind: "outputs", records: outputs };
  }
}
