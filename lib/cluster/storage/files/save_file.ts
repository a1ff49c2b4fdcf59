import { dirname } from "@std/path";
import { syncDirectory } from "./replace_file.ts";

/** Suffix of a file that is not complete yet. */
export const PARTIAL_SUFFIX = ".part";

/**
 * Writes a file of any size, which only its owner can read. It appears under its name once it is
 * complete and on disk, unless `verify` throws for it, and replaces an older one. Returns its size.
 */
export async function saveFile(
  path: string,
  chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  verify: (partial: string) => Promise<unknown> = () => Promise.resolve(),
): Promise<number> {
  const partial = path + PARTIAL_SUFFIX;
  const options = { write: true, create: true, truncate: true, mode: 0o600 };
  let bytes = 0;
  try {
    using file = await Deno.open(partial, options);
    for await (const chunk of chunks) {
      for (let at = 0; at < chunk.length;) at += await file.write(chunk.subarray(at));
      bytes += chunk.length;
    }
    await file.sync();
    await verify(partial);
  } catch (error) {
    await Deno.remove(partial).catch(() => {});
    throw error;
  }
  await Deno.rename(partial, path);
  syncDirectory(dirname(path));
  return bytes;
}

/** Reads a file in chunks. */
export async function* readFileChunks(
  path: string,
  chunkBytes: number,
): AsyncGenerator<Uint8Array> {
  using file = await Deno.open(path);
  for (;;) {
    const buffer = new Uint8Array(chunkBytes);
    const count = await file.read(buffer);
    if (count === null) return;
    yield buffer.subarray(0, count);
  }
}
