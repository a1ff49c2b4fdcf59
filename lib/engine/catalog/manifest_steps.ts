import { didYouMean } from "../../base/config/mod.ts";
import type { StageType } from "../../model/pipeline/mod.ts";
import {
  annotatedSchema,
  findMisplacedLists,
  fromStageConfig,
  type JsonSchema,
  toStageConfig,
  typesOf,
  validateOptions,
  withShorthand,
  type Written,
} from "../../steps/mod.ts";
import { withFilterDefaults } from "./mirror_filters.ts";
import { findStep } from "./steps.ts";
import { validateJob } from "./validate_job.ts";
import { checkSteps, sourceIdOf } from "./validate_steps.ts";
import { aliasScopeOf, findOldNames, toStored } from "../../model/aliases/mod.ts";

const NOT_A_LIST = "takes one value, not a list; if the brackets belong to it, put it in quotes";

/** The steps as manifests see them. */
export const MANIFEST_STEPS = {
  has: (role: StageType, builtin: string): boolean => findStep(role, builtin) !== undefined,
  toConfig(
    role: StageType,
    builtin: string,
    options: unknown,
  ): ReadonlyMap<string, string> | { errors: { path: readonly string[]; message: string }[] } {
    const kind = findStep(role, builtin);
    // The validation reports an unknown step.
    if (kind === undefined) return new Map();
    const given = withShorthand(kind, options);
    const isMap = typeof given === "object" && given !== null && !Array.isArray(given);
    if (!isMap) return { errors: [{ path: [], message: "must be a map of options" }] };
    const errors = [
      ...findOldNames(aliasScopeOf(kind), given as Written)
        .map(({ path, name }) => ({ path, message: `unknown option${didYouMean(name)}` })),
      ...findMisplacedLists(kind, given as Written)
        .map((option) => ({ path: [option], message: NOT_A_LIST })),
    ];
    if (errors.length > 0) return { errors };
    const stored = toStored(aliasScopeOf(kind), given as Written);
    const isInvalid = (it: Written): boolean =>
      validateOptions(kind, fromStageConfig(toStageConfig(it))).length > 0;
    // Invalid options keep their shorthands, so that an error shows what the manifest has.
    const keepsForm = stored !== given && isInvalid(stored) && isInvalid(given as Written);
    return toStageConfig(keepsForm ? given as Written : stored);
  },
  takesAsText(
    role: StageType,
    builtin: string,
    path: readonly PropertyKey[],
    type: string,
  ): boolean {
    const kind = findStep(role, builtin);
    // A list or map is stored as JSON, so its items keep their types.
    if (kind === undefined || path.length > 1) return false;
    const name = String(path[0] ?? kind.shorthand);
    const { properties, additionalProperties } = annotatedSchema(kind);
    const types = typesOf(properties?.[name] ?? (additionalProperties || {}) as JsonSchema);
    return types.includes("string") &&
      !types.some((it) => it.replace("integer", "number") === type);
  },
  holdsExpression(role: StageType, builtin: string, path: readonly PropertyKey[]): boolean {
    const kind = findStep(role, builtin);
    if (kind === undefined || (path.length === 0 && kind.shorthand === undefined)) return false;
    let schema = annotatedSchema(kind);
    for (const name of path.length === 0 ? [kind.shorthand] : path) {
      schema = schema.properties?.[String(name)] ??
        (schema.additionalProperties || {}) as JsonSchema;
    }
    return schema.holds === "expression";
  },
  sourceIdOf,
  complete: withFilterDefaults,
  check: checkSteps,
  checkJob: validateJob,
};
