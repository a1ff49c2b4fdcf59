/** Admits large messages while they arrive: grpc-js receives a whole one before a handler can refuse it. */
import type { EventEmitter } from "node:events";
import { type ServerInterceptingCall, type ServerInterceptor, status as Code } from "@grpc/grpc-js";
import { type Admission, KIB, messageOf } from "../../../../base/mod.ts";
import { LOAD_ADDING_METHODS } from "./admission_control.ts";

/** A compression flag and a length precede each message. */
const PREFIX_BYTES = 5;
/** Smaller messages are left to their handlers. */
const UNCHECKED_BYTES = 64 * KIB;
/** Memory for a byte of a message: its frame, the joined message, and the copies until it is stored. */
const MEMORY_FACTOR = 4;

/** Follows the messages of one stream, and holds a reservation for the unfinished one. */
export class ArrivingMessage {
  #prefixCount = 0;
  #length = 0;
  #receivedBytes = 0;
  #reservedBytes = 0;

  constructor(private readonly admission: Admission) {}

  /** Throws ConveyorError `resource_exhausted`. */
  add(chunk: Uint8Array): void {
    for (let at = 0; at < chunk.length;) {
      if (this.#prefixCount < PREFIX_BYTES) {
        const byte = chunk[at++]!;
        if (this.#prefixCount++ > 0) this.#length = this.#length * 256 + byte;
      } else {
        const count = Math.min(chunk.length - at, this.#length - this.#receivedBytes);
        at += count;
        this.#receivedBytes += count;
      }
      if (this.#prefixCount === PREFIX_BYTES && this.#receivedBytes === this.#length) this.end();
    }
    if (this.#length <= UNCHECKED_BYTES) return;
    const bytes = this.#receivedBytes * MEMORY_FACTOR - this.#reservedBytes;
    this.admission.reserve(bytes, (this.#length - this.#receivedBytes) * MEMORY_FACTOR);
    this.#reservedBytes += bytes;
  }

  end(): void {
    this.admission.release(this.#reservedBytes);
    this.#prefixCount =
      this.#length =
      this.#receivedBytes =
      this.#reservedBytes =
        0;
  }
}

/** The interceptor returns the call itself, since a wrapper would cost every call. */
export function admitArrivingMessages(admission: Admission): ServerInterceptor {
  return ({ path }, call) => {
    if (!LOAD_ADDING_METHODS.has(path)) return call as ServerInterceptingCall;
    const { stream } = call as unknown as { readonly stream: EventEmitter };
    const message = new ArrivingMessage(admission);
    let hasEnded = false;
    const end = (): void => {
      hasEnded = true;
      message.end();
    };
    stream.on("close", end).on("data", (chunk: Uint8Array) => {
      if (hasEnded) return admission.discard(chunk.length);
      try {
        message.add(chunk);
      } catch (error) {
        end();
        const details = `${messageOf(error)}; retry later, or send smaller messages`;
        call.sendStatus({ code: Code.RESOURCE_EXHAUSTED, details });
      }
    });
    return call as ServerInterceptingCall;
  };
}
