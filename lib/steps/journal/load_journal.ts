/** What a load shares with its sinks. A SQL sink uses it to write rows and their entries in one transaction. */
import {
  DONE,
  type RecordList,
  rejected,
  type StepRecord,
  type StepResult,
} from "../../model/record/mod.ts";
import type { LoadSession } from "../capabilities/target.ts";
import { type FileLoad, type LoadRules, newTarget, parseStamp, STAMP_KEY } from "../loads.ts";
import { addRanges, overlaps } from "../ranges.ts";
import type { ListChange, LoadList } from "./load_list.ts";
import { LoadProgress, toRanges } from "./load_progress.ts";

export type JournalFacts = {
  readonly readsTables: boolean;
  readonly rules: Pick<LoadRules, "key" | "syncs">;
  /** Whether the records are dead letters of earlier runs. */
  readonly isReplay: boolean;
  /** The first record has the sequence number after it. */
  readonly base: bigint;
};

export type WrittenRecords = {
  readonly count: number;
  /** The records are in the order of their numbers. */
  readonly recordAt: (index: number) => StepRecord;
  readonly tables: readonly string[];
};

const NOT_LISTED = rejected(
  "the list of loads lacks its file, as after a restore; run the job without --replay first, or " +
    `remove metadata.${STAMP_KEY} from this line to write it anyway`,
);

export class LoadJournal {
  /** Is set before the first record, if the job has a data directory. */
  list!: LoadList;
  /** Whether the target keeps the list. Otherwise the data directory does, and no sink calls `admit` or `note`. */
  isInTarget = false;
  /** Whether a sink counts the rows that repeat a key. The rows of a table do so only after a step. */
  countsKeys: boolean;
  /** Whether waiting records are stored. Otherwise they are read again under new numbers, and `exactlyOnce` cannot apply. */
  storesRecords = false;
  readonly progress: LoadProgress;

  constructor(readonly facts: JournalFacts) {
    this.countsKeys = !facts.readsTables;
    this.progress = new LoadProgress(facts.base, (id) => this.list.get(id));
  }

  /** Returns results for the records of a call that must not be written; undefined if there are none. */
  async admit(
    records: RecordList,
    transact: (body: (session: LoadSession) => Promise<void>) => Promise<void>,
  ): Promise<readonly (StepResult | undefined)[] | undefined> {
    const { list, progress } = this;
    if (list.isInDoubt) await transact(async (session) => void await list.resolve(session));
    if (this.facts.isReplay) return this.#admitReplayed(records);
    const numberAt = (index: number): number => progress.numberOf(records.at(index));
    const last = records.length - 1;
    // Behind a filter, finding the ranges reads most records.
    if (last < 0 || !progress.hasDone([numberAt(0) - 1, numberAt(last)])) return undefined;
    if (!toRanges(records.length, numberAt).some((it) => progress.hasDone(it))) return undefined;
    return Array.from(records, (record) => {
      const number = progress.numberOf(record);
      return progress.hasDone([number - 1, number]) ? DONE : undefined;
    });
  }

  /** Writes the entries of these records. Call the result after the commit. */
  note(session: LoadSession, written: WrittenRecords): Promise<() => void> {
    const { list, progress } = this;
    const numberAt = (index: number): number => progress.numberOf(written.recordAt(index));
    return list.write(session, () => {
      const { loads, onStored } = this.facts.isReplay
        ? this.#fillGaps(written)
        : progress.findChange(toRanges(written.count, numberAt));
      const filled = written.tables.flatMap((name) => {
        const target = list.get(newTarget(name).id);
        return target?.kind === "target" && !target.isFilled ? { ...target, isFilled: true } : [];
      });
      return { loads: [...loads, ...filled], onStored };
    });
  }

  /** After a crash, a row can be both written and a dead letter, or have two of them. */
  #admitReplayed(records: RecordList): (StepResult | undefined)[] {
    const seen = new Set<string | undefined>();
    return Array.from(records, ({ metadata }) => {
      const stamp = parseStamp(metadata.get(STAMP_KEY));
      if (stamp === undefined) return undefined;
      const load = this.list.get(stamp.id);
      if (load?.kind !== "file") return this.facts.rules.key.length > 0 ? undefined : NOT_LISTED;
      const isRepeated = seen.size === seen.add(metadata.get(STAMP_KEY)).size;
      return isRepeated || overlaps(load.written, stamp.range) ? DONE : undefined;
    });
  }

  #fillGaps({ count, recordAt }: WrittenRecords): ListChange {
    const stamps = Array.from(
      { length: count },
      (_, i) => parseStamp(recordAt(i).metadata.get(STAMP_KEY)) ?? [],
    ).flat();
    const loads = [...Map.groupBy(stamps, ({ id }) => id)].flatMap(([id, own]): FileLoad | [] => {
      const load = this.list.get(id);
      if (load?.kind !== "file") return [];
      return {
        ...load,
        rows: load.rows + own.length,
        replays: (load.replays ?? 0) + 1,
        written: addRanges(load.written, own.map(({ range }) => range)),
      };
    });
    return { loads, onStored: () => {} };
  }
}
