import type { Millis } from "../../base/mod.ts";
import type { Numbering } from "../../model/record/mod.ts";
import type { Written } from "../options/written.ts";
import type { ResumePoint } from "../source_run.ts";

/** A record of the source keeps its id when it is read again, so a sink can recognize a repeat. */
export type ExactlyOnceSource = {
  traits: {
    /** Whether records get new ids with these options, although others keep them. */
    readonly renumbers?: (written: Written) => boolean;
    /** Returns where a `stable` source starts in order to read the records after `offset` again. */
    readonly rewind?: (current: ResumePoint, offset: bigint) => ResumePoint;
    /** Returns the lowest offset that `rewind` reaches; by default 0. */
    readonly earliestOffset?: (current: ResumePoint) => bigint;
  };
  context: {
    /** Whether a sink of the pipeline has the option `exactlyOnce`. */
    readonly hasExactlyOnce?: () => boolean;
  };
};

/** The sink has the option `exactlyOnce`, with which it writes no record twice. */
export type ExactlyOnceSink = {
  methods: {
    /** Compares the database with what the sink has written, in order to detect a restore. */
    audit(signal: AbortSignal): Promise<void>;
  };
  context: { readonly memory?: ClusterMemory | undefined };
};

/** What the cluster knows about a sink with `exactlyOnce`. A restore of the sink's database does not change it. */
export interface ClusterMemory {
  /** When the pipeline was created. The time tells it from a deleted pipeline with the same name. */
  readonly createdAt: Millis;
  clusterId(): Promise<string>;
  /** Returns a recent text that any node has passed to `noteWrite`. */
  lastWrite(): string | undefined;
  /** Records the latest write. `toText` is called only when the text is saved. */
  noteWrite(toText: () => string): void;
  /** Returns a key that changes with the sink's target, but not with its id. Undefined once an edit has removed the sink. */
  sinkKey(): string | undefined;
  /** Returns the id of another sink of the pipeline that has this key. */
  findOtherSink(key: string): string | undefined;
  /** Returns undefined if the partition has no offset, or if its source reads another input now. */
  findPartition(id: Omit<Numbering, "generation">): SourcePartition | undefined;
}

/** A partition whose records a sink has written. */
export type SourcePartition = {
  readonly generation: number;
  /** Whether this node delivers the partition. */
  readonly isOwned: boolean;
  /** Returns the number up to which all records are finished. Only the partition's owner knows it. */
  readonly finishedOffset: () => bigint;
  /** Returns the lowest offset that `rewind` reaches. */
  readonly earliestOffset: () => bigint;
  /**
   * Makes the source deliver the records after `offset` again with the same ids, once the waiting records are
   * finished. Fails if the partition moves first. Undefined if the source cannot rewind.
   */
  readonly rewind: ((offset: bigint) => Promise<void>) | undefined;
};
