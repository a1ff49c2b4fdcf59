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
import { findStep } from "./steps.ts";
import { checkSteps, sourceIdOf } from "./validate_steps.ts";
import { aliasScopeOf, toCurrent, toStored } from "../../model/aliases/mod.ts";

const NOT_A_LIST = "takes one value, not a list; if the brackets belong to it, put it in quotes";

/** The steps as manifests see them. */
export const MANIFEST_STEPS = {
  has: (role: StageType, builtin: string): boolean => findStep(role, builtin) !== undefined,
  toConfig(
    role: StageType,
    builtin: string,
    options: unknown,
  ): ReadonlyMap<string, string> | { errors: { option?: string; message: string }[] } {
    const kind = findStep(role, builtin);
    // The validation reports an unknown step.
    if (kind === undefined) return new Map();
    const given = withShorthand(kind, options);
    const isMap = typeof given === "object" && given !== null && !Array.isArray(given);
    if (!isMap) return { errors: [{ message: "must be a map of options" }] };
    const errors = findMisplacedLists(kind, toCurrent(aliasScopeOf(kind), given as Written))
      .map((option) => ({ option, message: NOT_A_LIST }));
    if (errors.length > 0) return { errors };
    const stored = toStored(aliasScopeOf(kind), given as Written);
    const isInvalid = (it: Written): boolean =>
      validateOptions(kind, fromStageConfig(toStageConfig(it))).length > 0;
    // Invalid options keep their spelling, so that an error shows what the manifest has.
    const keepsSpelling = stored !== given && isInvalid(stored) && isInvalid(given as Written);
    return toStageConfig(keepsSpelling ? given as Written : stored);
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
    const [name = ""] = Object.keys(
      toCurrent(aliasScopeOf(kind), { [path[0] ?? kind.shorthand ?? ""]: "" }),
    );
    const { properties, additionalProperties } = annotatedSchema(kind);
    const types = typesOf(properties?.[name] ?? (additionalProperties || {}) as JsonSchema);
    return types.includes("string") &&
      !types.some((it) => it.replace("integer", "number") === type);
  },
  sourceIdOf,
  check: checkSteps,
};
