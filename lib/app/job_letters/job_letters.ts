import { ConveyorError, equalBytes, type Timing } from "../../base/mod.ts";
import type { ControlPlane } from "../../cluster/node/api.ts";
import { type ChangeJobLetters, type Job, jobIdOf } from "../../cluster/state/mod.ts";
import type { StoredDeadLetter } from "../../cluster/storage/mod.ts";
import {
  type DeadLetterChange,
  type DeadLetterFilter,
  type DeadLetterRange,
  DeadLetterReader,
  keyOfDeadLetter,
  type RecordSelection,
  selectDeadLetter,
} from "../../engine/mod.ts";
import { StepRecord } from "../../model/record/mod.ts";
import { correctLine } from "../rejects/mod.ts";
import { JobLetterStore } from "./letter_store.ts";
import { checkReplay } from "./replay_rules.ts";

export type JobLetterParts = Timing & { readonly plane: Pick<ControlPlane, "read" | "propose"> };

/** A dead letter, and the record to go on with. */
type Selected = { readonly stored: StoredDeadLetter; readonly record: Uint8Array };

/** Replays and discards the dead letters that one job has at the time of a request. */
export class JobLetters extends DeadLetterReader {
  constructor(private readonly job: Job, private readonly parts: JobLetterParts) {
    super(new JobLetterStore([job], parts));
  }

  /** Dead letters from now on have this number or a higher one. */
  nextPosition(): number {
    return this.job.lastLetterNumber + 1;
  }

  /** Marks dead letters for a run. They stay listed until it has delivered them. */
  async replay(
    filter: DeadLetterFilter,
    selection: RecordSelection,
    range: DeadLetterRange,
  ): Promise<DeadLetterChange> {
    const { selected, next } = await this.#select(filter, selection, range);
    // A damaged record cannot be delivered.
    const intact = selected.filter(({ stored }) => stored.payload !== undefined);
    if (intact.length === 0) return { count: 0, next };
    const lines = this.#correct(intact.filter(isCorrected));
    await checkReplay(this.job, { ...filter, hasCorrections: lines.size > 0 });
    const replayed = intact.map(({ stored: { position } }) => {
      return { number: position, line: lines.get(position) };
    });
    await this.#propose({ discarded: [], replayed });
    return { count: replayed.length, next };
  }

  async discard(
    filter: DeadLetterFilter,
    selection: RecordSelection,
    range: DeadLetterRange,
  ): Promise<DeadLetterChange> {
    const { selected, next } = await this.#select(filter, selection, range);
    const discarded = selected.map(({ stored }) => stored.position);
    if (discarded.length > 0) await this.#propose({ discarded, replayed: [] });
    return { count: discarded.length, next };
  }

  async #select(
    filter: DeadLetterFilter,
    selection: RecordSelection,
    range: DeadLetterRange,
  ): Promise<{ selected: Selected[]; next?: DeadLetterChange["next"] }> {
    const end = range.end ?? this.nextPosition();
    const selected: Selected[] = [];
    let { after } = range;
    for await (const stored of this.read(filter, after ?? undefined)) {
      const record = selectDeadLetter(filter, selection, stored);
      if (record === undefined || stored.position >= end) continue;
      if (selected.length >= range.limit) return { selected, next: { after, end } };
      selected.push({ stored, record });
      after = keyOfDeadLetter(stored);
    }
    return { selected };
  }

  /** Returns the corrected lines by number. */
  #correct(corrected: readonly Selected[]): Map<number, string> {
    const records = new Map(corrected.map(({ stored, record }) => [stored.position, record]));
    const lines = new Map<number, string>();
    for (const { number, line, replayRevision } of this.job.letters) {
      const record = records.get(number);
      if (record === undefined) continue;
      if (replayRevision !== undefined) {
        const message =
          `dead letter ${jobIdOf(this.job)}/0/${number} already waits for a replay; ` +
          "correct it when that has ended";
        throw new ConveyorError("failed_precondition", message);
      }
      lines.set(number, correctLine(line, record));
    }
    return lines;
  }

  async #propose(change: Pick<ChangeJobLetters, "discarded" | "replayed">): Promise<void> {
    const jobId = jobIdOf(this.job);
    await this.parts.plane.propose({ type: "change_job_letters", jobId, ...change });
  }
}

/** `dead replay --from` also sends the lines that were not edited. */
function isCorrected({ stored: { payload }, record }: Selected): boolean {
  if (payload === undefined || record === payload) return false;
  const before = new StepRecord(payload);
  const after = new StepRecord(record);
  return !equalBytes(before.payload, after.payload) || !equalBytes(before.key, after.key) ||
    before.recordType !== after.recordType ||
    after.metadata.entries().some(([name, value]) => before.metadata.get(name) !== value);
}
