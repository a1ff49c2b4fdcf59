/** Writes the manifest of a stored pipeline or job, so that it can be edited and applied again. */
import { isDeepStrictEqual } from "node:util";
import { tryParseJson } from "../../base/mod.ts";
import { parseStageOptions } from "../grpc/pipelines/stage_options.ts";
import { loadProtos } from "../grpc/rpc/protos.ts";
import { changedOptions, nestValues } from "../../model/pipeline/mod.ts";
import { findStep, keepSpellings, MANIFEST_STEPS } from "../../engine/catalog/mod.ts";
import type { DeadLetter__Output } from "../../../proto/gen/conveyor_etl/router/DeadLetter.ts";
import type { PipelineConfig__Output } from "../../../proto/gen/conveyor_etl/router/PipelineConfig.ts";
import type { Stage__Output } from "../../../proto/gen/conveyor_etl/router/Stage.ts";
import type { JobConfig__Output } from "../../../proto/gen/conveyor_etl/job/JobConfig.ts";
import { fromWireSettings } from "../grpc/jobs/job_settings.ts";
import { toJobOptions } from "./job_options.ts";
import { formatYaml } from "./format_yaml.ts";
import { loadManifests } from "../../model/manifest/mod.ts";
import { parsePipelineConfig } from "../grpc/pipelines/requests.ts";
import { toStoredPipeline } from "./proto_pipeline.ts";
import { aliasScopeOf, formatDuration, toCurrent } from "../../model/aliases/mod.ts";

export type Value = Readonly<Record<string, unknown>>;

export type ManifestStep = {
  readonly role: "source" | "step" | "sink";
  readonly id: string;
  readonly value: Value;
};

const API_VERSION = "conveyor.etl/v1";

/** Undefined if no manifest says exactly the same: the gRPC interface can express more. */
export function formatManifest(config: PipelineConfig__Output): string | undefined {
  return formatDocuments(config, documentsOf(config));
}

/** Returns the YAML of a job, or undefined if no manifest can express it. */
export function formatJobManifest({ pipeline, settings }: JobConfig__Output): string | undefined {
  if (pipeline === null) return undefined;
  const [first, ...steps] = documentsOf(pipeline);
  const { schedule, after, ...others } = toJobOptions(
    pipeline.id,
    fromWireSettings(settings),
    false,
  );
  const spec = { schedule, after, ...first?.spec as Value, ...others };
  return formatDocuments(pipeline, [{ ...first, kind: "Job", spec }, ...steps]);
}

function formatDocuments(
  config: PipelineConfig__Output,
  documents: readonly Value[],
): string | undefined {
  const content = documents.map((document) => formatYaml(withoutUndefined(document))).join("---\n");
  const { pipelines, jobs, errors } = loadManifests(
    [{ name: config.id, content }],
    MANIFEST_STEPS,
    [],
  );
  const compiled = pipelines[0] ?? jobs[0];
  if (compiled === undefined || errors.length > 0) return undefined;
  // A node of 0.8.0 shows the spelling that it has stored.
  const spec = keepSpellings(compiled.spec, parsePipelineConfig(config));
  return isDeepStrictEqual(config, toStoredPipeline(loadProtos().admin, spec))
    ? content
    : undefined;
}

/** The parts of the manifest, with every step in place and without shorthands. */
export function wordsOf(
  config: PipelineConfig__Output,
): { readonly steps: readonly ManifestStep[]; readonly settings: Value } {
  const { stages, dead_letter: deadLetter } = config;
  const steps = stepsOf(config).map(({ id: _, ref, ...step }, i): ManifestStep => {
    const stage = stages[i] as Stage__Output;
    const processor = stage.builtin === ""
      ? ref !== undefined && definitionOf(stage)
      : { [stage.builtin]: optionsOf(kindOf(stage), stage) };
    const role = kindOf(stage).toLowerCase().replace("transform", "step") as ManifestStep["role"];
    return { role, id: stage.id, value: withoutUndefined({ ...step, ...processor }) };
  });
  const { metadata, spec } = documentsOf(config)[0] as { metadata: Value; spec: Value };
  const withoutSteps = Object.entries(spec).filter(([key]) => !/^(source|step|sink)s?$/.test(key));
  const sink = deadLetter?.builtin
    ? { [deadLetter.builtin]: optionsOf("Sink", deadLetter) }
    : deadLetter?.endpoint && { grpc: grpcOf(deadLetter.endpoint) };
  const dlq = sink && { dlq: { ...spec.dlq as Value, sink } };
  const settings = {
    ...Object.fromEntries(withoutSteps),
    enabled: config.enabled,
    ...dlq,
    metadata,
  };
  return { steps, settings: withoutUndefined(settings) };
}

