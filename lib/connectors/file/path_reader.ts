import type { Millis } from "../../base/mod.ts";
import type { SourceRecords } from "../../model/record/mod.ts";
import type { Semaphore } from "../../base/concurrency.ts";
import { sleep } from "../../base/wait.ts";
import {
  endsWithInput,
  type Progress,
  type Push,
  type ResumePoint,
  type SourceContext,
  StepUnavailableError,
} from "../../steps/step.ts";
import {
  decodeFilePosition,
  decodePending,
  type FilePosition,
  type HeadPosition,
  TRAILING_BYTES,
} from "./file_position.ts";
import { FileReading, type ReadingOptions } from "./file_reading.ts";
import { ContentError, FileError } from "../../steps/formats/file_text.ts";
import type { FileWatcher } from "./file_watcher.ts";
import { isWrittenBy } from "../../steps/files/line_file.ts";
import { type FileState, OpenFile, readState } from "../../steps/files/open_file.ts";
import type { FolderNames } from "./folder_names.ts";
import { RotatedFiles } from "./rotated_files.ts";
import { findCandidates } from "./rotation.ts";
import { BrokenCompressionError } from "../../steps/formats/compression.ts";
import { FileChangedError } from "../../steps/formats/text_stream.ts";
import { baseNumber } from "../../steps/numbering.ts";
import { reportEqualContent, reportReadAgain } from "../../steps/read_again.ts";
import { LateLines } from "./late_lines.ts";
import { FILE_LIMITS } from "./limits.ts";
import { FileOpener } from "./file_opener.ts";
import { FileSuccession, type SuccessionOptions } from "./file_succession.ts";

/** How often a file is looked at that is no longer at the path, but may still be written. */
const MOVED_POLL_MS: Millis = 250;

/** The reasons for which a position is given up. A rotation is none: its next file is new input. */
const REASONS = {
  changed: "it differs from the file that was read before",
  repair: "the options of the source have changed after it had unreadable lines",
} as const;

