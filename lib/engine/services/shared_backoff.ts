import type { Millis } from "../../base/mod.ts";
import { CallBackoff, type CallBackoffOptions } from "./call_backoff.ts";

/** When each unreachable address is probed next, by any stage of the node. On the monotonic clock. */
export type NextProbes = Map<string, Millis>;

export type SharedBackoffOptions = CallBackoffOptions & { readonly nextProbes: NextProbes };

/** The backoff of a built-in step. Of the stages that cannot connect to an address, one probes it for all. */
export class SharedBackoff {
  readonly #own: CallBackoff;
  /** The address to which the last call could not connect. */
  #address: string | undefined;

  constructor(private readonly options: SharedBackoffOptions) {
    this.#own = new CallBackoff(options);
  }

  /** On the monotonic clock. */
  get until(): Millis {
    const { nextProbes, limits } = this.options;
    const { until } = this.#own;
    const shared = this.#address === undefined ? undefined : nextProbes.get(this.#address);
    return Math.max(until, Math.min(shared ?? until, until + limits.sharedProbeMaxMs));
  }

  get hasFailed(): boolean {
    return this.#own.hasFailed;
  }

  /** The other stages wait for the result of this call. */
  onCall(): void {
    const { nextProbes, clock, limits } = this.options;
    if (this.#address === undefined || !nextProbes.has(this.#address)) return;
    nextProbes.set(this.#address, clock.monotonic() + limits.coolDownMaxMs);
  }

  onFailure(address: string | undefined): void {
    this.#release();
    this.#own.onFailure();
    this.#address = address;
    if (address !== undefined) this.options.nextProbes.set(address, this.#own.until);
  }

  reset(): void {
    this.#release();
    this.#own.reset();
  }

  /** Lets the other stages call again. */
  #release(): void {
    if (this.#address !== undefined) this.options.nextProbes.delete(this.#address);
    this.#address = undefined;
  }
}
