/** Compiles the manifests of pipelines and jobs to specifications. */
import type { FieldError } from "../../base/mod.ts";
import { closestMatch, didYouMean, formatPath, valueAt } from "../../base/config/mod.ts";
import {
  alertsField,
  type DeadLetterConfig,
  type Edge,
  type PipelineSpec,
  type Stage,
  type StageType,
  validatePipeline,
} from "../pipeline/mod.ts";
import type { JobSettings } from "../job/mod.ts";
import { toJobSettings } from "./job_schema.ts";
import { DefinitionIndex, type ParsedStep, type StepKind } from "./definition_index.ts";
import type { Location, ManifestError } from "./manifest_error.ts";
import { manifestKey, type ParsedManifest } from "./parse.ts";
import { parseConfigPath, type Path, toManifestPath } from "./paths.ts";
import {
  ANY_SERVICE,
  chosenId,
  endpointOf,
  inputOf,
  type Processor,
  stageOptions,
  toService,
} from "./processors.ts";
import { pipelineId } from "./pipeline_id.ts";
import { type JobManifest, type PipelineManifest, retryOfDlq } from "./schema.ts";
import type { ServedSteps } from "./served_steps.ts";
import type { StepCatalog } from "./step_catalog.ts";
import type { BuiltInStep, InlineStep, StepDefinition } from "./step_schema.ts";
import { withWrittenNumbers } from "./written_numbers.ts";
import type { YamlDocument } from "./yaml.ts";
import { findChangedText } from "./changed_text.ts";

export type CompiledPipeline = {
  readonly spec: PipelineSpec;
  /** Stages that are named by their position. See `keepStageIds`. */
  readonly unnamedIds: ReadonlySet<string>;
  /** Whether the manifest says `enabled`. Otherwise an existing pipeline keeps its switch. */
  readonly setsEnabled: boolean;
  readonly location: Location;
  /** Likely mistakes that do not make it invalid. */
  readonly warnings: readonly ManifestError[];
};

export type CompiledJob = CompiledPipeline & { readonly settings: JobSettings };

type CompileResult = {
  readonly pipelines: readonly CompiledPipeline[];
  readonly jobs: readonly CompiledJob[];
  readonly errors: readonly ManifestError[];
};

const STAGE_TYPES: Readonly<Record<StepKind, StageType>> = {
  Source: "source",
  Transform: "transform",
  Sink: "sink",
};

const CUT_AT_COMMA = "ends at a comma, which separates the items in { } and [ ]; put it in quotes";

/** Annotation that contains the description of a pipeline. */
const DESCRIPTION = "description";

/**
 * Compiles all pipelines and jobs in `manifests`. References to `invalidKeys`, manifests with errors of their
 * own, are not reported as missing.
 */
export function compilePipelines(
  manifests: readonly ParsedManifest[],
  invalidKeys: ReadonlySet<string>,
  steps: StepCatalog,
  served: ServedSteps,
): CompileResult {
  const definitions = new DefinitionIndex(manifests, invalidKeys);
  const pipelines: CompiledPipeline[] = [];
  const jobs: CompiledJob[] = [];
  const errors: ManifestError[] = [];
  for (const { manifest, document } of manifests) {
    if (manifest.kind !== "Pipeline" && manifest.kind !== "Job") continue;
    const compiler = new PipelineCompiler(manifest, document, definitions, steps, served);
    const spec = compiler.compile();
    errors.push(...compiler.errors);
    if (spec === undefined) continue;
    const setsEnabled = manifest.spec.enabled !== undefined;
    const { warnings, unnamedIds } = compiler;
    const compiled = { spec, unnamedIds, setsEnabled, location: document.locationOf([]), warnings };
    if (manifest.kind === "Pipeline") pipelines.push(compiled);
    else {
      const settings = toJobSettings(manifest.spec, manifest.metadata.namespace);
      const jobErrors = compiler.locate(steps.checkJob?.(spec, settings) ?? []);
      errors.push(...jobErrors);
      if (jobErrors.length === 0) jobs.push({ ...compiled, settings });
    }
  }
  return { pipelines, jobs, errors };
}

type PipelineStep = {
  readonly kind: StepKind;
  readonly step: InlineStep;
  readonly path: Path;
};

/** Origin of a stage in the manifests. */
type StageOrigin = {
  /** Of the step in the pipeline. */
  readonly path: Path;
  /** The manifest with the configuration of the stage, and where it is. */
  readonly document: YamlDocument;
  readonly configPath: Path;
};

