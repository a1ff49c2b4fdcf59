/** Schemas of the manifests. */
import * as z from "zod";
import { DELIVERY_LIMITS, PIPELINE_LIMITS } from "../../base/mod.ts";
import { PIPELINE_DEFAULTS } from "../pipeline/mod.ts";
import { JOB_KEYS, JOB_SHAPE } from "./job_schema.ts";
import { DEFAULT_NAMESPACE } from "./pipeline_id.ts";
import { DEFINITIONS, INLINE_STEPS, STEP_KEYS } from "./step_schema.ts";
import { duration, integer, name, stringMap, withAliases } from "./values.ts";
import { formatDuration } from "../aliases/mod.ts";

/** Existing manifests may have the second one, which means the same. */
export const API_VERSIONS = ["conveyor.etl/v1", "conveyor.router/v1"] as const;

const metadata = z.strictObject({
  name: name().describe("Name of the pipeline or step"),
  namespace: name().default(DEFAULT_NAMESPACE).describe("Names of steps are resolved within it"),
  labels: stringMap().describe("They become metadata of the pipeline"),
  annotations: stringMap().describe("As labels; `description` describes the pipeline"),
});

const BACKOFF: z.ZodType<number, string> = duration(PIPELINE_LIMITS.backoffMs);

/** The defaults are those of the server for pipelines without `retry` and `dlq`. */
const retry = z.strictObject({
  maxRetries: integer(PIPELINE_LIMITS.retries).default(DELIVERY_LIMITS.retries).describe(
    "Retries of a record before it becomes a dead letter",
  ),
  backoff: BACKOFF.prefault(formatDuration(DELIVERY_LIMITS.initialBackoffMs)).describe(
    "Delay before the first retry",
  ),
  maxBackoff: BACKOFF.prefault(formatDuration(DELIVERY_LIMITS.maxBackoffMs)).describe(
    "Longest delay between retries",
  ),
}).superRefine((it, context) => {
  const message = checkBackoff(it, "maxBackoff");
  if (message !== undefined) context.addIssue({ code: "custom", path: ["backoff"], message });
});

function checkBackoff(
  { backoff, maxBackoff }: { readonly backoff: number; readonly maxBackoff: number },
  limit: string,
): string | undefined {
  if (backoff <= maxBackoff) return undefined;
  return `must be at most ${limit} (${formatDuration(maxBackoff)}), got ${formatDuration(backoff)}`;
}

const DLQ_RETRY_KEYS = ["maxRetries", "retryBackoff", "maxRetryBackoff"] as const;

const dlq = z.strictObject({
  enabled: z.boolean().default(true).describe("Whether dead letters go to the sink"),
  sink: INLINE_STEPS.receiver.describe("Sink that receives dead letters"),
  keep: z.boolean().default(false).describe("Also stores them, so that they can be replayed"),
  maxRetries: integer(PIPELINE_LIMITS.retries).optional().describe("As `retry.maxRetries`"),
  retryBackoff: BACKOFF.optional().describe("As `retry.backoff`"),
  maxRetryBackoff: BACKOFF.optional().describe("As `retry.maxBackoff`"),
}).superRefine((it, context) => {
  const message = checkBackoff(retryOfDlq(it), "maxRetryBackoff");
  if (message !== undefined) context.addIssue({ code: "custom", path: ["retryBackoff"], message });
});

/** Retries of a pipeline with `dlq` and without `retry`. */
export function retryOfDlq(
  { maxRetries = DELIVERY_LIMITS.retries, retryBackoff = 100, maxRetryBackoff = 30_000 }: {
    readonly maxRetries?: number | undefined;
    readonly retryBackoff?: number | undefined;
    readonly maxRetryBackoff?: number | undefined;
  },
): z.output<typeof retry> {
  return { maxRetries, backoff: retryBackoff, maxBackoff: maxRetryBackoff };
}

