/** The lease of a run, as its process sees it. */
import { Socket } from "node:net";
import type { Millis, Timing } from "../../base/mod.ts";
import { pollUntil } from "../../base/wait.ts";
import type { Lease } from "./messages.ts";

/** After a long statement of SQLite, the renewals of that time are still in the pipe. */
const RENEWAL_WAIT_MS: Millis = 500;

/** The monotonic clock can stand still while a machine sleeps, and the wall clock can be set back. So both count. */
export class RunLease {
  #until: Millis = -Infinity;
  #monotonicEnd: Millis = -Infinity;

  /** `onLost` ends the process. */
  constructor(private readonly timing: Timing, private readonly onLost: () => never) {}

  get isHeld(): boolean {
    const { clock } = this.timing;
    return clock.wall() < this.#until && clock.monotonic() < this.#monotonicEnd;
  }

  extend({ until, remainingMs }: Lease): void {
    this.#until = until;
    this.#monotonicEnd = this.timing.clock.monotonic() + remainingMs;
  }

  /** Resolves only while the lease is held. */
  async require(): Promise<void> {
    await pollUntil(this.timing.timers, () => this.isHeld, { timeoutMs: RENEWAL_WAIT_MS });
    if (!this.isHeld) this.onLost();
  }
}

/**
 * Lets bytes go to a socket only while the lease is held. A process that was frozen within a transaction would
 * otherwise send its commit before a timer can end it.
 */
export function guardSockets(lease: RunLease): void {
  const { write } = Socket.prototype;
  Socket.prototype.write = function (this: Socket, ...args: Parameters<typeof write>): boolean {
    if (!lease.isHeld) {
      this.cork();
      void lease.require().then(() => this.uncork());
    }
    return write.apply(this, args);
  } as typeof write;
}
