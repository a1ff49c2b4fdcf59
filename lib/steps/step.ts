/** The interface of built-in steps. The engine calls them in the same way as gRPC services. */
import type { z } from "zod";
import type { Notice } from "./notice.ts";
import type { Clock, FieldError, Message, Millis, Rng, Timers } from "../base/mod.ts";
import type { Stage } from "../model/pipeline/mod.ts";
import type { Logger } from "../base/telemetry/mod.ts";
import type { Destination, Origin } from "./database/cutover/ports.ts";
import type { MirrorAccess, MirrorSource, Replica } from "./database/mirror/ports.ts";
import type { StandardInput } from "./files/standard_input.ts";
import type {
  Numbering,
  RecordList,
  Shape,
  SourceRecord,
  SourceRecords,
  StepRecord,
  StepResult,
} from "../model/record/mod.ts";
import type { TargetRules } from "./options/value_rule.ts";
import type { StepStatus } from "./step_status.ts";

export { DONE, rejected, type SourceRecord, type StepResult } from "../model/record/mod.ts";
export * from "./notice.ts";
export * from "./step_errors.ts";
export type * from "./step_status.ts";

/** A transform or sink of one stage on one node. */
export interface Step {
  /** Returns the results in the order of the records. Calls may overlap. */
  call(records: RecordList, signal: AbortSignal): Promise<readonly StepResult[]>;
  /** Of a transform, which can then run in one pass with its neighbours. */
  readonly join?: JoinPass;
  /** Resolves if the system behind the step serves. */
  probe?(signal: AbortSignal): Promise<void>;
  /** Of a sink with `exactlyOnce`: compares its database with what it has written. */
  audit?(signal: AbortSignal): Promise<void>;
  /** Of a sink in a job: gets ready for these tables, or without any for its fixed target. Fails as `call`. */
  expect?(tables: readonly InputTable[], signal: AbortSignal): Promise<void>;
  /** Of a sink that can apply changes to tables. */
  withReplica?<T>(task: (replica: Replica) => Promise<T>): Promise<T>;
  /** Of a sink that `takesCutover`. */
  withDestination?<T>(
    signal: AbortSignal,
    task: (destination: Destination) => Promise<T>,
  ): Promise<T>;
  close(): Promise<void>;
  /** After the last `close`: no instance follows. A sink with a `Hold` ends it. */
  retire?(): void;
}

/** Collects the cost of expressions, in steps. */
export type Work = { steps: number };

export type EachRecord = (record: StepRecord, work: Work) => StepResult;

/** Gets a transform ready for `count` records, and lends it to `pass` until that ends. */
export type JoinPass = <T>(
  count: number,
  signal: AbortSignal,
  pass: (each: EachRecord) => Promise<T>,
) => Promise<T>;

/** The last record that the node has of a partition, or has committed, and the position after it. */
export type ResumePoint = Pick<SourceRecord, "sequence" | "position">;

/** Resolves when the node has room for the records, and posts are on disk. `sender` drops those that still wait. */
export type Push = (
  records: SourceRecords,
  sender?: AbortSignal,
) => Promise<PushOutcome | void>;

export type PushOutcome = {
  /** Records that had been accepted before. */
  readonly duplicateCount: number;
};

/** What a node lends the run of a partition. */
export interface Progress {
  /** The committed offset and position, as far as this node knows them. */
  committed(): { readonly offset: bigint; readonly position: Uint8Array | undefined };
  /** Sets a position without a record. It is committed when all records before it are finished. */
  mark(position: Uint8Array): void;
  /** The highest number that the partition had at the start of the run. */
  readonly usedUpTo: bigint;
  /**
   * The numbers of the next push have a new base, which only its position knows. A sink with `exactlyOnce`
   * gets these records once that position is stored.
   */
  rebase(): void;
  /** The source waits for a commit. If only the open objects of sinks delay it, they are written now. */
  flush?(): void;
}

