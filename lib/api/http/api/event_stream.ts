import type { ServerResponse } from "node:http";
import { API_LIMITS, type Cancel, type Timers } from "../../../base/mod.ts";
import { GZIP_HEADER, ServerEvent } from "./server_event.ts";

const CONNECTED = new ServerEvent(": connected\n\n");
const KEEPALIVE = new ServerEvent(": keepalive\n\n");

/**
 * Server-sent events for one client. While it does not read, only the newest event of each topic
 * waits for it, so a slow client misses events but costs no memory.
 */
export class EventStream {
  /** Whether the client accepts gzip. */
  readonly #isCompressed: boolean;
  readonly #waiting = new Map<string, ServerEvent>();
  readonly #closed = new AbortController();
  /** Whether earlier events fill the buffer of the connection. */
  #isClientBehind = false;
  #cancelTimer: Cancel = () => {};

  /** Sends the headers. */
  constructor(
    private readonly response: ServerResponse,
    headers: Readonly<Record<string, string>>,
    private readonly timers: Timers,
  ) {
    this.#isCompressed = /\bgzip\b/.test(String(response.req.headers["accept-encoding"] ?? ""));
    response.writeHead(200, {
      ...headers,
      ...(this.#isCompressed && { "content-encoding": "gzip" }),
      "content-type": "text/event-stream",
      "cache-control": "no-store",
      // Otherwise nginx collects events before it sends them.
      "x-accel-buffering": "no",
    });
    response.on("drain", () => {
      this.#isClientBehind = false;
      this.#flush();
    });
    response.on("close", () => {
      this.#cancelTimer();
      this.#closed.abort();
    });
    if (this.#isCompressed) response.write(GZIP_HEADER);
    this.#write(CONNECTED);
  }

  /** Aborted when the client is gone. */
  get closed(): AbortSignal {
    return this.#closed.signal;
  }

  /** The event replaces one of the same topic that still waits for the client. */
  send(topic: string, event: ServerEvent): void {
    if (this.#closed.signal.aborted) return;
    this.#waiting.set(topic, event);
    this.#flush();
  }

  /** `data` is JSON. Sends it, or drops it if the client is far behind. Returns whether it was sent. */
  offer(data: string): boolean {
    const isFull = this.response.writableLength > API_LIMITS.unreadBytes;
    if (this.#closed.signal.aborted || isFull) return false;
    this.#write(ServerEvent.withData(data));
    return true;
  }

  /** `failure` is JSON, and becomes the last event. */
  end(failure?: string): void {
    if (this.response.writableEnded) return;
    if (failure !== undefined) {
      this.#write(new ServerEvent(`event: failure\ndata: ${failure}\n\n`));
    }
    this.response.end();
  }

  #flush(): void {
    for (const [topic, event] of this.#waiting) {
      if (this.#isClientBehind) return;
      this.#waiting.delete(topic);
      this.#write(event);
    }
  }

  #write(event: ServerEvent): void {
    if (this.response.writableEnded) return;
    const bytes = this.#isCompressed ? event.compressed : event.plain;
    this.#isClientBehind = !this.response.write(bytes);
    this.#cancelTimer();
    this.#cancelTimer = this.timers.after(API_LIMITS.keepaliveMs, () => this.#checkClient());
  }

  #checkClient(unreadMs = 0): void {
    if (!this.#isClientBehind) return this.#write(KEEPALIVE);
    if (unreadMs >= API_LIMITS.unreadEventMs) return void this.response.destroy();
    const { keepaliveMs } = API_LIMITS;
    this.#cancelTimer = this.timers.after(keepaliveMs, () => {
      this.#checkClient(unreadMs + keepaliveMs);
    });
  }
}
