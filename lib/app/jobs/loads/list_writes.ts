/** Adds the entries of their rows to the transactions of a sink. */
import type { RecordList } from "../../../model/record/mod.ts";
import {
  addRanges,
  DONE,
  type FileLoad,
  type Increment,
  type LoadSession,
  type LoadWrites,
  overlaps,
  parseStamp,
  rejected,
  STAMP_KEY,
  type StepResult,
  type WrittenRecords,
} from "../../../steps/mod.ts";
import type { ListChange } from "./load_list.ts";
import { type LoadProgress, toRanges } from "./load_progress.ts";
import type { KeptList } from "./kept_list.ts";
import type { Targets } from "./targets.ts";

type Loads = Pick<Increment, "kind" | "rules" | "storage"> & {
  readonly kept: KeptList;
  readonly progress: LoadProgress;
  readonly targets: ReadonlyMap<string, Targets>;
  readonly replaysLetters: boolean;
  readonly countsKeys: boolean;
  catchUp(): void;
};

const NOT_LISTED = rejected(
  "the list of loads lacks its file, as after a restore; run the job without --replay first, or " +
    `remove metadata.${STAMP_KEY} from this line to write it anyway`,
);

export class ListWrites implements LoadWrites {
  constructor(private readonly loads: Loads) {}

  get kind(): LoadWrites["kind"] {
    return this.loads.kind;
  }

  get syncs(): boolean {
    return this.loads.rules.syncs;
  }

  get isInTarget(): boolean {
    return this.loads.kept.isInTarget;
  }

  get countsKeys(): boolean {
    return this.loads.countsKeys;
  }

  get keepsNumbers(): boolean {
    return this.loads.storage !== "never";
  }

  async admit(
    ...[records, transact]: Parameters<LoadWrites["admit"]>
  ): ReturnType<LoadWrites["admit"]> {
    const { kept: { list }, progress, replaysLetters } = this.loads;
    if (list.isInDoubt) await transact(async (session) => void await list.resolve(session));
    if (replaysLetters) return this.#admitReplayed(records);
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

  note(session: LoadSession, written: WrittenRecords): Promise<() => void> {
    const { kept: { list }, targets, progress, replaysLetters } = this.loads;
    const numberAt = (index: number): number => progress.numberOf(written.recordAt(index));
    return list.write(session, () => {
      this.loads.catchUp();
      const { loads, onStored } = replaysLetters
        ? this.#fillGaps(written)
        : progress.findChange(toRanges(written.count, numberAt));
      const filled = targets.values().flatMap((it) => it.asFilled(written.tables));
      return { loads: [...loads, ...filled], onStored };
    });
  }

  /** After a crash, a row can be both written and a dead letter, or have two of them. */
  #admitReplayed(records: RecordList): (StepResult | undefined)[] {
    const { kept: { list }, rules } = this.loads;
    const seen = new Set<string | undefined>();
    return Array.from(records, ({ metadata }) => {
      const stamp = parseStamp(metadata.get(STAMP_KEY));
      if (stamp === undefined) return undefined;
      const load = list.get(stamp.id);
      if (load?.kind !== "file") return rules.key.length > 0 ? undefined : NOT_LISTED;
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
      const load = this.loads.kept.list.get(id);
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
