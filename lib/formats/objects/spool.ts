/** Bytes that wait for a short time: in memory at first, then in a file without a name. */
import { Buffer } from "node:buffer";
import { Semaphore } from "../../base/concurrency.ts";
import { freeBytes, STEP_LIMITS } from "../../base/mod.ts";
import { append, readFrom } from "../files/line_file.ts";
import { cannotWriteTemporary, openTemporaryFile } from "../files/temporary_file.ts";

type Extent = { readonly at: number; readonly length: number };

const EXTENT_BYTES = 256 * 1024;

/** Several sequences of bytes, by key. */
export class Spool<Key> {
  readonly #sequences = new Map<Key, { readonly extents: Extent[]; readonly parts: Buffer[] }>();
  readonly #turn = new Semaphore(1);
  /** The bytes that have one user: the spool, or the reader that got them from the file. */
  readonly #unshared = new WeakSet<Buffer>();
  #file: Deno.FsFile | undefined;
  #fileBytes = 0;
  #memoryBytes = 0;

  /** `folder`: that for temporary files by default. */
  constructor(private readonly folder: string | undefined) {}

  /** The caller must not use the bytes again. */
  add(key: Key, bytes: Buffer): void {
    this.#unshared.add(bytes);
    const sequence = this.#sequences.get(key) ?? { extents: [], parts: [] };
    this.#sequences.set(key, sequence);
    sequence.parts.push(bytes);
    this.#memoryBytes += bytes.length;
  }

  /** Moves the bytes to the file if they take too much memory. A failure loses none. */
  async spill(): Promise<void> {
    const isFull = this.#memoryBytes >= STEP_LIMITS.spoolMemoryBytes;
    // V8 frees a buffer that has waited only in a major collection. So the few that are large move at once.
    const isLarge = this.#file !== undefined &&
      this.#memoryBytes >= EXTENT_BYTES * this.#sequences.size;
    if (!isFull && !isLarge) return;
    await this.#turn.run(async () => {
      for (const { extents, parts } of this.#sequences.values()) {
        while (parts.length > 0) {
          const file = this.#file ??= await openTemporaryFile(this.folder);
          let length = 0;
          const count = parts.findIndex((it) => (length += it.length) >= EXTENT_BYTES) + 1 ||
            parts.length;
          const bytes = count === 1 ? parts[0] as Buffer : Buffer.concat(parts.slice(0, count));
          file.seekSync(this.#fileBytes, Deno.SeekMode.Start);
          await append(file, bytes).catch(cannotWriteTemporary(this.folder));
          for (const part of parts.splice(0, count)) this.release(part);
          if (count > 1) freeBytes(bytes);
          extents.push({ at: this.#fileBytes, length });
          this.#fileBytes += length;
          this.#memoryBytes -= length;
        }
      }
    });
  }

  /** What was added so far. No part is split. */
  async *read(key: Key): AsyncGenerator<Buffer> {
    const { extents = [], parts = [] } = this.#sequences.get(key) ?? {};
    const written = [...extents];
    const waiting = [...parts];
    for (const part of waiting) this.#unshared.delete(part);
    let next = written[0] && this.#readExtent(written[0]);
    for (let i = 1; next !== undefined; i++) {
      const bytes = await next;
      // The disk reads on while the caller works.
      next = written[i] && this.#readExtent(written[i]!);
      next?.catch(() => {});
      yield bytes;
    }
    yield* waiting;
  }

  /** Frees a result of `read` that the caller no longer needs, unless the spool does. */
  release(bytes: Buffer): void {
    if (this.#unshared.delete(bytes)) freeBytes(bytes);
  }

  close(): Promise<void> {
    this.#sequences.clear();
    return this.#turn.run(() => {
      this.#file?.close();
      return Promise.resolve(this.#file = undefined);
    });
  }

  async #readExtent({ at, length }: Extent): Promise<Buffer> {
    const bytes = await this.#turn.run(() => readFrom(this.#file!, at, length));
    if (bytes.length < length) throw new Error("a temporary file was cut");
    const extent = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    this.#unshared.add(extent);
    return extent;
  }
}
