/** Knows which records of a job are finished, and what that changes in their entries. */
import type { StepRecord } from "../../../model/record/mod.ts";
import {
  addRanges,
  clip,
  gapsOf,
  type Load,
  type LoadPart,
  overlaps,
  type Range,
  type Ranges,
  sizeOfRanges,
} from "../../../steps/mod.ts";
import type { ListChange } from "./load_list.ts";

/** The records of the part have the numbers above `base`. */
type Numbered = { readonly base: number; readonly part: LoadPart };

export class LoadProgress {
  /** The parts that are not settled as a whole. */
  readonly #parts: Numbered[] = [];
  /** Where each entry starts. */
  readonly #starts: { readonly base: number; readonly id: string }[] = [];
  /** The last number that a failed entry may reach, by its id. */
  readonly #limits = new Map<string, number>();
  #last = 0;
  #finished = 0;
  /** The records that are in the list, or dead letters. */
  #done: Ranges = [];
  #dropped: Ranges = [];

  /** The first record has the sequence number after `base`, and the number 1 here. */
  constructor(readonly base: bigint, private readonly findLoad: (id: string) => Load | undefined) {}

  /** Returns the number before the first record of the part. */
  add(part: LoadPart): number {
    const base = this.#last;
    this.#parts.push({ base, part });
    if (this.#starts.at(-1)?.id !== part.id) this.#starts.push({ base, id: part.id });
    this.#last += part.count;
    return base;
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

  entryOf(number: number): string | undefined {
    return this.#starts.findLast(({ base }) => base < number)?.id;
  }

  hasDone(range: Range): boolean {
    return overlaps(this.#done, range);
  }

  stampOf(number: number, payload: Uint8Array): string | undefined {
    const found = this.#parts.find(({ base, part }) =>
      number > base && number <= base + part.count
    );
    return found?.part.stampOf?.(number - found.base - 1, payload);
  }

  /** Call it when the dead letters are in their file. */
  addDead(numbers: readonly number[]): void {
    this.#done = addRanges(this.#done, clip(numbers.map((it) => [it - 1, it]), [0, this.#last]));
  }

  /** The entry stops before these records, so the next run reads them again. Returns how many are new. */
  drop(id: string, numbers: readonly number[]): number {
    const before = sizeOfRanges(this.#dropped);
    const limit = numbers.reduce(
      (low, it) => Math.min(low, it - 1),
      this.#limits.get(id) ?? Infinity,
    );
    this.#limits.set(id, limit);
    this.#dropped = addRanges(this.#dropped, numbers.map((it) => [it - 1, it]));
    return sizeOfRanges(this.#dropped) - before;
  }

  finishUpTo(number: number): void {
    this.#finished = Math.max(this.#finished, Math.min(number, this.#last));
  }

  /** Returns the finished records that are neither in the list nor dead letters. */
  findUnlisted(): Ranges {
    return gapsOf(this.#done, this.#finished);
  }

  /** Returns `others`, and the entries with records above `start`, as they will be once `end` is finished. */
  foresee(start: number, end: number, others: readonly Load[] = []): Load[] {
    const later = this.#parts.filter(({ base, part }) => base + part.count >= start);
    const ids = new Set([...others, ...later.map(({ part }) => part)].map(({ id }) => id));
    const changed = this.findChange(gapsOf(this.#done, end)).loads.filter(({ id }) => ids.has(id));
    return [...others.filter(({ id }) => !changed.some((it) => it.id === id)), ...changed];
  }

  /** Returns the entries as they are once these records are written. Finished ones that no sink has noted were filtered. */
  findChange(written: Ranges): ListChange {
    const passed = addRanges(written, this.findUnlisted());
    const [[start, end] = [0, 0]] = addRanges(this.#done, passed);
    const reached = start === 0 ? end : 0;
    const loads = new Map<string, Load>();
    let endedCount = 0;
    for (const { base, part } of this.#parts) {
      const limit = this.#limits.get(part.id) ?? Infinity;
      const own: Range = [base, Math.min(limit, base + part.count)];
      const indexes = clip(passed, own).map(([from, to]): Range => [from - base, to - base]);
      const settled = Math.min(reached, limit);
      let load = (loads.get(part.id) ?? this.findLoad(part.id)) as Load;
      if (indexes.length > 0) {
        const rows = load.rows + sizeOfRanges(clip(written, own));
        load = { ...part.onWritten?.(load, indexes) ?? load, rows };
        loads.set(part.id, load);
      }
      if (settled >= base + part.count || settled > base) {
        loads.set(part.id, part.onSettled(load, Math.min(part.count, settled - base)));
      }
      if (reached >= base + part.count) endedCount++;
    }
    const onStored = (): void => {
      this.#done = addRanges(this.#done, passed);
      this.#parts.splice(0, endedCount);
    };
    return { loads: [...loads.values()], onStored };
  }
}

/** Returns the ranges of rising numbers. It looks at few of them if they are consecutive. */
export function toRanges(count: number, numberAt: (index: number) => number): Ranges {
  const between = (first: number, last: number): Range[] => {
    const range = [numberAt(first) - 1, numberAt(last)] as const;
    if (range[1] - range[0] === last - first + 1) return [range];
    const middle = (first + last) >>> 1;
    return between(first, middle).concat(between(middle + 1, last));
  };
  return count === 0 ? [] : addRanges([], between(0, count - 1));
}
