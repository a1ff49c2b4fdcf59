import { Buffer } from "node:buffer";
import { STEP_LIMITS } from "../../base/mod.ts";
import type { Options } from "./options.ts";

/** `bytes` are valid only until the next frame. With `error`, they are the start of the message. */
export type Frame = { readonly bytes: Buffer; readonly error?: string };

const NULL = 0x00;
const NEWLINE = 0x0a;
const RETURN = 0x0d;
const LESS_THAN = 0x3c;
const EMPTY = Buffer.alloc(0);
/**
 * In RFC 6587, a message can follow its length. The priority tells that from a line that starts with a number.
 * rsyslog forwards a bad priority as `invld`.
 */
const LENGTH = /^([1-9]\d{0,8}) <(?:\d{1,5}|invld)>/;
const START_OF_LENGTH = /^[1-9]\d{0,8}(?: (?:<[\dinvld]{0,5})?)?$/;
const LENGTH_BYTES = 17;

/** Cuts a stream into messages. It holds at most one message and one chunk. */
export class Framer {
  #buffer: Buffer = EMPTY;
  #start = 0;
  #end = 0;
  /** So many bytes from `#start` on have no end of a message. */
  #searchedBytes = 0;
  /** The rest of a message that is too long: a count of bytes, or all up to its end. */
  #skip: number | "line" = 0;

  constructor(private readonly maxBytes: number, private readonly format: Options["format"]) {}

  *add(chunk: Uint8Array): Generator<Frame> {
    this.#append(chunk);
    for (let frame; this.#skipRest() && (frame = this.#next());) yield frame;
  }

  /** Returns the last message if it has no end. `isOrderly` says that the sender has closed the stream. */
  *end(isOrderly: boolean): Generator<Frame> {
    const bytes = this.#buffer.subarray(this.#start, this.#end);
    if (bytes.length === 0) return;
    if (isOrderly && !LENGTH.test(this.#headOf(bytes))) yield* this.add(Uint8Array.of(NEWLINE));
    else yield { bytes, error: "the connection has ended within this message" };
  }

  #append(chunk: Uint8Array): void {
    const keptBytes = this.#end - this.#start;
    if (this.#end + chunk.length > this.#buffer.length) {
      const old = this.#buffer;
      const needed = keptBytes + chunk.length;
      if (needed > old.length) {
        this.#buffer = Buffer.alloc(Math.max(needed, Math.min(2 * needed, this.maxBytes)));
      }
      old.copy(this.#buffer, 0, this.#start, this.#end);
      this.#start = 0;
      this.#end = keptBytes;
    }
    this.#buffer.set(chunk, this.#end);
    this.#end += chunk.length;
  }

  /** Returns whether a new message follows. */
  #skipRest(): boolean {
    if (this.#skip === "line") {
      const at = this.#findEnd(this.#buffer.subarray(this.#start, this.#end), 0);
      this.#start = at < 0 ? this.#end : this.#start + at + 1;
      if (at >= 0) this.#skip = 0;
    } else {
      const count = Math.min(this.#skip, this.#end - this.#start);
      this.#start += count;
      this.#skip -= count;
    }
    return this.#start < this.#end;
  }

  #next(): Frame | undefined {
    const rest = this.#buffer.subarray(this.#start, this.#end);
    const head = this.#headOf(rest);
    if (START_OF_LENGTH.test(head)) return undefined;
    const digits = LENGTH.exec(head)?.[1];
    if (digits !== undefined) {
      const length = Number(digits);
      const bytes = rest.subarray(digits.length + 1, digits.length + 1 + length);
      if (bytes.length < Math.min(length, this.maxBytes + "\r\n".length + 1)) return undefined;
      this.#skip = digits.length + 1 + length;
      return toFrame(bytes, this.maxBytes);
    }
    const at = this.#findEnd(rest, this.#searchedBytes);
    const isOpen = at < 0 && rest.length <= this.maxBytes + "\r".length;
    this.#searchedBytes = isOpen ? rest.length : 0;
    if (isOpen) return undefined;
    this.#skip = at < 0 ? "line" : at + 1;
    if (at < 0) return toFrame(rest, this.maxBytes);
    return toFrame(rest.subarray(0, rest[at] === NULL ? at : at + 1), this.maxBytes);
  }

  /** Python and glibc end a syslog message with a null character, and GELF ends its JSON with one. */
  #findEnd(bytes: Buffer, from: number): number {
    const newlineAt = bytes.indexOf(NEWLINE, from);
    if (this.format === "text" || this.format === "raw") return newlineAt;
    const nullAt = (newlineAt < 0 ? bytes : bytes.subarray(0, newlineAt)).indexOf(NULL, from);
    return nullAt < 0 ? newlineAt : nullAt;
  }

  #headOf(bytes: Buffer): string {
    return this.format === "syslog" ? bytes.toString("latin1", 0, LENGTH_BYTES) : "";
  }
}

/** Some senders put the length before a syslog message in a datagram too. */
export function withoutLength(datagram: Buffer): Buffer {
  if (datagram[0] === LESS_THAN) return datagram;
  const digits = LENGTH.exec(datagram.toString("latin1", 0, LENGTH_BYTES))?.[1] ?? "";
  const message = datagram.subarray(digits.length + 1);
  return digits === String(message.length) ? message : datagram;
}

/** Removes the line break at the end of a message, and checks its length. */
export function toFrame(bytes: Buffer, maxBytes: number): Frame {
  const breakBytes = bytes.at(-1) !== NEWLINE ? 0 : bytes.at(-2) === RETURN ? 2 : 1;
  const length = bytes.length - breakBytes;
  if (length <= maxBytes) return { bytes: bytes.subarray(0, length) };
  return {
    bytes: bytes.subarray(0, Math.min(maxBytes, STEP_LIMITS.excerptBytes)),
    error: `the message is longer than ${maxBytes} bytes; raise maxLineBytes`,
  };
}
