import type { Cancel, Millis, Timing, TransportLimits } from "../../../base/mod.ts";
import type { Frame } from "../frames/frame.ts";
import type { FrameCodec } from "../frames/frame_codec.ts";
import { type FrameError, FrameReader } from "../frames/frame_reader.ts";
import { FormatError } from "../frames/wire_values.ts";
import type { SendQueue } from "./send_queue.ts";
import type { Socket } from "./sockets.ts";

/**
 * Why a connection ended.
 * - `ended`: closed by the other side.
 * - `failed`: network error.
 * - `silent`: no hello, or no response to it, in time.
 * - `idle`, `stalled`: nothing received, or nothing could be written, for too long.
 * - `oversized`, `checksum`, `garbage`: invalid data received.
 * - `refused`: one side refused the other in the handshake.
 * - `crowded`: too many connections without a hello.
 * - `replaced`: the peer has opened a newer connection.
 * - `removed`: the peer is no longer a member.
 * - `closed`: this side is stopping.
 */
export type CloseReason =
  | "ended"
  | "failed"
  | "silent"
  | "idle"
  | "stalled"
  | FrameError
  | "garbage"
  | "refused"
  | "crowded"
  | "replaced"
  | "removed"
  | "closed";

export type ConnectionOptions = Timing & {
  readonly codec: FrameCodec;
  readonly limits: TransportLimits;
};

export interface ConnectionHandler {
  onFrame(frame: Frame): void;
  /** Called once, as the last call. `detail` is for the log. */
  onClosed(reason: CloseReason, detail?: string): void;
}

/**
 * Sends and receives frames over one socket. Writes the queued frames in batches, one at a time.
 * Closes the connection if the other side violates the protocol or stops responding.
 */
export class Connection {
  /**
   * The IP address of the other side. Read at the start, because a closed socket no longer has it.
   */
  readonly remoteAddress: string;
  readonly #reader: FrameReader;
  #isClosed = false;
  #isFlushScheduled = false;
  /** Undefined while no write is running. */
  #writeStartedAt: Millis | undefined;
  #lastReceivedAt: Millis;
  #lastCheckedAt: Millis;
  #cancelCheck: Cancel = () => {};

  /** `socket` must be open. The other side can send only small frames until `completeHandshake`. */
  constructor(
    private readonly socket: Socket,
    private queue: SendQueue,
    private handler: ConnectionHandler,
    private readonly options: ConnectionOptions,
  ) {
    this.remoteAddress = socket.remoteAddress ?? "unknown";
    this.#reader = new FrameReader(options.limits.helloBytes, (body) => this.#onBody(body));
    this.#lastReceivedAt = this.#lastCheckedAt = options.clock.monotonic();
    socket.on("data", (chunk: Uint8Array) => this.#onData(chunk));
    socket.on("end", () => this.close("ended"));
    socket.on("error", (error) => this.close("failed", error.message));
    socket.on("close", () => this.close("ended"));
  }

  /**
   * Allows large frames and starts the liveness check, now that both sides have identified
   * themselves.
   */
  completeHandshake(handler: ConnectionHandler, queue: SendQueue): void {
    this.handler = handler;
    this.queue = queue;
    this.#reader.setMaxBytes(this.options.limits.frameBytes);
    this.#lastReceivedAt = this.#lastCheckedAt = this.options.clock.monotonic();
    this.#scheduleCheck();
    this.flush();
  }

  /** Writes queued frames at the end of the current event-loop turn, so that they share a batch. */
  flush(): void {
    if (this.#isFlushScheduled || this.#isClosed) return;
    this.#isFlushScheduled = true;
    queueMicrotask(() => {
      this.#isFlushScheduled = false;
      this.#write();
    });
  }

  /** Closes the connection. If `last` is given, tries to send it first. */
  close(reason: CloseReason, detail?: string, last?: Uint8Array): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#cancelCheck();
    if (last === undefined) this.socket.destroy();
    else this.#sendLast(last);
    this.handler.onClosed(reason, detail);
  }

  /** Closes the connection after sending the next batch of queued frames. */
  closeGracefully(reason: CloseReason): void {
    // During a write it is unknown whether another batch fits.
    const last = this.#writeStartedAt === undefined ? this.queue.takeBatch() : undefined;
    this.close(reason, undefined, last ?? new Uint8Array(0));
  }

  #sendLast(last: Uint8Array): void {
    const socket = this.socket;
    const cancel = this.options.timers.after(
      this.options.limits.lingerMs,
      () => socket.destroy(),
    );
    socket.once("close", cancel);
    // The other side closes the connection after reading this; until then its data is discarded.
    if (last.length > 0) socket.end(last);
    else socket.end();
  }

  #write(): void {
    if (this.#isClosed || this.#writeStartedAt !== undefined) return;
    const batch = this.queue.takeBatch();
    if (batch === undefined) return;
    this.#writeStartedAt = this.options.clock.monotonic();
    this.socket.write(batch, (error) => {
      this.#writeStartedAt = undefined;
      if (!error) this.#write();
    });
  }

  #onData(chunk: Uint8Array): void {
    if (this.#isClosed) return;
    this.#lastReceivedAt = this.options.clock.monotonic();
    const error = this.#reader.push(chunk);
    if (error !== undefined) this.close(error);
  }

  /** Returns false if no more frames must be read. */
  #onBody(body: Uint8Array): boolean {
    let frame: Frame;
    try {
      frame = this.options.codec.decode(body);
    } catch (error) {
      if (!(error instanceof FormatError)) throw error;
      this.close("garbage", error.message);
      return false;
    }
    this.handler.onFrame(frame);
    return !this.#isClosed;
  }

  #scheduleCheck(): void {
    const { timers, limits } = this.options;
    this.#cancelCheck = timers.after(limits.pingMs, () => this.#checkLiveness());
  }

  #checkLiveness(): void {
    const { clock, limits } = this.options;
    const now = clock.monotonic();
    // After a pause of this process, data that arrived meanwhile has not been read yet.
    const wasPaused = now - this.#lastCheckedAt > 2 * limits.pingMs;
    this.#lastCheckedAt = now;
    if (!wasPaused) {
      if (now - this.#lastReceivedAt > limits.idleMs) return this.close("idle");
      if (now - (this.#writeStartedAt ?? now) > limits.idleMs) return this.close("stalled");
    }
    this.queue.pushControl({ type: "ping" });
    this.flush();
    this.#scheduleCheck();
  }
}
