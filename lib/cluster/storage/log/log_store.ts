import type { LogIndex } from "../../../base/mod.ts";
import type { Entry, HardState, LogPosition } from "../../raft/mod.ts";

/** The state of a log store after a start, without the entries themselves. */
export type RecoveredLog = {
  readonly hardState: HardState;
  /** The log is compacted up to this position. */
  readonly base: LogPosition;
  /** The first position of each term after `base`, ascending. */
  readonly termRuns: readonly LogPosition[];
  readonly lastIndex: LogIndex;
  /** The last commit index that was stored; the actual one may be higher. */
  readonly commitIndex: LogIndex;
};

/** A small batch is written atomically. A crash can leave a prefix of a large one. */
export type LogBatch = {
  readonly hardState: HardState | undefined;
  /** Without gaps. They overwrite the log from the first of them on. */
  readonly entries: readonly Entry[];
  /** Stored without a sync, so a crash may lose it. */
  readonly commitIndex: LogIndex;
};

export type EntryVisitor = (entry: Entry, isCommitted: boolean) => void;

/**
 * Stores the replicated log, the term and the vote of one node. Calls must not overlap. Each promise
 * resolves when the change is on disk.
 */
export interface LogStore {
  /**
   * Verifies the store and passes every entry after the base to `visit`, in order. Must be called
   * before all other methods. If it throws FatalError, the visited entries must not be used.
   */
  recover(visit: EntryVisitor): Promise<RecoveredLog>;
  /** If this fails, the state on disk is unknown and the node must stop. */
  append(batch: LogBatch): Promise<void>;
  /**
   * Reads entries `from` to `to`. Returns fewer if they exceed `maxBytes`, but at least one; returns
   * none if `from` is compacted.
   */
  read(from: LogIndex, to: LogIndex, maxBytes: number): Promise<Entry[]>;
  /** Deletes the entries up to `base`, which a published snapshot must cover. */
  compact(base: LogPosition): Promise<void>;
  /**
   * Deletes all entries; the log continues after `base`, the position of a published snapshot. Raises
   * the stored term to that of `base` if it is lower.
   */
  reset(base: LogPosition): Promise<void>;
}
