import { CONNECTOR_STEPS } from "../../connectors/mod.ts";
import { type StepKind, TRANSFORMS } from "../../steps/mod.ts";

/** All built-in steps. A name is unique within a role. */
export const STEPS: readonly StepKind[] = [
  ...CONNECTOR_STEPS.filter(({ role }) => role === "source"),
  ...TRANSFORMS,
  ...CONNECTOR_STEPS.filter(({ role }) => role === "sink"),
];

export function findStep<Role extends StepKind["role"]>(
  role: Role,
  name: string,
): Extract<StepKind, { role: Role }> | undefined {
  const step = STEPS.find((step) => step.role === role && step.name === name);
  return step as Extract<StepKind, { role: Role }> | undefined;
}
