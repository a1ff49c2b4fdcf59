import type { Socket } from "node:net";
import { detachAfterClose, findInternal } from "../../../../base/http2/mod.ts";
import {
  concatBytes,
  equalBytes,
  GRPC_LIMITS,
  HEALTH_PROBE_SETTINGS,
  HTTP2_PREFACE,
  NO_BYTES,
  type Timers,
} from "../../../../base/mod.ts";

export type SessionStarterOptions = {
  readonly timers: Timers;
  readonly startSession: (socket: Socket) => void;
  readonly isServing: () => boolean;
};

const HEALTH_PROBE = concatBytes([HTTP2_PREFACE, HEALTH_PROBE_SETTINGS]);

/** A DATA frame with the HealthCheckResponse SERVING; the `health` command needs no other frame. */
const SERVING = Uint8Array.of(...[0, 0, 7, 0, 1, 0, 0, 0, 1], ...[0, 0, 0, 0, 2], ...[0x08, 1]);

/**
 * Starts HTTP/2 sessions only where they are needed, because Deno 2.8.3 never frees their native memory
 * (denoland/deno#36043). TCP checks of load balancers, garbage and the `health` command get none.
 */
export class SessionStarter {
  readonly #waiting = new Set<Socket>();

  constructor(private readonly options: SessionStarterOptions) {}

  accept(socket: Socket): void {
    let received = NO_BYTES;
    const destroy = () => void socket.destroy();
    const cancelTimeout = this.options.timers.after(GRPC_LIMITS.prefaceMs, destroy);
    const stopWaiting = () => {
      cancelTimeout();
      this.#waiting.delete(socket);
      socket.off("data", onData).off("close", stopWaiting);
    };
    const onData = (bytes: Uint8Array) => {
      received = concatBytes([received, bytes]);
      if (!startsWith(received, HTTP2_PREFACE.subarray(0, received.length))) return destroy();
      if (received.length < HTTP2_PREFACE.length) return;
      stopWaiting();
      this.#serve(socket, received);
    };
    this.#waiting.add(socket);
    socket.on("data", onData).on("close", stopWaiting).on("error", ignore);
  }

  /** Closes the connections that have no session yet. */
  close(): void {
    for (const socket of this.#waiting) socket.destroy();
  }

  #serve(socket: Socket, received: Uint8Array): void {
    const { isServing, startSession } = this.options;
    if (startsWith(received, HEALTH_PROBE) && isServing()) return void socket.end(SERVING);
    socket.pause().unshift(received);
    startSession(socket);
    detachAfterClose(findInternal(socket, "kBoundSession"));
  }
}

function startsWith(bytes: Uint8Array, prefix: Uint8Array): boolean {
  return equalBytes(bytes.subarray(0, prefix.length), prefix);
}

function ignore(): void {}
