import type { StageType } from "../../model/pipeline/mod.ts";
import { findMisplacedLists, toStageConfig, withShorthand, type Written } from "../../steps/mod.ts";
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
    return toStageConfig(toStored(aliasScopeOf(kind), given as Written));
  },
  sourceIdOf,
  check: checkSteps,
};