/** The pipeline, and the steps that need a manifest of their own. */
function documentsOf(config: PipelineConfig__Output): Value[] {
  const { id, name, description, metadata, stages, enabled, dead_letter: deadLetter } = config;
  const namespace = id === name ? undefined : id.slice(0, -name.length - 1);
  const document = (kind: string, name: string, spec: Value, more: Value = {}): Value => ({
    ...{ apiVersion: API_VERSION, kind },
    metadata: { name, namespace, ...more },
    spec,
  });
  const steps = stepsOf(config);
  const ofType = (type: Stage__Output["stage_type"]) =>
    stages.flatMap((stage, i) => stage.stage_type === type ? [steps[i]] : []);
  const [sources, sinks] = [ofType("STAGE_TYPE_SOURCE"), ofType("STAGE_TYPE_SINK")];
  const transforms = ofType("STAGE_TYPE_TRANSFORM");
  const pipeline = document("Pipeline", name, {
    ...(sources.length === 1 ? { source: sources[0] } : { sources }),
    steps: transforms.length === 0 ? undefined : transforms,
    ...(sinks.length === 1 ? { sink: sinks[0] } : { sinks }),
    enabled: enabled ? undefined : false,
    maxBufferedRecords: Number(config.max_buffered_records) || undefined,
    node: Number(config.node_id) || undefined,
    whenFull: config.when_full === "WHEN_FULL_DEAD_LETTER" ? "dead_letter" : undefined,
    alerts: alertsOf(config),
    ...(deadLetter !== null && deadLetterOptions(deadLetter)),
  }, {
    labels: Object.keys(metadata).length === 0 ? undefined : metadata,
    annotations: description === "" ? undefined : { description },
  });
  const definitions = stages.filter(({ endpoint }) => endpoint !== null)
    .map((stage) => document(kindOf(stage), stage.id, definitionOf(stage)));
  const sink = deadLetter?.service_name ?? "";
  const letters = sink === "" ? [] : [
    document("Sink", sink, {
      ...(deadLetter?.endpoint ? { grpc: grpcOf(deadLetter.endpoint) } : { service: sink }),
    }),
  ];
  return [pipeline, ...definitions, ...letters];
}

function kindOf({ stage_type: type }: Stage__Output): string {
  if (type === "STAGE_TYPE_SOURCE") return "Source";
  return type === "STAGE_TYPE_SINK" ? "Sink" : "Transform";
}

/** Each stage as a step of the pipeline; only what isn't the default is written. */
function stepsOf({ stages, edges }: PipelineConfig__Output): Value[] {
  const usedIds = new Set<string>();
  let previous = stages.filter((stage) => kindOf(stage) === "Source").map(({ id }) => id);
  return stages.map((stage) => {
    const { id } = stage;
    const incoming = edges.filter((edge) => edge.to_stage === id);
    const from = incoming.map((edge) => edge.from_stage);
    const isDefault = kindOf(stage) === "Source" || from.join("\n") === previous.join("\n");
    const step = {
      id: id === defaultId(stage, usedIds) ? undefined : id,
      from: isDefault ? undefined : from.length === 1 ? from[0] : from,
      when: incoming[0]?.condition?.expression,
      ...processorOf(stage),
      ...stageOptionsOf(stage),
    };
    usedIds.add(id);
    if (kindOf(stage) === "Transform") previous = [id];
    return step;
  });
}

