import type { Progress } from "../../steps/step.ts";
import { GrowthTimes } from "./growth_times.ts";
import type { Clock, Millis } from "../../base/mod.ts";
import type { SourceRecords } from "../../model/record/mod.ts";
import {
  encodeFilePosition,
  type FilePosition,
  type HeadPosition,
  TRAILING_BYTES,
} from "./file_position.ts";
import { type FileState, isSameState, type OpenFile } from "../../formats/files/open_file.ts";
import { advance, FileRecords } from "../../formats/file_records.ts";
import type { FileEnding, RecordReader, Records } from "../../formats/input.ts";
import type { Extend, PathColumns } from "../../formats/path_columns.ts";
import { openReader, type ReadOptions } from "../../formats/record_reader.ts";
import { FileChangedError } from "../../formats/text_stream.ts";
import type { Typing } from "../../formats/typing/typing.ts";
import { FILE_LIMITS } from "./limits.ts";
import { reachesMark, readerAtMark, readerAtOffset } from "./resume_reader.ts";

export type ReadingOptions = ReadOptions & {
  /** Checksum of the options that decide which lines are dead letters. */
  readonly optionsChecksum: number;
  readonly clock: Clock;
  readonly pathColumns: PathColumns;
  readonly progress?: Progress | undefined;
  /** For the file as it is now. */
  readonly findTyping?: () => Promise<Typing | undefined>;
  /** The name of the file in the positions before its end. */
  readonly more: string;
  /** A last line without a line break was delivered, and has grown since. */
  readonly onContinuedLine: () => void;
};

/** A change within this time of the last one may leave the times of a file as they are. */
export const SETTLE_MS: Millis = 50;

/** One pass through one file: its records, their numbers, and whether it is still the same file. */
export class FileReading {
  /** When `state` was first seen, on the monotonic clock. */
  #seenAt: Millis;
  #isSettled: boolean;
  /** Whether the file has changed since all that was read was last compared with it. */
  #needsCheck = false;
  #nextCheckAt: Millis = 0;
  #openBytes = 0;
  /** More text would continue a line that was returned, so only a new reading may read it. */
  #isAtOpenEnd = false;
  #failedOptions = 0;
  /** What the format had detected at the position of a resumed reading. */
  #detectedBefore: string | undefined;
  readonly #extend: Extend;
  readonly #growth = new GrowthTimes();

  private constructor(
    private readonly options: ReadingOptions,
    readonly file: OpenFile,
    readonly reader: RecordReader,
    private readonly base: bigint,
    public state: FileState,
  ) {
    this.#extend = options.pathColumns.open(options.name, reader.pathTypes);
    this.#seenAt = options.clock.monotonic();
    this.#isSettled = options.clock.wall() - state.changedMs > SETTLE_MS;
  }

  static async start(given: ReadingOptions, file: OpenFile, base: bigint): Promise<FileReading> {
    const options = await withTyping(given);
    const state = await file.readState();
    return new FileReading(options, file, await openReader(file, options), base, state);
  }

  /** Undefined if the file does not start with what was read up to `position`. */
  static async resume(
    given: ReadingOptions,
    file: OpenFile,
    position: FilePosition | HeadPosition,
  ): Promise<FileReading | undefined> {
    const options = await withTyping(given);
    const state = await file.readState();
    const reader = "mark" in position
      ? await readerAtMark(position, {
        open: () => openReader(file, options, position.detected || undefined),
        isVerified: position.isSettled && isSameState(position.file, state),
        onContinuedLine: options.onContinuedLine,
      })
      : await readerAtOffset(file, position, () => openReader(file, options));
    if (reader === undefined) return undefined;
    const reading = new FileReading(options, file, reader, position.base, state);
    reading.#detectedBefore = "mark" in position ? position.detected : "";
    if ("mark" in position) {
      reading.#failedOptions = position.failedOptions;
      if (reader.mark.offset === position.mark.offset) reading.#openBytes = position.openBytes;
      const isAtEnd = reader.isPlain && reader.mark.offset >= state.size;
      reading.#isAtOpenEnd = reading.#openBytes > 0 && isAtEnd;
    }
    return reading;
  }

