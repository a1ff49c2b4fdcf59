/** JSON objects by a hash, outside the heap. Rows with the same fields share their names. */
import { Buffer } from "node:buffer";
import type { JsonObject } from "../../model/record/mod.ts";

/** A row: the address of the row before it in its bucket, its hash, its length, its shape, its values. */
const [NEXT, HASH, LENGTH, SHAPE, HEAD_BYTES] = [0, 4, 8, 12, 13];
/** An address is the number of a chunk, from 1, times this size, plus an offset. */
const CHUNK_BYTES = 2 ** 20;
const MAX_BUCKETS = 2 ** 20;
/** Rows of further shapes are kept with their names. */
const NO_SHAPE = 0xff;
/** JSON text cannot contain it. */
const SEPARATOR = "\0";

export class PackedRows {
  readonly #buckets: Uint32Array<ArrayBuffer>;
  readonly #chunks: Buffer<ArrayBuffer>[] = [];
  /** Bytes in the last chunk. */
  #used = 0;
  #lastShape = 0;
  /** The text before each value, with the opening quote of a string. */
  readonly #shapes: (readonly string[])[] = [];
  readonly #shapeNumbers = new Map<string, number>();

  /** `reserve` is called before memory is taken, and may throw. */
  constructor(expectedRows: number, private readonly reserve: (bytes: number) => void) {
    this.#buckets = new Uint32Array(Math.min(MAX_BUCKETS, Math.max(1, Math.ceil(expectedRows))));
  }

  add(hash: number, row: JsonObject): void {
    const shape = this.#shapeOf(row);
    const text = shape === NO_SHAPE ? row.toString() : row.values.map(bareValueOf).join(SEPARATOR);
    // A UTF-16 unit has at most 3 bytes in UTF-8.
    const chunk = this.#chunkFor(HEAD_BYTES + 3 * text.length, text);
    const [at, bucket] = [this.#used, hash % this.#buckets.length];
    const length = chunk.write(text, at + HEAD_BYTES);
    chunk.writeUInt32LE(this.#buckets[bucket]!, at + NEXT);
    chunk.writeUInt32LE(hash, at + HASH);
    chunk.writeUInt32LE(length, at + LENGTH);
    chunk[at + SHAPE] = shape;
    this.#buckets[bucket] = this.#chunks.length * CHUNK_BYTES + at;
    this.#used += HEAD_BYTES + length;
  }

  /** The rows with this hash, newest first. */
  *find(hash: number): Generator<string> {
    for (let address = this.#buckets[hash % this.#buckets.length]!; address > 0;) {
      const chunk = this.#chunks[Math.floor(address / CHUNK_BYTES) - 1]!;
      const at = address % CHUNK_BYTES;
      address = chunk.readUInt32LE(at + NEXT);
      if (chunk.readUInt32LE(at + HASH) !== hash) continue;
      const start = at + HEAD_BYTES;
      const text = chunk.toString("utf8", start, start + chunk.readUInt32LE(at + LENGTH));
      const shape = this.#shapes[chunk[at + SHAPE]!];
      yield shape === undefined
        ? text
        : `{${text.split(SEPARATOR).map((value, i) => toField(shape[i]!, value)).join()}}`;
    }
  }

  /** Returns the memory now, and not at some later garbage collection. The last call. */
  free(): void {
    for (const { buffer } of [this.#buckets, ...this.#chunks]) buffer.transfer(0);
  }

  #shapeOf(row: JsonObject): number {
    const prefixes = row.prefixes.map((it, i) => row.values[i]?.[0] === '"' ? `${it}"` : it);
    const last = this.#shapes[this.#lastShape];
    const isSame = last?.length === prefixes.length && prefixes.every((it, i) => it === last[i]);
    if (isSame) return this.#lastShape;
    const id = prefixes.join();
    if (!this.#shapeNumbers.has(id) && this.#shapes.length < NO_SHAPE) {
      this.#shapeNumbers.set(id, this.#shapes.push(prefixes) - 1);
    }
    return this.#lastShape = this.#shapeNumbers.get(id) ?? NO_SHAPE;
  }

  /** A row that is larger than a chunk gets one of its own. */
  #chunkFor(maxBytes: number, text: string): Buffer {
    const last = this.#chunks.at(-1);
    const room = last === undefined ? 0 : CHUNK_BYTES - this.#used;
    const bytes = maxBytes <= room ? maxBytes : HEAD_BYTES + Buffer.byteLength(text);
    if (last !== undefined && bytes <= room) return last;
    const size = Math.max(CHUNK_BYTES, bytes);
    this.reserve(size);
    this.#used = 0;
    this.#chunks.push(Buffer.from(new ArrayBuffer(size)));
    return this.#chunks.at(-1)!;
  }
}

function bareValueOf(value: string): string {
  return value[0] === '"' ? value.slice(1, -1) : value;
}

function toField(prefix: string, value: string): string {
  return prefix.endsWith('"') ? `${prefix}${value}"` : prefix + value;
}
