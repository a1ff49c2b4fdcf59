import type { StageType } from "../../model/pipeline/mod.ts";
import { toStageConfig, withShorthand } from "../../steps/mod.ts";
import { findStep } from "./steps.ts";
import { checkSteps, sourceIdOf } from "./validate_steps.ts";

/** The steps as manifests see them. */
export const MANIFEST_STEPS = {
  has: (role: StageType, builtin: string): boolean => findStep(role, builtin) !== undefined,
  toConfig(
    role: StageType,
    builtin: string,
    options: unknown,
  ): ReadonlyMap<string, string> | undefined {
    const kind = findStep(role, builtin);
    // The validation reports an unknown step.
    if (kind === undefined) return new Map();
    const given = withShorthand(kind, options);
    const isMap = typeof given === "object" && given !== null && !Array.isArray(given);
    return isMap ? toStageConfig(given as Readonly<Record<string, unknown>>) : undefined;
  },
  sourceIdOf,
  check: checkSteps,
};