export interface SourceStep {
  /** Numbers of the partitions. More can be added later. */
  partitions(signal: AbortSignal): Promise<readonly number[]>;
  /**
   * Reads a partition from `from` on, or from its beginning. Returns when `signal` is aborted or when
   * there is nothing more to read.
   */
  run(
    partition: number,
    from: ResumePoint | undefined,
    push: Push,
    signal: AbortSignal,
    progress?: Progress,
  ): Promise<void>;
  /**
   * Returns the finished partitions whose input is certainly gone, not merely out of reach. A source with
   * `forgetsPartitions` must have this method.
   */
  findGone?(positions: ReadonlyMap<number, Uint8Array>): Promise<ReadonlySet<number>>;
  /** Reports what the other system retains for a disabled pipeline. */
  measure?(signal: AbortSignal): Promise<void>;
  /** Removes what the source has created in the other system. Returns a note if something stays. */
  cleanUp?(signal: AbortSignal): Promise<string | undefined>;
  /** Of a source that `hasChanges`. */
  withMirrorSource?<T>(
    signal: AbortSignal,
    task: (mirrorSource: MirrorSource) => Promise<T>,
  ): Promise<T>;
  /** Of a source that `hasChanges`, for a cut-over. */
  withOrigin?<T>(signal: AbortSignal, task: (origin: Origin) => Promise<T>): Promise<T>;
}

/** What a step gets from the node that runs it. */
export type StepContext = {
  readonly pipelineId: string;
  readonly stageId: string;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly rng: Rng;
  readonly logger: Logger;
  readonly files: FileAccess;
  readonly http: HttpRoutes;
  readonly env: (name: string) => string | undefined;
  readonly status: StepStatus;
  /**
   * Returns the stage's state with this key, and calls `create` if there is none. Every failure and every new
   * secret replaces a step, but not this state. It ends when the stage's options change or its pipeline is deleted.
   */
  readonly keep: <State>(key: string, create: () => State) => State;
  /** Removes the values of the step's references. Its errors, notices and logs are redacted anyway. */
  readonly redact?: (text: string) => string;
  /** Redacts a secret that another system has issued, such as an access token. */
  readonly addSecret?: (value: string) => void;
  /** Of the stage of a transform or sink. */
  readonly stage?:
    & Pick<Stage, "ordering" | "parallelism">
    & Partial<Pick<Stage, "batch" | "config">>;
  /** The node is stopping: a sink ends its call after the open write, with the results that it has. */
  readonly isStopping?: () => boolean;
  /** That of the cluster; the newest by default. Positions must be readable by all its nodes. */
  readonly featureVersion?: () => number;
  readonly mode: Mode;
  /** Memory that steps may still take; no limit by default. A call reads files of the system. */
  readonly freeMemoryBytes?: () => number;
  /** Where a source continues, by partition. */
  readonly positions?: () => ReadonlyMap<number, Uint8Array>;
  /** An input that the source has forgotten was gone by this time. Undefined if there is none. */
  readonly forgottenUpToMs?: () => Millis | undefined;
  /** Whether a sink of the source's pipeline has `exactlyOnce`. */
  readonly hasExactlyOnce?: () => boolean;
  /** For temporary files; that of the system by default. */
  readonly spoolDir?: string;
  /** Opens the step again if a referenced file has changed. For work outside a call. */
  readonly refresh?: () => Promise<void>;
  readonly mirrors?: MirrorAccess;
  /** For a sink with `exactlyOnce`. */
  readonly memory?: ClusterMemory | undefined;
  /** For a sink that `identifiesRequests`. */
  readonly requestScope?: () => RequestScope | undefined;
  /** For a transform that remembers records. */
  readonly backlog?: Backlog | undefined;
  /** For `once`. */
  readonly standardInput?: StandardInput;
};

/** What the engine provides to open a step. */
export type HostContext = Omit<StepContext, "keep">;

/** What tells the requests of a sink from others with the same record ids. An edit of other stages does not change it. */
export type RequestScope = {
  /** Differs between sinks, and after the pipeline is deleted and applied again. */
  readonly name: string;
  /** Whether a node before feature version 6 may have sent the record, or may send it again. */
  readonly mayPredateContentKeys: (record: StepRecord) => boolean;
};

/** The unfinished records of a pipeline on this node. One that has passed a step may never be delivered. */
export interface Backlog {
  /** Rises when records have left for another node. They can come back with other ids. */
  rewindCount(): number;
  /** Records that this node, and the others, have delivered since the pipeline was created. */
  deliveredCounts(): { readonly own: number; readonly others: number };
  /** Resolves when no crash can lose what was read of the partition until this monotonic time. */
  secure(sourceId: string, partition: number, untilMs: Millis): Promise<void>;
}

