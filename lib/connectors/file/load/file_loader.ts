import type { Millis } from "../../../base/mod.ts";
import type { SourceRecords } from "../../../model/record/mod.ts";
import type { Semaphore } from "../../../base/concurrency.ts";
import {
  endsWithInput,
  type Progress,
  type Push,
  type ResumePoint,
  type SourceContext,
  StepUnavailableError,
} from "../../../steps/step.ts";
import {
  decodeFilePosition,
  decodePending,
  type FilePosition,
  type HeadPosition,
  TRAILING_BYTES,
} from "../file_position.ts";
import { FileReading, type ReadingOptions } from "../file_reading.ts";
import { ContentError, FileError } from "../../../formats/file_text.ts";
import type { FileWatcher } from "../file_watcher.ts";
import { isWrittenBy } from "../../../formats/files/line_file.ts";
import { type FileState, OpenFile, readState } from "../../../formats/files/open_file.ts";
import { findCandidates, findSiblings } from "../moved_file.ts";
import { BrokenCompressionError } from "../../../formats/compression.ts";
import { FileChangedError } from "../../../formats/text_stream.ts";
import { baseNumber } from "../../../steps/numbering.ts";
import { reportReadAgain } from "../../../steps/read_again.ts";
import { isRepair, READ_AGAIN } from "../repair.ts";
import { skipExisting } from "../resume_reader.ts";
import type { UnreadInput } from "./unread_input.ts";

/** How often a file is looked at that is no longer at the path, but may still be written. */
const MOVED_POLL_MS: Millis = 250;

export type LoaderOptions = ReadingOptions & {
  readonly unread: UnreadInput;
  /** The file as far as `since: latest` skips it. */
  readonly existing: FileState | undefined;
  readonly partition: number;
  /** Whether a pattern has found the path. Then a file that is gone is no problem. */
  readonly isMatch: boolean;
  /** Called with false while there is nothing to read until another file is at the path. */
  readonly onPresence: (isPresent: boolean) => void;
  /** Whether another file is read on its own. */
  readonly isOther: (path: string) => boolean;
  /** Whether the file may stay open while it does not grow. */
  readonly mayStayOpen: () => boolean;
  readonly progress: Progress | undefined;
  readonly slots: Semaphore;
  readonly watcher: FileWatcher;
};

/** Loads the file at one path to its end. On a node, it then reads added lines, and a file that replaces it. */
export class FileLoader {
  #reading: FileReading | undefined;
  /** Where reading resumes once the file is found again. */
  #position: FilePosition | HeadPosition | undefined;
  /** A reading whose file has changed. Its unread text is lost unless it can be resumed. */
  #interrupted: FileReading | undefined;
  /** Why the next file is read from its start. */
  #reason: keyof typeof READ_AGAIN | undefined;
  /** Whether any file has given a reading. */
  #hasOpened = false;
  /** Of the last record. */
  #sequence = 0n;
  /** Whether no record with the base of the reading has been pushed. */
  #hasNewBase = false;
  /** Behind records that were read before the start, and not accepted. */
  #pending: FilePosition | HeadPosition | undefined;
  /** Bytes that an earlier run has read. */
  #readBefore = 0;

  constructor(
    private readonly options: LoaderOptions,
    private readonly context: SourceContext<"exactlyOnce">,
    private readonly push: Push,
    private readonly signal: AbortSignal,
  ) {}

