import { Buffer } from "node:buffer";
import type { Millis } from "../../base/mod.ts";
import { FileError } from "../file_text.ts";
import type { ReadableFile } from "../input.ts";
import { explainBusy } from "./busy_file.ts";
import { refuseGuarded } from "./real_path.ts";

/** What tells whether a file has changed, without reading it. */
export type FileState = {
  /** 0 where the system has none. */
  readonly inode: number;
  readonly size: number;
  readonly modifiedMs: Millis;
  /** Also changes when a program sets the time of modification back. */
  readonly changedMs: Millis;
};

/** The state of a file, and what identifies it. */
export type FileInfo = FileState & {
  readonly device: number;
  /** The time of creation; 0 where the system has none. */
  readonly bornMs: Millis;
  /** Whether an open file has no name any more. */
  readonly isDeleted: boolean;
};

/** Undefined if there is no such file. */
export async function readState(path: string): Promise<FileInfo | undefined> {
  try {
    return toState(await Deno.stat(path));
  } catch (error) {
    if (isMissing(error)) return undefined;
    throw error instanceof Deno.errors.NotCapable ? refuseGuarded(path) : error;
  }
}

export function readStateSync(path: string): FileInfo | undefined {
  try {
    return toState(Deno.statSync(path));
  } catch (error) {
    if (isMissing(error)) return undefined;
    throw error;
  }
}

export function isSameState(a: FileState | undefined, b: FileState | undefined): boolean {
  return a?.inode === b?.inode && a?.size === b?.size && a?.modifiedMs === b?.modifiedMs &&
    a?.changedMs === b?.changedMs;
}

export function isMissing(error: unknown): boolean {
  return error instanceof Deno.errors.NotFound || error instanceof Deno.errors.NotADirectory;
}

function toState({ ino, dev, nlink, size, mtime, ctime, birthtime }: Deno.FileInfo): FileInfo {
  const modifiedMs = mtime?.getTime() ?? 0;
  return {
    inode: ino ?? 0,
    size,
    modifiedMs,
    changedMs: ctime?.getTime() ?? modifiedMs,
    device: dev,
    bornMs: birthtime?.getTime() ?? 0,
    isDeleted: nlink === 0,
  };
}

/** A regular file that is being read. Its handle can be released while it is at rest. */
export class OpenFile implements ReadableFile {
  /** Behind the last read. */
  readUpTo = 0;
  readonly inode: number;
  #handle: Deno.FsFile | undefined;

  private constructor(readonly path: string, readonly openedState: FileInfo, handle: Deno.FsFile) {
    this.inode = openedState.inode;
    this.#handle = handle;
  }

  /** Undefined if the file does not exist. Throws FileError if it is not a regular file. */
  static async open(path: string): Promise<OpenFile | undefined> {
    try {
      // Opening a named pipe would wait for a writer.
      const { isFile, isDirectory } = await Deno.stat(path);
      if (isDirectory) {
        throw new FileError("is a folder; name its files with a pattern such as *.jsonl");
      }
      if (!isFile) throw new FileError("is not a regular file");
      const handle = await Deno.open(path);
      return new OpenFile(path, toState(await handle.stat()), handle);
    } catch (error) {
      if (isMissing(error)) return undefined;
      const busy = explainBusy(error);
      throw busy === undefined ? error : new Error(`${path}: ${busy}`);
    }
  }

  /** False if the handle was released, and the file is no longer at its path. */
  async reopen(): Promise<boolean> {
    if (this.#handle !== undefined) return true;
    const again = await OpenFile.open(this.path);
    if (again?.inode === this.inode) this.#handle = again.#handle;
    else again?.release();
    return this.#handle !== undefined;
  }

  release(): void {
    this.#handle?.close();
    this.#handle = undefined;
  }

  async readState(): Promise<FileInfo> {
    return toState(await this.#handle!.stat());
  }

  readStateSync(): FileInfo {
    return toState(this.#handle!.statSync());
  }

  async readSize(): Promise<number> {
    return (await this.readState()).size;
  }

  async read(at: number, count: number): Promise<Buffer> {
    const handle = this.#handle!;
    // A seek does not wait for the disk, so it needs no thread.
    handle.seekSync(at, Deno.SeekMode.Start);
    const bytes = Buffer.allocUnsafe(count);
    let length = 0;
    while (length < count) {
      const read = await handle.read(bytes.subarray(length));
      if (read === null) break;
      length += read;
    }
    this.readUpTo = at + length;
    return bytes.subarray(0, length);
  }
}
