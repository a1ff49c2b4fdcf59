import type { Millis } from "../../base/mod.ts";
import type { SourceRecords } from "../../model/record/mod.ts";
import type { Semaphore } from "../../base/concurrency.ts";
import {
  type Push,
  type ResumePoint,
  type StepContext,
  StepUnavailableError,
} from "../../steps/step.ts";
import {
  decodeFilePosition,
  decodePending,
  type FilePosition,
  type HeadPosition,
  TRAILING_BYTES,
  withPending,
} from "./file_position.ts";
import { FileReading, type ReadingOptions } from "./file_reading.ts";
import { FileError } from "../../steps/formats/file_text.ts";
import type { FileWatcher } from "./file_watcher.ts";
import { isWrittenBy } from "../../steps/files/line_file.ts";
import { type FileState, OpenFile, readState } from "../../steps/files/open_file.ts";
import { findCandidates, findNext, findSiblings, type Sibling } from "./rotation.ts";
import { BrokenCompressionError } from "../../steps/formats/compression.ts";
import { FileChangedError } from "../../steps/formats/text_stream.ts";

/** How often a file is looked at that is no longer at the path, but may still be written. */
const MOVED_POLL_MS: Millis = 250;

export type PathOptions = ReadingOptions & {
  readonly partition: number;
  /** Whether the last line is waited for, however long, and rotated files are looked for. */
  readonly follow: boolean;
  /** Whether a pattern has found the path. Then a file that is gone is no problem. */
  readonly isMatch: boolean;
  /** Called with false while there is nothing to read until another file is at the path. */
  readonly onPresence: (isPresent: boolean) => void;
  /** Whether another file is read on its own. */
  readonly isOther: (path: string) => boolean;
  /** Whether the file may stay open while it does not grow. */
  readonly mayStayOpen: () => boolean;
  /** Set if the records are not stored. It commits a position without a record. */
  readonly mark?: ((position: Uint8Array) => void) | undefined;
  readonly slots: Semaphore;
  readonly watcher: FileWatcher;
};

/** Reads the files at one path, one after another, and each again when it is overwritten. */
export class PathReader {
  #reading: FileReading | undefined;
  /** Where reading resumes once the file is found again. */
  #position: FilePosition | HeadPosition | undefined;
  /** A reading whose file has changed. Its unread text is lost unless it can be resumed. */
  #interrupted: FileReading | undefined;
  /** The file that was read before, after which rotated ones may follow. */
  #previous: Pick<FileState, "inode" | "modifiedMs"> | undefined;
  /** Of the last record. */
  #sequence = 0n;
  #lastPosition: Uint8Array | undefined;
  /** Behind records that were read before the start, and not delivered. */
  #pending: FilePosition | HeadPosition | undefined;
  #hasOpened = false;
  /** Bytes that an earlier run has read. */
  #readBefore = 0;

  constructor(
    private readonly options: PathOptions,
    private readonly context: StepContext,
    private readonly push: Push,
    private readonly signal: AbortSignal,
  ) {}