  /** Behind everything that was returned. */
  get position(): FilePosition {
    return {
      ...{ base: this.base, mark: this.reader.mark, file: this.state, isSettled: this.#isSettled },
      ...{ openBytes: this.#openBytes, failedOptions: this.#failedOptions },
      detected: this.reader.detected ?? this.#detectedBefore ?? "",
    };
  }

  /** False while a new reading has too little text to detect its format. */
  get hasPosition(): boolean {
    return (this.reader.detected ?? this.#detectedBefore) !== undefined;
  }

  /** Time until the file counts as complete, if nothing more is written. */
  get untilRestMs(): Millis {
    const { clock } = this.options;
    const age = Math.max(clock.wall() - this.state.modifiedMs, clock.monotonic() - this.#seenAt);
    return Math.max(0, FILE_LIMITS.restMs - age);
  }

  /** Time until `update` has work to do even if the file does not change. */
  get untilCheckMs(): Millis {
    if (!this.#needsCheck && this.#isSettled) return Infinity;
    return Math.max(SETTLE_MS, this.#nextCheckAt - this.options.clock.monotonic());
  }

  /** Takes note of changes. Throws FileChangedError unless the file has only grown. */
  async update(): Promise<void> {
    const { clock } = this.options;
    const [before, state] = [this.state, await this.file.readState()];
    const isChanged = !isSameState(before, state);
    const isRewritten = this.untilRestMs === 0 && state.size <= before.size &&
      state.modifiedMs !== before.modifiedMs;
    // These readers cannot go on, but a new one can resume.
    const isStuck = this.reader.isCompressed || !this.hasPosition || this.#openBytes > 0;
    if (isChanged && isStuck) throw new FileChangedError();
    const needsCheck = this.#needsCheck ||= isChanged || !this.#isSettled;
    if (needsCheck && (isRewritten || clock.monotonic() >= this.#nextCheckAt)) await this.#check();
    if (isChanged) this.#seenAt = clock.monotonic();
    this.state = state;
    this.#isSettled = !this.#needsCheck && clock.wall() - state.changedMs > SETTLE_MS;
  }

  /** The next records; none at the end of the file. */
  async read(ending: FileEnding): Promise<SourceRecords> {
    if (this.#isAtOpenEnd) return [];
    return this.#toRecords(await this.reader.read(ending));
  }

  readRest(ending: FileEnding): SourceRecords {
    return this.#toRecords(readRest(this.reader, ending));
  }

  /** Compares all that was read. For a large file that keeps growing, this happens rarely. */
  async #check(): Promise<void> {
    const { mark } = this.reader;
    const again = await openReader(this.file, this.options);
    if (!await reachesMark(again, mark)) throw new FileChangedError();
    const pauseMs = mark.offset / FILE_LIMITS.checkBytesPerSecond * 1_000;
    [this.#needsCheck, this.#nextCheckAt] = [false, this.options.clock.monotonic() + pauseMs];
  }

  #toRecords(records: Records): SourceRecords {
    if (records.length === 0) return [];
    this.#openBytes = records.openBytesAt(records.length - 1);
    this.#isAtOpenEnd = this.#openBytes > 0 && !this.reader.isCompressed;
    if (records.hasErrors) this.#failedOptions = this.options.optionsChecksum;
    const { position, state: { size, changedMs } } = this;
    // A file that was moved or copied here can keep an old time of modification.
    this.options.progress?.setWaitingSince?.(
      this.#growth.findTime(position.mark.offset, size, changedMs),
    );
    // Only the next read finds the end of a file that is not plain.
    const end = this.reader.isPlain ? position.file.size : Infinity;
    const more = this.options.more;
    const read = records.toSourceRecords({
      ...{ name: this.options.name, base: this.base, detected: position.detected },
      positionAt: (mark, openBytes) =>
        encodeFilePosition(
          { ...position, mark, openBytes },
          mark.offset + TRAILING_BYTES < end ? more : undefined,
        ),
    });
    return this.#extend(read);
  }
}

async function withTyping(given: ReadingOptions): Promise<ReadingOptions> {
  return { ...given, typing: await given.findTyping?.(), offersItems: true };
}

/** The next records in what was read from a file that is gone. A line that was cut is dead. */
export function readRest(reader: RecordReader, ending: FileEnding): Records {
  const records = reader.readRest(ending);
  const { rest: payload, mark: start, waitsFor } = reader;
  if (records.length > 0 || waitsFor === "" || payload.length === 0) return records;
  const mark = advance(start, payload, 0);
  reader.seek(mark);
  const error = "the file was replaced before the end of this line was read";
  return FileRecords.ofOne(payload, error, start.lineBreaks + 1, mark);
}
