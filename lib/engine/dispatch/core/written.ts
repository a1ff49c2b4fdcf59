import type { RecordList } from "../../../model/record/mod.ts";
import type { Item, StagePlan } from "./protocol.ts";

type Entry = {
  /** Of the sink's plan at that time. */
  readonly input: string;
  /** By index: how many records the source record had become at the sink. */
  readonly counts: Map<number, number>;
};

/**
 * The source records of a batch that each sink has written, by the key of the sink. A batch that starts
 * again after an edit leaves them out.
 */
export class Written {
  readonly #bySink = new Map<string, Entry>();
  /** Source records with several outputs. Which of them reach a sink can change with an edit. */
  readonly split = new Set<number>();

  /** The sink has written the first `count` of the records with `indexes`, which are all that it gets. */
  add({ key, input }: StagePlan, indexes: readonly number[], count: number): void {
    const entry = this.#entryOf(key, input);
    const unfinished = indexes[count];
    for (const [index, parts] of countParts(indexes.slice(0, count))) {
      if (index !== unfinished) entry.counts.set(index, parts);
    }
  }

  *indexes(): Generator<number> {
    for (const { counts } of this.#bySink.values()) yield* counts.keys();
  }

  delete(index: number): void {
    for (const { counts } of this.#bySink.values()) counts.delete(index);
  }

  forget({ key }: StagePlan): void {
    this.#bySink.delete(key);
  }

  /** The records that the sink has to get. With an order, those behind a missing one come again. */
  missing<R extends Item>(plan: StagePlan, records: RecordList<R>): RecordList<R> {
    if (!this.#bySink.has(plan.key)) return records;
    const { counts } = this.#entryOf(plan.key, plan.input);
    const parts = countParts(records.indexes);
    const isMissing = (index: number) => counts.get(index) !== parts.get(index);
    const from = records.indexes.find(isMissing);
    if (from === undefined || !plan.isOrdered) return records.filter(isMissing);
    for (const index of counts.keys()) if (index >= from) counts.delete(index);
    return records.filter((index) => index >= from);
  }

  #entryOf(key: string, input: string): Entry {
    const known = this.#bySink.get(key);
    if (known?.input === input) return known;
    const counts = known?.counts ?? new Map<number, number>();
    for (const index of this.split) counts.delete(index);
    this.#bySink.set(key, { input, counts });
    return { input, counts };
  }
}

function countParts(indexes: readonly number[]): Map<number, number> {
  const counts = new Map<number, number>();
  for (const index of indexes) counts.set(index, (counts.get(index) ?? 0) + 1);
  return counts;
}
