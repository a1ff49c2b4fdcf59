/** The JSON Schema of manifests, from the schemas that validate them. */
import { parse } from "yaml";
import * as z from "zod";
import { describeBatch, type StageType } from "../pipeline/mod.ts";
import { API_VERSIONS, KINDS, SCHEMAS } from "./schema.ts";
import { PROCESSORS, STEP_SHAPES } from "./step_schema.ts";

type Schema = { readonly [keyword: string]: unknown };
type ObjectSchema = Schema & { readonly properties: Readonly<Record<string, Schema>> };

export type DescribedStep = {
  readonly role: StageType;
  readonly name: string;
  readonly summary: string;
  readonly isBulk?: boolean;
  readonly bulkRecords?: number;
  /** YAML of the step as in a manifest. */
  readonly example: string;
  /** Of the value of the step. */
  readonly schema: Schema;
};

/** `definitions` are those that the schemas of the steps refer to. Draft 7 is what all editors read. */
export function toManifestSchema(
  steps: readonly DescribedStep[],
  definitions: Readonly<Record<string, Schema>>,
): Schema {
  const { properties, ...manifest } = convert(SCHEMAS.Pipeline);
  const { source, receiver, inlineSource, inlineReceiver } = STEP_SHAPES;
  return withoutLinks({
    $schema: "http://json-schema.org/draft-07/schema#",
    title: "Conveyor manifest",
    ...manifest,
    properties: {
      ...properties,
      apiVersion: { ...properties.apiVersion, default: API_VERSIONS[0] },
      kind: { description: properties.kind?.description, enum: KINDS },
      spec: { description: "What the pipeline, the job or the step does", type: "object" },
    },
    allOf: KINDS.map((kind) => ({
      if: { properties: { kind: { const: kind } }, required: ["kind"] },
      then: { properties: { spec: refTo(kind) } },
    })),
    definitions: {
      Pipeline: pipelineSchema(properties.spec as ObjectSchema),
      Job: pipelineSchema(convert(SCHEMAS.Job).properties.spec as ObjectSchema),
      Source: stepSchema(source, "source", steps, { canBeEmpty: true }),
      Transform: stepSchema(receiver, "transform", steps),
      Sink: stepSchema(receiver, "sink", steps),
      source: orName(stepSchema(inlineSource, "source", steps)),
      transform: orName(stepSchema(inlineReceiver, "transform", steps)),
      sink: orName(stepSchema(inlineReceiver, "sink", steps)),
      ...Object.fromEntries(steps.map(({ role, name, summary, example, schema }) => [
        `${role}.${name}`,
        {
          ...schema,
          description: summary,
          examples: [parse(example)[name]],
        },
      ])),
      ...definitions,
    },
  });
}

function convert(schema: z.ZodType): ObjectSchema {
  const { $schema: _, ...converted } = z.toJSONSchema(schema, {
    target: "draft-7",
    io: "input",
    unrepresentable: "any",
    override: ({ jsonSchema }) => {
      if (jsonSchema.acceptsName !== true) return;
      delete jsonSchema.acceptsName;
      Object.assign(jsonSchema, orName(jsonSchema));
    },
  });
  return converted as ObjectSchema;
}

function refTo(definition: string): Schema {
  return { $ref: `#/definitions/${definition}` };
}

function orName(schema: Schema): Schema {
  return { ...schema, type: [...new Set([schema.type, "string"].flat())] };
}

/** Transforms and sinks are validated by one schema; their place says which steps they can be. */
function pipelineSchema(spec: ObjectSchema): Schema {
  const { source, sources, steps, sink, sinks, dlq } = spec.properties;
  const { properties: ofDlq } = dlq as ObjectSchema;
  // Draft 7 ignores keywords beside `$ref`.
  const one = (role: StageType, { description }: Schema = {}): Schema => {
    return { description, allOf: [refTo(role)] };
  };
  return {
    ...spec,
    properties: {
      ...spec.properties,
      source: one("source", source),
      sources: { ...sources, items: refTo("source") },
      steps: { ...steps, items: refTo("transform") },
      sink: one("sink", sink),
      sinks: { ...sinks, items: refTo("sink") },
      dlq: {
        ...dlq,
        properties: {
          ...ofDlq,
          sink: one("sink", ofDlq.sink),
          retryBackoffMs: inMilliseconds("retryBackoff"),
          maxRetryBackoffMs: inMilliseconds("maxRetryBackoff"),
        },
      },
    },
    allOf: ["source", "sink"].map((key) =>
      exactlyOne([key, `${key}s`], `must have either ${key} or ${key}s`)
    ),
  };
}

/** The family's manifests have such options. */
function inMilliseconds(name: string): Schema {
  const description = `${name} as a number of milliseconds`;
  return { type: "integer", minimum: 0, description, doNotSuggest: true };
}

function stepSchema(
  shape: z.ZodType,
  role: StageType,
  steps: readonly DescribedStep[],
  { canBeEmpty = false } = {},
): Schema {
  const { properties: { builtIn: _, ...options }, ...object } = convert(shape);
  const names = steps.filter((step) => step.role === role).map(({ name }) => name);
  const keys = [...names, ...PROCESSORS.filter((key) => key in options)];
  return {
    ...object,
    properties: {
      ...Object.fromEntries(names.map((name) => [name, refTo(`${role}.${name}`)])),
      ...options,
      ...options.batch &&
        { batch: { ...options.batch, description: describeBatch(steps) } },
    },
    ...exactlyOne(keys, `must name one built-in ${role}, service or ref`, canBeEmpty),
  };
}

/** For a plain `oneOf`, editors would ask for the first key. They show `errorMessage`. */
function exactlyOne(keys: readonly string[], errorMessage: string, allowsNone = false): Schema {
  const each = keys.map((key) => ({ required: [key] }));
  return {
    if: { oneOf: allowsNone ? [...each, { not: { anyOf: each } }] : each },
    else: { type: "string", errorMessage },
  };
}

/** Descriptions link to pages of the manual by relative paths, which lead nowhere in an editor. */
function withoutLinks(schema: Schema): Schema {
  return JSON.parse(
    JSON.stringify(schema),
    (key, value) =>
      key === "description" && typeof value === "string"
        ? value.replaceAll(/\[([^\]]+)\]\([^)]+\)/g, "$1")
        : value,
  );
}
