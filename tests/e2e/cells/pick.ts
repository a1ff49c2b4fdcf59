import { integerBetween, type Rng } from "../../../lib/base/rng.ts";

export function pick<T>(rng: Rng, all: readonly T[]): T {
  return all[integerBetween(rng, 0, all.length)] as T;
}
