import type { Buffer } from "node:buffer";

/** An event is not as its format says, or has a part that is not known. */
export class Undecodable extends Error {
  /** `remedy`: keeps it from happening again. */
  constructor(problem: string, readonly remedy = "") {
    super(problem);
  }
}

/** Reads the parts of an event. Numbers are little-endian unless a name says otherwise. */
export class Bytes {
  constructor(readonly buffer: Buffer, public at = 0, readonly end: number = buffer.length) {}

  get hasMore(): boolean {
    return this.at < this.end;
  }

  /** Returns where the next `count` bytes start. */
  skip(count: number): number {
    const { at } = this;
    if (!(count >= 0 && (this.at += count) <= this.end)) {
      throw new Undecodable("is cut off or damaged");
    }
    return at;
  }

  byte(): number {
    return this.buffer[this.skip(1)] as number;
  }

  /** Exact up to 2^53. */
  uint(count: number): number {
    const [{ buffer }, at] = [this, this.skip(count)];
    let value = 0;
    for (let i = count - 1; i >= 0; i--) value = 256 * value + (buffer[at + i] as number);
    return value;
  }

  bigEndian(count: number): number {
    const [{ buffer }, at] = [this, this.skip(count)];
    let value = 0;
    for (let i = 0; i < count; i++) value = 256 * value + (buffer[at + i] as number);
    return value;
  }

  uint64(): bigint {
    return this.buffer.readBigUInt64LE(this.skip(8));
  }

  /** A length-encoded integer. */
  packed(): number {
    const first = this.byte();
    return first < 0xfc ? first : this.uint(first === 0xfc ? 2 : first === 0xfd ? 3 : 8);
  }

  slice(count: number = this.end - this.at): Buffer {
    return this.buffer.subarray(this.skip(count), this.at);
  }

  text(count: number, encoding: "utf8" | "hex" | "latin1" = "utf8"): string {
    return this.buffer.toString(encoding, this.skip(count), this.at);
  }
}
