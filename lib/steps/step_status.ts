/** What a running step reports about itself. */
import type { Reporter } from "./notice.ts";
import type { Millis } from "../base/mod.ts";

/** A step reports notices. A source also reports figures for `describe` and the metrics. */
export interface StepStatus extends Reporter {
  /** A source has pushed all records of a partition whose input is not expected to grow. */
  setFinished(partition: number, isFinished: boolean): void;
  /** Bytes of a partition that this run of a source has read, and is going to read in all. */
  setProgress(partition: number, readBytes: number, totalBytes: number | undefined): void;
  setLag(partition: number, lag: Omit<PartitionLag, "partition"> | undefined): void;
  /** Bytes of its log that the other system keeps for a source. */
  setRetainedBytes(bytes: number | undefined): void;
  setLogLag(lag: LogDistance | undefined): void;
  /** Adds the records of a call to the totals of a transform's cache. */
  countCacheUse(use: CacheUse): void;
}

/** Records whose key was in a cache, and records whose key had to be asked for. */
export type CacheUse = { readonly hits: number; readonly misses: number };

/** From the committed position of a source of changes to the end of the log. `ms`: the age of the oldest change. */
export type LogDistance = { readonly bytes: number; readonly ms: Millis };

/** Distance from the committed offset of a source to the end of a partition. */
export type PartitionLag = {
  readonly partition: number;
  /** In the other system, such as `orders/0`. */
  readonly name: string;
  readonly records: number;
};
