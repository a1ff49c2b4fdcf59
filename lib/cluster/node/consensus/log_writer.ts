import { FatalError, type LogIndex, type Millis, type Timers } from "../../../base/mod.ts";
import type { Entry, HardState, LogPosition } from "../../raft/mod.ts";
import type { LogStore } from "../../storage/mod.ts";
import { HangDetector } from "./hang_detector.ts";

/** What the log on disk contains: its last entry and its hard state. */
export type Persisted = { readonly last: LogPosition; readonly hardState: HardState };

type Batch = {
  hardState: HardState | undefined;
  entries: Entry[];
  /** Run once the whole batch is on disk. */
  readonly callbacks: (() => void)[];
};

/** Other access to the log. Resolves with the new end of the log if it has changed. */
type LogTask = () => Promise<LogPosition | undefined>;

export type LogWriterOptions = {
  readonly log: Pick<LogStore, "append">;
  readonly timers: Timers;
  /** A write that takes longer counts as failed. */
  readonly writeTimeoutMs: Millis;
  /** Bounds a write, because its entries are applied in one event-loop turn. */
  readonly maxBatchEntries: number;
  readonly persisted: Persisted;
  readonly commitIndex: () => LogIndex;
  readonly onPersisted: (persisted: Persisted) => void;
  readonly onFailure: (error: unknown) => void;
};

/**
 * Writes the log with group commit: entries that arrive during a write are batched into the next.
 * Writes and other log tasks alternate, so that neither waits for more than one of the other.
 */
export class LogWriter {
  readonly #hangs: HangDetector;
  #queued: Batch = emptyBatch();
  #current: Batch | undefined;
  readonly #tasks: LogTask[] = [];
  #wasWrite = false;
  #last: LogPosition;
  #hardState: HardState;
  #isStopped = false;
  readonly #idleCallbacks: (() => void)[] = [];

  constructor(private readonly options: LogWriterOptions) {
    this.#hangs = new HangDetector(options.timers, options.writeTimeoutMs, () => {
      const seconds = options.writeTimeoutMs / 1_000;
      this.#fail(
        new FatalError(`the disk has not finished a write for ${seconds} s; check the disk`),
      );
    });
    this.#last = options.persisted.last;
    this.#hardState = options.persisted.hardState;
  }

  /** True during a write or another log task. */
  get isBusy(): boolean {
    return this.#current !== undefined;
  }

  /** Queues a write; `flush` starts it. New entries replace queued ones from the same index on. */
  enqueue(hardState: HardState | undefined, entries: readonly Entry[]): void {
    if (hardState !== undefined) this.#queued.hardState = hardState;
    const first = entries[0];
    if (first !== undefined) {
      const queued = this.#queued.entries;
      const replacedFrom = queued.findIndex((entry) => entry.index >= first.index);
      if (replacedFrom >= 0) queued.length = replacedFrom;
      for (const entry of entries) queued.push(entry);
    }
  }

  flush(): void {
    this.#startNext();
  }

  /**
   * Runs `callback` once everything enqueued so far is on disk; immediately if it already is. Never
   * runs it after a failed write or a stop.
   */
  afterPersisted(callback: () => void): void {
    if (this.#isStopped) return;
    if (!isEmpty(this.#queued)) this.#queued.callbacks.push(callback);
    else if (this.#current !== undefined) this.#current.callbacks.push(callback);
    else callback();
  }

  runBetweenWrites(task: LogTask): void {
    this.#tasks.push(task);
    this.#startNext();
  }

  /** Drops queued entries because a snapshot replaces the log. A queued hard state is still written. */
  discardQueuedEntries(): void {
    // Callbacks send acknowledgements; without one, the leader sends its message again.
    if (this.#queued.hardState === undefined) this.#queued = emptyBatch();
    else this.#queued.entries = [];
  }

  /** Starts no further write and runs no further callback. The current write still finishes. */
  halt(): void {
    this.#isStopped = true;
    this.#hangs.stop();
  }

  /** Halts and waits for the current write. */
  async stop(): Promise<void> {
    this.halt();
    if (this.#current === undefined) return;
    await new Promise<void>((resolve) => this.#idleCallbacks.push(resolve));
  }

  #startNext(): void {
    if (this.#current !== undefined || this.#isStopped) return;
    const hasWrite = !isEmpty(this.#queued);
    const isTaskNext = this.#tasks.length > 0 && (this.#wasWrite || !hasWrite);
    if (isTaskNext) this.#startTask(this.#tasks.shift()!);
    else if (hasWrite) this.#startWrite();
  }

  #startTask(task: LogTask): void {
    this.#wasWrite = false;
    this.#current = emptyBatch();
    this.#hangs.begin();
    task().then((last) => this.#finish(last), (error) => this.#fail(error));
  }

  #startWrite(): void {
    const batch = this.#takeBatch();
    this.#wasWrite = true;
    this.#current = batch;
    this.#hangs.begin();
    const { hardState, entries } = batch;
    const { log, commitIndex } = this.options;
    log.append({ hardState, entries, commitIndex: commitIndex() })
      .then(() => this.#finish(entries.at(-1)), (error) => this.#fail(error));
  }

  /** At most `maxBatchEntries`. Callbacks stay with the rest, because they need all entries. */
  #takeBatch(): Batch {
    const { maxBatchEntries } = this.options;
    const { hardState, entries, callbacks } = this.#queued;
    this.#queued = emptyBatch();
    if (entries.length <= maxBatchEntries) return { hardState, entries, callbacks };
    const rest = entries.splice(maxBatchEntries);
    this.#queued = { hardState: undefined, entries: rest, callbacks };
    return { hardState, entries, callbacks: [] };
  }

  #finish(last: LogPosition | undefined): void {
    // It was hung, and the node has given up.
    if (this.#current === undefined) return;
    const batch = this.#current;
    this.#current = undefined;
    this.#hangs.end();
    if (last !== undefined) this.#last = { index: last.index, term: last.term };
    if (batch.hardState !== undefined) this.#hardState = batch.hardState;
    if (!this.#isStopped) {
      this.options.onPersisted({ last: this.#last, hardState: this.#hardState });
    }
    for (const callback of batch.callbacks) {
      // `onPersisted` or an earlier callback may have halted the writer.
      if (!this.#isStopped) callback();
    }
    this.#notifyIdle();
    this.#startNext();
  }

  #fail(error: unknown): void {
    if (this.#current === undefined) return;
    this.#current = undefined;
    this.#hangs.stop();
    this.#isStopped = true;
    this.#notifyIdle();
    this.options.onFailure(error);
  }

  #notifyIdle(): void {
    for (const callback of this.#idleCallbacks.splice(0)) callback();
  }
}

function emptyBatch(): Batch {
  return { hardState: undefined, entries: [], callbacks: [] };
}

function isEmpty(batch: Batch): boolean {
  return batch.hardState === undefined && batch.entries.length === 0;
}
