import type { Buffer } from "node:buffer";
import { constants } from "node:http2";
import { type ServerDuplexStream, type ServerWritableStream, status as Code } from "@grpc/grpc-js";
import type { Identity } from "../../../base/auth/mod.ts";
import type { Millis, Timers } from "../../../base/mod.ts";
import { Call } from "./call.ts";
import type { CallAccess } from "./call_access.ts";
import { unauthenticated } from "./call_guard.ts";
import type { HandlerContext } from "./handler_context.ts";
import { http2StreamOf, onConnectionRoom } from "./raw_call.ts";
import { SendQueue } from "./send_queue.ts";

/** A grpc-js stream that takes encoded messages. */
export type RawStream = ServerWritableStream<Buffer, Buffer> | ServerDuplexStream<Buffer, Buffer>;

interface Endable {
  end(error: Error): void;
  resetAfter(delayMs: Millis): void;
  readonly access: Pick<CallAccess, "identity">;
}

/** Open streams, so that stopping the server can end them. */
export class OpenStreams {
  readonly #open = new Set<Endable>();

  get size(): number {
    return this.#open.size;
  }

  add(stream: Endable): void {
    this.#open.add(stream);
  }

  delete(stream: Endable): void {
    this.#open.delete(stream);
  }

  /** Ends the streams of clients whose identity is no longer valid. */
  endInvalid(isValid: (identity: Identity) => boolean): void {
    for (const stream of [...this.#open]) {
      if (isValid(stream.access.identity)) continue;
      stream.end(unauthenticated("the token has been revoked or has expired"));
    }
  }

  resetAllAfter(delayMs: Millis): void {
    for (const stream of this.#open) stream.resetAfter(delayMs);
  }

  endAll(error: Error): void {
    for (const stream of [...this.#open]) stream.end(error);
  }
}

/** The server's half of a streaming call. Messages sent after its end are dropped. */
export class ResponseStream extends Call implements Endable {
  readonly #raw: RawStream;
  readonly #streams: OpenStreams;
  readonly #timers: Timers;
  readonly #queue: SendQueue;
  readonly #endListeners: (() => void)[] = [];
  protected override readonly isStreaming = true;

  constructor(context: HandlerContext, method: string, raw: RawStream, streams: OpenStreams) {
    super(context, method, raw);
    this.#raw = raw;
    this.#streams = streams;
    this.#timers = context.timers;
    const stream = http2StreamOf(raw);
    this.#queue = new SendQueue(
      (bytes, onSent) => raw.write(bytes, () => onConnectionRoom(stream, onSent)),
      context.clock,
    );
    streams.add(this);
    raw.on("cancelled", () => {
      if (this.cancel()) this.#onEnded();
      this.#queue.discard();
    });
  }

  /** Calls `listener` once when the call ends, for whatever reason; at once if it has ended. */
  onEnd(listener: () => void): void {
    if (this.hasEnded) listener();
    else this.#endListeners.push(listener);
  }

  /** Calls `listener` when the client has the status or is gone. */
  onClose(listener: () => void): void {
    const stream = http2StreamOf(this.#raw);
    if (stream === undefined) this.onEnd(listener);
    else if (stream.destroyed) listener();
    else stream.once("close", listener);
  }

  /** The messages that wait for the client. */
  get unsent(): Pick<SendQueue, "isFull" | "onRoom" | "unsentBytes" | "waitedMs"> {
    return this.#queue;
  }

  send(message: Buffer): void {
    if (!this.hasEnded) this.#queue.push(message);
  }

  /** Sends pending messages, then ends the call with the status of `error`, or with OK. */
  end(error?: unknown): void {
    if (error === undefined) {
      if (!this.finish(Code.OK)) return;
      this.#queue.flush(() => this.#raw.end());
    } else {
      const status = this.fail(error);
      if (status === undefined) return;
      this.#queue.flush(() => this.#raw.emit("error", status));
    }
    this.#onEnded();
  }

  /**
   * Drops what the client has not read by then. gRPC clients report this reset as RESOURCE_EXHAUSTED, and the
   * other calls of the connection continue.
   */
  resetAfter(delayMs: Millis): void {
    const reset = () => http2StreamOf(this.#raw)?.close(constants.NGHTTP2_ENHANCE_YOUR_CALM);
    this.onClose(this.#timers.after(delayMs, reset));
  }

  #onEnded(): void {
    this.#streams.delete(this);
    for (const listener of this.#endListeners) listener();
  }
}
