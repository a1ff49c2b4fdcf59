/** Adds the entries of their rows to the transactions of a sink. */
import type { RecordList, StepRecord } from "../../model/record/mod.ts";
import {
  addRanges,
  DONE,
  type FileLoad,
  type LoadSession,
  type LoadWrites,
  overlaps,
  parseStamp,
  rejected,
  STAMP_KEY,
  type StepResult,
  type WrittenRecords,
} from "../../steps/mod.ts";
import type { ListChange } from "./load_list.ts";
import { type LoadProgress, toRanges } from "./load_progress.ts";
import type { IncrementalRun } from "./night.ts";
import type { Targets } from "./targets.ts";

const NOT_LISTED = rejected(
  "the list of loads lacks its file, as after a restore; run the copy without --replay first, or " +
    `remove metadata.${STAMP_KEY} from this line to write it anyway`,
);

export class ListWrites implements LoadWrites {
  /** Without `progress`, the records are replayed dead letters of files. */
  constructor(
    private readonly night: IncrementalRun,
    private readonly targets: Targets,
    private readonly progress: LoadProgress | undefined,
  ) {}

  get isInTarget(): boolean {
    return this.night.isInTarget;
  }

  async admit(
    ...[records, transact]: Parameters<LoadWrites["admit"]>
  ): ReturnType<LoadWrites["admit"]> {
    const { night: { list }, progress } = this;
    if (list.isInDoubt) await transact(async (session) => void await list.resolve(session));
    if (progress === undefined) return this.#admitReplayed(records);
    const ranges = toRanges(records.length, (index) => numberOf(records.at(index)));
    if (!ranges.some((range) => progress.hasDone(range))) return undefined;
    return Array.from(
      records,
      (it) => progress.hasDone([numberOf(it) - 1, numberOf(it)]) ? DONE : undefined,
    );
  }

  note(session: LoadSession, written: WrittenRecords): Promise<() => void> {
    const { night: { list }, targets, progress } = this;
    return list.write(session, () => {
      const { loads, onStored } = progress === undefined
        ? this.#fillGaps(written)
        : progress.findChange(
          toRanges(written.count, (index) => numberOf(written.recordAt(index))),
        );
      return { loads: [...loads, ...targets.asFilled(written.tables)], onStored };
    });
  }

  /** After a crash, a row can be both written and a dead letter, or have two of them. */
  #admitReplayed(records: RecordList): (StepResult | undefined)[] {
    const { list, options: { rules } } = this.night;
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
      const load = this.night.list.get(id);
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

export function numberOf({ sequenceNumber }: StepRecord): number {
  return Number(sequenceNumber);
}
