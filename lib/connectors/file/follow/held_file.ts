import { Buffer } from "node:buffer";
import { Semaphore } from "../../../base/concurrency.ts";
import { type FileInfo, OpenFile } from "../../../formats/files/open_file.ts";
import { compressionOfBytes, unpack } from "../../../formats/compression.ts";
import { FileError } from "../../../formats/file_text.ts";
import type { ReadableFile } from "../../../formats/input.ts";
import { FileChangedError } from "../../../formats/text_stream.ts";
import type { QuickStat } from "../quick_stat.ts";
import { type Handle, type Head, HEAD_BYTES, isSameInode } from "./core/mod.ts";

/** What the held files of a source share. */
export type Holdings = { readonly stat: QuickStat; openCount: number; nextHandle: Handle };

/** A file of a log, under any name or none. When descriptors are scarce, a quiet one is held by its name alone. */
export class HeldFile implements ReadableFile {
  readonly handle: Handle;
  /** Undefined if the file has left the folder. */
  path: string | undefined;
  /** Whether it was opened at the path of the log, and the follower has not judged it yet. */
  wasAtPath = false;
  #file: OpenFile | undefined;
  /** A seek and its read must not be separated, nor a read and a close. */
  readonly #lock = new Semaphore(1);

  private constructor(file: OpenFile, public info: FileInfo, private readonly holdings: Holdings) {
    this.handle = holdings.nextHandle++;
    this.path = file.path;
    this.#file = file;
    holdings.openCount++;
  }

  static async open(path: string, holdings: Holdings): Promise<HeldFile | undefined> {
    const file = await OpenFile.open(path);
    return file && new HeldFile(file, file.openedState, holdings);
  }

  get isOpen(): boolean {
    return this.#file !== undefined;
  }

  isSame(other: FileInfo): boolean {
    const { device, inode } = this.info;
    // No other file can get the inode of an open one.
    const isCertain = this.isOpen && inode !== 0 && other.inode === inode;
    return other.device === device && (isCertain || isSameInode(other, this.info));
  }

  /** Undefined if a released file is no longer at its name. */
  async readInfo(): Promise<FileInfo | undefined> {
    const { stat } = this.holdings;
    const file = this.#file;
    if (file) return stat.isLocal(this.info) ? file.readStateSync() : await file.readState();
    const info = this.path === undefined ? undefined : await stat.read(this.path, this.info);
    return info && this.isSame(info) ? info : undefined;
  }

  /** Throws FileChangedError if the file is closed, or cannot be opened again. */
  read(at: number, count: number): Promise<Buffer> {
    return this.#lock.run(async () => await (this.#file ?? await this.#reopen()).read(at, count));
  }

  readSize(): Promise<number> {
    return Promise.resolve(this.info.size);
  }

  /** Throws FileChangedError if the file is shorter than `size`. */
  async readHead(size: number): Promise<Head> {
    const bytes = await this.read(0, Math.min(size, HEAD_BYTES));
    if (bytes.length < Math.min(size, HEAD_BYTES)) throw new FileChangedError();
    const compression = compressionOfBytes(bytes);
    if (compression === undefined) return { bytes, isCompressed: false, isBroken: false };
    let at = 0;
    const read = unpack(compression, async (count) => {
      const part = at === 0 ? bytes : await this.read(at, Math.min(count, size - at));
      at += part.length;
      return part;
    });
    let head: Buffer = Buffer.alloc(0);
    let isBroken = false;
    try {
      for (let part; head.length < HEAD_BYTES && (part = await read(HEAD_BYTES)).length > 0;) {
        head = Buffer.concat([head, part]);
      }
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      isBroken = true;
    }
    return { bytes: head.subarray(0, HEAD_BYTES), isCompressed: true, isBroken };
  }

  release(): Promise<void> {
    return this.#lock.run(() => {
      if (this.#file !== undefined) this.holdings.openCount--;
      this.#file?.release();
      this.#file = undefined;
      return Promise.resolve();
    });
  }

  close(): Promise<void> {
    this.path = undefined;
    return this.release();
  }

  async #reopen(): Promise<OpenFile> {
    const file = this.path === undefined ? undefined : await OpenFile.open(this.path);
    if (file === undefined || !this.isSame(file.openedState)) {
      file?.release();
      throw new FileChangedError();
    }
    this.holdings.openCount++;
    return this.#file = file;
  }
}
