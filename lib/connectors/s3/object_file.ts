import { Buffer } from "node:buffer";
import type { ReadableFile } from "../../formats/input.ts";
import type { Bucket, Listed } from "./bucket.ts";

const MIB = 1024 ** 2;
/** Size of the first request, and of those of a sequential reader. */
const [FIRST_BYTES, NEXT_BYTES] = [MIB, 8 * MIB];

type Window = { readonly at: number; readonly bytes: Buffer };

/** One version of an object, read by ranges. The first request starts at once. */
export class ObjectFile implements ReadableFile {
  /** The highest position that was read. */
  readUpTo = 0;
  readonly #head: Promise<Buffer>;
  #window: Window = { at: 0, bytes: Buffer.alloc(0) };
  #lastEnd = 0;

  constructor(
    readonly object: Listed,
    private readonly bucket: Bucket,
    readonly signal: AbortSignal,
  ) {
    const count = Math.min(object.size, FIRST_BYTES);
    this.#head = count > 0
      ? bucket.read(object, 0, count, signal)
      : Promise.resolve(Buffer.alloc(0));
    this.#head.catch(() => {});
  }

  readSize(): Promise<number> {
    return Promise.resolve(this.object.size);
  }

  async read(at: number, count: number): Promise<Buffer> {
    const { object, bucket, signal } = this;
    const end = Math.min(object.size, at + count);
    const has = (window: Window) => window.at <= at && end <= window.at + window.bytes.length;
    // A reader of text repeats the end of its last read.
    const isSequential = at < this.#lastEnd && end > this.#lastEnd;
    this.#lastEnd = end;
    if (end <= at) return Buffer.alloc(0);
    if (isSequential || end < object.size - MIB) this.readUpTo = Math.max(this.readUpTo, end);
    let window = [{ at: 0, bytes: await this.#head }, this.#window].find(has);
    if (window === undefined && !isSequential) {
      return await bucket.read(object, at, end - at, signal);
    }
    const length = Math.min(object.size - at, Math.max(end - at, NEXT_BYTES));
    window ??= this.#window = { at, bytes: await bucket.read(object, at, length, signal) };
    // Records keep their bytes, and must not keep the whole window.
    return Buffer.from(window.bytes.subarray(at - window.at, end - window.at));
  }
}
