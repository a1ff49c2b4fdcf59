/** What a running step reports about itself. */
import type { Millis } from "../base/mod.ts";

/** Identifies a notice within its stage. A number is the partition of a source. */
export type NoticeKey = string | number | symbol;

/** What `describe`, the web page and the metrics show of a step. `undefined` withdraws a notice. */
export interface StepStatus {
  /** The stage is blocked for this reason. */
  setWait(key: NoticeKey, reason: string | undefined): void;
  /** The stage works, but its results may not be what the user expects. */
  setWarning(key: NoticeKey, message: string | undefined): void;
  /** A sink has changed more values. The warning has their total, and the first `change` of `key`. */
  addChanged(key: string, count: number, change: string): void;
  /** Records that a source cannot read any more. `count` is the total for `key`. */
  setSkipped(key: NoticeKey, count: number, reason: string | undefined): void;
  /**
   * Input of a source has vanished before it was read. Await it before the position passes the loss. The
   * notice stays until it is dismissed; `key` must be the same when a restart finds the loss again.
   */
  reportVanished(key: string, message: string): Promise<void>;
  /** A source has pushed all records of a partition whose input is not expected to grow. */
  setFinished(partition: number, isFinished: boolean): void;
  /** Bytes of a partition that this run of a source has read, and is going to read in all. */
  setProgress(partition: number, readBytes: number, totalBytes: number | undefined): void;
  setLag(partition: number, lag: Omit<PartitionLag, "partition"> | undefined): void;
  /** Bytes of its log that the other system keeps for a source. */
  setRetainedBytes(bytes: number | undefined): void;
  setLogLag(lag: LogDistance | undefined): void;
}

/** From the committed position of a source of changes to the end of the log. `ms`: the age of the oldest change. */
export type LogDistance = { readonly bytes: number; readonly ms: Millis };

/** Distance from the committed offset of a source to the end of a partition. */
export type PartitionLag = {
  readonly partition: number;
  /** In the other system, such as `orders/0`. */
  readonly name: string;
  readonly records: number;
};
