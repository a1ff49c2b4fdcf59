import { integerBetween, type Rng } from "../../../lib/base/rng.ts";

/** Never returns the last of several items, since the upper bound of `integerBetween` is exclusive. */
export function pick<T>(rng: Rng, all: readonly T[]): T {
  return all[integerBetween(rng, 0, all.length - 1)] as T;
}
