/**
 * The interface of built-in steps. A step is a declaration with a `create` function, which the engine calls for each
 * stage that uses the step. CONTRIBUTING.md has a whole transform, source and sink.
 */
import type { z } from "zod";
import type { RecordList, StepRecord, StepResult } from "../model/record/mod.ts";
import type * as capabilities from "./capabilities/capabilities.ts";
import type { FullContext } from "./context.ts";
import type { Config, ConfiguredStep, Feature, Finding, Written } from "./options/written.ts";
import type { InputKind, PartitionRead } from "./source_run.ts";

export { DONE, rejected, type SourceRecord, type StepResult } from "../model/record/mod.ts";
export type * from "./capabilities/capabilities.ts";
export type * from "./context.ts";
export * from "./mode.ts";
export * from "./notice.ts";
export type * from "./options/written.ts";
export type {
  ColumnFindings,
  DeclaredTables,
  Family,
  InputTable,
  TableRules,
} from "./plan/facts.ts";
export type {
  ColumnPlan,
  Conversion,
  LoadPlan,
  TableDefinition,
  TablePatch,
  TablePlan,
} from "./plan/plan.ts";
export type * from "./source_run.ts";
export * from "./step_errors.ts";
export type * from "./step_status.ts";

/** What every step declares. */
type Declaration<Role, Created, Options> = {
  /** The step's name in manifests. */
  readonly name: string;
  readonly role: Role;
  /** The first feature version that has the step, if it is above 8. An option has its own, in `meta({ since })`. */
  readonly since?: number;
  /** One line for the list of steps, without a full stop. */
  readonly summary: string;
  /** Markdown for the step's page. */
  readonly details: string;
  /** YAML of the step as in a manifest. */
  readonly example: string;
  /** The schema of the options. Stored pipelines are opened with it, so it must accept all that it ever accepted. */
  readonly options: z.ZodType<Options>;
  /** Creates the step. Every command loads all declarations, so a large step imports its code here. */
  create(options: Options, context: FullContext): Created | Promise<Created>;

  /** Finds mistakes in options that the schema accepts. */
  readonly check?: (written: Written) => readonly Finding[];
  /**
   * Throws the error with which the step would block, if only its references or the other system show the cause.
   * It writes nothing, and shares its checks with the running step. `doctor` calls it for stored pipelines.
   */
  inspect?(options: Options, context: FullContext, signal: AbortSignal): Promise<void>;
  /** Finds option values that were added in a later feature version than the option itself. */
  readonly newerValues?: (written: Written) => readonly Feature[];
  /** Returns why these options work only in a job, with the remedy. A node then refuses the pipeline. */
  readonly whyJobOnly?: (written: Written) => string | undefined;
  /** Returns the option whose SQL has `:start` or `:end`. A job then sets the option `period`. */
  readonly findPeriodSql?: (config: Config) => string | undefined;
  /** The option that a bare value sets: `filter: EXPRESSION` is `filter: { where: EXPRESSION }`. */
  readonly shorthand?: string;
  /** Matches the paths of options that must be references, not literal values. */
  readonly secrets?: RegExp;
  /** Converts the text of a reference to the option's value. By default the text is the value. */
  readonly fromReference?: (text: string) => unknown;
};

export type SourceKind<Options = unknown> =
  & Declaration<"source", SourceStep, Options>
  & capabilities.Traits<capabilities.SourceCapabilities>
  & {
    /** Says what the source gets when it reads its input a second time. */
    readonly input: (written: Written) => InputKind;
    /** Whether each run of a scheduled job reads the whole input by default, instead of continuing. */
    readonly isReadWhole?: (written: Written, sinksHaveKeys: boolean) => boolean;
    /** Says what is lost while the pipeline is blocked, if the input cannot wait. */
    readonly whyCannotWait?: (written: Written) => string;
    /** Whether a job that continues at the position of the source refuses a target that has lost all its rows. */
    readonly needsFilledTargets?: (written: Written) => boolean;
    /** Returns where the next run of a job continues, for people. */
    readonly describePosition?: (position: Uint8Array, written: Written) => string | undefined;
    /** Finds the sinks of the same pipeline whose output the source would read. */
    readonly checkLoop?: (
      source: ConfiguredStep,
      sinks: readonly ConfiguredStep[],
    ) => readonly Finding[];
  };

export type TransformKind<Options = unknown> =
  & Declaration<"transform", Step, Options>
  & capabilities.Traits<capabilities.TransformCapabilities<Options>>
  & {
    /** Whether the transform can make several records of one. */
    readonly splitsRecords?: boolean;
  };

export type SinkKind<Options = unknown> =
  & Declaration<"sink", Step, Options>
  & capabilities.Traits<capabilities.SinkCapabilities>
  & {
    /** Whether the sink writes in bulk. Its default batch is then four times as large. */
    readonly isBulk?: boolean;
    /** A larger default batch, for a bulk sink whose calls cost about the same at any size. */
    readonly bulkRecords?: number;
  };

/** The declaration of any step, as the catalog lists it. */
export type StepKind = SourceKind | TransformKind | SinkKind;

/** The partitions of a source that will never have others. The engine then stops asking for them. */
export const ONLY_PARTITION: readonly number[] = [0];

/** The source of one stage on one node. After a method has thrown, the engine creates a new source. */
export interface SourceStep {
  /** Reads one partition. Returns when its signal is aborted, or when there is nothing more to read. */
  run(read: PartitionRead): Promise<void>;
  /** Returns the numbers of the partitions; a later call can return more. The default is `ONLY_PARTITION`. */
  partitions?(signal: AbortSignal): Promise<readonly number[]>;
}

/** The transform or sink of one stage on one node. After a method has thrown, the engine creates a new step. */
export interface Step {
  /** Returns one result per record, in the same order. Calls may overlap. */
  call(records: RecordList, signal: AbortSignal): Promise<readonly StepResult[]>;
  /** Resolves if the system behind the step is available. The engine calls it to tell an outage from a bad record. */
  probe?(signal: AbortSignal): Promise<void>;
  /** Frees connections and memory. A new step for the same stage can follow. */
  close?(): Promise<void>;
  /** Follows the last `close` of the stage. A sink that still holds records (`hold.ts`) gives them up here. */
  retire?(): void;
}

/** A transform that computes, and so runs in one pass with its neighbours. `transformEach` creates one. */
export interface PassStep extends Step {
  readonly join: JoinPass;
}

/**
 * Runs one batch of `count` records. The transform can first load what it needs. It then calls `pass` with its
 * function for one record, and returns the result of `pass`.
 */
export type JoinPass = <T>(
  count: number,
  signal: AbortSignal,
  pass: (each: EachRecord) => Promise<T>,
) => Promise<T>;

export type EachRecord = (record: StepRecord, work: Work) => StepResult | OutputStream;

/**
 * The outputs of a record, one at a time. Undefined between them is a chance to pause. It returns why the record is a
 * dead letter, if it is; its outputs are dropped then.
 */
export type OutputStream = Generator<StepRecord | void, string | void, void>;

/** Counts the evaluation steps of expressions, so that a long pass can pause. */
export type Work = {
  steps: number;
  /** The records that a step of the pass, other than the first, has refused so far. */
  readonly refused?: StepRecord[];
};
