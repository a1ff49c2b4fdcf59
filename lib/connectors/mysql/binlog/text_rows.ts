/** Turns rows of the text protocol into lines. The library would make a string of each value. */
import type { Buffer } from "node:buffer";
import { ByteOutput, ESCAPE_LETTERS } from "../../../model/record/mod.ts";
import { ReceivedLines } from "../../../databases/changes/received_lines.ts";

const TAB = 0x09;
const NEWLINE = 0x0a;
const CAPITAL_N = 0x4e;
const BACKSLASH = 0x5c;
/** In place of a length. Each higher byte announces one of 2, 3 or 8 bytes. */
const NULL = 0xfb;
const LENGTH_BYTES = [0, 2, 3, 8] as const;

export class TextRows {
  readonly #output = new ByteOutput();

  /** Adds the row in a packet, and returns the size of its line. */
  add(packet: Buffer, start: number, end: number): number {
    const output = this.#output;
    output.reserve(3 * (end - start));
    const { bytes, size } = output;
    let to = size;
    for (let at = start; at < end; bytes[to++] = TAB) {
      const first = packet[at++] as number;
      if (first === NULL) {
        bytes[to++] = BACKSLASH;
        bytes[to++] = CAPITAL_N;
        continue;
      }
      const lengthBytes = first < NULL ? 0 : LENGTH_BYTES[first - NULL] ?? 0;
      const length = lengthBytes === 0 ? first : packet.readUIntLE(at, Math.min(lengthBytes, 6));
      at += lengthBytes;
      for (const valueEnd = Math.min(end, at + length); at < valueEnd; at++) {
        const byte = packet[at] as number;
        const letter = ESCAPE_LETTERS[byte] as number;
        if (letter !== 0) bytes[to++] = BACKSLASH;
        bytes[to++] = letter || byte;
      }
    }
    bytes[to - 1] = NEWLINE;
    output.size = to;
    return to - size;
  }

  /** Removes the first lines, which have these sizes. */
  take(sizes: readonly number[]): ReceivedLines {
    let end = 0;
    const ends = sizes.map((size) => end += size);
    const all = this.#output.copy();
    this.#output.clear().addBytes(all.subarray(end));
    return new ReceivedLines(all.subarray(0, end), ends);
  }
}
