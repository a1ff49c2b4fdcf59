import * as z from "zod";
import type { StepKind } from "../step.ts";

/** The part of JSON Schema that describes options. */
export type JsonSchema = {
  readonly type?: string;
  readonly description?: string;
  readonly default?: unknown;
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly required?: readonly string[];
  readonly anyOf?: readonly JsonSchema[];
  /** The first feature version that has the option; that of its step by default. */
  readonly since?: number;
  /** What a string is compiled as. With `own_template`, the step gives `${…}` a meaning of its own. */
  readonly holds?: "expression" | "template" | "own_template" | "duration";
  /** The limits of a duration, such as `from 1ms to 1h`. */
  readonly range?: string;
  readonly [keyword: string]: unknown;
};

const REFERENCE: JsonSchema = {
  description: "A value that the node reads: an environment variable or a file",
  anyOf: ["env", "file"].map((key) => ({
    type: "object",
    properties: { [key]: { type: "string" } },
    required: [key],
    additionalProperties: false,
  })),
};

/** The options as in a manifest, without references. */
export function optionsSchema(kind: StepKind): JsonSchema {
  return toSchema(kind, ({ jsonSchema }) => {
    delete jsonSchema.since;
    delete jsonSchema.holds;
    delete jsonSchema.range;
  });
}

/** Converting a schema takes longer than all the other checks of a pipeline. */
const ANNOTATED = new WeakMap<StepKind, JsonSchema>();

/** With `since`, `holds` and `range`, which validators of JSON Schema do not know. */
export function annotatedSchema(kind: StepKind): JsonSchema {
  const schema = ANNOTATED.get(kind) ?? toSchema(kind, () => {});
  ANNOTATED.set(kind, schema);
  return schema;
}

function toSchema(
  { options }: StepKind,
  override: (node: { jsonSchema: Record<string, unknown> }) => void,
): JsonSchema {
  const { $schema: _, ...schema } = z.toJSONSchema(options, {
    io: "input",
    unrepresentable: "any",
    override,
  });
  return schema as JsonSchema;
}

/** The value of a step in a manifest: its options, each of which can be a reference, or a shorthand. */
export function stepSchema(kind: StepKind): JsonSchema {
  const schema = optionsSchema(kind);
  const withReferences = { ...schema, ...mapSchemas(schema, allowReference) };
  const short = kind.shorthand === undefined ? undefined : schema.properties?.[kind.shorthand];
  const others = [
    ...(short === undefined ? [] : [{ ...short, ...mapSchemas(short, allowReference) }]),
    // As in `stdout:`.
    ...(schema.required === undefined ? [{ type: "null" }] : []),
  ];
  return others.length === 0 ? withReferences : { anyOf: [withReferences, ...others] };
}

function allowReference(schema: JsonSchema): JsonSchema {
  const { description, default: fallback, ...value } = schema;
  return {
    ...(description === undefined ? {} : { description }),
    ...(fallback === undefined ? {} : { default: fallback }),
    anyOf: [{ ...value, ...mapSchemas(value, allowReference) }, {
      $ref: "#/definitions/reference",
    }],
  };
}

function mapSchemas(
  { properties, additionalProperties, items, anyOf }: JsonSchema,
  map: (schema: JsonSchema) => JsonSchema,
): JsonSchema {
  const isSchema = typeof additionalProperties === "object" && additionalProperties !== null;
  return {
    ...(properties === undefined ? {} : {
      properties: Object.fromEntries(
        Object.entries(properties).map(([name, schema]) => [name, map(schema)]),
      ),
    }),
    ...(isSchema ? { additionalProperties: map(additionalProperties as JsonSchema) } : {}),
    ...(typeof items === "object" ? { items: map(items as JsonSchema) } : {}),
    ...(anyOf && { anyOf: anyOf.map((one) => ({ ...one, ...mapSchemas(one, map) })) }),
  };
}

export const DEFINITIONS: Readonly<Record<string, JsonSchema>> = { reference: REFERENCE };

/** Names of all options, also nested ones. */
export function optionNames(kind: StepKind): string[] {
  const names: string[] = [];
  const pending = [optionsSchema(kind)];
  for (let schema = pending.pop(); schema !== undefined; schema = pending.pop()) {
    names.push(...Object.keys(schema.properties ?? {}));
    pending.push(...Object.values(schema.properties ?? {}), ...schema.anyOf ?? []);
  }
  return names;
}

/** The JSON types of the values that an option accepts. */
export function typesOf({ type, anyOf = [] }: JsonSchema): string[] {
  return [...new Set([...[type ?? []].flat(), ...anyOf.flatMap(typesOf)])];
}
