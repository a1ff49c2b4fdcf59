import { type Clock, type Millis, type Timers, TLS_LIMITS } from "../mod.ts";

/** The next step of a new connection: its handshake, or its rejection. */
export type Handshake = {
  readonly address: string;
  /** Distinguishes programs at one address, such as a load balancer. Anyone can fake it. */
  readonly fingerprint: number;
  readonly start: () => void;
};

/**
 * Limits the share of the event loop that a flood of failing handshakes gets. During a flood, addresses
 * take turns, except clients whose last handshake succeeded. One throttle serves all ports of a node.
 */
export class HandshakeThrottle {
  /** By address, in the order of their turns. */
  readonly #waiting = new Map<string, Set<Handshake>>();
  /** Clients whose last handshake succeeded, oldest first. */
  readonly #known = new Set<string>();
  /** Times of the latest failures, oldest first. */
  readonly #failures: Millis[] = [];
  #isScheduled = false;

  constructor(private readonly system: { readonly clock: Clock; readonly timers: Timers }) {}

  /** Starts the handshake now, or in its turn. */
  add(handshake: Handshake): void {
    if (!this.#isFlooded() || this.#known.has(clientOf(handshake))) return handshake.start();
    const { address } = handshake;
    this.#waiting.set(address, (this.#waiting.get(address) ?? new Set()).add(handshake));
    this.#schedule();
  }

  onSuccess(handshake: Handshake): void {
    const client = clientOf(handshake);
    this.#known.delete(client);
    this.#known.add(client);
    const [oldest = client] = this.#known;
    if (this.#known.size > TLS_LIMITS.knownClients) this.#known.delete(oldest);
  }

  /** Its connection has closed, perhaps before its turn. */
  onFailure(handshake: Handshake): void {
    this.#known.delete(clientOf(handshake));
    const waiting = this.#waiting.get(handshake.address);
    waiting?.delete(handshake);
    if (waiting?.size === 0) this.#waiting.delete(handshake.address);
    this.#failures.push(this.system.clock.monotonic());
    if (this.#failures.length > TLS_LIMITS.floodFailures) this.#failures.shift();
  }

  #isFlooded(): boolean {
    const since = this.#failures.at(-TLS_LIMITS.floodFailures) ?? -Infinity;
    return this.system.clock.monotonic() - since < TLS_LIMITS.floodWindowMs;
  }

  #schedule(): void {
    if (this.#isScheduled || this.#waiting.size === 0) return;
    this.#isScheduled = true;
    this.system.timers.after(TLS_LIMITS.floodPauseMs, () => {
      this.#isScheduled = false;
      this.#takeNext()?.start();
      this.#schedule();
    });
  }

  #takeNext(): Handshake | undefined {
    const [waiting] = this.#waiting.values();
    const [next] = waiting ?? [];
    if (waiting === undefined || next === undefined) return undefined;
    waiting.delete(next);
    this.#waiting.delete(next.address);
    if (waiting.size > 0) this.#waiting.set(next.address, waiting);
    return next;
  }
}

function clientOf({ address, fingerprint }: Handshake): string {
  return `${address} ${fingerprint}`;
}
