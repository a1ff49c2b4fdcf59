import type { Clock, Millis, NodeId, Timers } from "../../lib/base/mod.ts";
import { loadFrameCodec } from "../../lib/cluster/transport/mod.ts";
import {
  type LinkFaults,
  MemoryNetwork,
  type NetworkEvents,
} from "../support/network/memory/mod.ts";
import { Isolation } from "./isolation.ts";
import type { Random } from "./random.ts";

export type NetworkConditions = {
  readonly loss: number;
  readonly duplicate: number;
  readonly reorder: number;
  /** Mean delivery time. */
  readonly delay: Millis;
  /** Probability of an additional delay of up to `maxLateness`. */
  readonly lateProbability: number;
  readonly maxLateness: Millis;
};

export const RELIABLE_NETWORK: NetworkConditions = {
  loss: 0,
  duplicate: 0,
  reorder: 0,
  delay: 2,
  lateProbability: 0,
  maxLateness: 0,
};

/** Shared, because loading the protobuf definition takes longer than many runs. */
const CODEC = loadFrameCodec();

export class SimulatedNetwork {
  readonly transport: MemoryNetwork;
  readonly #random: Random;
  /** Number of changes to the cut links. */
  changeCount = 0;
  readonly isolation: Isolation;

  constructor(
    time: Clock & Timers,
    random: Random,
    conditions: NetworkConditions,
    events: NetworkEvents,
  ) {
    this.isolation = new Isolation(() => time.monotonic());
    this.#random = random;
    this.transport = new MemoryNetwork({
      clock: time,
      timers: time,
      rng: random,
      faults: linkFaults(random, conditions),
      lossDetectionDelay: () => random.between(50, 3_000),
      events,
      codec: CODEC,
    });
  }

  set conditions(conditions: NetworkConditions) {
    this.transport.setFaults(linkFaults(this.#random, conditions));
  }

  cut(from: NodeId, to: NodeId): void {
    this.changeCount++;
    this.transport.cut(from, to);
    this.isolation.cut(from, to);
  }

  healAll(): void {
    this.changeCount++;
    this.transport.healAll();
    this.isolation.healAll();
  }
}

function linkFaults(random: Random, conditions: NetworkConditions): LinkFaults {
  const { loss, duplicate, reorder, delay, lateProbability, maxLateness } = conditions;
  return {
    loss,
    duplicate,
    reorder,
    delay() {
      const usual = 0.1 + random.exponential(delay);
      return random.chance(lateProbability) ? usual + random.between(0, maxLateness) : usual;
    },
  };
}