/** What a sink knows without its database. */
export interface ClusterMemory {
  /** Of the pipeline; another one with its name has another time. */
  readonly createdAt: Millis;
  clusterId(): Promise<string>;
  /** A recent text of `noteWrite`, from any node. */
  lastWrite(): string | undefined;
  /** `toText` is called when the text is saved. */
  noteWrite(toText: () => string): void;
  /** Changes with the target of the sink, not with its id. Undefined until all nodes know it. */
  sinkKey(): string | undefined;
  /** The id of another sink of the pipeline that has this key. */
  findOtherSink(key: string): string | undefined;
  /** Undefined if the partition has no offset, or the source has another input now. */
  findPartition(id: Omit<Numbering, "generation">): SourcePartition | undefined;
}

/** A partition whose records a sink has written. */
export type SourcePartition = {
  readonly generation: number;
  /** Whether this node delivers it. */
  readonly isOwned: boolean;
  /** On its owner, all records up to this number are finished. */
  readonly finishedOffset: () => bigint;
  /** Its source cannot go back to the records up to this number. */
  readonly earliestOffset: () => bigint;
  /**
   * Set if its source can deliver the records after `offset` again, with the same ids. It does so once the
   * waiting ones are finished. Fails if the partition moves before.
   */
  readonly rewind: ((offset: bigint) => Promise<void>) | undefined;
};

/** How a pipeline is run. */
export type Mode =
  /** On a node, without an end: sources wait for new input. */
  | { readonly kind: "node"; readonly job?: never }
  /** On samples, by `test` or the web editor. No sink is opened. */
  | { readonly kind: "trial"; readonly job?: never }
  /** As a job with a data directory. The next run continues where this one ends. */
  | { readonly kind: "continuing_job"; readonly job: JobContext }
  /** As a job without a data directory. Every run reads its whole input. */
  | { readonly kind: "whole_job"; readonly job: JobContext };

export const ON_NODE: Mode = { kind: "node" };
export const IN_TRIAL: Mode = { kind: "trial" };

/** Whether a source stops at the current end of its input, instead of waiting for more. */
export function endsWithInput(mode: Mode): boolean {
  return mode.kind !== "node";
}

/** What steps and the engine get from `once`. */
export type JobContext = {
  /** Undefined if the keys of this `dedupe` stage end with the job. */
  readonly keptKeys?: (pipelineId: string, stageId: string) => KeptKeys | undefined;
  /** Records are sent to a stage or to a dead-letter sink. */
  readonly onCall?: (serviceName: string, records: RecordList) => void;
  /** Called for each built-in sink that a stage opens. */
  readonly addSink?: (pipelineId: string, stageId: string, sink: Step) => void;
  readonly addOutput?: (pipelineId: string, stageId: string, output: JobOutput) => void;
  /**
   * A source calls it before the first record of these tables, with all that it knows of. So the sinks can refuse
   * a target before they write, and create one for a table without rows. Throws PermanentError.
   */
  readonly declareTables?: (
    pipelineId: string,
    stageId: string,
    tables: readonly InputTable[],
  ) => Promise<void>;
  /** Gets the notes and the messages with a code or options that a stage reports. */
  readonly onNotice?: (pipelineId: string, stageId: string, notice: Notice) => void;
  /** A transform or sink has thrown PermanentError. */
  readonly onPermanentError?: (pipelineId: string, stageId: string, message: string) => void;
};

/** A table, query, file or sheet that a job reads whole. */
export type InputTable = {
  /** What all its records have, such as `table`. */
  readonly metadata: ReadonlyMap<string, string>;
  readonly shape: Shape;
  /** By field: why its strings can be read in two ways, and the option that decides. */
  readonly ambiguities?: ReadonlyMap<string, Message>;
  /** A transform can have added fields that the shape lacks. */
  readonly isTransformed?: boolean;
};

/** What a sink writes when the job has ended. */
export interface JobOutput {
  /** Does all that can take long or fail, without changing the old output. */
  prepare(): Promise<void>;
  commit(): Promise<void>;
  /** Removes what was not committed. */
  close(): Promise<void>;
}

/** The keys of a `dedupe` stage, from one run to the next. Times are on the wall clock. */
export interface KeptKeys {
  /** Passes the keys that were first seen after `sinceMs`, oldest first. Older ones may be deleted. */
  load(sinceMs: Millis, take: (key: Uint8Array, seenAt: Millis) => void): Promise<void>;
  /** Keeps a copy of the key once `record` is finished, unless it becomes a dead letter. */
  add(key: Uint8Array, seenAt: Millis, record: StepRecord): void;
}

/** A result of `check`. An error refuses a new pipeline, and is a warning for a stored one. */
export type Finding = FieldError & { readonly severity: "error" | "warning" };

/** Something that a pipeline uses, with the first feature version that has it. */
export type Feature = { readonly name: string; readonly since: number };

