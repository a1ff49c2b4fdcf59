import { fnv1a, fnv1aOfBytes, type Rng } from "../../base/mod.ts";
import type { LoadBalance } from "../../model/pipeline/mod.ts";

/** A service instance that a batch can be sent to. */
export type BalancingTarget = {
  /** Stable: the same on every node, and after a restart. */
  readonly name: string;
  /** At least 1. */
  readonly weight: number;
  /** Calls in progress. */
  readonly openCalls: number;
};

/** Chooses a service instance for each batch of a stage. */
export class LoadBalancer {
  #turn = 0;

  constructor(private readonly rng: Rng) {}

  /** Undefined if there are no targets. `key` is used by `consistent_hash` only. */
  choose<T extends BalancingTarget>(
    strategy: LoadBalance,
    targets: readonly T[],
    key: Uint8Array,
  ): T | undefined {
    switch (strategy) {
      case "round_robin":
        return targets[this.#turn++ % targets.length];
      case "least_connections":
        return this.#leastConnections(targets);
      case "weighted_random":
        return this.#weightedRandom(targets);
      case "consistent_hash":
        return consistentHash(targets, key);
    }
  }

  #leastConnections<T extends BalancingTarget>(targets: readonly T[]): T | undefined {
    const fewest = Math.min(...targets.map(({ openCalls }) => openCalls));
    const candidates = targets.filter(({ openCalls }) => openCalls === fewest);
    return candidates[this.#turn++ % candidates.length];
  }

  #weightedRandom<T extends BalancingTarget>(targets: readonly T[]): T | undefined {
    const total = targets.reduce((sum, { weight }) => sum + weight, 0);
    let rest = this.rng.next() * total;
    for (const target of targets) {
      rest -= target.weight;
      if (rest < 0) return target;
    }
    return targets.at(-1);
  }
}

/**
 * Weighted rendezvous hashing: when a target is removed, only its own keys move.
 * Source: Schindelhauer and Schomaker, "Weighted Distributed Hash Tables", 2005, the logarithmic
 * method.
 */
function consistentHash<T extends BalancingTarget>(
  targets: readonly T[],
  key: Uint8Array,
): T | undefined {
  const hash = mix(fnv1aOfBytes(key));
  let closest: T | undefined;
  let shortest = Infinity;
  for (const target of targets) {
    // Strictly between 0 and 1, where the logarithm is finite and not 0.
    const draw = (mix(hash ^ mix(fnv1a(target.name))) + 0.5) / 2 ** 32;
    const distance = -Math.log(draw) / target.weight;
    if (distance >= shortest) continue;
    closest = target;
    shortest = distance;
  }
  return closest;
}

/** The finalizer of murmur3. Returns an unsigned 32-bit integer. */
function mix(word: number): number {
  let h = word;
  h = Math.imul(h ^ (h >>> 16), 0x85ebca6b);
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35);
  return (h ^ (h >>> 16)) >>> 0;
}
