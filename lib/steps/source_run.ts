/** What a source and the engine exchange while a partition is read. */
import type { SourceRecord, SourceRecords } from "../model/record/mod.ts";

/**
 * What a source gets when it reads again from a position.
 *
 * - `stable`: the same records with the same numbers, as long as the input has them.
 * - `rereadable`: what the input has by then, with higher numbers; `baseNumber` in `numbering.ts` gives the first.
 * - `transient`: nothing, so the engine stores the records before it delivers them.
 */
export type InputKind = "stable" | "rereadable" | "transient";

export type PartitionRead = {
  readonly partition: number;
  /** The source continues after this point. Without one, it starts at the beginning. */
  readonly from: ResumePoint | undefined;
  readonly push: Push;
  readonly signal: AbortSignal;
  readonly progress?: Progress | undefined;
  /** Set for a queue on a node. */
  readonly intake?: QueueIntake | undefined;
  readonly memory?: ReadMemory | undefined;
};

/** The part of the node's memory that one run has for what it reads. All sizes are totals, in bytes of memory. */
export interface ReadMemory {
  /** The largest reservation that can ever fit. */
  readonly mostBytes: number;
  /** Waits in turn until the run has at least `bytes`. Rejects when the run is stopped. */
  reserve(bytes: number): Promise<void>;
  /** Returns all memory above `bytes`. */
  lower(bytes: number): void;
  /** Call between a push and the next read. Returns all memory above `keptBytes`, and can wait for room in the pipeline. */
  finish(keptBytes?: number): Promise<void>;
}

/** Tells the source of a queue how much to fetch. What it has fetched is accepted even if the pipeline is full by then. */
export interface QueueIntake {
  /** Whether the source has accepted a record whose key begins like this. It can search all keys. */
  hasAccepted(keyPrefix: string): boolean;
  /** Returns the number of records that fit now. */
  findRoom(): number;
  /** Returns how many bytes of messages the memory of the node allows for one fetch. */
  getFetchBytes?(): number;
  /** Resolves when there may be room, and at the latest after half a second. */
  waitForRoom(): Promise<void>;
}

/** The number of the last record that the node has stored or committed, and the position after that record. */
export type ResumePoint = Pick<SourceRecord, "sequence" | "position">;

/**
 * Passes records to the engine, and resolves when the node has accepted them. For a source that serves requests,
 * they are then on disk. Such a source aborts `sender` when its client disconnects, which drops records that still wait.
 * It can push concurrently, and the engine generates an `idempotencyKey` for each of its records that has none.
 */
export type Push = (records: SourceRecords, sender?: AbortSignal) => Promise<PushOutcome | void>;

/** `duplicateCount` counts the pushed records that the node had accepted before. */
export type PushOutcome = { readonly duplicateCount: number };

/** The progress of a partition, for a source that needs more than its `ResumePoint`. */
export interface Progress {
  /** Returns the committed offset and position, as far as this node knows them. */
  committed(): { readonly offset: bigint; readonly position: Uint8Array | undefined };
  /** Whether a record is finished, also above the committed offset. Its dead letter is stored only by that commit, or by a stop. */
  isFinished?(sequence: bigint): boolean;
  /**
   * For a job. Waits until the dead letters so far are in their file. Returns false while finished records can still be
   * lost, since a sink writes them at the end of the job.
   */
  secureFinished?(): Promise<boolean>;
  /** Sets a position without a record. The position is committed when all earlier records are finished. */
  mark(position: Uint8Array): void;
  /** The highest record number that the partition had at the start of the run. New numbers must be higher. */
  readonly usedUpTo: bigint;
  /**
   * Announces that the next push starts a new series of numbers, as for a replaced file. The engine stores its
   * position before a sink with `exactlyOnce` gets the records, so that a restart gives them the same numbers.
   */
  rebase(): void;
  /** Asks for a commit. Sinks that collect records for a file or an object write them now, if nothing else waits. */
  flush?(): void;
  /** Keeps the partition from moving for balance while `condition` holds: a new run would repeat records. */
  stayWhile?(condition: () => boolean): void;
  /** Says since when the next records have been in the source, for the lag. By default, their event time counts. */
  setWaitingSince?(wallMs: number): void;
  /** Names the input of the partition in problems. The name must be redacted. */
  setName?(name: string): void;
  /** Calls `listener` when a push starts to wait for the end of a pause. Other partitions must not wait for that push. */
  onPause?(listener: (ended: Promise<void>) => void): void;
}
