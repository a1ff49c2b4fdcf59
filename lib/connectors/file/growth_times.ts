import type { Millis } from "../../base/mod.ts";

/** Changes whose times differ by less share an entry. */
const PRECISION_MS: Millis = 1_000;

/** Since when the unread bytes of a file have been there. The time of a growing file is only that of its end. */
export class GrowthTimes {
  readonly #sizes: { size: number; readonly at: Millis }[] = [];

  /** Notes that the file had `size` at the time `at`. Returns the earliest time at which it reached `offset`. */
  findTime(offset: number, size: number, at: Millis): Millis {
    const sizes = this.#sizes;
    if (size < (sizes.at(-1)?.size ?? 0)) sizes.length = 0;
    const newest = sizes.at(-1);
    if (newest !== undefined && Math.abs(at - newest.at) < PRECISION_MS) newest.size = size;
    else sizes.push({ size, at });
    while (sizes[0] !== undefined && sizes[0].size < offset) sizes.shift();
    return sizes[0]?.at ?? at;
  }
}
