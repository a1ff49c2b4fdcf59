import { join } from "../../../base/paths/mod.ts";
import { BACKUP_LIMITS, ConveyorError, type Millis } from "../../../base/mod.ts";
import { readFileChunks, saveFile } from "../files/save_file.ts";

const SUFFIX = ".backup";

export type BackupFile = {
  readonly id: string;
  readonly bytes: number;
  readonly createdAt: Millis;
};

/** Backups that clients create, download and upload. Each is one file, named after its id. */
export class BackupFiles {
  readonly #writing = new Set<string>();

  /** `hasDiskSpace` keeps a reserve, because a node whose log cannot be written stops. */
  constructor(
    private readonly dir: string,
    private readonly hasDiskSpace: (bytes: number) => boolean,
  ) {}

  /** Sorted by id. */
  async list(): Promise<BackupFile[]> {
    const files: BackupFile[] = [];
    for (const id of await this.#ids()) {
      const stat = await Deno.stat(this.#path(id)).catch(() => undefined);
      if (stat === undefined) continue;
      files.push({ id, bytes: stat.size, createdAt: stat.mtime?.getTime() ?? 0 });
    }
    return files.sort((a, b) => a.id < b.id ? -1 : 1);
  }

  /**
   * Writes a new backup and returns its size. Throws ConveyorError: `already_exists`,
   * `resource_exhausted` if there are too many or the disk is nearly full, or the error of `verify`,
   * which reads the content.
   */
  async write(
    id: string,
    chunks: AsyncIterable<Uint8Array>,
    verify: (written: AsyncIterable<Uint8Array>) => Promise<unknown> = () => Promise.resolve(),
  ): Promise<number> {
    const exists = () =>
      new ConveyorError("already_exists", `snapshot ${JSON.stringify(id)} exists`);
    if (this.#writing.has(id)) throw exists();
    // Reserved before the folder is read, so that the earlier of two calls gets the last place.
    const earlier = [...this.#writing];
    this.#writing.add(id);
    try {
      const taken = new Set([...earlier, ...await this.#ids()]);
      if (taken.has(id)) throw exists();
      const limit = BACKUP_LIMITS.stored;
      if (taken.size >= limit) {
        const message = `limit of ${limit} snapshots on this node reached; delete one`;
        throw new ConveyorError("resource_exhausted", message);
      }
      await Deno.mkdir(this.dir, { recursive: true, mode: 0o700 });
      return await saveFile(
        this.#path(id),
        this.#whileSpaceIsLeft(chunks),
        (partial) => verify(readFileChunks(partial, BACKUP_LIMITS.chunkBytes)),
      );
    } finally {
      this.#writing.delete(id);
    }
  }

  /** Throws ConveyorError `not_found`. */
  async *read(id: string): AsyncGenerator<Uint8Array> {
    try {
      yield* readFileChunks(this.#path(id), BACKUP_LIMITS.chunkBytes);
    } catch (error) {
      if (!(error instanceof Deno.errors.NotFound)) throw error;
      throw new ConveyorError(
        "not_found",
        `snapshot ${JSON.stringify(id)} is not on this node; ListSnapshots lists those that are`,
      );
    }
  }

  /** Returns false if there is no such backup. */
  async remove(id: string): Promise<boolean> {
    try {
      await Deno.remove(this.#path(id));
      return true;
    } catch (error) {
      if (error instanceof Deno.errors.NotFound) return false;
      throw error;
    }
  }

  async *#whileSpaceIsLeft(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const chunk of chunks) {
      if (!this.hasDiskSpace(chunk.length)) {
        const message =
          "the disk of this node is nearly full; free some space, or use another node";
        throw new ConveyorError("resource_exhausted", message);
      }
      yield chunk;
    }
  }

  async #ids(): Promise<string[]> {
    try {
      const names = await Array.fromAsync(Deno.readDir(this.dir), ({ name }) => name);
      return names.filter((name) => name.endsWith(SUFFIX))
        .map((name) => decodeURIComponent(name.slice(0, -SUFFIX.length)));
    } catch (error) {
      if (error instanceof Deno.errors.NotFound) return [];
      throw error;
    }
  }

  #path(id: string): string {
    return join(this.dir, encodeURIComponent(id) + SUFFIX);
  }
}
