import { Buffer } from "node:buffer";
import type { Socket } from "node:net";
import { setImmediate } from "node:timers";
import { type Cancel, type Timers, TLS_LIMITS } from "../mod.ts";
import type { Handshake, HandshakeThrottle } from "./handshake_throttle.ts";

export type HandshakeOptions = {
  readonly throttle: HandshakeThrottle;
  readonly timers: Timers;
  /** A handshake failed; `address` is that of the client. Anyone can cause this. */
  readonly onFailure: (reason: string, address: string) => void;
};

/** Header of a TLS record (RFC 8446, 5.1): type, version, length. */
const HEADER_BYTES = 5;
const LENGTH_OFFSET = 3;
const HANDSHAKE_TYPE = 22;

/**
 * A connection until it is secure. TLS starts only when the first record of the client is complete, so
 * silent clients, slow ones and garbage cost no TLS session.
 */
export class PendingHandshake implements Handshake {
  readonly address: string;
  /** Size of the first record, which differs between TLS libraries and their settings. */
  fingerprint = 0;
  #received = Buffer.alloc(0);
  #state: "reading" | "read" | "ended" = "reading";
  readonly #cancelTimeout: Cancel;

  constructor(
    private readonly socket: Socket,
    private readonly startTls: () => void,
    private readonly options: HandshakeOptions,
  ) {
    this.address = socket.remoteAddress ?? "unknown";
    const { handshakeMs } = TLS_LIMITS;
    this.#cancelTimeout = options.timers.after(handshakeMs, () => {
      this.fail(`no handshake within ${handshakeMs} ms`);
    });
    socket.on("data", this.#onData).on("end", this.#onEnd);
    socket.on("error", ({ message }) => this.fail(message));
    socket.on("close", this.#onEnd);
  }

  start(): void {
    if (this.#received[0] !== HANDSHAKE_TYPE) return this.fail("the client does not use TLS");
    if (this.socket.destroyed) return;
    this.socket.off("data", this.#onData).off("end", this.#onEnd).pause().unshift(this.#received);
    this.startTls();
  }

  succeed(): void {
    this.#state = "ended";
    this.#cancelTimeout();
    this.options.throttle.onSuccess(this);
  }

  fail(reason: string): void {
    if (this.#state === "ended") return;
    this.#state = "ended";
    this.#cancelTimeout();
    this.socket.destroy();
    this.options.throttle.onFailure(this);
    this.options.onFailure(reason, this.address);
  }

  readonly #onEnd = () => this.fail("the client has closed the connection");

  readonly #onData = (bytes: Buffer) => {
    const received = this.#received = Buffer.concat([this.#received, bytes]);
    const { helloBytes } = TLS_LIMITS;
    if (received.length > helloBytes) return this.fail(`no handshake within ${helloBytes} bytes`);
    if (this.#state !== "reading") return;
    if (received[0] === HANDSHAKE_TYPE) {
      if (received.length < HEADER_BYTES) return;
      const length = received.readUInt16BE(LENGTH_OFFSET);
      if (received.length < HEADER_BYTES + length) return;
      this.fingerprint = length;
    }
    this.#state = "read";
    // Garbage waits for its turn too: a client that is rejected at once comes back at once.
    // Not within this event, or later bytes of the same read would reach TLS first.
    setImmediate(() => this.#state === "read" && this.options.throttle.add(this));
  };
}
