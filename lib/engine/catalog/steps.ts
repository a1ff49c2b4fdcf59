import { CONNECTOR_STEPS } from "../../connectors/mod.ts";
import type { Stage } from "../../model/pipeline/mod.ts";
import type { StepKind } from "../../steps/mod.ts";
import { TRANSFORMS } from "../../transforms/mod.ts";

const ROLES: readonly StepKind["role"][] = ["source", "transform", "sink"];

/** All built-in steps. A name is unique within a role. */
export const STEPS: readonly StepKind[] = ROLES.flatMap((role) =>
  [...TRANSFORMS, ...CONNECTOR_STEPS].filter((step) => step.role === role)
);

export function findStep<Role extends StepKind["role"]>(
  role: Role,
  name: string,
): Extract<StepKind, { role: Role }> | undefined {
  const step = STEPS.find((step) => step.role === role && step.name === name);
  return step as Extract<StepKind, { role: Role }> | undefined;
}

/** Whether the stage is a built-in transform that only computes. All other stages get calls of their own. */
export function runsInPass({ stageType, builtin, config }: Stage): boolean {
  if (stageType !== "transform" || builtin === "") return false;
  const { callsOut = false } = findStep(stageType, builtin) ?? {};
  return !(typeof callsOut === "function" ? callsOut(config) : callsOut);
}
