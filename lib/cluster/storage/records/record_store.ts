/**
 * Stores the unfinished records of a node.
 *
 * An item consists of a payload, which stays on disk until it is read; a small immutable head,
 * which recovery returns; and a state, a number that changes until it becomes 0 and the item is
 * deleted. The caller defines the meaning of heads and states. The store also contains notes (small
 * named values) and dead letters (kept until an operator removes them, and not in memory).
 */

/** Permanent, unique id of an item. Positions increase in the order of writing. */
export type ItemPosition = number;

/** 1 to 2^32 - 1; 0 means finished and is final. */
export type ItemState = number;

/** The buffers are copied when the write starts; the caller must not modify them before that. */
export type NewItem = {
  /** At most `RECORD_LIMITS.headBytes`. */
  readonly head: Uint8Array;
  /** At least 1. */
  readonly state: ItemState;
  readonly payload: Uint8Array;
};

/** Items that share a state. Their data is copied when the write starts. */
export interface PackedItems {
  readonly length: number;
  /** At least 1. */
  readonly state: ItemState;
  headBytes(index: number): number;
  copyHead(index: number, target: Uint8Array, at: number): void;
  payloadBytes(index: number): number;
  copyPayload(index: number, target: Uint8Array, at: number): void;
}

export type ItemStateChange = {
  readonly position: ItemPosition;
  /** Consecutive positions that get the state; 1 by default. */
  readonly count?: number;
  readonly state: ItemState;
};

/**
 * Sets or deletes (value undefined) a note. Key and value are limited by
 * `RECORD_LIMITS.noteKeyBytes` and `RECORD_LIMITS.noteBytes`. All notes are kept in memory.
 */
export type NoteChange = { readonly key: string; readonly value: Uint8Array | undefined };

/** Identifies a dead letter: a record that failed for good in a stage. */
export type DeadLetterKey = {
  readonly pipelineId: string;
  readonly stageId: string;
  /** From `RecordStore.nextDeadLetterPosition`. */
  readonly position: number;
};

/** `info` describes the failure; at most `RECORD_LIMITS.deadLetterInfoBytes`. */
export type NewDeadLetter = DeadLetterKey & {
  readonly info: Uint8Array;
  readonly payload: Uint8Array;
};

export type DeadLetterCount = {
  readonly pipelineId: string;
  readonly stageId: string;
  readonly count: number;
};

/** A crash leaves all of a write or nothing, whatever its size. */
export type RecordWrite = {
  readonly items?: readonly NewItem[];
  readonly packed?: readonly PackedItems[];
  readonly deadLetters?: readonly NewDeadLetter[];
  readonly notes?: readonly NoteChange[];
  /** For existing items; ignored for deleted ones. */
  readonly stateChanges?: readonly ItemStateChange[];
  readonly removedDeadLetters?: readonly DeadLetterKey[];
};

export interface RecordVisitor {
  note(key: string, value: Uint8Array): void;
  /** Called in the order of positions, after all notes. */
  item(position: ItemPosition, head: Uint8Array, state: ItemState, payloadBytes: number): void;
  /** Called after all items. */
  deadLetter?(key: DeadLetterKey, info: Uint8Array): void;
}

/**
 * `records` come from sources; `outputs` are what frees space later: dead letters and snapshots; `moves` are
 * copies that become records, and are deleted right afterwards.
 */
export type DiskUse = "records" | "outputs" | "moves";

export interface RecordStore {
  /**
   * Passes all notes and the heads of all items to `visitor`, without reading payloads. Must be
   * called before all other methods. Throws FatalError if notes or heads are damaged.
   */
  recover(visitor: RecordVisitor): Promise<void>;

  /**
   * Resolves with the positions of `items` and then `packed`, once everything is on disk.
   * Concurrent writes are committed together and take effect in the order of the calls. An empty
   * write resolves once all earlier ones are on disk. Fails with ConveyorError `unavailable` if the
   * disk fails. Then the data may or may not have been written, and all writes fail until `repair`
   * succeeds, which reverts the failed one. Deletions cannot be reverted: a failed write that finishes
   * items or removes dead letters must be repeated in the same turn as the first write after the repair.
   */
  write(write: RecordWrite): Promise<readonly ItemPosition[]>;

  /**
   * Returns payloads in the requested order; undefined if the payload is damaged or the item
   * deleted. Fails with ConveyorError `unavailable` if the disk cannot be read.
   */
  read(positions: readonly ItemPosition[]): Promise<readonly (Uint8Array | undefined)[]>;

  /** The payload as it is on disk, unverified. Empty if it is missing. Fails as `read`. */
  readDamaged(position: ItemPosition): Promise<Uint8Array>;

  /** Whether the item was written with this payload, as far as its checksum tells. */
  matches(position: ItemPosition, payload: Uint8Array): boolean;

  /** True from a failed write until `repair` succeeds. */
  readonly failed: boolean;

  /**
   * Reopens the store after a failed write and restores the acknowledged data. Fails with
   * ConveyorError `unavailable` while the disk cannot be written. Throws FatalError if acknowledged
   * data is missing.
   */
  repair(): Promise<void>;

  /**
   * Whether `bytes` more can be written without using the disk reserve. The reserve is for the rest
   * of the node, which stops if it cannot write, and partly for `outputs`.
   */
  hasDiskSpace(use: DiskUse, bytes: number): boolean;

  /** Returns a new position for a dead letter: above all stored and earlier ones, and above `after`. */
  nextDeadLetterPosition(after?: number): number;

  /** Size of all dead letters, without the copies for other nodes. */
  readonly deadLetterBytes: number;

  /** Number of dead letters by pipeline and stage, without zero counts. */
  deadLetterCounts(pipelineId?: string): readonly DeadLetterCount[];

  /**
   * Returns at most `limit` dead letters of a pipeline or stage, ordered by stage and position,
   * starting after `after`. `payload` is undefined if it is damaged.
   */
  listDeadLetters(query: DeadLetterQuery): Promise<readonly StoredDeadLetter[]>;
}

export type DeadLetterQuery = {
  readonly pipelineId: string;
  readonly stageId?: string | undefined;
  readonly after?: { readonly stageId: string; readonly position: ItemPosition } | undefined;
  readonly limit: number;
  /** The list can end early, with the one that reaches this size. */
  readonly maxBytes?: number | undefined;
};

export type StoredDeadLetter = DeadLetterKey & {
  readonly info: Uint8Array;
  readonly payload: Uint8Array | undefined;
};
