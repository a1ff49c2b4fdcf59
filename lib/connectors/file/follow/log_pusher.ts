import { Buffer } from "node:buffer";
import { GrowthTimes } from "../growth_times.ts";
import { NO_BYTES } from "../../../base/mod.ts";
import { BrokenCompressionError } from "../../../formats/compression.ts";
import { FileRecords } from "../../../formats/file_records.ts";
import { FileError } from "../../../formats/file_text.ts";
import type { Mark } from "../../../formats/input.ts";
import type { PathColumns } from "../../../formats/path_columns.ts";
import { FileChangedError } from "../../../formats/text_stream.ts";
import { baseNumber } from "../../../steps/numbering.ts";
import type { PartitionRead, SourceContext } from "../../../steps/step.ts";
import type { ContainerLog } from "../containers/container_log.ts";
import {
  handleOf,
  type LogState,
  nextRead,
  type ReadPoint,
  type ReadTask,
  stateAt,
} from "./core/mod.ts";
import type { FollowedLog } from "./followed_log.ts";
import type { LogFolder } from "./log_folder.ts";
import { encodeLog } from "./log_position.ts";
import { type Batch, LogReader, type LogReaderOptions } from "./log_reader.ts";

export type LogPusherOptions = {
  readonly log: FollowedLog;
  readonly folder: LogFolder;
  readonly read: PartitionRead;
  readonly reading: LogReaderOptions;
  readonly container: ContainerLog | undefined;
  readonly pathColumns: PathColumns;
  readonly context: SourceContext;
  /** The node has accepted the position of this state. */
  readonly onStored: (state: LogState) => void;
};

/** Carries out the reads of the follower, and gives the node their records and positions. */
export class LogPusher {
  /** By the key of their file. */
  readonly #readers = new Map<number, LogReader>();
  #growth = new GrowthTimes();
  /** The number of the last record. */
  #sequence: bigint;
  #position: Uint8Array;

  constructor(private readonly options: LogPusherOptions) {
    this.#sequence = options.read.from?.sequence ?? 0n;
    this.#position = options.read.from?.position ?? NO_BYTES;
  }

  async pushNext(): Promise<void> {
    const { log, container, read: { signal } } = this.options;
    signal.throwIfAborted();
    const task = nextRead(log.settings, log.state);
    if (task === undefined) return;
    const batch = await this.#read(task);
    const { key, phase } = task.file;
    const now = log.state.files.find((it) => it.key === key);
    const isCurrent = now?.phase.kind === phase.kind && handleOf(now) === handleOf(task.file);
    if (batch !== undefined && isCurrent) return await this.#push(task, batch);
    container?.forgetEntries();
    // The reader is ahead of the cursor, or its file is another one now.
    if (batch !== undefined) this.#readers.delete(key);
    if (isCurrent) log.step({ kind: "changed", task });
  }

