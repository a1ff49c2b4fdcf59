import { Buffer } from "node:buffer";
import { type Millis, STEP_LIMITS, type Timers } from "../../base/mod.ts";
import type { InputStream } from "../../steps/input_stream.ts";
import { compressionOfBytes } from "../compression.ts";
import { FileError } from "../file_text.ts";
import type { ReadableFile } from "../input.ts";

export function isStandardInput(path: unknown): boolean {
  return path === "-" || path === "/dev/stdin" || path === "/dev/fd/0";
}

/** How long a read waits for all the bytes that it asks for. */
const GATHER_MS: Millis = 50;
const CHUNK_BYTES = 256 * 1_024;

type Stream = { read(bytes: Uint8Array): Promise<number | null> };

/** A stream that is read like a file which grows. */
export class StandardInput implements InputStream, ReadableFile {
  isForwardOnly = false;
  #state: "open" | "ended" | "closed" = "open";
  #chunks: Buffer[] = [];
  /** Positions of the first byte that is kept, and behind the last one. */
  #start = 0;
  #end = 0;
  #isCompressed = false;
  #keepsAll = false;
  #reading: Promise<void> | undefined;
  #wake = () => {};

  constructor(private readonly stream: Stream, private readonly timers: Timers) {}

  get state(): "open" | "ended" | "closed" {
    return this.#state;
  }

  get size(): number {
    return this.#end;
  }

  close(): void {
    if (this.#state === "open") this.#state = "closed";
    this.#wake();
  }

  async waitForMore(size: number): Promise<void> {
    while (this.#end <= size && this.#state === "open") await this.#readChunk();
  }

  async readSize(): Promise<number> {
    const { wholeInputBytes: limit } = STEP_LIMITS;
    this.#keepsAll = true;
    await this.waitForMore(limit);
    if (this.#end <= limit) return this.#end;
    throw new FileError(`is larger than ${limit} bytes, the limit for its format; read a file`);
  }

  async read(at: number, count: number): Promise<Buffer> {
    let isLate = false;
    const cancel = this.timers.after(GATHER_MS, () => {
      // A short read would be the end of a compressed stream.
      isLate = !this.#isCompressed;
      this.#wake();
    });
    try {
      while (this.#end < at + count && this.#state === "open" && !isLate) await this.#readChunk();
    } finally {
      cancel();
    }
    const kept = this.#chunks.length === 1 ? this.#chunks[0]! : Buffer.concat(this.#chunks);
    const from = at - this.#start;
    const drops = this.isForwardOnly && !this.#keepsAll;
    this.#chunks = [drops ? kept.subarray(from) : kept];
    if (drops) this.#start = at;
    // The caller may change its bytes.
    return Buffer.from(kept.subarray(from, from + count));
  }

  /** Also resolves when it is woken. The read then goes on. */
  #readChunk(): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    this.#wake = resolve;
    this.#reading ??= (async () => {
      const bytes = Buffer.allocUnsafe(CHUNK_BYTES);
      const count = await this.stream.read(bytes);
      this.#reading = undefined;
      if (count === null) return void (this.#state = "ended");
      if (this.#end === 0) this.#isCompressed = bytes[0] === 0x1f || !!compressionOfBytes(bytes);
      this.#chunks.push(Buffer.from(bytes.subarray(0, count)));
      this.#end += count;
    })();
    this.#reading.then(resolve, reject);
    return promise;
  }
}