export type FileUse =
  | "read"
  /** Also renaming and deleting. */
  | "write"
  /** The only use of a folder. */
  | "list"
  /** Read as the value of an option. */
  | "reference"
  /** Read as a certificate or key of a TLS client, which never sends the key. */
  | "tls"
  /** Opened by SQLite. */
  | "database";

export interface FileAccess {
  /** The absolute path. Throws StepUnavailableError if steps may not use it so; `read` by default. */
  resolve(path: string, use?: FileUse): Promise<string>;
}

/** Paths on the node's HTTP port. */
export interface HttpRoutes {
  /**
   * Passes POST requests for `path` to `handler` until the returned function is called. If the node
   * authenticates clients, they need the role `source` for `sourceId`; without it, the handler
   * authenticates them. `onRefusal` gets the requests that do not reach the handler.
   */
  add(
    path: string,
    handler: HttpHandler,
    sourceId?: string,
    onRefusal?: (status: number, reason: string) => void,
  ): () => void;
}

export type HttpHandler = (request: HttpRequest) => Promise<HttpResponse>;

export type HttpRequest = {
  /** Names are in lower case. */
  readonly headers: Readonly<Record<string, string | undefined>>;
  /** Behind the `?` of the URL. */
  readonly query?: string;
  readonly body: AsyncIterable<Uint8Array>;
  /** Aborted when the client closes the connection. */
  readonly signal?: AbortSignal;
};

export type HttpResponse = {
  readonly status: number;
  readonly body: string;
  readonly headers?: Readonly<Record<string, string>>;
};

/** A built-in step as a stage or a dead-letter sink uses it. */
export type ConfiguredStep = Pick<Stage, "builtin" | "config">;

/** Shared code knows no step by name: it reads the optional fields, the step's traits. */
type Kind<Role, Created, Options> = {
  /** As in manifests. */
  readonly name: string;
  readonly role: Role;
  /** The first feature version that has the step. A later option has its own, in `meta({ since })`. */
  readonly since: number;
  /** Values that are newer than their option. It gets the options as `check` does. */
  readonly newerValues?: (written: Readonly<Record<string, unknown>>) => readonly Feature[];
  /** One line without a full stop. */
  readonly summary: string;
  /** Markdown for the step's page. */
  readonly details: string;
  /** YAML of the step as in a manifest. */
  readonly example: string;
  /** Must accept what earlier releases accepted: stored pipelines are opened with it. */
  readonly options: z.ZodType<Options>;
  /**
   * Finds likely mistakes in options that the schema accepts. It gets them as they are written: without
   * defaults, and with references in place of values.
   */
  readonly check?: (written: Readonly<Record<string, unknown>>) => readonly Finding[];
  /** Why no run could continue after this one, with the remedy; a node then refuses it. It gets the options as `check` does. */
  readonly whyJobOnly?: (written: Readonly<Record<string, unknown>>) => string | undefined;
  /** The option that a bare value sets: `filter: EXPRESSION` is `filter: { where: EXPRESSION }`. */
  readonly shorthand?: string;
  /** Paths of options that must not be written literally. */
  readonly secrets?: RegExp;
  /** The option's value for the text of a reference, if that is not the text itself. */
  readonly fromReference?: (text: string) => unknown;
  /** Belongs to one machine: in a cluster the pipeline names the node. */
  readonly isLocal?: boolean;
  /** The path or pattern of the files that it reads. That of a source is part of its delivery ids. */
  readonly inputPath?: (config: Stage["config"]) => string | undefined;
  /** A large step imports its code here, since every command loads all declarations. */
  create(options: Options, context: StepContext): Created | Promise<Created>;
};

/**
 * What a source gets when it reads again from a position.
 *
 * - `stable`: the same records with the same numbers, as long as the input has them.
 * - `rereadable`: what the input has by then, with new numbers from `baseNumber`.
 * - `transient`: nothing, so its records are stored before they are delivered.
 */
export type InputKind = "stable" | "rereadable" | "transient";

export type SourceEdit = {
  /** The names of the options that differ. */
  readonly changed: readonly string[];
  readonly hasDeadLetters: boolean;
  readonly hasExactlyOnce: boolean;
};

