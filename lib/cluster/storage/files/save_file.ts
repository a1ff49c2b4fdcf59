import { dirname } from "../../../base/paths/mod.ts";
import { syncDirectory } from "./replace_file.ts";

/** Suffix of a file that is not complete yet. */
export const PARTIAL_SUFFIX = ".part";

type Chunks = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
type Verify = (partial: string) => Promise<unknown>;

/**
 * Writes a file of any size, which only its owner can read. It appears under its name once it is
 * complete and on disk, unless `verify` throws for it, and replaces an older one. Returns its size.
 * Only for the program's own directories: it overwrites the partial file that a crash has left.
 */
export function saveFile(path: string, chunks: Chunks, verify?: Verify): Promise<number> {
  return saveThrough(path + PARTIAL_SUFFIX, path, chunks, verify);
}

/** As `saveFile`, in a directory of the user: no other file is changed. */
export async function saveUserFile(path: string, chunks: Chunks, verify?: Verify): Promise<number> {
  return await saveThrough(await createPartial(path), path, chunks, verify);
}

async function createPartial(path: string): Promise<string> {
  for (let number = 0;; number++) {
    const partial = `${path}${number === 0 ? "" : `.${number}`}${PARTIAL_SUFFIX}`;
    try {
      await Deno.writeFile(partial, new Uint8Array(), { createNew: true, mode: 0o600 });
      return partial;
    } catch (error) {
      if (!(error instanceof Deno.errors.AlreadyExists)) throw error;
    }
  }
}

async function saveThrough(
  partial: string,
  path: string,
  chunks: Chunks,
  verify?: Verify,
): Promise<number> {
  let bytes: number;
  try {
    bytes = await writeAndSync(partial, chunks);
    await verify?.(partial);
    await Deno.rename(partial, path);
  } catch (error) {
    await Deno.remove(partial).catch(() => {});
    throw error;
  }
  syncDirectory(dirname(path));
  return bytes;
}

/** Closes the file, since some file systems of Windows cannot rename an open one. */
async function writeAndSync(path: string, chunks: Chunks): Promise<number> {
  using file = await Deno.open(path, { write: true, create: true, truncate: true, mode: 0o600 });
  let bytes = 0;
  for await (const chunk of chunks) {
    for (let at = 0; at < chunk.length;) at += await file.write(chunk.subarray(at));
    bytes += chunk.length;
  }
  await file.sync();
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
