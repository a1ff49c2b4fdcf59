/**
 * Measures the file descriptors of this process by opening some. Deno has no `getrlimit`, and reads
 * /proc only with --allow-all. The kernel returns the lowest free number, and fails at the limit.
 */
import { closeSync, openSync } from "node:fs";
import { PORT_LIMITS } from "../mod.ts";

/** So many free numbers in a row end a count. */
const FREE_RUN = 64;

type Scan = {
  /** The free numbers, in ascending order. */
  readonly free: readonly number[];
  readonly hasReachedLimit: boolean;
};

export class Descriptors {
  /** The limit is at least this high. */
  #atLeast = 0;
  #limit: number | undefined;
  /** No open descriptor is expected above this number. */
  #highest = 0;

  constructor() {
    // Sockets of Windows are no descriptors.
    if (Deno.build.os === "windows") this.#atLeast = Infinity;
    this.#explore(PORT_LIMITS.startDescriptors);
  }

  /** Undefined as long as the process is far below its limit. */
  get limit(): number | undefined {
    return this.#limit;
  }

  /** Returns the limit, or a lower bound of it that is well above `inUse`. */
  available(inUse: number): number {
    this.#highest = Math.max(this.#highest, inUse);
    const ahead = Math.min(inUse, PORT_LIMITS.lookAheadMax);
    if (inUse + ahead > this.#atLeast) this.#explore(inUse + 2 * ahead);
    return this.#limit ?? this.#atLeast;
  }

  /** Can miss descriptors of files that are left above many closed ones. */
  countOpen(): number | undefined {
    if (this.#atLeast === Infinity) return undefined;
    const { free, hasReachedLimit } = scan((free) => {
      const last = free.at(-1) ?? 0;
      // Taking the last descriptors could make a file operation of another thread fail.
      if (last >= (this.#limit ?? Infinity) - FREE_RUN / 4) return true;
      return last >= this.#highest && free.at(-FREE_RUN) === last - FREE_RUN + 1;
    });
    const scanned = hasReachedLimit ? this.#limit ?? this.#atLeast : 0;
    const open = Math.max(scanned, (free.at(-1) ?? -1) + 1) - free.length;
    this.#highest = free.findLast((number, index) => free[index - 1] !== number - 1) ?? open;
    this.available(open);
    return open;
  }

  #explore(count: number): void {
    if (this.#limit !== undefined || count <= this.#atLeast) return;
    const { free, hasReachedLimit } = scan((free) => (free.at(-1) ?? 0) + 1 >= count);
    // Without a free descriptor, the scan says nothing about the limit.
    if (free.length === 0) return;
    this.#atLeast = Math.max(this.#atLeast, free.at(-1)! + 1);
    if (hasReachedLimit) this.#limit = this.#atLeast;
  }
}

/** Opens descriptors until `isEnough` or an error, and closes them again. Each takes 10 µs. */
function scan(isEnough: (free: readonly number[]) => boolean): Scan {
  const free: number[] = [];
  try {
    do free.push(openSync("/dev/null", "r")); while (!isEnough(free));
    return { free, hasReachedLimit: false };
  } catch (error) {
    return { free, hasReachedLimit: /EMFILE|too many open files/i.test(String(error)) };
  } finally {
    for (const descriptor of free) closeSync(descriptor);
  }
}
