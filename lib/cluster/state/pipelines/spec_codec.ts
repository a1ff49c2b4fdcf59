/**
 * The stored form of pipeline specs.
 *
 * Fields that were added later follow the others, and only if they are set: older versions reject
 * records with more fields than they know.
 */
import type { Endpoint } from "../../../base/mod.ts";
import {
  buildStageOptions,
  type Condition,
  type DeadLetterConfig,
  defaultOf,
  type Edge,
  optionValue,
  PIPELINE_DEFAULTS,
  type PipelineAlerts,
  type PipelineSpec,
  type RoutingRule,
  type Stage,
  STAGE_FIELDS,
} from "../../../model/pipeline/mod.ts";
import * as c from "../encoding/codec.ts";

const endpoint = c.nullable(
  c.record<Endpoint>({ host: c.string, port: c.integer, useTls: c.boolean }),
);

const inner = c.lazy(() => CONDITION);
const CONDITION: c.Codec<Condition> = c.nested(c.union<Condition>({
  always: {},
  record_type: { recordType: c.string },
  metadata_match: { key: c.string, pattern: c.string },
  expression: { expression: c.string },
  and: { conditions: c.list(inner) },
  or: { conditions: c.list(inner) },
  not: { condition: inner },
}));
const condition = c.nullable(CONDITION);

const FIRST_OF_STAGE = c.inline<Omit<Stage, "builtin" | LaterOption>>({
  id: c.string,
  name: c.string,
  stageType: c.oneOf(["source", "transform", "sink"]),
  selector: c.record({
    serviceName: c.interned,
    groupId: c.interned,
    labels: c.stringMap,
    loadBalance: c.oneOf([
      "round_robin",
      "least_connections",
      "weighted_random",
      "consistent_hash",
    ]),
  }),
  routingRules: c.list(
    c.record<RoutingRule>({
      name: c.string,
      condition,
      targetStages: c.strings,
      priority: c.integer,
    }),
  ),
  parallelism: c.integer,
  config: c.stringMap,
  endpoint,
});

type LaterOption = Exclude<keyof ReturnType<typeof buildStageOptions>, "parallelism">;

/** They follow `builtin`. `parallelism` has an earlier position. */
const LATER_FIELDS = STAGE_FIELDS.filter(({ path: [name] }) => name !== "parallelism");
/** So many of them are stored together with `builtin`; of the others, all up to the last that is set. */
const FIELDS_WITH_BUILTIN = 4;

const STAGE = c.nested<Stage>({
  pack(stage, fields) {
    FIRST_OF_STAGE.pack(stage, fields);
    const last = LATER_FIELDS.findLastIndex((it) => optionValue(stage, it) !== defaultOf(it));
    if (stage.builtin === "" && last < 0) return;
    c.string.pack(stage.builtin, fields);
    for (const field of LATER_FIELDS.slice(0, Math.max(FIELDS_WITH_BUILTIN, last + 1))) {
      const value = optionValue(stage, field);
      if (field.kind === "enum") c.oneOf<string>(field.values).pack(String(value), fields);
      else c.integer.pack(Number(value), fields);
    }
  },
  read(fields) {
    const stage = FIRST_OF_STAGE.read(fields);
    const requiredCount = fields.hasMore ? FIELDS_WITH_BUILTIN : 0;
    const builtin = fields.hasMore ? fields.internedString() : "";
    const options = buildStageOptions((field) => {
      const position = LATER_FIELDS.indexOf(field);
      if (position < 0) return stage.parallelism;
      if (position >= requiredCount && !fields.hasMore) return defaultOf(field);
      return field.kind === "enum" ? fields.enum(field.values) : fields.integer();
    });
    return { ...stage, builtin, ...options };
  },
});

/** With `Later` left out where it has its default, unless a field after it is set. */
type Stored<T, Later extends keyof T> =
  & Omit<T, Later>
  & { readonly [K in Later]?: T[K] | undefined };

const DEAD_LETTER = c.converted(
  c.record<Stored<DeadLetterConfig, "keep">>({
    serviceName: c.string,
    maxRetries: c.integer,
    initialBackoff: c.number,
    maxBackoff: c.number,
    endpoint,
    keep: c.tail(c.boolean),
    builtIn: c.tail(c.inline({ builtin: c.interned, config: c.stringMap })),
  }),
  (it: DeadLetterConfig) => it.keep || it.builtIn ? it : { ...it, keep: undefined },
  (it) => ({ ...it, keep: it.keep ?? false }),
);

export const SPEC: c.Codec<PipelineSpec> = c.converted(
  c.record<Stored<PipelineSpec, keyof typeof PIPELINE_DEFAULTS>>({
    id: c.string,
    name: c.string,
    description: c.string,
    stages: c.list(STAGE),
    edges: c.list(c.record<Edge>({ fromStage: c.interned, toStage: c.interned, condition })),
    enabled: c.boolean,
    metadata: c.stringMap,
    deadLetter: c.nullable(DEAD_LETTER),
    maxBufferedRecords: c.tail(c.integer),
    whenFull: c.tail(c.oneOf(["pause", "dead_letter"])),
    nodeId: c.tail(c.integer),
    alerts: c.tail(c.record<PipelineAlerts>({ silenceMs: c.integer, lagMs: c.integer })),
  }),
  (spec: PipelineSpec) => {
    if (spec.nodeId !== PIPELINE_DEFAULTS.nodeId || spec.alerts !== undefined) return spec;
    const isDefault = spec.maxBufferedRecords === PIPELINE_DEFAULTS.maxBufferedRecords &&
      spec.whenFull === PIPELINE_DEFAULTS.whenFull;
    const buffering = isDefault && { maxBufferedRecords: undefined, whenFull: undefined };
    return { ...spec, ...buffering, nodeId: undefined };
  },
  (stored) => {
    const { maxBufferedRecords, whenFull, nodeId } = {
      ...PIPELINE_DEFAULTS,
      ...stored,
    } as PipelineSpec;
    return { ...stored, maxBufferedRecords, whenFull, nodeId };
  },
);