export type SourceKind<Options = unknown> = Kind<"source", SourceStep, Options> & {
  /** It gets the options as `check` does. */
  readonly input: (written: Readonly<Record<string, unknown>>) => InputKind;
  /** After another source had its id, it starts from the beginning instead of blocking. */
  readonly ignoresOtherPositions?: boolean;
  /** What an edit of its options makes it read again, to follow "source ID". */
  readonly describeEdit?: (edit: SourceEdit) => string | undefined;
  /** Of a `stable` source: where it starts, to read the records after `offset` again with the same numbers. */
  readonly rewind?: (current: ResumePoint, offset: bigint) => ResumePoint;
  /** `rewind` does not reach the records up to this number; 0 by default. */
  readonly earliestOffset?: (current: ResumePoint) => bigint;
  /** The first feature version in which its records keep their ids for `exactlyOnce`; undefined if they do not. */
  readonly exactlyOnceSince?: (written: Readonly<Record<string, unknown>>) => number | undefined;
  /** Reads the changes of tables, and so has `withMirrorSource`. Its name ends with `_changes`. */
  readonly hasChanges?: boolean;
  /** Whether the source has a partition for each name that it finds. It then needs `findGone`. */
  readonly forgetsPartitions?: boolean;
  /** Runs on all nodes, not only on the owner of a partition. */
  readonly runsEverywhere?: boolean;
  /**
   * Set if clients post records to it. Returns its path on the HTTP port; undefined for a reference,
   * whose value only a running source knows.
   */
  readonly pushPath?: (config: Stage["config"], pipelineId: string) => string | undefined;
  /** Finds the sinks of its pipeline whose output it would read. */
  readonly checkLoop?: (
    source: ConfiguredStep,
    sinks: readonly ConfiguredStep[],
  ) => readonly Finding[];
  /** A record that it could not read counts as corrected only if its payload is JSON. */
  readonly needsJsonCorrection?: boolean;
  /** Set for the one source that reads the samples of `test`. Returns the options for a sample file. */
  readonly sampleOptions?: (path: string) => Readonly<Record<string, unknown>>;
  /** The records in a sample that can be a whole response. It gets the options as `check` does. */
  readonly itemsOfSample?: (
    json: string,
    written: Readonly<Record<string, unknown>>,
  ) => { readonly items: readonly string[]; readonly warning?: string };
  /**
   * Set if the source keeps something in the other system, and so has `measure` and `cleanUp`. Returns
   * how to remove that by hand. It gets the options as `check` does.
   */
  readonly manualCleanUp?: (written: Readonly<Record<string, unknown>>, sourceId: string) => string;
};
export type TransformKind<Options = unknown> = Kind<"transform", Step, Options> & {
  /** Set if each record gives one output, whose fields in the returned shape have their old values. */
  reshape?(shape: Shape, options: Options): Shape | undefined;
  /** Whether it changes no record, and drops some by their values alone, so that every table passes. */
  readonly keepsTables?: (config: Stage["config"]) => boolean;
  /** Can make several records of one. */
  readonly splitsRecords?: boolean;
  /** Whether a condition on the payload decides which records pass, and no delete takes the place of the others. */
  readonly filtersByPayload?: (config: Stage["config"]) => boolean;
  /** Remembers the values of its option `key`. A job keeps them for its next run (`KeptKeys`). */
  readonly keepsKeys?: boolean;
};
export type SinkKind<Options = unknown> = Kind<"sink", Step, Options> & {
  /** Gets `bulkFactor` times as many records per call by default. */
  readonly isBulk?: boolean;
  /** For the `${…}` in its options; any value by default. */
  readonly targetRules?: TargetRules;
  /** Gives each request a key, so it needs `requestScope` and the `branch` of its records. */
  readonly identifiesRequests?: boolean;
  /** Has the options `key` and `deletes`, and so `withReplica`. */
  readonly appliesDeletes?: boolean;
  /** An application can move to its database, so it has `withDestination`. */
  readonly takesCutover?: boolean;
  /** True if it writes each change with its operation and order; false if it writes rows without them. */
  readonly logsChanges?: (config: Stage["config"]) => boolean | undefined;
  /** Gives all spellings of a table the same name. By default it removes the schema `public`. */
  readonly normalizeTable?: (name: string) => string;
  /** The path of the file that it writes, with a sample for each `${…}`. */
  readonly outputPath?: (config: Stage["config"]) => string | undefined;
  /** What it replaces at the end of a job, for messages; undefined if nothing. */
  readonly replacedTarget?: (config: Stage["config"]) => string | undefined;
  /** A job then prints its own result to standard error. */
  readonly writesStandardOutput?: boolean;
};

/** An entry of the step table. */
export type StepKind = SourceKind | TransformKind | SinkKind;
