import type { ServerResponse } from "node:http";
import type { Socket } from "node:net";
import {
  type Clock,
  HTTP_LIMITS,
  type Millis,
  STOP_GRACE_MS,
  type Timers,
} from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";

const POLL_MS: Millis = 10;

/** The open connections that have posted records. */
export class Senders {
  /** The time of each connection's last response; Infinity while a request runs. */
  readonly #answeredAt = new Map<Socket, Millis>();

  constructor(private readonly clock: Clock, private readonly timers: Timers) {}

  add(response: ServerResponse): void {
    const { socket } = response.req;
    const times = this.#answeredAt;
    if (!times.has(socket)) socket.once("close", () => times.delete(socket));
    times.set(socket, Infinity);
    response.once("finish", () => times.has(socket) && times.set(socket, this.clock.monotonic()));
  }

  /** Resolves when all connections are closed or quiet, or after `drainMs`. */
  whenQuiet(): Promise<void> {
    const { drainMs } = HTTP_LIMITS;
    return this.#waitWhile((at) => this.clock.monotonic() - at < drainMs, drainMs);
  }

  /** Resolves when no request runs, or after `STOP_GRACE_MS`. */
  whenAnswered(): Promise<void> {
    return this.#waitWhile((at) => at === Infinity, STOP_GRACE_MS);
  }

  async #waitWhile(isBusy: (answeredAt: Millis) => boolean, limitMs: Millis): Promise<void> {
    const deadline = this.clock.monotonic() + limitMs;
    // The first pause lets a connection that was just accepted bring its request.
    do await sleep(this.timers, POLL_MS); while (
      this.clock.monotonic() < deadline && this.#answeredAt.values().some(isBusy)
    );
  }
}
