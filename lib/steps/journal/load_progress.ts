/** Knows which records of a job are finished, and what that changes in their entries. */
import type { StepRecord } from "../../model/record/mod.ts";
import type { Load, LoadPart } from "../loads.ts";
import {
  addRanges,
  clip,
  gapsOf,
  overlaps,
  type Range,
  type Ranges,
  sizeOfRanges,
} from "../ranges.ts";
import type { ListChange } from "./load_list.ts";

/** The records of the part have the numbers above `base`. */
type Numbered = { readonly base: number; readonly part: LoadPart };

export class LoadProgress {
  /** The parts that are not settled as a whole. */
  readonly #parts: Numbered[] = [];
  /** The last number that a failed entry may reach, by its id. */
  readonly #limits = new Map<string, number>();
  #last = 0;
  #finished = 0;
  /** The records that are in the list, or dead letters. */
  #done: Ranges = [];
  #dead: Ranges = [];

  /** The first record has the sequence number after `base`, and the number 1 here. */
  constructor(readonly base: bigint, private readonly findLoad: (id: string) => Load | undefined) {}

  add(part: LoadPart): void {
    this.#parts.push({ base: this.#last, part });
    this.#last += part.count;
  }

  get isEmpty(): boolean {
    return this.#last === 0;
  }

  get unfinishedCount(): number {
    return this.#last - this.#finished;
  }

  /** Returns at most 0 for a record of an earlier run. */
  numberOf({ partition, sequenceNumber }: StepRecord): number {
    return partition === 0 ? Number(sequenceNumber - this.base) : 0;
  }

  hasDone(range: Range): boolean {
    return overlaps(this.#done, range);
  }

  /** Call it when the dead letters are in their file. */
  addDead(numbers: readonly number[]): void {
    const dead = clip(numbers.map((it) => [it - 1, it]), [0, this.#last]);
    this.#dead = addRanges(this.#dead, dead);
    this.#done = addRanges(this.#done, dead);
  }

  /** The entry stops before this record, so the next run reads it again. */
  stopBefore(id: string, number: number): void {
    this.#limits.set(id, Math.min(number - 1, this.#limits.get(id) ?? Infinity));
  }

  finishUpTo(number: number): void {
    this.#finished = Math.max(this.#finished, Math.min(number, this.#last));
  }

  /** Returns the change if the finished records, and those up to `number`, are written unless they are dead letters. */
  findChangeUpTo(number: number): ListChange {
    return this.findChange(gapsOf(this.#done, Math.max(number, this.#finished)));
  }

  /** Returns the entries as they are once these records are written. Finished ones that no sink has noted were filtered. */
  findChange(written: Ranges): ListChange {
    const passed = addRanges(written, gapsOf(this.#dead, this.#finished));
    const [[start, end] = [0, 0]] = addRanges(this.#done, passed);
    const reached = start === 0 ? end : 0;
    const loads = new Map<string, Load>();
    let endedCount = 0;
    for (const { base, part } of this.#parts) {
      if (base > Math.max(reached, passed.at(-1)?.[1] ?? 0)) break;
      const limit = this.#limits.get(part.id) ?? Infinity;
      const own: Range = [base, Math.min(limit, base + part.count)];
      const indexes = clip(passed, own).map(([from, to]): Range => [from - base, to - base]);
      const settled = Math.min(reached, limit);
      if (reached >= base + part.count) endedCount++;
      let load = loads.get(part.id) ?? this.findLoad(part.id);
      // A table that is synced has no entry.
      if (load === undefined) continue;
      if (indexes.length > 0) {
        const rows = load.rows + sizeOfRanges(clip(written, own));
        load = { ...part.onWritten?.(load, indexes) ?? load, rows };
        loads.set(part.id, load);
      }
      if (settled >= base + part.count || settled > base) {
        loads.set(part.id, part.onSettled(load, Math.min(part.count, settled - base)));
      }
    }
    const onStored = (): void => {
      this.#done = addRanges(this.#done, passed);
      this.#parts.splice(0, endedCount);
      this.#dead = clip(this.#dead, [this.#parts[0]?.base ?? this.#last, Infinity]);
    };
    return { loads: [...loads.values()], onStored };
  }
}

/** Returns the ranges of rising numbers. It looks at few of them if they are consecutive. */
export function toRanges(count: number, numberAt: (index: number) => number): Ranges {
  const ranges: Range[] = [];
  const split = (first: number, low: number, last: number, high: number): void => {
    if (high - low === last - first) return void ranges.push([low - 1, high]);
    const middle = (first + last) >>> 1;
    split(first, low, middle, middle === first ? low : numberAt(middle));
    split(middle + 1, middle + 1 === last ? high : numberAt(middle + 1), last, high);
  };
  if (count > 0) split(0, numberAt(0), count - 1, numberAt(count - 1));
  return addRanges([], ranges);
}