  /** Stores a position that no record has. Not during a push, whose records have later ones. */
  async store(state: LogState = this.options.log.state): Promise<void> {
    const { log, read: { progress }, onStored } = this.options;
    for (const key of this.#readers.keys()) {
      const { phase, backlog, movedAt } = state.files.find((it) => it.key === key) ?? {};
      const isIdle = backlog?.kind === "none" && movedAt !== undefined;
      if (phase === undefined || phase.kind === "finished" || isIdle) this.#readers.delete(key);
    }
    await log.reported;
    const position = encodeLog(state, log.identity, this.#sequence);
    if (Buffer.compare(position, this.#position) !== 0) progress?.mark(this.#position = position);
    onStored(state);
  }

  /** Undefined if the file has changed. */
  async #read(task: ReadTask): Promise<Batch | undefined> {
    const { log, folder, container } = this.options;
    const { key, cursor } = task.file;
    const empty: Batch = { records: FileRecords.NONE, cursor, backlog: { kind: "none" } };
    try {
      await container?.startRead(log.state, key, (file) => folder.get(handleOf(file)));
      if (task.kind === "open_line") {
        const records = container?.endOpenLine(task.stream, cursor.mark) ?? FileRecords.NONE;
        return { ...empty, records };
      }
      // The rest of a container's file is parsed, since its raw text can have environment variables.
      const ending = container && task.kind === "rest" ? "final" : task.ending;
      return await this.#findReader(task).next({ ...task, ending });
    } catch (error) {
      if (error instanceof FileChangedError) return task.kind === "file" ? undefined : empty;
      if (!(error instanceof FileError)) throw error;
      this.#readers.delete(key);
      container?.forgetEntries();
      const problem = error.about(log.settings.name).text;
      const isIncomplete = error instanceof BrokenCompressionError;
      return { ...empty, backlog: { kind: "unreadable", problem, isIncomplete } };
    }
  }

  #findReader({ kind, file }: ReadTask): LogReader {
    const { folder, reading } = this.options;
    const known = this.#readers.get(file.key);
    if (known !== undefined && (kind === "rest" || known.canContinue(file))) return known;
    const held = folder.get(handleOf(file));
    if (held === undefined) throw new FileChangedError();
    const reader = new LogReader(held, file, reading);
    this.#readers.set(file.key, reader);
    return reader;
  }

  async #push(task: ReadTask, batch: Batch): Promise<void> {
    const { log, container, pathColumns, read: { push, progress }, onStored } = this.options;
    const { records, cursor, backlog } = batch;
    const { name } = log.settings;
    const isNewSeries = records.length > 0 && this.#startSeries(task);
    const before = log.state;
    const openLinesAt = container?.endRead(before) ?? (() => []);
    const end: ReadPoint = { cursor, backlog, openLines: openLinesAt(Infinity) };
    const isCutLine = records.length > 0 &&
      (cursor.openBytes > 0 || (records.hasErrors && task.kind === "rest"));
    log.step({ kind: "read", task, point: end, isCutLine });
    if (records.length === 0) return;
    // A restart must give the records the same numbers, also if only some were committed.
    await (isNewSeries ? this.store(before) : log.reported);
    // After a restart, a record that a timeout has ended could have further lines, and so another number.
    const canBeTimedOut = log.settings.joinMs !== undefined && task.ending !== "growing";
    if (isNewSeries || canBeTimedOut) progress?.rebase();
    const base = before.series?.base ?? 0n;
    const { identity } = log;
    const positionAt = (mark: Mark, openBytes: number): Uint8Array => {
      const point: ReadPoint = mark.offset === cursor.mark.offset ? end : {
        cursor: { ...cursor, mark, openBytes },
        backlog: { kind: "unread" },
        openLines: openLinesAt(mark.offset),
      };
      const sequence = base + BigInt(mark.offset);
      return encodeLog(stateAt(before, task, point), identity, sequence);
    };
    const read = records.toSourceRecords({ name, base, detected: cursor.detected, positionAt });
    if (isNewSeries) this.#growth = new GrowthTimes();
    const { size, modifiedMs } = task.file.info;
    progress?.setWaitingSince?.(this.#growth.findTime(cursor.mark.offset, size, modifiedMs));
    await push(pathColumns.open(name, batch.pathTypes)(read));
    const { sequence = 0n, position = NO_BYTES } = read.at(-1) ?? {};
    this.#sequence = sequence;
    this.#position = position;
    onStored(before);
    await this.options.read.memory?.finish();
  }

  /** Returns false if the records continue the last series. */
  #startSeries(task: ReadTask): boolean {
    const { log, read: { progress }, context: { clock } } = this.options;
    if (log.state.series?.key === task.file.key && task.kind !== "open_line") return false;
    const committed = progress?.committed().offset ?? 0n;
    const sequence = committed > this.#sequence ? committed : this.#sequence;
    const after = baseNumber("bytes", clock.wall(), { sequence }, progress);
    log.step({ kind: "new_series", task, after });
    return true;
  }
}
