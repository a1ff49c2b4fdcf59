/**
 * What a pipeline needs of the nodes of its cluster. An older node takes `${…}` for text, cannot load a
 * condition with a function that it lacks, and retries a step that it cannot open without end.
 */
import {
  type Condition,
  isExactlyOnce,
  type PipelineSpec,
  type Stage,
} from "../../model/pipeline/mod.ts";
import { featureVersionOf } from "../../model/expressions/mod.ts";
import {
  annotatedSchema,
  asReference,
  type Feature,
  fromStageConfig,
  type JsonSchema,
  parseTemplate,
  writtenOptions,
} from "../../steps/mod.ts";
import { findStep } from "./steps.ts";
import { aliasScopeOf, findNewSpellings, SPELLINGS_SINCE } from "../../model/aliases/mod.ts";
import { referencesOf } from "./service_references.ts";

type StepUse = Pick<Stage, "stageType" | "builtin" | "config">;

const TEMPLATES_VERSION = 3;
/** A source that is newer than this version needs all nodes upgraded, also if its pipeline names a node. */
const PINNED_SOURCES_VERSION = 6;
/** The same for an option of a source. */
const PINNED_OPTIONS_VERSION = 7;

/** Says what the valid pipeline uses that a cluster with this feature version lacks. */
export function findNewerFeature(spec: PipelineSpec, featureVersion: number): string | undefined {
  const newer = featuresOf(spec).find(({ since }) => since > featureVersion);
  return newer && `${newer.name} needs this version on all nodes: upgrade them first`;
}

function featuresOf({ stages, edges, deadLetter, nodeId, alerts }: PipelineSpec): Feature[] {
  // The sources of a pipeline that names its node run on no other. That node refuses an option
  // that it lacks, but can misread a new value of an old one.
  const pinned = stages.filter(({ stageType, builtin }) =>
    stageType === "source" && nodeId !== 0 &&
    (findStep("source", builtin)?.since ?? 0) <= PINNED_SOURCES_VERSION
  );
  const steps: StepUse[] = stages.filter((stage) => !pinned.includes(stage));
  if (deadLetter?.builtIn) steps.push({ stageType: "sink", ...deadLetter.builtIn });
  const links = [...edges, ...stages.flatMap(({ routingRules }) => routingRules)];
  return [
    ...alerts === undefined ? [] : [{ name: "alerts", since: 8 }],
    ...stages.some((stage) => referencesOf(stage).size > 0)
      ? [{ name: "a reference in the config of a service", since: 9 }]
      : [],
    ...steps.flatMap(featuresOfStep),
    ...pinned.flatMap(featuresOfStep).filter(({ since }) => since > PINNED_OPTIONS_VERSION),
    ...[...pinned, ...steps].flatMap(featuresOfValues),
    ...stages.some(isExactlyOnce) ? stages.flatMap(featuresOfIds) : [],
    ...links.flatMap(({ condition }) => expressionsOf(condition)).map(featureOfExpression),
  ];
}

function featuresOfStep({ stageType, builtin, config }: StepUse): Feature[] {
  const kind = findStep(stageType, builtin);
  if (kind === undefined) return [];
  const written = writtenOptions(kind, config);

  function* walk(schema: JsonSchema, value: unknown, path: string): Generator<Feature> {
    if (schema.since !== undefined) yield optionOf(builtin, { name: path, since: schema.since });
    if (asReference(value) !== undefined) return;
    for (const alternative of schema.anyOf ?? []) {
      const isOtherType = alternative.type === "boolean" && typeof value !== "boolean";
      if (!isOtherType) yield* walk(alternative, value, path);
    }
    if (typeof value === "string" && schema.holds === "expression") {
      yield featureOfExpression(value);
    } else if (typeof value === "string" && schema.holds === "template") {
      const { fixed, expressions } = parseTemplate(value);
      if (fixed !== value) {
        yield { name: `\${…} in ${path} of ${builtin}`, since: TEMPLATES_VERSION };
      }
      yield* expressions.map(featureOfExpression);
    } else if (typeof value === "object" && value !== null) {
      for (const [name, item] of Object.entries(value)) {
        const inner = Array.isArray(value)
          ? schema.items
          : schema.properties?.[name] ?? schema.additionalProperties;
        if (inner) yield* walk(inner as JsonSchema, item, path === "" ? name : `${path}.${name}`);
      }
    }
  }

  return [
    { name: `the ${stageType === "source" ? "source" : "step"} ${builtin}`, since: kind.since },
    ...walk(annotatedSchema(kind), written, ""),
  ];
}

function featuresOfValues({ stageType, builtin, config }: StepUse): Feature[] {
  const kind = findStep(stageType, builtin);
  if (kind === undefined) return [];
  const spellings = findNewSpellings(aliasScopeOf(kind), fromStageConfig(config));
  const features = [
    ...kind.newerValues?.(writtenOptions(kind, config)) ?? [],
    ...spellings.map((name) => ({ name: `${name} in this form`, since: SPELLINGS_SINCE })),
  ];
  return features.map((feature) => optionOf(builtin, feature));
}

function featuresOfIds({ stageType, builtin, config }: StepUse): Feature[] {
  const kind = stageType === "source" ? findStep("source", builtin) : undefined;
  const since = kind?.exactlyOnce?.since(writtenOptions(kind, config));
  return since === undefined ? [] : [{ name: `exactlyOnce with this ${builtin} source`, since }];
}

function optionOf(builtin: string, { name, since }: Feature): Feature {
  return { name: `the option ${name} of ${builtin}`, since };
}

function featureOfExpression(expression: string): Feature {
  return { name: `the expression ${expression}`, since: featureVersionOf(expression) };
}

function expressionsOf(condition: Condition | undefined): string[] {
  if (condition?.type === "expression") return [condition.expression];
  if (condition?.type === "not") return expressionsOf(condition.condition);
  return condition && "conditions" in condition ? condition.conditions.flatMap(expressionsOf) : [];
}
