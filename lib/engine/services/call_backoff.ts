import {
  backoffDelay,
  type Clock,
  type DeliveryLimits,
  type Millis,
  type Rng,
} from "../../base/mod.ts";

export type CallBackoffOptions = {
  readonly clock: Clock;
  readonly rng: Rng;
  readonly limits: DeliveryLimits;
};

/** Delays the next call after a failure. */
export class CallBackoff {
  #failures = 0;
  #until: Millis = -Infinity;

  constructor(private readonly options: CallBackoffOptions) {}

  /** On the monotonic clock. */
  get until(): Millis {
    return this.#until;
  }

  /** The last call failed. */
  get hasFailed(): boolean {
    return this.#failures > 0;
  }

  onFailure(): void {
    const { clock, rng, limits } = this.options;
    const backoff = { initial: limits.coolDownMs, max: limits.coolDownMaxMs };
    this.#until = clock.monotonic() + backoffDelay(backoff, ++this.#failures, rng.next());
  }

  reset(): void {
    this.#failures = 0;
    this.#until = -Infinity;
  }
}