  /** Throws when the signal is aborted. */
  async run(from: ResumePoint | undefined): Promise<void> {
    const { name, partition, slots, watcher, onPresence } = this.options;
    await this.context.files.resolve(name);
    this.#sequence = largest(
      from?.sequence ?? 0n,
      this.options.progress?.committed().offset ?? 0n,
    );
    this.#pending = from && decodePending(from);
    if (from === undefined && this.options.existing === undefined) await this.#noteListed();
    const position = from && decodeFilePosition(from);
    if (position && "mark" in position && this.#isRepair(position)) this.#reason = "repair";
    else if (position && "mark" in position && position.base < 0n) {
      // Lines that were only skipped have no numbers.
      this.#position = { ...position, base: this.#newBase(position.file, this.#pending?.base) };
    } else this.#position = position;
    const { mode, status } = this.context;
    if (endsWithInput(mode)) {
      // A file that waits for its turn counts too.
      const { size = 0 } = await readState(name) ?? {};
      const { offset = 0 } = position && "mark" in position ? position.mark : {};
      this.#readBefore = offset <= size ? offset : 0;
      status.setProgress(partition, 0, size - this.#readBefore);
    }
    try {
      for (;;) {
        const { seen, waitMs } = await slots.run(() => this.#visit());
        this.options.memory?.lower(0);
        if (endsWithInput(mode)) return;
        onPresence(seen !== undefined || this.#reading !== undefined);
        await watcher.waitForChange(name, seen, waitMs, this.signal);
      }
    } finally {
      this.#reading?.file.release();
      this.#report(undefined);
      this.#setFinished(false);
      if (!endsWithInput(mode)) {
        status.report({ kind: "warning", key: partition, text: undefined });
        if (this.signal.aborted) reportReadAgain(status, partition, undefined);
      }
    }
  }

  /** A match can be removed while it waits for its turn. */
  async #noteListed(): Promise<void> {
    const { name, isMatch, unread, more } = this.options;
    const state = isMatch ? await readState(name) : undefined;
    if (state?.size) unread.onListed(state, more);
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
      // Removing a file that has no readable record is a repair.
      if (this.#sequence === 0n && seen !== undefined) this.options.unread.clear();
      const message = error.about(name);
      if (endsWithInput(this.context.mode)) throw new StepUnavailableError(message);
      // A file that is still being copied is no problem.
      this.#report(untilRestMs > 0 ? undefined : message.text);
      return { seen, waitMs: untilRestMs || Infinity };
    }
  }

  /** Returns how long to wait at most; undefined to go on at once. */
  async #readOn(atPath: FileState | undefined): Promise<Millis | undefined> {
    const isNew = this.#reading === undefined;
    const reading = this.#reading ??= await this.#open();
    if (reading === undefined) return Infinity;
    if (!await reading.file.reopen()) throw new FileChangedError();
    // A file that never pauses would be opened again and again.
    if (!isNew) await reading.update();
    const { name, unread, more } = this.options;
    const next = atPath?.inode === reading.file.inode ? atPath : await readState(name);
    const isMoved = next?.inode !== reading.file.inode;
    const isAtRest = reading.untilRestMs === 0 || endsWithInput(this.context.mode);
    // Until the new file has content, the writer may still use the old one.
    const isReplaced = isMoved && (Boolean(next?.size) || isAtRest);
    const isFinal = reading.reader.isCompressed || isAtRest;
    const ending = isFinal ? "final" : "growing";
    let marksPending = true;
    for (let records; (records = await reading.read(ending)).length > 0; marksPending = false) {
      this.#setFinished(false);
      if (marksPending) unread.beforePush(records.at(-1) as ResumePoint, more);
      await this.#push(records);
      if (endsWithInput(this.context.mode)) this.#reportProgress(reading);
      // Other files get their turn while this one keeps growing.
      if (!isFinal && !isMoved && reading.reader.mark.offset > 2 * reading.state.size) return 0;
    }
    if (unread.exists && !reading.reader.isCompressed) {
      const { size } = await reading.file.readState();
      if (unread.isCutAt(size)) {
        if (size !== reading.state.size) return undefined;
        // A shorter file can be one that is being written again.
        if (!isAtRest) return reading.untilRestMs;
        await this.#reportIfCut(reading);
      }
    }
    if (reading.reader.waitsFor === "") unread.clear();
    if (!isReplaced) return this.#rest(reading, isMoved, isAtRest);
    await this.#pushRest(reading, ending);
    unread.clear();
    reading.file.release();
    this.#reading = undefined;
    if (isCopyOf(next, reading.state)) this.#position = reading.position;
    else this.#reason = "changed";
    return undefined;
  }

  /** At the end of the file. Returns how long to wait at most. */
  #rest(reading: FileReading, isMoved: boolean, isAtRest: boolean): Millis {
    this.#reportRest(reading, isAtRest);
    const { waitsFor, mark, detected } = reading.reader;
    const isWaiting = waitsFor !== "";
    if (isWaiting && endsWithInput(this.context.mode)) {
      throw new ContentError(`line ${mark.lineBreaks + 1} lacks ${waitsFor}`);
    }
    if (!isMoved && !(isWaiting && this.options.mayStayOpen())) reading.file.release();
    const isComplete = isAtRest || (!isWaiting && detected !== undefined);
    this.#setFinished(!isWaiting && isComplete);
    const untilRestMs = isComplete ? Infinity : reading.untilRestMs;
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
    if (!reading.hasPosition) return;
    [this.#position, this.#interrupted] = [reading.position, reading];
  }

  /** The file that was being read, else the next one. Undefined if there is none. */
  async #open(): Promise<FileReading | undefined> {
    const { name, partition } = this.options;
    const path = await this.context.files.resolve(name);
    if (isWrittenBy(path, this.context.pipelineId)) {
      throw new FileError("is written by a sink of the same pipeline; move one of them");
    }
    const resumed = this.#position && await this.#resume(path, this.#position);
    // A volume may be mounted late: the position counts until another file is at the path.
    if (resumed === null) return undefined;
    const pendingBase = await this.#checkPending(path, resumed).catch((error: unknown) => {
      resumed?.file.release();
      throw error;
    });
    if (resumed === undefined && this.#position !== undefined) this.#reason = "changed";
    [this.#position, this.#interrupted] = [undefined, undefined];
    if (resumed !== undefined) return resumed;
    const started = await this.#tryFile(path, (file) => this.#start(file, pendingBase));
    if (started !== undefined && this.#reason !== undefined) {
      const decision = { input: name, reason: READ_AGAIN[this.#reason] };
      if (this.#sequence > 0n) reportReadAgain(this.context.status, partition, decision);
      this.#reason = undefined;
    }
    const { isMatch, unread } = this.options;
    if (started === undefined && isMatch && unread.exists) {
      this.#pending = undefined;
      await unread.reportVanished(`${name} was removed before it was read`);
    }
    return started;
  }

  /**
   * Returns the base of the pending records if their file is still there. The committed offset can be
   * among them, and only their old numbers identify the delivered ones as duplicates.
   */
  async #checkPending(path: string, resumed: FileReading | undefined): Promise<bigint | undefined> {
    const { name, unread } = this.options;
    const pending = this.#pending;
    if (pending === undefined) return undefined;
    if (pending.base === resumed?.position.base) return this.#pending = undefined;
    if (await readState(path) === undefined) return undefined;
    const same = await this.#tryFile(
      path,
      (it) => FileReading.resume(this.options, it, pending),
    );
    this.#pending = undefined;
    if (same !== undefined) {
      same.file.release();
      await this.#reportIfCut(same);
      return this.#isRepair(same.position) ? undefined : same.position.base;
    }
    if (unread.exists && !await unread.isElsewhere(name)) {
      await unread.reportVanished(`${name} was replaced before it was read`);
    }
    return undefined;
  }

  #isRepair(position: FilePosition): boolean {
    return isRepair(position, this.options, this.context);
  }

  async #start(file: OpenFile, pendingBase: bigint | undefined): Promise<FileReading> {
    const { existing, unread } = this.options;
    const base = this.#newBase(file.openedState, pendingBase);
    const reading = await FileReading.start(this.options, file, base);
    const isExisting = !this.#hasOpened && existing?.inode === file.inode && existing.size > 0;
    if (!isExisting) return reading;
    // The last line of a file at rest is complete, also without a line break.
    const isWhole = reading.untilRestMs === 0 && reading.state.size === existing.size;
    await skipExisting(reading.reader, file, existing.size);
    while (isWhole && (await reading.read("final")).length > 0);
    unread.onSkipped(reading.position);
    return reading;
  }

  /** A file at rest gets the same numbers when it is read again. */
  #newBase({ changedMs }: FileState, pendingBase: bigint | undefined): bigint {
    this.#hasNewBase = true;
    return pendingBase ??
      baseNumber("bytes", changedMs, { sequence: this.#sequence }, this.options.progress);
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

  /** Undefined if the file is gone for good; null if it may come back. */
  async #resume(
    path: string,
    position: FilePosition | HeadPosition,
  ): Promise<FileReading | undefined | null> {
    const { name, isMatch, isOther, unread } = this.options;
    const resume = (file: OpenFile) => FileReading.resume(this.options, file, position);
    const before = "mark" in position ? position.file : { inode: position.inode, modifiedMs: 0 };
    const now = await readState(path);
    const isAtPath = now?.inode === before.inode ||
      ("mark" in position && isCopyOf(now, position.file));
    const atPath = isAtPath ? await this.#tryFile(path, resume) : undefined;
    // The next read opens it again.
    atPath?.file.release();
    if (atPath !== undefined) {
      // While the source runs, a shorter file can be one that is being written again.
      if (this.#interrupted === undefined) await this.#reportIfCut(atPath);
      return atPath;
    }
    const old = this.#interrupted;
    const hasUnread = this.#hasUnread(position);
    const siblings = hasUnread ? await findSiblings(path, isOther) : [];
    for (const sibling of findCandidates(path, siblings, before)) {
      const reading = await this.#tryFile(sibling.path, resume).catch((error: unknown) => {
        // A file that cannot be read is not the one that was.
        if (!(error instanceof FileError || error instanceof StepUnavailableError)) throw error;
      });
      if (reading) return reading;
    }
    const other = await OpenFile.open(path);
    other?.release();
    if (other === undefined && !isMatch) return null;
    if (hasUnread && !await this.#isStillThere(path, position)) {
      const change = other === undefined ? "removed" : "replaced";
      // The text that the old reading holds is still delivered.
      const rest = "mark" in position && old === undefined
        ? `anything that it had after line ${position.mark.lineBreaks}`
        : "its rest";
      await unread.reportVanished(
        `${name} was ${change} before its end was read; ${rest} is missing`,
      );
    }
    if (old) await this.#pushRest(old, old.untilRestMs === 0 && !hasUnread ? "final" : "growing");
    if (this.#pending === undefined) unread.clear();
    return undefined;
  }

  /** Whether a copy has replaced the file, or only the path of the source has changed. */
  async #isStillThere(path: string, position: FilePosition | HeadPosition): Promise<boolean> {
    const { name, unread } = this.options;
    if (await unread.isElsewhere(name)) return true;
    const copy = await this.#tryFile(path, (it) => FileReading.resume(this.options, it, position));
    copy?.file.release();
    return copy !== undefined && !unread.isCutAt(copy.state.size);
  }

  /** Whether the file of `position` is known to have had more than was read. */
  #hasUnread(position: FilePosition | HeadPosition): boolean {
    const reader = this.#interrupted?.reader;
    if (reader?.isPlain && "mark" in position) {
      return position.file.size > position.mark.offset + reader.rest.length + TRAILING_BYTES;
    }
    // Pending records can be those of the next file.
    return this.options.unread.exists && (this.#pending ?? position).base === position.base;
  }

  async #reportIfCut({ reader, state: { size } }: FileReading): Promise<void> {
    const { name, unread } = this.options;
    if (!unread.isCutAt(size)) return;
    await unread.reportVanished(
      `${name} has shrunk from ${unread.file.size} to ${size} bytes before its end was read; ` +
        `records after line ${reader.mark.lineBreaks} may be missing`,
    );
  }

  async #pushRest(reading: FileReading, ending: "final" | "growing"): Promise<void> {
    for (let records; (records = reading.readRest(ending)).length > 0;) await this.#push(records);
  }

  async #push(records: SourceRecords): Promise<void> {
    this.#report(undefined);
    if (this.#hasNewBase) this.options.progress?.rebase();
    this.#hasNewBase = false;
    await this.push(records);
    const last = records.at(-1) as ResumePoint;
    this.#sequence = last.sequence;
    this.options.unread.afterPush(last);
    this.signal.throwIfAborted();
  }

  /** Says why text at the end of a file is not delivered. */
  #reportRest({ reader: { waitsFor, mark } }: FileReading, isAtRest: boolean): void {
    const { name, partition } = this.options;
    const message = `${name}:${mark.lineBreaks + 1}: waiting for ${waitsFor}`;
    this.#report(undefined);
    this.context.status.report({
      kind: "warning",
      code: "line_incomplete",
      key: partition,
      text: isAtRest && waitsFor !== "" ? message : undefined,
    });
  }

  #report(problem: string | undefined): void {
    const key = this.options.partition;
    this.context.status.report({ kind: "wait", key, text: problem, failureKind: "input_file" });
  }
}

/** Archives keep whole seconds. Resuming also compares the content. */
function isCopyOf(file: FileState | undefined, { size, modifiedMs }: FileState): boolean {
  return file?.size === size &&
    [modifiedMs, modifiedMs - modifiedMs % 1_000].includes(file.modifiedMs);
}

function largest(a: bigint, b: bigint): bigint {
  return a > b ? a : b;
}
