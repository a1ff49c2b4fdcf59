/** Schemas of steps: with a manifest of their own, and written into a pipeline. */
import * as z from "zod";
import { closestMatch, issueMessage } from "../../base/config/mod.ts";
import {
  manifestNameOf,
  type OptionField,
  STAGE_FIELDS,
  STAGE_OPTIONS,
  type StageOption,
  type StageOptions,
} from "../pipeline/mod.ts";
import { configValue, duration, endpoint, integer, name, stringMap, tls } from "./values.ts";

const config = z.record(z.string(), configValue).default({}).describe(
  "Settings that the service receives",
);

const grpc = z.strictObject({
  endpoint: endpoint().describe("Address of the service, as host:port"),
  proto: z.string().optional().describe("Ignored; accepted for the family's manifests"),
  tls: tls().default(false).describe("Whether to connect with TLS"),
});

/** A service that registers. */
const service = z.preprocess(
  (value) => typeof value === "string" ? { name: value } : value,
  z.strictObject({
    name: name().describe("Name under which the service registers"),
    group: name().default("").describe("Only instances of this group"),
    labels: stringMap().describe("Only instances with these labels"),
    loadBalance: z
      .enum(["round_robin", "least_connections", "weighted_random", "consistent_hash"])
      .default("round_robin").describe("How an instance is chosen for a call"),
  }).meta({ acceptsName: true }),
);

/** Options as a manifest has them: each may be missing, also within a group. */
export type GivenOptions = {
  readonly [Name in keyof StageOptions]?: Partial<StageOptions[Name]> | undefined;
};

type OptionsShape = { [Name in keyof StageOptions]: z.ZodOptional<z.ZodType<GivenOptions[Name]>> };

function schemaOf(option: StageOption | OptionField): z.ZodOptional {
  if (option.kind === "group") return groupSchema(option.fields).optional();
  if (option.kind === "enum") return z.enum(option.values).optional();
  return (option.durationName ? duration(option.max) : integer(option.max)).optional();
}

/** Reads the fields by their names in manifests, and returns them by those in a stage. */
function groupSchema(fields: Readonly<Record<string, OptionField>>): z.ZodType {
  const entries = Object.entries(fields);
  const shape = entries.map((
    [name, field],
  ) => [manifestNameOf(name, field), schemaOf(field)]);
  return z.strictObject(Object.fromEntries(shape)).transform((given) =>
    Object.fromEntries(entries.map(([name, field]) => [name, given[manifestNameOf(name, field)]]))
  );
}

function shapeOf(isIncluded: (option: StageOption) => boolean): OptionsShape {
  const options = Object.entries<StageOption>(STAGE_OPTIONS).filter(([, o]) => isIncluded(o));
  const schemas = options.map((
    [name, option],
  ) => [name, schemaOf(option).describe(option.description)]);
  return Object.fromEntries(schemas) as OptionsShape;
}

const SOURCE_OPTIONS = shapeOf(({ isForSources }) => isForSources);
const RECEIVER_OPTIONS = shapeOf(() => true);

/** Which records a step receives: by default, all of the step before it. */
const INPUT = {
  from: z.preprocess(
    (value) => typeof value === "string" ? [value] : value,
    z.array(name()).min(1, { error: "must not be empty" }).meta({ acceptsName: true }),
  ).optional().describe(
    "Ids of the steps whose records it receives; by default the step before it",
  ),
  when: z.string().optional().describe(
    "Expression; the step receives only the records for which it is true",
  ),
};

/** What `{ STEP: OPTIONS }` becomes. */
const builtIn = z.object({ name: z.string(), options: z.unknown() }).optional();

const SERVICE = {
  grpc: grpc.optional().describe("A service at a fixed address"),
  service: service.optional().describe("A service that registers"),
  config,
  builtIn,
};

const definition = <Shape extends z.ZodRawShape>(options: Shape) =>
  z.object({ ...SERVICE, ...options }).strict();

const NAMES = {
  id: name().optional().describe("Name of the stage in statuses, offsets and `from`"),
  ref: name().optional().describe("Name of a step that has a manifest of its own"),
};

const inline = <Shape extends z.ZodRawShape>(options: Shape) =>
  z.strictObject({ ...NAMES, ...SERVICE, ...options }, {
    error: ({ code }) =>
      code === "invalid_type" ? "must be the name of a step, or a map" : undefined,
  });

