import type { Buffer } from "node:buffer";
import type { ServerDuplexStream, ServerWritableStream } from "@grpc/grpc-js";
import { status as Code } from "@grpc/grpc-js";
import { batchMessages } from "./encoding/message_batch.ts";
import type { Identity } from "../../../base/auth/mod.ts";
import { GRPC_LIMITS, type Timers } from "../../../base/mod.ts";
import { Call } from "./call.ts";
import type { CallAccess } from "./call_access.ts";
import { unauthenticated } from "./call_guard.ts";
import type { HandlerContext } from "./handler_context.ts";
import { disconnectClient, http2StreamOf } from "./raw_call.ts";
import { isClientBehind } from "./send_chunked.ts";

/** A grpc-js stream that takes encoded messages. */
export type RawStream = ServerWritableStream<Buffer, Buffer> | ServerDuplexStream<Buffer, Buffer>;

interface Endable {
  end(error: Error): void;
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

  endAll(error: Error): void {
    for (const stream of [...this.#open]) stream.end(error);
  }
}

/** The server's half of a streaming call. Messages sent after its end are dropped. */
export class ResponseStream extends Call implements Endable {
  readonly #raw: RawStream;
  readonly #streams: OpenStreams;
  #unsent: Buffer[] = [];
  readonly #endListeners: (() => void)[] = [];
  protected override readonly isStreaming = true;

  constructor(context: HandlerContext, method: string, raw: RawStream, streams: OpenStreams) {
    super(context, method, raw);
    this.#raw = raw;
    this.#streams = streams;
    streams.add(this);
    raw.on("cancelled", () => {
      this.#unsent = [];
      if (this.cancel()) this.#onEnded();
    });
  }

  /** Calls `listener` once when the call ends, for whatever reason; at once if it has ended. */
  onEnd(listener: () => void): void {
    if (this.hasEnded) listener();
    else this.#endListeners.push(listener);
  }

  /** Whether sent messages are known to wait for the client. */
  get isClientBehind(): boolean {
    const stream = http2StreamOf(this.#raw);
    return stream !== undefined && isClientBehind(stream);
  }

  /**
   * Messages sent in one event-loop turn go out in one write: separate writes would each cost
   * grpc-js and HTTP/2 time, and a watch over a large state sends hundreds of thousands.
   */
  send(message: Buffer): void {
    if (this.hasEnded) return;
    if (this.#unsent.push(message) === 1) queueMicrotask(() => this.#flush());
  }

  #flush(): void {
    if (this.#unsent.length === 0) return;
    this.#raw.write(batchMessages(this.#unsent));
    this.#unsent = [];
  }

  /** Sends pending messages, then ends the call with the status of `error`, or with OK. */
  end(error?: unknown): void {
    if (error === undefined) {
      if (!this.finish(Code.OK)) return;
      this.#flush();
      this.#raw.end();
    } else {
      const status = this.fail(error);
      if (status === undefined) return;
      this.#flush();
      this.#raw.emit("error", status);
    }
    this.#onEnded();
  }

  /**
   * Ends the call with the status of `error`. A client that does not read the rest is disconnected after a
   * while. Calls `onClosed` once nothing is held any more.
   */
  endOrDisconnect(error: Error, timers: Timers, onClosed: () => void): void {
    const stream = this.hasEnded ? undefined : http2StreamOf(this.#raw);
    if (stream?.once === undefined) return onClosed();
    const cancel = timers.after(GRPC_LIMITS.unreadMs, () => disconnectClient(stream));
    stream.once("close", () => {
      cancel();
      onClosed();
    });
    this.end(error);
  }

  #onEnded(): void {
    this.#streams.delete(this);
    for (const listener of this.#endListeners) listener();
  }
}
