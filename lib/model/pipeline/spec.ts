/** Pipeline specifications. Objects are immutable. */
import type { Endpoint, Millis } from "../../base/mod.ts";
import { DEFAULT_STAGE_OPTIONS, type StageOptions } from "./stage_options.ts";

export type StageType = "source" | "transform" | "sink";

/** How a stage selects one of the endpoints of its service. */
export type LoadBalance =
  | "round_robin"
  | "least_connections"
  | "weighted_random"
  | "consistent_hash";

/** Condition on a record. */
export type Condition =
  | { readonly type: "always" }
  | { readonly type: "record_type"; readonly recordType: string }
  /** The regular expression `pattern` matches part of the metadata value of `key`. */
  | { readonly type: "metadata_match"; readonly key: string; readonly pattern: string }
  /** A CEL expression on the variable `record` that returns a bool. */
  | { readonly type: "expression"; readonly expression: string }
  | { readonly type: "and"; readonly conditions: readonly Condition[] }
  | { readonly type: "or"; readonly conditions: readonly Condition[] }
  | { readonly type: "not"; readonly condition: Condition };

/** Selects the services of a stage. For a source stage: the services that push records to it. */
export type ServiceSelector = {
  /** Registered name. For a source stage it also matches the source id of records. */
  readonly serviceName: string;
  /** "" matches any group. */
  readonly groupId: string;
  readonly labels: ReadonlyMap<string, string>;
  readonly loadBalance: LoadBalance;
};

/** Sends matching records to stages, in addition to the edges. */
export type RoutingRule = {
  readonly name: string;
  /** Undefined matches all records. */
  readonly condition: Condition | undefined;
  readonly targetStages: readonly string[];
  readonly priority: number;
};

/** What a pipeline does with new records while its buffer is full. */
export type WhenFull =
  /** It pauses its sources. */
  | "pause"
  /** It stores them as dead letters, so that other pipelines of the source continue. */
  | "dead_letter";

export type Stage = StageOptions & {
  readonly id: string;
  readonly name: string;
  readonly stageType: StageType;
  readonly selector: ServiceSelector;
  readonly routingRules: readonly RoutingRule[];
  /** Sent to the service with every batch. */
  readonly config: ReadonlyMap<string, string>;
  /** Fixed address of a service that does not register. */
  readonly endpoint: Endpoint | undefined;
  /** Kind of a built-in step, whose options are `config`. "" if a service processes the records. */
  readonly builtin: string;
};

const { parallelism: _, ...OPTIONAL } = DEFAULT_STAGE_OPTIONS;

/** Values of the fields that the stored form may omit. */
export const STAGE_DEFAULTS = { builtin: "", ...OPTIONAL } as const satisfies Partial<Stage>;

export type Edge = {
  readonly fromStage: string;
  readonly toStage: string;
  /** Undefined matches all records. */
  readonly condition: Condition | undefined;
};

/** Retries, and the service that receives records which failed all of them. */
export type DeadLetterConfig = {
  /** If this is "" and there is no `endpoint`, dead letters are stored on the node. */
  readonly serviceName: string;
  readonly maxRetries: number;
  readonly initialBackoff: Millis;
  readonly maxBackoff: Millis;
  /** Fixed address of a service that does not register. */
  readonly endpoint: Endpoint | undefined;
  /** Also store the dead letters that the service receives, so that they can be replayed. */
  readonly keep: boolean;
  /** Built-in sink that receives them in place of a service. */
  readonly builtIn?: Pick<Stage, "builtin" | "config"> | undefined;
};

export type PipelineSpec = {
  readonly id: string;
  readonly name: string;
  readonly description: string;
  readonly stages: readonly Stage[];
  readonly edges: readonly Edge[];
  readonly enabled: boolean;
  readonly metadata: ReadonlyMap<string, string>;
  readonly deadLetter: DeadLetterConfig | undefined;
  /** Accepted records that may wait for delivery. 0 selects the limit of the node. */
  readonly maxBufferedRecords: number;
  readonly whenFull: WhenFull;
  /** The node that processes all records. 0 for any node. */
  readonly nodeId: number;
  /** Omitted unless it sets a limit. */
  readonly alerts?: PipelineAlerts | undefined;
};

/** The silence and the lag beyond which a pipeline has a problem. 0 sets no limit. */
export type PipelineAlerts = { readonly silenceMs: number; readonly lagMs: number };

/** Returns the field `alerts` of a spec, or no field. */
export function alertsField(silenceMs: number, lagMs: number): Pick<PipelineSpec, "alerts"> {
  return silenceMs === 0 && lagMs === 0 ? {} : { alerts: { silenceMs, lagMs } };
}

export function hasDeadLetterSink({ deadLetter }: Pick<PipelineSpec, "deadLetter">): boolean {
  return deadLetter !== undefined &&
    (deadLetter.serviceName !== "" || deadLetter.endpoint !== undefined);
}

/** Values of the fields that a definition may omit. */
export const PIPELINE_DEFAULTS = {
  maxBufferedRecords: 0,
  whenFull: "pause",
  nodeId: 0,
} as const satisfies Partial<PipelineSpec>;

/** Whether the stage is a SQL sink that writes no record twice. */
export function isExactlyOnce({ builtin, config }: Pick<Stage, "builtin" | "config">): boolean {
  return builtin !== "" && config.get("exactlyOnce") === "true";
}

/** The service names of the source stages. */
export function sourceNamesOf({ stages }: PipelineSpec): string[] {
  return stages.filter(({ stageType }) => stageType === "source")
    .map(({ selector }) => selector.serviceName);
}