const pipelineFields = z.strictObject({
  source: INLINE_STEPS.source.optional().describe("Where records come from"),
  sources: z.array(INLINE_STEPS.source).min(1, { error: "must not be empty" }).optional().describe(
    "Several sources, in place of `source`",
  ),
  steps: z.array(INLINE_STEPS.receiver).default([]).describe("Transforms, in order"),
  sink: INLINE_STEPS.receiver.optional().describe("Where records go"),
  sinks: z.array(INLINE_STEPS.receiver).min(1, { error: "must not be empty" }).optional().describe(
    "Several sinks, in place of `sink`",
  ),
  enabled: z.boolean().optional().describe(
    "Whether the pipeline takes records; without it, a disabled pipeline stays disabled",
  ),
  maxBufferedRecords: integer(PIPELINE_LIMITS.bufferedRecords)
    .default(PIPELINE_DEFAULTS.maxBufferedRecords).describe(
      "Records that may wait on a node; 0: the setting of the node",
    ),
  whenFull: z.enum(["pause", "dead_letter"]).default(PIPELINE_DEFAULTS.whenFull).describe(
    "`pause` the sources, or make the oldest records dead letters",
  ),
  node: integer(Number.MAX_SAFE_INTEGER).default(PIPELINE_DEFAULTS.nodeId).describe(
    "Node that runs the whole pipeline; 0: any",
  ),
  alerts: z.strictObject({
    silence: duration(PIPELINE_LIMITS.alertMs).optional().describe("Time without a record"),
    lag: duration(PIPELINE_LIMITS.alertMs).optional().describe(
      "Age of the oldest unfinished record, also in the source",
    ),
  }).optional().describe("Limits beyond which the pipeline has a problem"),
  retry: retry.optional().describe("Retries of a record that fails"),
  dlq: withAliases("dlq", dlq).optional().describe(
    "Sends dead letters to a sink; without it, the node stores them",
  ),
});

function checkFields(
  it: Omit<z.output<typeof pipelineFields>, "alerts">,
  context: z.RefinementCtx,
): void {
  for (const [one, several] of [["source", "sources"], ["sink", "sinks"]] as const) {
    if (it[one] === undefined && it[several] === undefined) {
      context.addIssue({ code: "custom", path: [one], message: "is missing" });
    } else if (it[one] !== undefined && it[several] !== undefined) {
      const message = `conflicts with spec.${one}; use only one of them`;
      context.addIssue({ code: "custom", path: [several], message });
    }
  }
  if (it.retry === undefined) return;
  for (const key of DLQ_RETRY_KEYS) {
    if (it.dlq?.[key] === undefined) continue;
    const message = "conflicts with spec.retry; set it only there";
    context.addIssue({ code: "custom", path: ["dlq", key], message });
  }
}

const pipeline = pipelineFields.superRefine(checkFields);
const job = pipelineFields.extend(JOB_SHAPE).superRefine(checkFields);

const manifest = <K extends string, S extends z.ZodType>(kind: K, spec: S) =>
  z.strictObject({
    apiVersion: z.enum(API_VERSIONS).describe("Version of the manifest format"),
    kind: z.literal(kind).describe("A pipeline, a job, or a step that they refer to by name"),
    metadata: metadata.describe("Name, namespace and labels"),
    spec,
  });

export const SCHEMAS = {
  Source: manifest("Source", DEFINITIONS.source),
  Transform: manifest("Transform", DEFINITIONS.receiver),
  Sink: manifest("Sink", DEFINITIONS.receiver),
  Pipeline: manifest("Pipeline", pipeline),
  Job: manifest("Job", job),
} as const;

export type Kind = keyof typeof SCHEMAS;

export const KINDS = Object.keys(SCHEMAS) as readonly Kind[];

/** Defines a step that pipelines refer to by name. */
export type StepManifest = z.output<typeof SCHEMAS["Source" | "Transform" | "Sink"]>;
export type PipelineManifest = z.output<typeof SCHEMAS["Pipeline"]>;
export type JobManifest = z.output<typeof SCHEMAS["Job"]>;

export type Manifest = StepManifest | PipelineManifest | JobManifest;

/** All keys, for suggestions. */
export const KNOWN_KEYS: readonly string[] = [
  ...["apiVersion", "kind", "metadata", "spec"],
  ...Object.keys(metadata.shape),
  ...STEP_KEYS,
  ...Object.keys(pipeline.shape),
  ...JOB_KEYS,
  ...Object.keys(retry.shape),
  ...Object.keys(dlq.shape),
];
