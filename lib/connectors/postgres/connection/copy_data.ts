/** Takes the messages `CopyData` from the bytes of a connection. The library would make several objects for each. */
import { Buffer } from "node:buffer";

/** Gets the body of a message, which is valid during the call. */
export type OnCopyData = (body: Uint8Array) => void;

const COPY_DATA = 0x64;
/** The type of a message, and its length without the type. */
const HEAD_BYTES = 5;

export class CopyDataFilter {
  onCopyData: OnCopyData = () => {};
  /** The beginning of a head, or of a message `CopyData`. */
  #parts: Uint8Array[] = [];
  /** The bytes that complete those parts. Without parts, the rest of a message that is being passed on. */
  #lacking = 0;

  /** `passOn` gets the bytes of all other messages, in their order. */
  constructor(private readonly passOn: (bytes: Buffer) => void) {}

  add(chunk: Buffer): void {
    let at = 0;
    while (this.#lacking > 0 && at < chunk.length) {
      const part = chunk.subarray(at, at + this.#lacking);
      at += part.length;
      this.#lacking -= part.length;
      if (this.#parts.length === 0) this.passOn(part);
      else if (this.#lacking > 0) this.#parts.push(Buffer.from(part));
      else this.#cut(Buffer.concat([...this.#parts.splice(0), part]), 0);
    }
    if (at < chunk.length) this.#cut(chunk, at);
  }

  /** A message starts at `start`. */
  #cut(chunk: Buffer, start: number): void {
    const { buffer, byteOffset, length } = chunk;
    const view = new DataView(buffer, byteOffset, length);
    // The other messages from here on are not passed on yet.
    let others = start;
    let at = start;
    while (at < length) {
      const hasHead = at + HEAD_BYTES <= length;
      const end = at + (hasHead ? 1 + Math.max(4, view.getUint32(at + 1)) : HEAD_BYTES);
      if (hasHead && view.getUint8(at) !== COPY_DATA) {
        at = end;
        continue;
      }
      if (others < at) this.passOn(chunk.subarray(others, at));
      if (end > length) this.#parts.push(Buffer.from(chunk.subarray(at)));
      else {this.onCopyData(
          new Uint8Array(buffer, byteOffset + at + HEAD_BYTES, end - at - HEAD_BYTES),
        );}
      others = at = end;
    }
    this.#lacking = at - length;
    if (others < length) this.passOn(chunk.subarray(others));
  }
}
