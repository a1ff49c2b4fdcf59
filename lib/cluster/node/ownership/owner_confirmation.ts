import type { Clock, Millis } from "../../../base/mod.ts";
import type { OwnerConfirmation } from "../api.ts";

/** The leader lets no node replace an owner for its whole timeout, and an owner works for half of it. */
const VALID_SHARE = 0.5;

/** Its time runs from the creation on: create it before the leader is asked. */
export class MeasuredConfirmation implements OwnerConfirmation {
  readonly validMs: Millis;
  readonly #wall: Millis;
  readonly #monotonic: Millis;

  constructor(readonly clock: Clock, ownerTimeoutMs: Millis) {
    this.validMs = VALID_SHARE * ownerTimeoutMs;
    this.#wall = clock.wall();
    this.#monotonic = clock.monotonic();
  }

  /**
   * By whichever clock has advanced more: after the machine was suspended, the monotonic one may not
   * show it.
   */
  remainingMs(): Millis {
    const { clock, validMs } = this;
    const elapsed = Math.max(clock.wall() - this.#wall, clock.monotonic() - this.#monotonic);
    return Math.max(0, validMs - elapsed);
  }
}
