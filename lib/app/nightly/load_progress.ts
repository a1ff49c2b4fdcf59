/** Knows which records of a job are written or dead letters, and what that changes in their entries. */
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
} from "../../steps/mod.ts";
import type { ListChange } from "./load_list.ts";

/** The records of the part have the numbers above `base`. */
type Numbered = { readonly base: number; readonly part: LoadPart };

export class LoadProgress {
  /** The records that have entered an entry as written. */
  writtenCount = 0;
  /** The parts that are not settled as a whole. */
  readonly #parts: Numbered[] = [];
  #last = 0;
  #done: Ranges = [];

  constructor(private readonly findLoad: (id: string) => Load | undefined) {}

  /** See `AddPart`. */
  add(part: LoadPart): bigint {
    const base = this.#last;
    this.#parts.push({ base, part });
    this.#last += part.count;
    return BigInt(base);
  }

  get isEmpty(): boolean {
    return this.#last === 0;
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
    this.#done = addRanges(this.#done, numbers.map((number) => [number - 1, number]));
  }

  /** Returns the change for records that are all finished, and written unless they are dead letters. */
  findChangeUpTo(offset: number): ListChange {
    return this.findChange(gapsOf(this.#done, offset));
  }

  /** Returns the entries as they are once these records are written. */
  findChange(written: Ranges): ListChange {
    const [[start, end] = [0, 0]] = addRanges(this.#done, written);
    const settled = start === 0 ? end : 0;
    const loads = new Map<string, Load>();
    let endedCount = 0;
    for (const { base, part } of this.#parts) {
      const indexes = clip(written, [base, base + part.count]).map((
        [from, to],
      ): Range => [from - base, to - base]);
      const isEnded = settled >= base + part.count;
      let load = (loads.get(part.id) ?? this.findLoad(part.id)) as Load;
      if (indexes.length > 0) {
        load = {
          ...part.onWritten?.(load, indexes) ?? load,
          rows: load.rows + sizeOfRanges(indexes),
        };
        loads.set(part.id, load);
      }
      if (isEnded || settled > base) {
        loads.set(part.id, part.onSettled(load, Math.min(part.count, settled - base)));
      }
      if (isEnded) endedCount++;
    }
    const onStored = (): void => {
      this.#done = addRanges(this.#done, written);
      this.writtenCount += sizeOfRanges(written);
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
