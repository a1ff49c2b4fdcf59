/**
 * The options of a stage. Their type, defaults, validation, manifest fields, protobuf conversion, stored
 * form and documentation follow from `STAGE_OPTIONS`.
 */
import { PIPELINE_LIMITS } from "../../base/mod.ts";

/** From 0 to `max`. The default is 0. */
type IntegerField = {
  readonly kind: "integer";
  readonly max: number;
  /** Set for milliseconds: the name under which a manifest has them, with a unit. */
  readonly durationName?: string;
};
/** The default is the first value. Stored by index: append only. */
type EnumField = { readonly kind: "enum"; readonly values: readonly [string, ...string[]] };
export type OptionField = IntegerField | EnumField;
type Group = { readonly kind: "group"; readonly fields: Readonly<Record<string, OptionField>> };

export type StageOption = (OptionField | Group) & {
  readonly isForSources: boolean;
  /** Markdown. */
  readonly description: string;
};

/**
 * In the order of the stored form: append only. The message `Stage` has each option under its name in
 * snake case.
 */
export const STAGE_OPTIONS = {
  parallelism: {
    kind: "integer",
    max: PIPELINE_LIMITS.parallelism,
    isForSources: true,
    description:
      "calls at the same time: 4 if 0, at most 64; also the partitions of its [consumer group](groups.md)",
  },
  ordering: {
    kind: "enum",
    values: ["partition", "none"],
    isForSources: false,
    description: "`partition`: in order per partition; `none`: batches may overtake each other",
  },
  batch: {
    kind: "group",
    fields: {
      maxRecords: { kind: "integer", max: PIPELINE_LIMITS.batchRecords },
      maxWaitMs: { kind: "integer", max: PIPELINE_LIMITS.batchWaitMs, durationName: "maxWait" },
    },
    isForSources: false,
    description: "records per batch, and how long they wait for a fuller one; 0: 500 records",
  },
  maxRecordsPerSecond: {
    kind: "integer",
    max: PIPELINE_LIMITS.recordsPerSecond,
    isForSources: false,
    description: "rate limit; 0: none",
  },
} as const satisfies Record<string, StageOption>;

type ValuesOf<Fields> = {
  readonly [Name in keyof Fields]: Fields[Name] extends { fields: infer Inner } ? ValuesOf<Inner>
    : Fields[Name] extends { values: readonly (infer Value)[] } ? Value
    : number;
};

export type StageOptions = ValuesOf<typeof STAGE_OPTIONS>;
export type OptionValue = number | string;

/** The name of an option and, in a group, of its field. */
export type OptionPath = readonly [option: string, field?: string];

/** One value of the options of a stage. */
export type StageField = OptionField & {
  readonly path: OptionPath;
  /** In the message `Stage`. */
  readonly wirePath: OptionPath;
};

export const STAGE_FIELDS: readonly StageField[] = Object.entries<StageOption>(STAGE_OPTIONS)
  .flatMap(([name, option]): StageField[] =>
    option.kind === "group"
      ? Object.entries(option.fields).map(([inner, field]) => {
        return { ...field, path: [name, inner], wirePath: [snakeCase(name), snakeCase(inner)] };
      })
      : [{ ...option, path: [name], wirePath: [snakeCase(name)] }]
  );

/** The name of a field in manifests. */
export function manifestNameOf(name: string, field: OptionField): string {
  return field.kind === "integer" ? field.durationName ?? name : name;
}

export function defaultOf(field: OptionField): OptionValue {
  return field.kind === "enum" ? field.values[0] : 0;
}

/** Calls `valueOf` for each field, in the order of `STAGE_FIELDS`. */
export function buildStageOptions(valueOf: (field: StageField) => OptionValue): StageOptions {
  return nestValues(STAGE_FIELDS.map((field) => [field.path, valueOf(field)])) as StageOptions;
}

export const DEFAULT_STAGE_OPTIONS: StageOptions = buildStageOptions(defaultOf);

export function optionValue(options: StageOptions, { path }: StageField): OptionValue {
  return valueAt(options, path) as OptionValue;
}

/** The fields that differ from their defaults. */
export function changedOptions(options: StageOptions): [OptionPath, OptionValue][] {
  return STAGE_FIELDS.filter((field) => optionValue(options, field) !== defaultOf(field))
    .map((field) => [field.path, optionValue(options, field)]);
}

/** Undefined if the group is not set. */
export function valueAt(object: object, [name, inner]: OptionPath): unknown {
  const value: unknown = Reflect.get(object, name);
  return inner === undefined ? value : Reflect.get(value ?? {}, inner);
}

export function nestValues(
  values: readonly (readonly [OptionPath, OptionValue])[],
): Record<string, unknown> {
  const object: Record<string, unknown> = {};
  for (const [[name, inner], value] of values) {
    object[name] = inner === undefined ? value : { ...object[name] ?? {}, [inner]: value };
  }
  return object;
}

function snakeCase(name: string): string {
  return name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
}
