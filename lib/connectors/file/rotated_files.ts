import { Buffer } from "node:buffer";
import { dirname } from "@std/path";
import { OpenFile, readState } from "../../steps/files/open_file.ts";
import { compressionOfBytes, type Read, unpack } from "../../steps/formats/compression.ts";
import { FileError } from "../../steps/formats/file_text.ts";
import { timeOfBase } from "../../steps/numbering.ts";
import { type StepContext, StepUnavailableError } from "../../steps/step.ts";
import type { FilePosition, Origin } from "./file_position.ts";
import type { FolderNames } from "./folder_names.ts";
import { FILE_LIMITS } from "./limits.ts";
import { isPacked, parseName } from "./rotated_names.ts";
import { findSiblings, findSince, isReadable, type Sibling, type Successors } from "./rotation.ts";

const COMPARED_BYTES = 256 * 1_024;

type Options = {
  readonly name: string;
  readonly folders: FolderNames;
  /** Whether another file is read on its own. */
  readonly isOther: (path: string) => boolean;
};

/** Looks for the rotated files of one log, and reports those that the source cannot be sure of. */
export class RotatedFiles {
  constructor(private readonly options: Options, private readonly context: StepContext) {}

  async list(path: string): Promise<Sibling[]> {
    const { folders, isOther } = this.options;
    return await findSiblings(path, await folders.list(dirname(path)), isOther);
  }

  /** Returns the next file, after a notice for each doubtful one. */
  async choose({ next, doubtful }: Successors): Promise<Sibling | undefined> {
    const { name } = this.options;
    for (const sibling of doubtful) {
      const advice = isReadable(sibling)
        ? `its name does not show that; if it is one, append it to ${name}`
        : `only gzip and zstd are supported; unpack it, and append it to ${name}`;
      await this.#report(
        sibling,
        `may be a rotated file of ${name}, but is not read, since ${advice}`,
      );
    }
    return next;
  }

  /** The first file that was rotated since `origin`. */
  async findFirst(path: string, origin: Origin): Promise<Sibling | undefined> {
    const siblings = await this.list(path);
    const first = await this.choose(findSince(path, siblings, origin));
    if (first === undefined || first.inode === origin.inode) return first;
    const length = await this.#measurePrefix(first, path);
    if (length === undefined) return first;
    this.#warnOfPrefix(first, length);
    return await this.findFirst(path, { inode: -1, modifiedMs: first.modifiedMs });
  }

  /**
   * A log that is copied and truncated can start again with the lines that were read, such as a banner.
   * Returns the copy that shows this. `hasLines` tells whether a sibling starts with those lines.
   */
  async findCopy(
    { path, inode }: Pick<Sibling, "path" | "inode">,
    { file, base }: FilePosition,
    hasLines: (sibling: Sibling) => Promise<boolean>,
  ): Promise<Sibling | undefined> {
    for (const sibling of await this.list(path)) {
      const isPlain = !isPacked(sibling.path);
      const sinceMs = isPlain
        ? file.modifiedMs
        : Math.max(file.modifiedMs, timeOfBase("bytes", base));
      const isCopy = sibling.inode !== file.inode && sibling.modifiedMs > sinceMs &&
        parseName(path, sibling.path) !== undefined && isReadable(sibling);
      if (!isCopy || !await hasLines(sibling)) continue;
      const length = await this.#measurePrefix(sibling, path);
      // The log was renamed during the search, so the sibling can be the log itself, compressed.
      if ((await readState(path))?.inode !== inode) return undefined;
      if (length === undefined && isPlain) return sibling;
      if (length !== undefined) this.#warnOfPrefix(sibling, length);
      // It can also be an older file that was compressed late.
      else await this.#reportPackedCopy(sibling);
    }
    return undefined;
  }

  /**
   * A backup looks like the copy of a log that was truncated, and has got the same lines again. A backup is
   * more likely, and must not fail a job, so this is no notice.
   */
  #warnOfPrefix({ path }: Sibling, length: number): void {
    if (length === 0 || length > FILE_LIMITS.bannerBytes) return;
    const { name } = this.options;
    this.context.status.report({
      kind: "warning",
      key: `copy ${path}`,
      text:
        `${path} equals the first ${length} bytes of ${name}, which are delivered once; if ${name} ` +
        "was truncated and these lines were written again, append the copy to it",
    });
  }

  #reportPackedCopy(copy: Sibling): Promise<void> {
    const { name } = this.options;
    return this.#report(
      copy,
      `starts with the lines that were read from ${name}, and is not read; if ${name} was ` +
        "truncated since, unpack the copy, and append it",
    );
  }

  async #report({ path, inode, modifiedMs }: Sibling, message: string): Promise<void> {
    const key = `doubtful ${inode} ${modifiedMs}`;
    await this.context.status.report({ kind: "vanished", key, text: `${path} ${message}` });
  }

  /** The length of `sibling` if the file at `path` starts with all of it. */
  async #measurePrefix(sibling: Sibling, path: string): Promise<number | undefined> {
    let copy: OpenFile | undefined;
    let log: OpenFile | undefined;
    let length = 0;
    try {
      copy = await OpenFile.open(await this.context.files.resolve(sibling.path));
      log = await OpenFile.open(path);
      if (copy === undefined || log === undefined) return undefined;
      const read = await readContent(copy);
      for (let bytes; (bytes = await read(COMPARED_BYTES)).length > 0; length += bytes.length) {
        if (Buffer.compare(bytes, await log.read(length, bytes.length)) !== 0) return undefined;
      }
      return length;
    } catch (error) {
      if (!isUnreadable(error)) throw error;
      return undefined;
    } finally {
      copy?.release();
      log?.release();
    }
  }
}

export function isUnreadable(error: unknown): boolean {
  return error instanceof FileError || error instanceof StepUnavailableError;
}

async function readContent(file: OpenFile): Promise<Read> {
  const compression = compressionOfBytes(await file.read(0, 4));
  let at = 0;
  const read: Read = async (count) => {
    const bytes = await file.read(at, count);
    at += bytes.length;
    return bytes;
  };
  return compression === undefined ? read : unpack(compression, read);
}