/** What processes the records of a stage. */
class PipelineCompiler {
  readonly errors: ManifestError[] = [];
  readonly warnings: ManifestError[] = [];
  readonly unnamedIds = new Set<string>();
  #hasInvalidReference = false;
  /** Errors of options that cannot be stored, by the path of their step. They stop no other check. */
  readonly #optionErrors = new Map<string, ManifestError[]>();
  readonly #stages: Stage[] = [];
  readonly #origins: StageOrigin[] = [];
  #deadLetterOrigin: StageOrigin | undefined;
  readonly #edges: Edge[] = [];
  /** Paths of the steps that the edges lead to. */
  readonly #edgePaths: Path[] = [];
  /** Path of the first step with each stage id. */
  readonly #firstPaths = new Map<string, string>();
  #chosenIds: ReadonlySet<string | undefined> | undefined;

  constructor(
    readonly manifest: PipelineManifest | JobManifest,
    readonly document: YamlDocument,
    readonly definitions: DefinitionIndex,
    readonly steps: StepCatalog,
    readonly served: ServedSteps,
  ) {}

  /** Returns undefined if there are errors, here or in a referenced manifest. */
  compile(): PipelineSpec | undefined {
    const spec = this.#compile();
    if (this.#optionErrors.size === 0) return spec;
    // Such a step was checked without its options.
    const steps = [...this.#optionErrors.keys()];
    const others = this.errors.splice(0)
      .filter(({ path }) => !steps.some((step) => `${path}.`.startsWith(`${step}.`)));
    this.errors.push(...[...this.#optionErrors.values()].flat(), ...others);
    return undefined;
  }

  #compile(): PipelineSpec | undefined {
    const { metadata, spec } = this.manifest;
    const alerts = this.manifest.kind === "Pipeline" ? this.manifest.spec.alerts : undefined;
    const stages = this.#steps().map((one) => ({ ...one, id: this.#addStage(one) }));
    let previous = stages.filter(({ kind }) => kind === "Source").map(({ id }) => id);
    for (const stage of stages) {
      if (stage.kind !== "Source") this.#addEdges(stage, previous);
      if (stage.kind === "Transform") previous = [stage.id];
    }
    const pipeline: PipelineSpec = {
      id: pipelineId(metadata.name, metadata.namespace),
      name: metadata.name,
      description: metadata.annotations[DESCRIPTION] ?? "",
      stages: this.#stages,
      edges: this.#edges,
      enabled: spec.enabled ?? true,
      metadata: this.#metadata(),
      deadLetter: this.#deadLetterConfig(),
      maxBufferedRecords: spec.maxBufferedRecords,
      whenFull: spec.whenFull,
      nodeId: spec.node,
      ...alertsField(alerts?.silence ?? 0, alerts?.lag ?? 0),
    };
    if (this.errors.length > 0 || this.#hasInvalidReference) return undefined;
    this.errors.push(...this.locate(validatePipeline(pipeline)));
    if (this.errors.length > 0) return undefined;
    const completed = this.steps.complete?.(pipeline) ?? pipeline;
    const found = Object.groupBy(this.steps.check(completed), ({ severity }) => severity);
    this.errors.push(...this.locate(found.error ?? []));
    this.warnings.push(...this.locate(found.warning ?? []));
    return this.errors.length === 0 ? completed : undefined;
  }

  /** Sources, transforms and sinks in this order. */
  #steps(): PipelineStep[] {
    const { source, sources, steps, sink, sinks } = this.manifest.spec;
    const list = (kind: StepKind, key: string, steps: readonly InlineStep[] = []) =>
      steps.map((step, i) => ({ kind, step, path: ["spec", key, i] }));
    const one = (kind: StepKind, key: string, step: InlineStep | undefined) =>
      step === undefined ? [] : [{ kind, step, path: ["spec", key] }];
    return [
      ...one("Source", "source", source),
      ...list("Source", "sources", sources),
      ...list("Transform", "steps", steps),
      ...one("Sink", "sink", sink),
      ...list("Sink", "sinks", sinks),
    ];
  }

  /** Maps errors of the pipeline, as a server finds them, to the manifests. */
  locate(errors: readonly FieldError[]): ManifestError[] {
    return errors.map(({ path, message }): ManifestError => {
      const [, list, index, member = ""] =
        /^config\.(stages|edges|dead_letter(?=\.(?:config|builtin)\b))(?:\[(\d+)\])?\.?(.*)$/s
          .exec(path) ?? [];
      const edgePath = list === "edges" ? this.#edgePaths[Number(index)] : undefined;
      if (edgePath !== undefined) {
        const isCondition = member.startsWith("condition");
        return this.#errorAt([...edgePath, isCondition ? "when" : "from"], message);
      }
      const origin = list === "stages"
        ? this.#origins[Number(index)]
        : list === "dead_letter"
        ? this.#deadLetterOrigin
        : undefined;
      if (origin === undefined) return this.#errorAt(toManifestPath(path), message);
      if (!/^(config|builtin)\b/.test(member)) {
        return this.#errorAt(origin.path, `${member} ${message}`.trim());
      }
      const configPath = [...origin.configPath, ...parseConfigPath(member)];
      const isCut = origin.document.isCutAtComma(configPath);
      const location = origin.document.locationOf(configPath);
      return { ...location, path: formatPath(configPath), message: isCut ? CUT_AT_COMMA : message };
    });
  }

  #errorAt(path: Path, message: string): ManifestError {
    return { ...this.document.locationOf(path), path: formatPath(path), message };
  }

  /** Returns the id of the stage. */
  #addStage({ kind, step, path }: PipelineStep): string {
    const id = this.#stageId(kind, step, path);
    if (step.ref !== undefined && this.#addServedStage(kind, step, step.ref, id, path)) return id;
    const definition = step.ref === undefined ? undefined : this.#findStep(kind, step.ref, path);
    if (step.ref !== undefined && definition === undefined) return id;
    const { name } = definition?.manifest.metadata ?? { name: id };
    const runs: StepDefinition | InlineStep = definition?.manifest.spec ?? step;
    const document = definition?.document ?? this.document;
    const base = definition === undefined ? path : ["spec"];
    const processor = runs.builtIn === undefined
      ? toService(runs, name, base)
      : this.#toBuiltIn(STAGE_TYPES[kind], id, runs.builtIn, document, base);
    const { configPath, ...rest } = processor;
    if (runs.builtIn === undefined) {
      this.warnings.push(...findChangedText(document, configPath, ({ length }) => length === 1));
    }
    this.#origins.push({ path, document, configPath });
    this.#stages.push({
      id,
      name: id,
      stageType: STAGE_TYPES[kind],
      routingRules: [],
      ...rest,
      ...stageOptions(step, runs),
    });
    return id;
  }

