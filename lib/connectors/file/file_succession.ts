import type { Millis } from "../../base/mod.ts";
import { type FileState, readState } from "../../steps/files/open_file.ts";
import type { ResumePoint } from "../../steps/step.ts";
import { decodeOrigin, type Origin } from "./file_position.ts";
import type { LateLines } from "./late_lines.ts";
import type { RotatedFiles } from "./rotated_files.ts";
import { findAfter, findSince, type Sibling } from "./rotation.ts";
import type { UnreadInput } from "./unread_input.ts";

export type SuccessionOptions = {
  readonly name: string;
  /** Whether the last line is waited for, however long, and rotated files are looked for. */
  readonly follow: boolean;
  /** For a log without a position: files that were rotated after this time are read too. */
  readonly sinceMs: Millis | undefined;
  readonly unread: UnreadInput;
};

/** Decides which file of a path is read next. */
export class FileSuccession {
  /** The file that was read before, after which rotated ones may follow. */
  previous: Pick<FileState, "inode" | "size" | "modifiedMs"> | undefined;
  /** Set until a log has had a record. */
  #origin: Origin | undefined;
  #isOriginStored = false;

  constructor(
    private readonly options: SuccessionOptions,
    private readonly rotated: RotatedFiles,
    private readonly lateLines: LateLines,
  ) {}

  async findOrigin(from: ResumePoint | undefined): Promise<void> {
    const { name, sinceMs } = this.options;
    if (sinceMs === undefined) return;
    const stored = from && decodeOrigin(from.position);
    this.#isOriginStored = stored !== undefined;
    const { inode = -1 } = stored ?? await readState(name) ?? {};
    this.#origin = { inode, modifiedMs: Math.min(sinceMs, stored?.modifiedMs ?? Infinity) };
  }

  storeOrigin(): void {
    if (this.#origin === undefined || this.#isOriginStored) return;
    this.options.unread.onEmpty(this.#origin);
    this.#isOriginStored = true;
  }

  /** Call before each push. */
  forgetOrigin(): void {
    this.#origin = undefined;
  }

  /** Returns the file that was rotated after the previous one, else the one at the path. */
  async findNext(path: string): Promise<Sibling | undefined> {
    const state = await readState(path);
    const atPath = state && { ...state, path };
    if (!this.options.follow) return atPath;
    if (this.previous === undefined) {
      const origin = this.#origin;
      if (origin === undefined) return atPath;
      // The time of a change has whole seconds.
      const isUntouched = state?.inode === origin.inode &&
        state.changedMs + 1_000 < origin.modifiedMs;
      return isUntouched ? atPath : await this.rotated.findFirst(path, origin) ?? atPath;
    }
    const siblings = await this.rotated.list(path);
    const { inode, size, modifiedMs } = this.previous;
    const moved = siblings.find((it) => it.inode === inode && it.modifiedMs >= modifiedMs);
    this.lateLines.watch(moved && { ...moved, size });
    const successors = moved === undefined
      ? findSince(path, siblings, { inode: -1, modifiedMs })
      : findAfter(path, siblings, moved);
    return await this.rotated.choose(successors) ?? atPath;
  }
}
