/** The data directories of jobs on a node, and the packed form in which the cluster keeps them. */
import { Buffer } from "node:buffer";
import { mkdir, readdir, readFile, rename, rm, stat } from "node:fs/promises";
import { promisify } from "node:util";
import { gunzip, gzip } from "node:zlib";
import { decode, encode } from "@msgpack/msgpack";
import * as z from "zod";
import { JOB_LIMITS } from "../../base/mod.ts";
import { dirname, join } from "../../base/paths/mod.ts";
import { makePrivateFolder } from "../../base/private_files/mod.ts";
import type { JobMemory } from "../../cluster/state/mod.ts";
import { FILE_NAMES, saveFile, syncDirectory } from "../../cluster/storage/mod.ts";

/** A backup can come from anywhere, so no path may leave its directory. */
const RELATIVE_PATH = z.string().regex(/^(?!\.\.?(\/|$))[^/\\:]+(\/(?!\.\.?(\/|$))[^/\\:]+)*$/);

/** Packed: MessagePack of this, in gzip. */
const PACKED = z.object({
  v: z.literal(1),
  files: z.array(z.tuple([RELATIVE_PATH, z.instanceof(Uint8Array)])),
});

/** The node has a directory in memory while it packs that. */
const MAX_UNPACKED_BYTES = 2 * JOB_LIMITS.stateBytes;

export class JobDirectories {
  constructor(private readonly root: string) {}

  /** Returns the path of a job's directory. Unless this node has that from an earlier attempt, it is unpacked. */
  async open({ directoryId, chunks }: JobMemory): Promise<string> {
    const path = join(this.root, RELATIVE_PATH.parse(directoryId));
    if (await stat(path).catch(() => undefined)) return path;
    const partial = `${path}.new`;
    await rm(partial, { recursive: true, force: true });
    makePrivateFolder(this.root);
    makePrivateFolder(partial);
    for (const [name, bytes] of await unpack(chunks)) {
      await mkdir(dirname(join(partial, name)), { recursive: true });
      await saveFile(join(partial, name), [bytes]);
    }
    await rename(partial, path);
    syncDirectory(this.root);
    return path;
  }

  /** Call it when no process has the directory open. Undefined if it exceeds the limit. */
  async pack(path: string): Promise<Uint8Array | undefined> {
    const files: [string, Uint8Array][] = [];
    let bytes = 0;
    for await (const [name, size] of listFiles(path)) {
      bytes += size;
      if (bytes > MAX_UNPACKED_BYTES) return undefined;
      files.push([name, await readFile(join(path, name))]);
    }
    const packed = await promisify(gzip)(encode({ v: 1, files }));
    return packed.length <= JOB_LIMITS.stateBytes ? packed : undefined;
  }

  async remove(isUsed: (directoryId: string) => boolean): Promise<void> {
    for (const name of await readdir(this.root).catch(() => [])) {
      if (isUsed(name.replace(/\.new$/, ""))) continue;
      await rm(join(this.root, name), { recursive: true, force: true });
    }
  }
}

async function unpack(chunks: readonly Uint8Array[]): Promise<z.output<typeof PACKED>["files"]> {
  if (chunks.length === 0) return [];
  const bytes = await promisify(gunzip)(Buffer.concat(chunks), {
    maxOutputLength: 2 * MAX_UNPACKED_BYTES,
  });
  return PACKED.parse(decode(bytes)).files;
}

/** Yields the relative path and the size of each file. SQLite rebuilds its `-shm` files. */
async function* listFiles(root: string, folder = ""): AsyncGenerator<readonly [string, number]> {
  for (const entry of await readdir(join(root, folder), { withFileTypes: true })) {
    const name = `${folder}${entry.name}`;
    if (entry.isDirectory()) yield* listFiles(root, `${name}/`);
    else if (name !== FILE_NAMES.lock && !name.endsWith("-shm")) {
      yield [name, (await stat(join(root, name))).size];
    }
  }
}
