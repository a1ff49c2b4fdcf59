/**
 * Records that finish at once are not stored, so after a crash the store cannot say what
 * became of them. A note for each partition says it, for the time between a commit and its local write.
 */
import { OUTCOMES, type Partition, type RecordBuffer, STATUS } from "../buffer/mod.ts";
import type { DeadLetterKey, NoteChange } from "../../cluster/storage/mod.ts";
import { encodeJson, NOTE_KEYS } from "./notes.ts";

/** Delivered, filtered and dead records by pipeline. */
type Counts = [pipelineId: string, delivered: number, filtered: number, dead: number][];

export type UnconfirmedNote = {
  /** Offsets that were proposed, each with the records that it passes beyond the one before. */
  commits: { readonly offset: string; readonly counts: Counts }[];
  /** Only 0.4.0 writes it: the position of the first dead letter of a record that is not stored. */
  firstLetter?: number | undefined;
};

export type RecoveredUnconfirmed = UnconfirmedNote & {
  readonly letters: { readonly key: DeadLetterKey; readonly sequence: bigint }[];
};

export class Unconfirmed {
  readonly #notes = new Map<Partition, UnconfirmedNote>();

  /** `recovered`: what the node has found at its start. */
  constructor(
    private readonly buffer: RecordBuffer,
    private recovered: ReadonlyMap<Partition, RecoveredUnconfirmed>,
  ) {}

  /** To be written before the offset is proposed. */
  onProposal(partition: Partition, offset: bigint): NoteChange[] {
    const note = this.#notes.get(partition) ?? { commits: [] };
    const after = BigInt(note.commits.at(-1)?.offset ?? 0);
    const counts = new Map<string, Counts[number]>();
    for (const { run, from, to } of partition.numbered.parts()) {
      const [start, end] = [
        Math.max(from, run.countUpTo(after)),
        Math.min(to, run.countUpTo(offset)),
      ];
      if (end <= from) break;
      if (!run.isOnlyInMemory) continue;
      run.audience.pipelineIds.forEach((id, slot) => {
        if (start >= end) return;
        const sum: Counts[number] = counts.get(id) ?? [id, 0, 0, 0];
        const added = run.countStatuses(slot, start, end);
        for (const outcome of OUTCOMES) sum[outcome] += added[outcome];
        counts.set(id, sum);
      });
    }
    // The last write of the note may have failed.
    if (counts.size === 0) return note.commits.length > 0 ? [this.#change(partition, note)] : [];
    const commits = [...note.commits, { offset: `${offset}`, counts: [...counts.values()] }];
    return [this.#change(partition, { commits })];
  }

  /**
   * To be written with the ledger that counts the records up to `offset`. Without it, no proposal can be
   * committed any more.
   */
  onRemoved(partition: Partition, offset?: bigint): NoteChange[] {
    const note = this.#notes.get(partition);
    if (note === undefined) return [];
    const commits = note.commits.filter((it) => offset !== undefined && BigInt(it.offset) > offset);
    return [this.#change(partition, { commits })];
  }

  /**
   * Counts what was committed before the start, and drops the dead letters of records that are read again.
   * `committedOf` must be current; it returns undefined if the source is gone.
   */
  resolve(
    committedOf: (partition: Partition) => bigint | undefined,
  ): { readonly notes: NoteChange[]; readonly removedDeadLetters: DeadLetterKey[] } {
    const removedDeadLetters: DeadLetterKey[] = [];
    const notes = Array.from(this.recovered, ([partition, { commits, letters }]) => {
      const committed = committedOf(partition);
      const passed = commits.filter(({ offset }) => BigInt(offset) <= (committed ?? 0n));
      for (const [pipelineId, ...counts] of passed.flatMap(({ counts }) => counts)) {
        OUTCOMES.forEach((outcome, i) => this.buffer.addFinished(pipelineId, outcome, counts[i]!));
      }
      for (const { key, sequence } of letters) {
        if (committed !== undefined && sequence > committed) removedDeadLetters.push(key);
        else if (committed === undefined) this.buffer.addFinished(key.pipelineId, STATUS.dead, 1);
      }
      return { partition, note: this.#notes.get(partition) ?? { commits: [] } };
    });
    this.recovered = new Map();
    return {
      notes: notes.map(({ partition, note }) => this.#change(partition, note)),
      removedDeadLetters,
    };
  }

  #change(partition: Partition, note: UnconfirmedNote): NoteChange {
    const isEmpty = note.commits.length === 0;
    if (isEmpty) this.#notes.delete(partition);
    else this.#notes.set(partition, note);
    const key = NOTE_KEYS.unconfirmed(partition.sourceId, partition.number);
    // Until `resolve`, it has to outlive another crash.
    const { commits = [], firstLetter } = this.recovered.get(partition) ?? {};
    const stored = { commits: [...commits, ...note.commits], firstLetter };
    return {
      key,
      value: isEmpty && !this.recovered.has(partition) ? undefined : encodeJson(stored),
    };
  }
}
