/**
 * What a pipeline needs of the nodes of its cluster. An older node cannot load a condition with a function that it
 * lacks, and retries a step that it cannot open without end.
 */
import { ConveyorError } from "../../base/mod.ts";
import type { Condition, PipelineSpec, Stage } from "../../model/pipeline/mod.ts";
import { featureVersionOf } from "../../model/expressions/mod.ts";
import {
  annotatedSchema,
  asReference,
  type Feature,
  type JsonSchema,
  parseTemplate,
  writtenOptions,
} from "../../steps/mod.ts";
import { findStep } from "./steps.ts";
import { referencesOf } from "./service_references.ts";

type StepUse = Pick<Stage, "stageType" | "builtin" | "config">;

/** Says what the valid pipeline uses that a cluster with this feature version lacks. */
export function findNewerFeature(spec: PipelineSpec, featureVersion: number): string | undefined {
  const newer = featuresOf(spec).find(({ since }) => since > featureVersion);
  return newer && `${newer.name} needs this version on all nodes: upgrade them first`;
}

/** Throws ConveyorError `failed_precondition` with the text of `findNewerFeature`. */
export function requireFeatures(spec: PipelineSpec, featureVersion: number): void {
  const newer = findNewerFeature(spec, featureVersion);
  if (newer !== undefined) throw new ConveyorError("failed_precondition", newer);
}

function featuresOf({ stages, edges, deadLetter }: PipelineSpec): Feature[] {
  const steps: StepUse[] = [...stages];
  if (deadLetter?.builtIn) steps.push({ stageType: "sink", ...deadLetter.builtIn });
  const links = [...edges, ...stages.flatMap(({ routingRules }) => routingRules)];
  return [
    ...stages.some((stage) => referencesOf(stage).size > 0)
      ? [{ name: "a reference in the config of a service", since: 9 }]
      : [],
    ...steps.flatMap(featuresOfStep),
    ...links.flatMap(({ condition }) => expressionsOf(condition)).flatMap(featuresOfExpression),
  ];
}

function featuresOfStep({ stageType, builtin, config }: StepUse): Feature[] {
  const kind = findStep(stageType, builtin);
  if (kind === undefined) return [];
  const written = writtenOptions(kind, config);

  function* walk(schema: JsonSchema, value: unknown, path: string): Generator<Feature> {
    if (schema.since !== undefined) yield optionOf(builtin, { name: path, since: schema.since });
    if (asReference(value) !== undefined) return;
    for (const alternative of schema.anyOf ?? []) yield* walk(alternative, value, path);
    if (typeof value === "string" && schema.holds === "expression") {
      yield* featuresOfExpression(value);
    } else if (typeof value === "string" && schema.holds === "template") {
      yield* parseTemplate(value).expressions.flatMap(featuresOfExpression);
    } else if (typeof value === "object" && value !== null) {
      for (const [name, item] of Object.entries(value)) {
        const inner = Array.isArray(value)
          ? schema.items
          : schema.properties?.[name] ?? schema.additionalProperties;
        if (inner) yield* walk(inner as JsonSchema, item, path === "" ? name : `${path}.${name}`);
      }
    }
  }

  const name = `the ${stageType === "source" ? "source" : "step"} ${builtin}`;
  return [
    ...kind.since === undefined ? [] : [{ name, since: kind.since }],
    ...walk(annotatedSchema(kind), written, ""),
    ...kind.newerValues?.(written).map((feature) => optionOf(builtin, feature)) ?? [],
  ];
}

function optionOf(builtin: string, { name, since }: Feature): Feature {
  return { name: `the option ${name} of ${builtin}`, since };
}

function featuresOfExpression(expression: string): Feature[] {
  const since = featureVersionOf(expression);
  return since === undefined ? [] : [{ name: `the expression ${expression}`, since }];
}

function expressionsOf(condition: Condition | undefined): string[] {
  if (condition?.type === "expression") return [condition.expression];
  if (condition?.type === "not") return expressionsOf(condition.condition);
  return condition && "conditions" in condition ? condition.conditions.flatMap(expressionsOf) : [];
}