export type PathOptions = ReadingOptions & SuccessionOptions & {
  readonly partition: number;
  /** Whether a pattern has found the path. Then a file that is gone is no problem. */
  readonly isMatch: boolean;
  /** Called with false while there is nothing to read until another file is at the path. */
  readonly onPresence: (isPresent: boolean) => void;
  /** Whether another file is read on its own. */
  readonly isOther: (path: string) => boolean;
  /** Whether the file may stay open while it does not grow. */
  readonly mayStayOpen: () => boolean;
  /** The number of the last record of an earlier file in the same partition. */
  readonly after?: bigint | undefined;
  readonly folders: FolderNames;
  readonly progress: Progress | undefined;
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
  /** The end of the previous file if it was followed, since it can be moved back. */
  #previousEnd: FilePosition | undefined;
  /** Why the next file is read from its start. */
  #reason: keyof typeof REASONS | undefined;
  readonly #lateLines: LateLines;
  readonly #rotated: RotatedFiles;
  readonly #succession: FileSuccession;
  readonly #opener: FileOpener;
  /** Whether the file has a successor, but may still get lines. */
  #isLeaving = false;
  /** Of the last record. */
  #sequence = 0n;
  /** Whether no record with the base of the reading has been pushed. */
  #hasNewBase = false;
  /** Behind records that were read before the start, and not accepted. */
  #pending: FilePosition | HeadPosition | undefined;
  /** Bytes that an earlier run has read. */
  #readBefore = 0;

  constructor(
    private readonly options: PathOptions,
    private readonly context: SourceContext<"exactlyOnce">,
    private readonly push: Push,
    private readonly signal: AbortSignal,
  ) {
    this.#lateLines = new LateLines(options.name, context);
    this.#rotated = new RotatedFiles(options, context);
    this.#succession = new FileSuccession(options, this.#rotated, this.#lateLines);
    this.#opener = new FileOpener(options, context, this.#rotated);
  }

  /** Throws when the signal is aborted. */
  async run(from: ResumePoint | undefined): Promise<void> {
    const { name, partition, slots, watcher, onPresence } = this.options;
    await this.context.files.resolve(name);
    this.#sequence = largest(
      from?.sequence ?? this.options.after ?? 0n,
      this.options.progress?.committed().offset ?? 0n,
    );
    this.#pending = from && decodePending(from);
    if (from === undefined) await this.#noteListed();
    const position = from && decodeFilePosition(from);
    if (position && "mark" in position && this.#isRepair(position)) this.#reason = "repair";
    else this.#position = position;
    if (position === undefined && this.#pending === undefined) {
      await this.#succession.findOrigin(from);
    }
    const { mode, status, clock, timers } = this.context;
    if (endsWithInput(mode)) {
      // A file that waits for its turn counts too.
      const { size = 0 } = await readState(name) ?? {};
      const { offset = 0 } = position && "mark" in position ? position.mark : {};
      this.#readBefore = offset <= size ? offset : 0;
      status.setProgress(partition, 0, size - this.#readBefore);
    }
    try {
      for (let deadline: Millis | undefined;;) {
        const { seen, waitMs } = await slots.run(() => this.#visit());
        this.#succession.storeOrigin();
        if (endsWithInput(mode)) {
          deadline ??= clock.monotonic() + FILE_LIMITS.rotationMs;
          const isOverdue = clock.monotonic() >= deadline;
          if (!this.#isLeaving || isOverdue) return this.#lateLines.warnIf(this.#isLeaving);
          await sleep(timers, MOVED_POLL_MS, this.signal);
          continue;
        }
        onPresence(seen !== undefined || this.#reading !== undefined);
        await watcher.waitForChange(name, seen, waitMs, this.signal);
      }
    } finally {
      this.#reading?.file.release();
      this.#report(undefined);
      this.#setFinished(false);
      if (!endsWithInput(mode)) {
        status.report({ kind: "warning", key: partition, text: undefined });
        this.#lateLines.warnIf(false);
        if (this.signal.aborted) reportReadAgain(status, partition, undefined);
      }
    }
  }

  /** A match can be removed while it waits for its turn. */
  async #noteListed(): Promise<void> {
    const { name, isMatch, unread, more } = this.options;
    const state = isMatch ? await readState(name) : undefined;
    if (state?.size) unread.onListed(state, more());
  }

  /** Reads what is there. Returns the state of the path before, and when to look again at the latest. */
  async #visit(): Promise<{ readonly seen: FileState | undefined; readonly waitMs: Millis }> {
    this.signal.throwIfAborted();
    const { name, isMatch } = this.options;
    const seen = await readState(name);
    await this.#lateLines.check();
    this.#isLeaving = false;
    try {
      for (;;) {
        const waitMs = await this.#readOn(seen).catch((error: unknown) => {
          if (!(error instanceof FileChangedError)) throw error;
          this.#interrupt();
        });
        if (waitMs === undefined) continue;
        if (!this.#opener.hasOpened && !isMatch) throw new FileError("does not exist");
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
    const reading = this.#reading ??= await this.#open();
    if (reading === undefined) return Infinity;
    if (!await reading.file.reopen()) throw new FileChangedError();
    const before = reading.position;
    await reading.update();
    const isBanner = before.mark.offset <= FILE_LIMITS.bannerBytes;
    if (isBanner && await this.#opener.findCopy(reading, before) !== undefined) {
      // The position must be older than the copy, to find it again.
      reading.state = before.file;
      throw new FileChangedError();
    }
    const { follow, isMatch, name, mayStayOpen, unread, more } = this.options;
    const next = atPath?.inode === reading.file.inode ? atPath : await readState(name);
    const isMoved = next?.inode !== reading.file.inode;
    const isAtRest = reading.untilRestMs === 0 || (!follow && endsWithInput(this.context.mode));
    // Until the new file has content, the writer may still use the old one.
    const hasSuccessor = isMoved && (Boolean(next?.size) || (isAtRest && (isMatch || !follow)));
    this.#isLeaving = follow && this.#lateLines.mustWait(reading, hasSuccessor);
    const isReplaced = hasSuccessor && !this.#isLeaving;
    const isFinal = reading.reader.isPacked || (follow ? isReplaced : isAtRest);
    const ending = isFinal ? "final" : isAtRest ? "resting" : "growing";
    // A log would need a commit for each line, and the loss of its file is reported anyway.
    let marksPending = !follow || this.#sequence === 0n;
    for (let records; (records = await reading.read(ending)).length > 0; marksPending = false) {
      this.#setFinished(false);
      if (marksPending) unread.beforePush(records.at(-1) as ResumePoint, more());
      await this.#push(records);
      if (endsWithInput(this.context.mode)) this.#reportProgress(reading);
      // Other files get their turn while this one keeps growing.
      if (!isFinal && !isMoved && reading.reader.mark.offset > 2 * reading.state.size) return 0;
    }
    if (unread.exists && !reading.reader.isPacked) {
      const { size } = await reading.file.readState();
      if (unread.isCutAt(size)) {
        if (size !== reading.state.size) return undefined;
        // A shorter file can be one that is being written again.
        if (!isAtRest && !endsWithInput(this.context.mode)) return reading.untilRestMs;
        await this.#reportIfCut(reading);
      }
    }
    if (reading.reader.waitsFor === "") unread.clear();
    const keepsTypes = this.context.mode.kind === "continuing_job" && this.options.detectTypes;
    if (keepsTypes && reading.reader.waitsFor === "" && reading.hasPosition) {
      unread.onEnd(reading.position);
    }
    if (isReplaced) {
      await this.#pushRest(reading, ending);
      unread.clear();
      // Only its content tells a compressed copy of the file from the next one.
      if (follow && reading.hasPosition && await reading.file.isDeleted()) {
        this.#interrupt();
        return undefined;
      }
      reading.file.release();
      this.#reading = undefined;
      this.#succession.previous = {
        ...reading.state,
        size: Math.max(reading.state.size, reading.file.readUpTo),
      };
      this.#previousEnd = follow && reading.hasPosition ? reading.position : undefined;
      if (!follow && isCopyOf(next, reading.state)) this.#position = reading.position;
      else if (!follow) this.#reason = "changed";
      return undefined;
    }
    this.#reportRest(reading, isAtRest || endsWithInput(this.context.mode));
    const { waitsFor, mark } = reading.reader;
    const isWaiting = waitsFor !== "";
    if (isWaiting && !follow && endsWithInput(this.context.mode)) {
      throw new ContentError(`line ${mark.lineBreaks + 1} lacks ${waitsFor}`);
    }
    if (!isMoved && !(mayStayOpen() && (follow || isWaiting))) reading.file.release();
    const untilRestMs = isAtRest || (!isWaiting && reading.reader.detected !== undefined)
      ? Infinity
      : reading.untilRestMs;
    this.#setFinished(!follow && !isWaiting && untilRestMs === Infinity);
    const idleMs = this.#lateLines.isWatching && mayStayOpen() ? FILE_LIMITS.restMs : Infinity;
    return Math.min(isMoved ? MOVED_POLL_MS : idleMs, untilRestMs, reading.untilCheckMs);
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
    const { name, partition, follow, clock, progress } = this.options;
    this.#lateLines.onOpened({ isCopy: false });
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
    const next = await this.#succession.findNext(path);
    const started = await this.#opener.tryFile(next?.path ?? path, async (file) => {
      // A rotation since the search would hide a file.
      if (follow && file.inode !== next?.inode) throw new FileChangedError();
      const end = this.#previousEnd;
      const same = end?.file.inode === file.inode &&
        await FileReading.resume(this.options, file, end);
      if (same) return same;
      const isReplaced = this.#reason === "changed" && this.#sequence > 0n;
      if (isReplaced) this.context.mode.job?.increment?.checkReplaced(name);
      // A file at rest gets the same numbers when it is read again.
      const timeMs = follow ? clock.wall() : (await file.readState()).changedMs;
      const base = pendingBase ??
        baseNumber("bytes", timeMs, { sequence: this.#sequence }, progress);
      this.#hasNewBase = true;
      return await FileReading.start(this.options, file, base);
    });
    if (started !== undefined) this.#previousEnd = undefined;
    if (started !== undefined && this.#reason !== undefined) {
      const hasKey = this.context.mode.job?.hasKey?.(this.context.pipelineId);
      const decision = { input: name, reason: REASONS[this.#reason], hasKey };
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
    const same = await this.#opener.tryFile(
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

  /** New options are meant to repair the lines that failed. The other lines would get new ids. */
  #isRepair({ failedOptions }: FilePosition): boolean {
    const { options: { name, optionsChecksum }, context } = this;
    if ([0, optionsChecksum].includes(failedOptions)) return false;
    if (!context.hasExactlyOnce?.()) return true;
    // On a node, `apply` has warned of the edit.
    if (context.mode.job === undefined) return false;
    const text = `${name} is not read again with the new options, since its other rows would be ` +
      "written twice; put the lines that have failed into a new file, and move this one away";
    context.status.report({ kind: "warning", key: `repair ${name}`, text });
    return false;
  }

  /** Undefined if the file is gone for good; null if it may come back. */
  async #resume(
    path: string,
    position: FilePosition | HeadPosition,
  ): Promise<FileReading | undefined | null> {
    const { name, follow, isMatch, unread } = this.options;
    const resume = (file: OpenFile) => FileReading.resume(this.options, file, position);
    const before = "mark" in position ? position.file : { inode: position.inode, modifiedMs: 0 };
    const now = await readState(path);
    // For a copy, a file that `rsync` has delivered again has only its added lines as new ones.
    const goesByContent = this.context.mode.job?.increment !== undefined;
    const isAtPath = goesByContent || now?.inode === before.inode ||
      ("mark" in position && isCopyOf(now, position.file));
    const atPath = isAtPath ? await this.#opener.tryFile(path, resume) : undefined;
    // The next read opens it again.
    atPath?.file.release();
    const copy = atPath && "mark" in position
      ? await this.#opener.findCopy(atPath, position)
      : undefined;
    if (atPath !== undefined && copy === undefined) {
      // While the source runs, a shorter file can be one that is being written again.
      if (this.#interrupted === undefined) await this.#reportIfCut(atPath);
      return atPath;
    }
    const old = this.#interrupted;
    const hasUnread = this.#hasUnread(position);
    const siblings = follow || hasUnread ? await this.#rotated.list(path) : [];
    for (const sibling of copy ? [copy] : findCandidates(path, siblings, before)) {
      const reading = await this.#opener.resumeIn(sibling, position);
      if (reading === undefined) continue;
      this.#lateLines.onOpened({ isCopy: sibling.inode !== before.inode });
      return reading;
    }
    const other = await OpenFile.open(path);
    other?.release();
    if (other === undefined && !isMatch) return null;
    // A log can have grown while the source was stopped.
    const mayHaveGrown = follow && old === undefined && !unread.file.isReported;
    if ((hasUnread || mayHaveGrown) && !await this.#opener.isStillThere(path, position)) {
      const change = other === undefined ? "removed" : "replaced";
      const when = hasUnread
        ? "before its end was read"
        : "while it was not read, and the old file was not found";
      // The text that the old reading holds is still delivered.
      const rest = "mark" in position && old === undefined
        ? `anything that it had after line ${position.mark.lineBreaks}`
        : "its rest";
      await unread.reportVanished(`${name} was ${change} ${when}; ${rest} is missing`);
    }
    if (old) await this.#pushRest(old, old.untilRestMs === 0 && !hasUnread ? "final" : "growing");
    if (this.#pending === undefined) unread.clear();
    if ("mark" in position) this.#succession.previous = { ...position.file, inode: -1 };
    return undefined;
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

  async #pushRest(reading: FileReading, ending: "final" | "resting" | "growing"): Promise<void> {
    for (let records; (records = reading.readRest(ending)).length > 0;) await this.#push(records);
  }

  async #push(records: SourceRecords): Promise<void> {
    this.#report(undefined);
    if (this.#sequence === 0n) reportEqualContent(this.context, this.options.name);
    if (this.#hasNewBase) this.options.progress?.rebase();
    this.#hasNewBase = false;
    this.#succession.forgetOrigin();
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
      key: partition,
      text: isAtRest && waitsFor !== "" ? message : undefined,
    });
  }

  #report(problem: string | undefined): void {
    this.context.status.report({ kind: "wait", key: this.options.partition, text: problem });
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
