import type { Cancel, NodeId, Rng, Timers, Timing, TransportLimits } from "../../../base/mod.ts";
import type { LocalNode } from "../admission.ts";
import type { Refusal } from "../frames/frame.ts";
import type { FrameCodec } from "../frames/frame_codec.ts";
import type { TransportMetrics } from "./observer.ts";
import type { Socket, Sockets } from "./sockets.ts";
import type { BasicLogger } from "../../../base/telemetry/mod.ts";

/** Dependencies shared by all connections of a port. */
export type PortContext = Timing & {
  readonly localNode: LocalNode;
  readonly codec: FrameCodec;
  readonly sockets: Sockets;
  readonly rng: Rng;
  readonly limits: TransportLimits;
  readonly log: BasicLogger;
  readonly metrics: TransportMetrics;
  /** Member `by` refused a connection from this node. */
  readonly onRefused: (by: NodeId, refusal: Refusal) => void;
  /** A handler threw an error that is not a ConveyorError. */
  readonly onFailure: (error: unknown) => void;
};

/** Tracks open sockets, so that a stop can wait for them. */
export class SocketTracker {
  readonly #open = new Set<Socket>();
  #waiting: (() => void)[] = [];

  add(socket: Socket): void {
    this.#open.add(socket);
    socket.once("close", () => {
      this.#open.delete(socket);
      if (this.#open.size === 0) this.#waiting.splice(0).forEach((resolve) => resolve());
    });
  }

  /** Resolves when all sockets are closed. */
  waitUntilClosed(): Promise<void> {
    if (this.#open.size === 0) return Promise.resolve();
    return new Promise((resolve) => this.#waiting.push(resolve));
  }
}

/** A timer that can be set again. */
export class ResettableTimer {
  #cancel: Cancel = () => {};

  constructor(private readonly timers: Timers) {}

  /** Replaces the previous timer. */
  set(delay: number, work: () => void): void {
    this.#cancel();
    this.#cancel = this.timers.after(delay, work);
  }

  clear(): void {
    this.#cancel();
    this.#cancel = () => {};
  }
}
