/** What runs a step of a manifest, and with which options. */
import type { Endpoint } from "../../base/mod.ts";
import {
  buildStageOptions,
  defaultOf,
  type OptionValue,
  type Stage,
  type StageOptions,
  valueAt,
} from "../pipeline/mod.ts";
import type { Path } from "./paths.ts";
import type { GivenOptions, InlineStep, StepDefinition, StepInput } from "./step_schema.ts";

export type Processor = Pick<Stage, "selector" | "config" | "endpoint" | "builtin"> & {
  readonly configPath: Path;
};

export function chosenId({ id, ref, service }: InlineStep): string | undefined {
  return id ?? ref ?? service?.name;
}

export const ANY_SERVICE = {
  serviceName: "",
  groupId: "",
  labels: new Map<string, string>(),
  loadBalance: "round_robin",
} as const;

/** A service at an address, or one that registers: by default, under the name of the step. */
export function toService(
  step: StepDefinition | InlineStep,
  name: string,
  base: Path,
): Processor {
  const { service, config } = step;
  return {
    selector: service === undefined ? { ...ANY_SERVICE, serviceName: name } : {
      serviceName: service.name,
      groupId: service.group,
      labels: new Map(Object.entries(service.labels)),
      loadBalance: service.loadBalance,
    },
    config: new Map(Object.entries(config)),
    endpoint: endpointOf(step),
    builtin: "",
    configPath: [...base, "config"],
  };
}

export function endpointOf(step: StepDefinition | InlineStep): Endpoint | undefined {
  if (step.grpc === undefined) return undefined;
  const { endpoint: { host, port }, tls: useTls } = step.grpc;
  return { host, port, useTls };
}

export function inputOf(step: InlineStep): StepInput {
  return "from" in step || "when" in step ? step : {};
}

/** Options in the pipeline override those of the step's own manifest. */
export function stageOptions(step: GivenOptions, definition: GivenOptions): StageOptions {
  return buildStageOptions((field) => {
    const given = valueAt(step, [field.path[0]]) === undefined ? definition : step;
    return valueAt(given, field.path) as OptionValue | undefined ?? defaultOf(field);
  });
}