export const STEP_SHAPES = {
  source: definition(SOURCE_OPTIONS),
  receiver: definition(RECEIVER_OPTIONS),
  inlineSource: inline(SOURCE_OPTIONS),
  inlineReceiver: inline({ ...RECEIVER_OPTIONS, ...INPUT }),
} as const;

/** Keys that say what processes the records. Without them, a built-in step does. */
export const PROCESSORS = ["grpc", "service", "ref"] as const;

/**
 * Moves the key that names a built-in step, which can be any key that `schema` does not have, to
 * `builtIn`.
 */
function withBuiltIn<Schema extends z.ZodObject>(schema: Schema, canBeEmpty = false) {
  const keys = Object.keys(schema.shape).filter((key) => key !== "builtIn");
  return z.preprocess((value, context) => {
    if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
    const refuse = (message: string) => {
      context.issues.push({ code: "custom", input: value, message });
      return z.NEVER;
    };
    const processors = PROCESSORS.filter((key) => key in value);
    if (processors.length > 1) return refuse(`has ${processors.join(" and ")}; use only one`);
    if ("ref" in value && "config" in value) {
      return refuse("has config, which belongs into the manifest that ref names");
    }
    if (processors.length === 1) return value;
    const unknown = Object.entries(value).filter(([key]) => !keys.includes(key));
    const [[first, firstOptions] = [], ...rest] = unknown;
    if (firstOptions === null && rest.length > 0) {
      const names = rest.map(([key]) => key).join(", ");
      return refuse(`has ${names} beside ${first}; indent options below their step`);
    }
    // Beside a step, a key like `paralelism` is a misspelled option.
    const steps = unknown.length < 2
      ? unknown
      : unknown.filter(([key]) => closestMatch(key, keys) === undefined);
    const [step] = steps;
    if (steps.length > 1) {
      const names = steps.map(([key]) => key).join(", ");
      return refuse(`has several steps (${names}); write each as an item of its own`);
    }
    if (step === undefined) {
      return canBeEmpty ? value : refuse("must name a built-in step, a service or a ref");
    }
    const [key, options] = step;
    if ("config" in value) return refuse(`has config, which is for services; use ${key}`);
    const others = Object.entries(value).filter(([other]) => other !== key);
    return { ...Object.fromEntries(others), builtIn: { name: key, options } };
  }, schema);
}

/** A step with a manifest of its own. A source that pushes its records needs no address. */
export const DEFINITIONS = {
  source: withBuiltIn(STEP_SHAPES.source, true),
  receiver: withBuiltIn(STEP_SHAPES.receiver),
} as const;

/** A text refers to a step with a manifest of its own. */
function orReference<Schema extends z.ZodType>(schema: Schema) {
  return z.preprocess((value, context) => {
    if (typeof value !== "string") return value;
    const [issue] = name().safeParse(value).error?.issues ?? [];
    if (issue === undefined) return { ref: value };
    context.issues.push({ code: "custom", input: value, message: issueMessage(issue, value) });
    return z.NEVER;
  }, schema);
}

/** A step that is written into a pipeline. */
export const INLINE_STEPS = {
  source: orReference(withBuiltIn(STEP_SHAPES.inlineSource)),
  receiver: orReference(withBuiltIn(STEP_SHAPES.inlineReceiver)),
} as const;

export type StepInput = {
  readonly from?: readonly string[] | undefined;
  readonly when?: string | undefined;
};
export type BuiltInStep = NonNullable<z.output<typeof builtIn>>;
export type StepDefinition = z.output<typeof STEP_SHAPES.source | typeof STEP_SHAPES.receiver>;
export type InlineStep = z.output<
  typeof STEP_SHAPES.inlineSource | typeof STEP_SHAPES.inlineReceiver
>;

/** All keys, for suggestions. */
export const STEP_KEYS: readonly string[] = [
  ...Object.values(STEP_SHAPES).flatMap(({ shape }) => Object.keys(shape)),
  ...Object.keys(grpc.shape),
  ...STAGE_FIELDS.flatMap((field) => field.path[1] ? manifestNameOf(field.path[1], field) : []),
];
