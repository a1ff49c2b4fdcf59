/** The folder with the keys of `dedupe`. One node appends to each file, and the others have copies of it. */
import { appendFile, mkdir, open, readdir, rm, stat } from "node:fs/promises";
import { Semaphore } from "../../base/concurrency.ts";
import { ConveyorError, type Millis } from "../../base/mod.ts";
import { join } from "../../base/paths/mod.ts";
import { PRIVATE_FILE_MODE, PRIVATE_FOLDER_MODE } from "../../base/private_files/mod.ts";

/** The parts of the name of a file. */
export type KeyFile = {
  readonly name: string;
  /** A digest of the pipeline's name, and the revision that has created it. */
  readonly pipeline: string;
  readonly createdRevision: number;
  /** A digest of the cluster, the stage and the expression of its key. */
  readonly scope: string;
  readonly origin: number;
  readonly startedAt: Millis;
  readonly expiresAt: Millis;
};

/** The number is that of the format. */
const SUFFIX = "keys1";
const NAME = new RegExp(String.raw`^(\w+)\.(\d+)\.(\w+)\.(\d+)\.(\d+)\.(\d+)\.${SUFFIX}$`);

export function nameFile(parts: Omit<KeyFile, "name">): KeyFile {
  const { pipeline, createdRevision, scope, origin, startedAt, expiresAt } = parts;
  const name = [pipeline, createdRevision, scope, origin, startedAt, expiresAt, SUFFIX].join(".");
  return { ...parts, name };
}

export function parseName(name: string): KeyFile | undefined {
  const [, pipeline, revision, scope, origin, startedAt, expiresAt] = NAME.exec(name) ?? [];
  if (pipeline === undefined || scope === undefined) return undefined;
  return {
    name,
    pipeline,
    createdRevision: Number(revision),
    scope,
    origin: Number(origin),
    startedAt: Number(startedAt),
    expiresAt: Number(expiresAt),
  };
}

export class KeyFiles {
  /** Rises with each append, so that a reader need not compare all sizes. */
  changeCount = 0;
  readonly #files = new Map<string, KeyFile & { size: number }>();
  readonly #changes = new Semaphore(1);

  private constructor(private readonly folder: string) {}

  static async open(folder: string): Promise<KeyFiles> {
    const files = new KeyFiles(folder);
    for (const name of await readdir(folder).catch(ignoreMissing) ?? []) {
      const file = parseName(name);
      if (file) files.#files.set(name, { ...file, size: (await stat(join(folder, name))).size });
    }
    return files;
  }

  /** The oldest first. */
  list(): (KeyFile & { readonly size: number })[] {
    return [...this.#files.values()].sort((a, b) => a.startedAt - b.startedAt);
  }

  /** Appends only if the file has the size `at`. Returns its size afterwards. */
  append(name: string, at: number, bytes: Uint8Array): Promise<number> {
    return this.#changes.run(async () => {
      const parsed = parseName(name);
      if (parsed === undefined) throw new ConveyorError("invalid_argument", "not a file of keys");
      const file = this.#files.get(name) ?? { ...parsed, size: 0 };
      if (file.size !== at) return file.size;
      const path = join(this.folder, name);
      if (at === 0) await mkdir(this.folder, { recursive: true, mode: PRIVATE_FOLDER_MODE });
      this.#files.set(name, file);
      try {
        await appendFile(path, bytes, { mode: PRIVATE_FILE_MODE });
        file.size += bytes.length;
      } catch (error) {
        // A full disk can have taken a part.
        file.size = (await stat(path).catch(ignoreMissing))?.size ?? 0;
        throw error;
      }
      this.changeCount++;
      return file.size;
    });
  }

  /** Returns nothing of a file that has been removed. */
  async read(name: string, at: number, count: number): Promise<Uint8Array> {
    const file = await open(join(this.folder, name)).catch(ignoreMissing);
    if (file === undefined) return new Uint8Array();
    try {
      const { buffer, bytesRead } = await file.read(new Uint8Array(count), 0, count, at);
      return buffer.subarray(0, bytesRead);
    } finally {
      await file.close();
    }
  }

  remove(isRemoved: (file: KeyFile) => boolean): Promise<void> {
    return this.#changes.run(async () => {
      for (const { name } of this.list().filter(isRemoved)) {
        await rm(join(this.folder, name), { force: true });
        this.#files.delete(name);
      }
    });
  }
}

function ignoreMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code !== "ENOENT") throw error;
}