  /** Adds a step that only the server has. Returns false if there is none. */
  #addServedStage(
    kind: StepKind,
    step: InlineStep,
    name: string,
    id: string,
    path: Path,
  ): boolean {
    const { namespace } = this.manifest.metadata;
    const key = manifestKey(kind, namespace, name);
    const isGiven = this.definitions.find(kind, namespace, name) !== undefined ||
      this.definitions.invalidKeys.has(key);
    const [found, other] = isGiven ? [] : this.served.find(STAGE_TYPES[kind], namespace, name);
    if (found === undefined) return false;
    if (other !== undefined) {
      const [one, two] = [found, other].map(({ pipelines }) => pipelines[0]);
      const message = `${kind} ${name} is not the same in the pipelines ${one} and ${two}`;
      this.errors.push(this.#errorAt(path, message));
    }
    const { stage } = found;
    const selector = stage.builtin === ""
      ? stage.selector
      : { ...stage.selector, serviceName: this.#sourceIdOf(stage.stageType, id) };
    this.#origins.push({ path, document: this.document, configPath: path });
    this.#stages.push({
      ...stage,
      ...{ id, name: id, selector, routingRules: [] },
      ...stageOptions(step, stage),
    });
    return true;
  }

  /** "" for a step that is no source. */
  #sourceIdOf(stageType: StageType, id: string): string {
    const { name, namespace } = this.manifest.metadata;
    return stageType === "source" ? this.steps.sourceIdOf(pipelineId(name, namespace), id) : "";
  }

  /** Offsets are stored under the id of a built-in source, so it must not depend on a position. */
  #stageId(kind: StepKind, step: InlineStep, path: Path): string {
    const chosen = chosenId(step);
    if (chosen === undefined) {
      const name = kind === "Transform" ? step.builtIn?.name ?? "transform" : STAGE_TYPES[kind];
      const id = this.#uniqueId(name, path);
      if (kind === "Source" && id !== name) {
        const message = "needs an id, under which its offsets are stored; only one source can " +
          "be without, and has the id source";
        this.errors.push(this.#errorAt(path, message));
      }
      return id;
    }
    const firstPath = this.#firstPaths.get(chosen);
    if (firstPath === undefined) this.#firstPaths.set(chosen, formatPath(path));
    else {
      const message = `duplicate stage ${chosen} (also ${firstPath}); give one of them an id`;
      this.errors.push(this.#errorAt(path, message));
    }
    return chosen;
  }

  /** The second `filter` is `filter-2`. */
  #uniqueId(name: string, path: Path): string {
    const chosen = this.#chosenIds ??= new Set(this.#steps().map(({ step }) => chosenId(step)));
    let id = name;
    for (let number = 2; this.unnamedIds.has(id) || chosen.has(id); number++) {
      id = `${name}-${number}`;
    }
    this.unnamedIds.add(id);
    this.#firstPaths.set(id, formatPath(path));
    return id;
  }

  #toBuiltIn(
    stageType: StageType,
    id: string,
    { name: builtin, options }: BuiltInStep,
    document: YamlDocument,
    base: Path,
  ): Processor {
    const configPath = [...base, builtin];
    const written = withWrittenNumbers(
      options ?? {},
      valueAt(document.verbatim, configPath),
      (path) => this.steps.holdsExpression(stageType, builtin, path),
    );
    const config = written.errors.length > 0
      ? written
      : this.steps.toConfig(stageType, builtin, written.options);
    const selector = { ...ANY_SERVICE, serviceName: this.#sourceIdOf(stageType, id) };
    if ("errors" in config) {
      const errors = config.errors.map(({ path: within, message }) => {
        const path = [...configPath, ...within];
        return { ...document.locationOf(path), path: formatPath(path), message };
      });
      this.#optionErrors.set(formatPath(configPath), errors);
      return { selector, config: new Map(), endpoint: undefined, builtin, configPath };
    }
    const takesAsText = (path: Path, type: string): boolean =>
      this.steps.takesAsText(stageType, builtin, path, type);
    this.warnings.push(...findChangedText(document, configPath, takesAsText));
    return { selector, config, endpoint: undefined, builtin, configPath };
  }

  #addEdges(
    { step, path, id: toStage }: PipelineStep & { readonly id: string },
    previous: readonly string[],
  ): void {
    const { from = previous, when: expression } = inputOf(step);
    const condition = expression === undefined
      ? undefined
      : { type: "expression", expression } as const;
    for (const fromStage of from) {
      if (this.#firstPaths.has(fromStage)) {
        this.#edges.push({ fromStage, toStage, condition });
        this.#edgePaths.push(path);
        continue;
      }
      const hint = didYouMean(closestMatch(fromStage, [...this.#firstPaths.keys()]));
      const message = `unknown step ${JSON.stringify(fromStage)}${hint}`;
      this.errors.push(this.#errorAt([...path, "from"], message));
    }
  }

  #findStep(kind: StepKind, name: string, path: Path): ParsedStep | undefined {
    const { namespace } = this.manifest.metadata;
    const step = this.definitions.find(kind, namespace, name);
    if (step !== undefined) return step;
    if (this.definitions.invalidKeys.has(manifestKey(kind, namespace, name))) {
      this.#hasInvalidReference = true;
    } else {
      const suggestion = this.steps.has(STAGE_TYPES[kind], name)
        ? `; write the built-in step as { ${name}: {} }, with its options`
        : this.definitions.suggest(kind, namespace, name);
      const message = `${kind} ${name} not found in namespace ${namespace}${suggestion}`;
      this.errors.push({ ...this.#errorAt(path, message), isUnknownStep: true });
    }
    return undefined;
  }

  /** Labels and annotations. */
  #metadata(): ReadonlyMap<string, string> {
    const { labels, annotations } = this.manifest.metadata;
    const metadata = new Map(Object.entries(labels));
    for (const [key, value] of Object.entries(annotations)) {
      if (key === DESCRIPTION) continue;
      if ((metadata.get(key) ?? value) !== value) {
        const message = "conflicts with the label of the same name";
        this.errors.push(this.#errorAt(["metadata", "annotations", key], message));
      }
      metadata.set(key, value);
    }
    return metadata;
  }

  #deadLetterConfig(): DeadLetterConfig | undefined {
    const { spec } = this.manifest;
    const dlq = spec.dlq?.enabled ? spec.dlq : undefined;
    const retry = spec.retry ?? (dlq && retryOfDlq(dlq));
    if (retry === undefined) return undefined;
    const sink = dlq && this.#deadLetterSink(dlq.sink);
    return {
      serviceName: "",
      maxRetries: retry.maxRetries,
      initialBackoff: retry.backoff,
      maxBackoff: retry.maxBackoff,
      endpoint: undefined,
      keep: dlq?.keep ?? false,
      ...sink,
    };
  }

  #deadLetterSink(
    step: InlineStep,
  ): Pick<DeadLetterConfig, "serviceName" | "endpoint" | "builtIn"> | undefined {
    const path = ["spec", "dlq", "sink"];
    const { ref } = step;
    const definition = ref === undefined ? undefined : this.#findStep("Sink", ref, path);
    if (ref !== undefined && definition === undefined) return undefined;
    const runs: StepDefinition | InlineStep = definition?.manifest.spec ?? step;
    if (runs.builtIn === undefined) {
      return { serviceName: runs.service?.name ?? ref ?? "", endpoint: endpointOf(runs) };
    }
    const document = definition?.document ?? this.document;
    const base = definition === undefined ? path : ["spec"];
    const processor = this.#toBuiltIn("sink", "dlq", runs.builtIn, document, base);
    const { builtin, config, configPath } = processor;
    this.#deadLetterOrigin = { path, document, configPath };
    return { serviceName: ref ?? builtin, endpoint: undefined, builtIn: { builtin, config } };
  }
}
