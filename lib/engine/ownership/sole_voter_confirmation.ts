import type { Clock, Millis } from "../../base/mod.ts";
import type { OwnerConfirmation } from "../../cluster/node/api.ts";

/**
 * A confirmation that a node has requested as the only voter. No other node can lead, and `OwnerActivity`
 * lets none take its partitions, so no time passes. With a second voter, its time runs from the last check before.
 */
export class SoleVoterConfirmation implements OwnerConfirmation {
  #wall: Millis;
  #monotonic: Millis;
  /** Stays set: a partition can have moved before the node is the only voter again. */
  #isRunningOut = false;

  /** `isSoleVoter` must be true now. */
  constructor(
    readonly validMs: Millis,
    private readonly clock: Clock,
    private readonly isSoleVoter: () => boolean,
  ) {
    this.#wall = clock.wall();
    this.#monotonic = clock.monotonic();
  }

  remainingMs(): Millis {
    const wall = this.clock.wall();
    const monotonic = this.clock.monotonic();
    this.#isRunningOut ||= !this.isSoleVoter();
    if (!this.#isRunningOut) {
      this.#wall = wall;
      this.#monotonic = monotonic;
    }
    return Math.max(0, this.validMs - Math.max(wall - this.#wall, monotonic - this.#monotonic));
  }
}
