import { Buffer } from "node:buffer";
import { Duplex } from "node:stream";
import type { Transcript } from "./key_proof.ts";

/** More than any handshake has. */
const MAX_RECORDED_BYTES = 256 * 1_024;

/** Passes on the bytes of a connection, and keeps the first ones. */
export class RecordingStream extends Duplex {
  readonly #inner: Duplex;
  readonly #sent: Buffer[] = [];
  readonly #received: Buffer[] = [];
  #bytesLeft = MAX_RECORDED_BYTES;

  constructor(inner: Duplex) {
    super();
    this.#inner = inner;
    inner.on("data", (bytes: Buffer) => {
      this.#record(this.#received, bytes);
      if (!this.push(bytes)) inner.pause();
    });
    inner.on("end", () => this.push(null));
    inner.on("error", (error) => this.destroy(error));
  }

  stopRecording(): Transcript {
    this.#bytesLeft = 0;
    return {
      sent: Buffer.concat(this.#sent.splice(0)),
      received: Buffer.concat(this.#received.splice(0)),
    };
  }

  #record(parts: Buffer[], bytes: Buffer): void {
    if (this.#bytesLeft <= 0) return;
    this.#bytesLeft -= bytes.length;
    parts.push(Buffer.from(bytes));
  }

  override _read(): void {
    this.#inner.resume();
  }

  override _write(bytes: Buffer, _encoding: string, onDone: (error?: Error | null) => void): void {
    this.#record(this.#sent, bytes);
    this.#inner.write(bytes, onDone);
  }

  override _final(onDone: () => void): void {
    this.#inner.end();
    onDone();
  }

  override _destroy(error: Error | null, onDone: (error: Error | null) => void): void {
    this.#inner.destroy();
    onDone(error);
  }
}
