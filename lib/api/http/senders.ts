import type { ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { type Clock, HTTP_LIMITS, type Millis, type Timers } from "../../base/mod.ts";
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
  async drain(): Promise<void> {
    const { drainMs } = HTTP_LIMITS;
    const isRecent = (at: Millis): boolean => this.clock.monotonic() - at < drainMs;
    const startedAt = this.clock.monotonic();
    while (isRecent(startedAt) && this.#answeredAt.values().some(isRecent)) {
      await sleep(this.timers, POLL_MS);
    }
  }
}