/** The id that a step without one gets. */
function defaultId(stage: Stage__Output, used: ReadonlySet<string>): string {
  if (stage.endpoint !== null) return stage.id;
  if (stage.builtin === "") return stage.service_selector?.service_name ?? "";
  const kind = kindOf(stage);
  const name = kind === "Transform" ? stage.builtin : kind.toLowerCase();
  let id = name;
  for (let number = 2; used.has(id); number++) id = `${name}-${number}`;
  return id;
}

function processorOf(stage: Stage__Output): Value {
  const { id, builtin, endpoint, config } = stage;
  if (endpoint !== null) return { ref: id };
  if (builtin === "") return { ...serviceOf(stage), config: valuesOf(config) };
  const options = optionsOf(kindOf(stage), stage);
  const role = kindOf(stage).toLowerCase() as "source" | "transform" | "sink";
  const [[name, value] = [], ...others] = Object.entries(options);
  const isShort = name !== undefined && others.length === 0 && typeof value !== "object" &&
    name === findStep(role, builtin)?.shorthand;
  return { [builtin]: isShort ? value : options };
}

const LOAD_BALANCE = /^LOAD_BALANCE_/;

function serviceOf({ service_selector: selector }: Stage__Output): Value {
  const { service_name: name = "", group_id: group = "", labels = {}, load_balance: balance } =
    selector ?? {};
  const loadBalance = (balance ?? "").replace(LOAD_BALANCE, "").toLowerCase();
  const more = {
    ...(group !== "" && { group }),
    ...(Object.keys(labels).length > 0 && { labels }),
    ...(!["", "round_robin", "load_balance_unspecified"].includes(loadBalance) && { loadBalance }),
  };
  return { service: Object.keys(more).length === 0 ? name : { name, ...more } };
}

function definitionOf({ endpoint, config }: Stage__Output): Value {
  return { grpc: endpoint && grpcOf(endpoint), config: valuesOf(config) };
}

function grpcOf({ host, port, use_tls: tls }: NonNullable<Stage__Output["endpoint"]>): Value {
  const address = `${host.includes(":") ? `[${host}]` : host}:${port}`;
  return { endpoint: address, tls: tls || undefined };
}

function deadLetterOptions(config: DeadLetter__Output): Value {
  const { service_name: sink, keep } = config;
  return {
    retry: {
      maxRetries: config.max_retries,
      backoff: formatDuration(Number(config.initial_backoff_ms)),
      maxBackoff: formatDuration(Number(config.max_backoff_ms)),
    },
    dlq: sink === "" ? undefined : { sink, keep: keep || undefined },
  };
}

function stageOptionsOf(stage: Stage__Output): Value {
  const options = Object.entries(nestValues(changedOptions(parseStageOptions(stage))));
  return Object.fromEntries(options.map(([name, value]) => [name, toCurrent(name, value)]));
}

/** The options of a built-in step in their current spelling. */
function optionsOf(
  kind: string,
  { builtin, config }: Pick<Stage__Output, "builtin" | "config">,
): Value {
  const scope = aliasScopeOf({ role: kind.toLowerCase(), name: builtin });
  return toCurrent(scope, valuesOf(config) ?? {});
}

/** Values that aren't strings are stored as JSON. */
function valuesOf(config: Readonly<Record<string, string>>): Value | undefined {
  const entries = Object.entries(config);
  return entries.length === 0
    ? undefined
    : Object.fromEntries(entries.map(([name, text]) => [name, valueOf(text)]));
}

function valueOf(text: string): unknown {
  const value = tryParseJson(text);
  return typeof value !== "string" && JSON.stringify(value) === text ? value : text;
}

function withoutUndefined(value: Value): Value {
  return JSON.parse(JSON.stringify(value));
}

function alertsOf({ alerts }: PipelineConfig__Output): Record<string, string> | undefined {
  if (!alerts) return undefined;
  const silenceMs = Number(alerts.silence_ms);
  const lagMs = Number(alerts.lag_ms);
  return {
    ...silenceMs > 0 && { silence: formatDuration(silenceMs) },
    ...lagMs > 0 && { lag: formatDuration(lagMs) },
  };
}
