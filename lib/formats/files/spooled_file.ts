/** Input that can be read only once, copied to a file without a name, which is gone with the process. */
import { Buffer } from "node:buffer";
import type { ReadableFile } from "../input.ts";
import { append, readFrom } from "./line_file.ts";
import { cannotWriteTemporary, openTemporaryFile } from "./temporary_file.ts";

export class SpooledFiles implements Disposable {
  #file: Deno.FsFile | undefined;
  #size = 0;

  /** `folder`: that for temporary files by default. */
  constructor(private readonly folder: string | undefined) {}

  /** The result can be read until this is disposed. */
  async add(parts: AsyncIterable<Uint8Array>): Promise<ReadableFile> {
    const file = this.#file ??= await openTemporaryFile(this.folder);
    const start = this.#size;
    for await (const bytes of parts) {
      // `parts` can read an earlier file of this spool, which moves the position.
      await file.seek(this.#size, Deno.SeekMode.Start);
      await append(file, bytes).catch(cannotWriteTemporary(this.folder));
      this.#size += bytes.length;
    }
    const size = this.#size - start;
    return {
      async read(at, count) {
        const bytes = await readFrom(file, start + at, Math.max(0, Math.min(count, size - at)));
        return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
      },
      readSize: () => Promise.resolve(size),
    };
  }

  [Symbol.dispose](): void {
    this.#file?.close();
  }
}
