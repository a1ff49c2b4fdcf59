import type { Millis } from "../../base/mod.ts";
import type { StepRecord } from "../../model/record/mod.ts";
import type { Config } from "../options/written.ts";

/** The transform remembers a key of each record. A continuing job stores the keys for its next run. */
export type Keys = {
  traits: {
    /** Returns the expression that computes a key. Stored keys are valid only while it stays the same. */
    readonly expression: (config: Config) => string | undefined;
  };
  context: {
    readonly backlog?: Backlog | undefined;
    /** Set in a job with a data directory. */
    readonly keptKeys?: KeptKeys | undefined;
    /** Passes the pipeline's new dead letters on this node to `listener`, which replaces the stage's last one. */
    readonly watchDeadLetters?: ((listener: (record: StepRecord) => void) => void) | undefined;
  };
};

/** The unfinished records of a pipeline on this node. A record that has passed a step may never be delivered. */
export interface Backlog {
  /** Returns a count that rises when records leave for another node. They can come back with other ids. */
  rewindCount(): number;
  /** Returns undefined where no other run or node needs the keys. */
  openKeys(limits: KeyLimits): SharedKeys | undefined;
  /** Resolves when no crash can lose what was read of the partition until this monotonic time. */
  secure(sourceId: string, partition: number, untilMs: Millis): Promise<void>;
}

export type KeyLimits = {
  readonly withinMs: Millis;
  readonly maxKeys: number;
};

/** `id` is that of the first record with the key. The time is on the wall clock. */
export type TakeKey = (key: Uint8Array, seenAt: Millis, id: number) => void;

/** The keys of a stage on all nodes, also from before a restart. */
export interface SharedKeys {
  /** Calls `take` with the keys that were stored since the last call, apart from those of `add`. Calls must not overlap. */
  readNew(take: TakeKey): Promise<void>;
  /** Stores a copy of the key once its record is finished, unless that becomes a dead letter. */
  add(key: Uint8Array, seenAt: Millis, id: number): void;
  /** Call it before the records of `add` leave the step. */
  endCall(): void;
  onDeadLetter(id: number): void;
}

/** The keys of a stage, from one run of a job to the next. Times are on the wall clock. */
export interface KeptKeys {
  /** Calls `take` with each key that was first seen after `sinceMs`, oldest first. Older keys may be deleted. */
  load(sinceMs: Millis, take: (key: Uint8Array, seenAt: Millis) => void): Promise<void>;
  /** Stores a copy of the key once `record` is finished, unless the record becomes a dead letter. */
  add(key: Uint8Array, seenAt: Millis, record: StepRecord): void;
  onDeadLetter(record: StepRecord): void;
}