  /** Throws when the signal is aborted. */
  async run(from: ResumePoint | undefined, committedOffset = 0n): Promise<void> {
    const { name, partition, slots, watcher, onPresence, optionsChecksum } = this.options;
    await this.context.files.resolve(name);
    this.#sequence = largest(from?.sequence ?? 0n, committedOffset);
    [this.#lastPosition, this.#pending] = [from?.position, from && decodePending(from)];
    const position = from && decodeFilePosition(from);
    // New options are meant to repair the lines that failed.
    const failedOptions = position && "mark" in position && position.failedOptions;
    this.#position = failedOptions && failedOptions !== optionsChecksum ? undefined : position;
    const { endsWithInput, status } = this.context;
    if (endsWithInput) {
      // A file that waits for its turn counts too.
      const { size = 0 } = await readState(name) ?? {};
      const { offset = 0 } = position && "mark" in position ? position.mark : {};
      this.#readBefore = offset <= size ? offset : 0;
      status.setProgress(partition, 0, size - this.#readBefore);
    }
    try {
      for (;;) {
        const { seen, waitMs } = await slots.run(() => this.#visit());
        if (endsWithInput) return;
        onPresence(seen !== undefined || this.#reading !== undefined);
        await watcher.waitForChange(name, seen, waitMs, this.signal);
      }
    } finally {
      this.#reading?.file.release();
      this.#report(undefined);
      this.#setFinished(false);
      if (!endsWithInput) status.setWarning(partition, undefined);
    }
  }

  /** Reads what is there. Returns the state of the path before, and when to look again at the latest. */
  async #visit(): Promise<{ readonly seen: FileState | undefined; readonly waitMs: Millis }> {
    this.signal.throwIfAborted();
    const { name, isMatch } = this.options;
    const seen = await readState(name);
    try {
      for (;;) {
        const waitMs = await this.#readOn(seen).catch((error: unknown) => {
          if (!(error instanceof FileChangedError)) throw error;
          this.#interrupt();
        });
        if (waitMs === undefined) continue;
        if (!this.#hasOpened && !isMatch) throw new FileError("does not exist");
        return { seen, waitMs };
      }
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      const untilRestMs = error instanceof BrokenCompressionError
        ? this.#reading?.untilRestMs ?? 0
        : 0;
      this.#interrupt();
      this.#setFinished(false);
      const message = error.about(name);
      if (this.context.endsWithInput) throw new StepUnavailableError(message);
      // A file that is still being copied is no problem.
      this.#report(untilRestMs > 0 ? undefined : message);
      return { seen, waitMs: untilRestMs || Infinity };
    }
  }

  /** Returns how long to wait at most; undefined to go on at once. */
  async #readOn(atPath: FileState | undefined): Promise<Millis | undefined> {
    const reading = this.#reading ??= await this.#open();
    if (reading === undefined) return Infinity;
    if (!await reading.file.reopen()) throw new FileChangedError();
    await reading.update();
    const { follow, isMatch, name, mayStayOpen } = this.options;
    const next = atPath?.inode === reading.file.inode ? atPath : await readState(name);
    const isMoved = next?.inode !== reading.file.inode;
    const isAtRest = reading.untilRestMs === 0 || (!follow && this.context.endsWithInput === true);
    // Until the new file has content, the writer may still use the old one.
    const isReplaced = isMoved && (Boolean(next?.size) || (isAtRest && (isMatch || !follow)));
    const isFinal = reading.reader.isPacked || (follow ? isReplaced : isAtRest);
    const ending = isFinal ? "final" : isAtRest ? "resting" : "growing";
    let markPending = this.options.mark;
    for (let records; (records = await reading.read(ending)).length > 0; markPending = undefined) {
      this.#setFinished(false);
      markPending?.(withPending(this.#lastPosition, records.at(-1) as ResumePoint));
      await this.#push(records);
      if (this.context.endsWithInput) this.#reportProgress(reading);
      // Other files get their turn while this one keeps growing.
      if (!isFinal && !isMoved && reading.reader.mark.offset > 2 * reading.state.size) return 0;
    }
    if (isReplaced) {
      await this.#pushRest(reading, ending);
      reading.file.release();
      [this.#reading, this.#previous] = [undefined, reading.state];
      return undefined;
    }
    this.#reportRest(reading, isAtRest || this.context.endsWithInput === true);
    const { waitsFor, mark } = reading.reader;
    const isWaiting = waitsFor !== "";
    if (isWaiting && !follow && this.context.endsWithInput) {
      throw new FileError(`line ${mark.lineBreaks + 1} lacks ${waitsFor}`);
    }
    if (!isMoved && !(mayStayOpen() && (follow || isWaiting))) reading.file.release();
    const untilRestMs = isAtRest || (!isWaiting && reading.reader.detected !== undefined)
      ? Infinity
      : reading.untilRestMs;
    this.#setFinished(!follow && !isWaiting && untilRestMs === Infinity);
    return Math.min(isMoved ? MOVED_POLL_MS : Infinity, untilRestMs, reading.untilCheckMs);
  }

  #reportProgress({ file: { readUpTo }, state: { size } }: FileReading): void {
    // The file was replaced.
    if (readUpTo < this.#readBefore) this.#readBefore = 0;
    const before = this.#readBefore;
    this.context.status.setProgress(this.options.partition, readUpTo - before, size - before);
  }

  #setFinished(isFinished: boolean): void {
    this.context.status.setFinished(this.options.partition, isFinished);
  }

  #interrupt(): void {
    const reading = this.#reading;
    if (reading === undefined) return;
    reading.file.release();
    this.#reading = undefined;
    if (reading.reader.detected === undefined) return;
    [this.#position, this.#interrupted] = [reading.position, reading];
  }

  /** The file that was being read, else the next one. Undefined if there is none. */
  async #open(): Promise<FileReading | undefined> {
    const { name, follow, isOther, clock } = this.options;
    const path = await this.context.files.resolve(name);
    if (isWrittenBy(path, this.context.pipelineId)) {
      throw new FileError("is written by a sink of the same pipeline; move one of them");
    }
    const pendingBase = await this.#checkPending(path);
    const resumed = this.#position && await this.#resume(path, this.#position);
    // A volume may be mounted late: the position counts until another file is at the path.
    if (resumed === null) return undefined;
    [this.#position, this.#interrupted] = [undefined, undefined];
    if (resumed !== undefined) return resumed;
    let next: Sibling | undefined;
    if (follow && this.#previous !== undefined) {
      const siblings = await findSiblings(path, isOther);
      const { inode, modifiedMs } = this.#previous;
      const moved = siblings.find((it) => it.inode === inode && it.modifiedMs >= modifiedMs);
      next = findNext(path, siblings, moved ?? { modifiedMs });
    }
    return await this.#tryFile(next?.path ?? path, async (file) => {
      // A time and not a counter: after a crash the last number is unknown. Files are read with less
      // than a byte per nanosecond. A file at rest gets the same numbers when it is read again.
      const timeMs = follow ? clock.wall() : (await file.readState()).changedMs;
      const base = pendingBase ?? largest(BigInt(Math.floor(timeMs)) * 1_000_000n, this.#sequence);
      return await FileReading.start(this.options, file, base);
    });
  }

  /**
   * Returns the base of the pending records if their file is still there. The committed offset can be
   * among them, and only their old numbers identify the delivered ones as duplicates.
   */
  async #checkPending(path: string): Promise<bigint | undefined> {
    const { name, partition, optionsChecksum } = this.options;
    const pending = this.#pending;
    if (pending === undefined || await readState(path) === undefined) return undefined;
    const same = await this.#tryFile(path, (it) => FileReading.resume(this.options, it, pending));
    this.#pending = undefined;
    if (same !== undefined) {
      same.file.release();
      this.#warnIfCut(same, pending);
      const { failedOptions, base } = same.position;
      // New options are meant to repair the lines that failed.
      return failedOptions && failedOptions !== optionsChecksum ? undefined : base;
    }
    this.context.status.setWarning(
      `replaced ${partition}`,
      `${name} was replaced before its records were delivered, and they are missing; ` +
        "put the old file there again to deliver them",
    );
    return undefined;
  }

  /** Undefined if the file is gone for good; null if it may come back. */
  async #resume(
    path: string,
    position: FilePosition | HeadPosition,
  ): Promise<FileReading | undefined | null> {
    const { name, follow, isMatch, isOther, partition } = this.options;
    const resume = (file: OpenFile) => FileReading.resume(this.options, file, position);
    const before = "mark" in position ? position.file : { inode: position.inode, modifiedMs: 0 };
    const isAtPath = (await readState(path))?.inode === before.inode;
    const atPath = isAtPath ? await this.#tryFile(path, resume) : undefined;
    if (atPath !== undefined) {
      // While the source runs, a shorter file can be one that is being written again.
      if (this.#interrupted === undefined) this.#warnIfCut(atPath, position);
      return atPath;
    }
    const old = this.#interrupted;
    const hasUnread = "mark" in position && old?.reader.isPlain !== false &&
      position.file.size > position.mark.offset + (old?.reader.rest.length ?? 0) + TRAILING_BYTES;
    const siblings = follow || hasUnread ? await findSiblings(path, isOther) : [];
    for (const sibling of findCandidates(path, siblings, before)) {
      const reading = await this.#tryFile(sibling.path, resume).catch((error: unknown) => {
        // A file that cannot be read is not the one that was.
        if (error instanceof FileError || error instanceof StepUnavailableError) return undefined;
        throw error;
      });
      if (reading !== undefined) return reading;
    }
    const other = await OpenFile.open(path);
    other?.release();
    if (other === undefined && !isMatch) return null;
    if (old) await this.#pushRest(old, old.untilRestMs === 0 && !hasUnread ? "final" : "growing");
    if (hasUnread || (follow && old === undefined)) {
      const line = "mark" in position ? ` after line ${position.mark.lineBreaks}` : "";
      const warning =
        `${name} was replaced while it was not read, and the old file was not found; ` +
        `anything that it had${line} is missing`;
      this.context.status.setWarning(`replaced ${partition}`, warning);
    }
    if ("mark" in position) this.#previous = { inode: -1, modifiedMs: position.file.modifiedMs };
    return undefined;
  }

  /** A position vouches only for the text before it, but records behind it may have been accepted. */
  #warnIfCut({ reader, state }: FileReading, position: FilePosition | HeadPosition): void {
    const { name, partition, follow } = this.options;
    if (follow || !reader.isPlain || !("mark" in position)) return;
    if (state.size + TRAILING_BYTES >= position.file.size) return;
    this.context.status.setWarning(
      `replaced ${partition}`,
      `${name} has shrunk from ${position.file.size} to ${state.size} bytes before its end was ` +
        `delivered; records after line ${position.mark.lineBreaks} may be missing`,
    );
  }

  /** Closes the file unless a reading results. */
  async #tryFile(
    path: string,
    read: (file: OpenFile) => Promise<FileReading | undefined>,
  ): Promise<FileReading | undefined> {
    const file = await OpenFile.open(await this.context.files.resolve(path));
    let reading: FileReading | undefined;
    try {
      reading = file && await read(file);
    } finally {
      if (reading === undefined) file?.release();
    }
    this.#hasOpened ||= reading !== undefined;
    return reading;
  }

  async #pushRest(reading: FileReading, ending: "final" | "resting" | "growing"): Promise<void> {
    for (let records; (records = reading.readRest(ending)).length > 0;) await this.#push(records);
  }

  async #push(records: SourceRecords): Promise<void> {
    this.#report(undefined);
    await this.push(records);
    this.#sequence = records.at(-1)!.sequence;
    if (this.options.mark !== undefined) this.#lastPosition = records.at(-1)?.position;
    this.signal.throwIfAborted();
  }

  /** Says why text at the end of a file is not delivered. */
  #reportRest({ reader: { waitsFor, mark } }: FileReading, isAtRest: boolean): void {
    const { name, partition } = this.options;
    const message = `${name}:${mark.lineBreaks + 1}: waiting for ${waitsFor}`;
    this.#report(undefined);
    this.context.status.setWarning(partition, isAtRest && waitsFor !== "" ? message : undefined);
  }

  #report(problem: string | undefined): void {
    this.context.status.setWait(this.options.partition, problem);
  }
}

function largest(a: bigint, b: bigint): bigint {
  return a > b ? a : b;
}
