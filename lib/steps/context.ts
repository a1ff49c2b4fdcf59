/** What the engine provides to a step. Each capability that the step declares adds its own part. */
import type { Clock, Rng, Timers } from "../base/mod.ts";
import type { Logger } from "../base/telemetry/mod.ts";
import type { Stage } from "../model/pipeline/mod.ts";
import type * as capabilities from "./capabilities/capabilities.ts";
import type { LoadJournal } from "./journal/load_journal.ts";
import type { Mode } from "./mode.ts";
import type { Notice } from "./notice.ts";
import type { StepStatus } from "./step_status.ts";

export type StepContext = {
  readonly pipelineId: string;
  readonly stageId: string;
  readonly mode: Mode;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly rng: Rng;
  readonly logger: Logger;
  readonly status: StepStatus;
  /**
   * Returns the stage's state with this key, and calls `create` if there is none. Every failure and every new
   * secret replaces a step, but not this state. It ends when the stage's options change or its pipeline is deleted.
   */
  readonly keep: <State>(key: string, create: () => State) => State;
  /** A job gives it to its sources and sinks. */
  readonly ending?: JobEnding | undefined;
  readonly files: FileAccess;
  /** The folder for temporary files; by default the system's. */
  readonly spoolDir?: string | undefined;
  /** Returns how much memory steps may still take; by default there is no limit. Each call reads system files. */
  readonly freeMemoryBytes?: () => number;
  readonly env: (name: string) => string | undefined;
  /** Removes the values of the step's references from a text. Errors, notices and logs need no such call. */
  readonly redact?: (text: string) => string;
  /** Adds a secret that another system has issued, such as an access token, to the redacted values. */
  readonly addSecret?: (value: string) => void;
};

/** What a step leaves for the end of its job. */
export type JobEnding = {
  /** What a sink writes or commits then. */
  output?: capabilities.JobOutput;
  /** A source acknowledges its last records, after the commit of the outputs. An error fails the job. */
  acknowledge?: () => Promise<void>;
};

/** The context of a source that declares the capabilities `Names`. */
export type SourceContext<Names = never> =
  & StepContext
  & capabilities.Parts<capabilities.SourceCapabilities, "context", Names>
  & {
    /** Returns the key of a sink if all sinks update rows by one, so that reading a row again repeats nothing. */
    readonly sinkKey?: () => readonly string[];
    /** A source that knows its columns calls it before its first row, and after each change of them. */
    readonly findExposures?: capabilities.FindExposures;
    /** Whether a later step hides data, so that messages must not quote a row. */
    readonly feedsMask?: () => boolean;
    /** Returns the position at which each partition continues. */
    readonly positions?: () => ReadonlyMap<number, Uint8Array>;
    /** Returns the number of the record before that position. */
    readonly sequenceOf?: (partition: number) => bigint | undefined;
  };

/** The context of a transform that declares the capabilities `Names`. */
export type TransformContext<Names = never> =
  & StepContext
  & capabilities.Parts<capabilities.TransformCapabilities, "context", Names>;

/** The context of a sink that declares the capabilities `Names`. */
export type SinkContext<Names = never> =
  & StepContext
  & capabilities.Parts<capabilities.SinkCapabilities, "context", Names>
  & {
    /** The sink's stage. Undefined if the sink is opened only to read its tables. */
    readonly stage?:
      & Pick<Stage, "ordering" | "parallelism">
      & Partial<Pick<Stage, "batch" | "config">>;
    /** Set in a job if the only source of the pipeline has a list of loads, or syncs. */
    readonly journal?: LoadJournal | undefined;
    /** Whether a source of the pipeline can read its input a second time, unlike one that gets pushes. */
    readonly canReadAgain?: () => boolean;
    /** Whether the sink is the `dlq` of its pipeline. */
    readonly takesDeadLetters?: boolean | undefined;
    /** Whether the node is stopping. The sink then ends its call after the open write, with the results so far. */
    readonly isStopping?: () => boolean;
    /** Replaces the sink if the file of a secret has changed. The engine checks before each call; timers must ask. */
    readonly refresh?: () => Promise<void>;
  };

/** All parts of all roles and capabilities. */
export type FullContext = SourceContext<string> & TransformContext<string> & SinkContext<string>;

/** What a caller of `openStep` or `openSource` provides. Those functions add the omitted fields. */
export type HostContext = Omit<FullContext, "keep" | "redact" | "addSecret" | "refresh"> & {
  /** Returns why the stage of a stored pipeline must not run. The step is then not created. */
  readonly whyRefused?: () => string | undefined;
  /** Returns a notice without the values that a later step hides. */
  readonly conceal?: (notice: Notice) => Notice;
};

export interface FileAccess {
  /** Returns the absolute path. Throws StepUnavailableError if steps may not use it for `use`, by default `read`. */
  resolve(path: string, use?: FileUse): Promise<string>;
}

export type FileUse =
  | "read"
  /** The step writes, renames or deletes the file. */
  | "write"
  /** The path is a folder, and the step lists its files. */
  | "list"
  /** The file holds the value of an option. */
  | "reference"
  /** The file holds a certificate or key of a TLS client, which never sends the key. */
  | "tls"
  /** SQLite opens the file. */
  | "database";
