import { MANIFEST_LIMITS } from "../../base/mod.ts";
import type { PipelineSpec } from "../pipeline/mod.ts";
import { findCycle, sortByAfter, type Upstream } from "../job/mod.ts";
import { type CompiledJob, type CompiledPipeline, compilePipelines } from "./compile.ts";
import { blameInvisible, withoutInvisible } from "./invisible_characters.ts";
import type { StepCatalog } from "./step_catalog.ts";
import { formatLocation, formatManifestError, type ManifestError } from "./manifest_error.ts";
import { manifestKey, type ParsedManifest, parseManifest } from "./parse.ts";
import type { Kind } from "./schema.ts";
import { ServedSteps } from "./served_steps.ts";
import { readYaml } from "./yaml.ts";

export type ManifestFile = { readonly name: string; readonly content: string };

export type Manifests = {
  /** In the order of the files. Incomplete if there are errors. */
  readonly pipelines: readonly CompiledPipeline[];
  /** Each job follows those that it waits for. Incomplete if there are errors. */
  readonly jobs: readonly CompiledJob[];
  /** Number of manifests of each kind. */
  readonly counts: Readonly<Record<Kind, number>>;
  /** In the order of files and lines. */
  readonly errors: readonly ManifestError[];
};

/** Loads manifests. They can refer to manifests in other files, and to steps of `served` pipelines. */
export function loadManifests(
  files: readonly ManifestFile[],
  steps: StepCatalog,
  served: Iterable<PipelineSpec> = [],
): Manifests {
  const servedSteps = new ServedSteps(served);
  const loaded = loadFiles(files, steps, servedSteps);
  if (loaded.errors.length === 0) return loaded;
  const visible = files.map(({ name, content }) => ({ name, content: withoutInvisible(content) }));
  if (visible.every(({ content }, i) => content === files[i]?.content)) return loaded;
  const contents = new Map(files.map(({ name, content }) => [name, content]));
  const remaining = loadFiles(visible, steps, servedSteps).errors;
  const errors = blameInvisible(contents, loaded.errors, remaining);
  return { ...loaded, errors: sortErrors(files, errors) };
}

function loadFiles(
  files: readonly ManifestFile[],
  steps: StepCatalog,
  served: ServedSteps,
): Manifests {
  const errors: ManifestError[] = [];
  const parsed: ParsedManifest[] = [];
  const invalidKeys = new Set<string>();
  const rests: ParsedManifest[] = [];
  let documentCount = 0;
  for (const { name, content } of files) {
    const yaml = readYaml(name, content);
    errors.push(...yaml.errors);
    documentCount += yaml.documents.length;
    if (documentCount > MANIFEST_LIMITS.documents) {
      errors.push(tooManyDocuments(name));
      break;
    }
    for (const document of yaml.documents) {
      const result = parseManifest(document);
      if (result.ok) parsed.push(result.parsed);
      else {
        errors.push(...result.errors);
        if (result.key !== undefined) invalidKeys.add(result.key);
        if (result.rest !== undefined && isRunnable(result.rest)) rests.push(result.rest);
      }
    }
  }
  const byKey = new Map<string, ParsedManifest>();
  for (const one of parsed) {
    const { kind, metadata } = one.manifest;
    // Jobs and pipelines share their names.
    const key = manifestKey(kind === "Job" ? "Pipeline" : kind, metadata.namespace, metadata.name);
    const first = byKey.get(key);
    if (first === undefined) byKey.set(key, one);
    else errors.push(duplicate(one, first));
  }
  const compiled = compilePipelines([...byKey.values()], invalidKeys, steps, served);
  const ordered = orderJobs(compiled.jobs);
  errors.push(...compiled.errors, ...ordered.errors);
  if (rests.length > 0) {
    const definitions = [...byKey.values()].filter((one) => !isRunnable(one));
    errors.push(...compilePipelines([...definitions, ...rests], invalidKeys, steps, served).errors);
  }
  return {
    pipelines: compiled.pipelines,
    jobs: ordered.jobs,
    counts: countKinds(byKey.values()),
    errors: sortErrors(files, errors),
  };
}

function isRunnable({ manifest: { kind } }: ParsedManifest): boolean {
  return kind === "Pipeline" || kind === "Job";
}

/** Leaves out the jobs of a cycle. */
function orderJobs(all: readonly CompiledJob[]): Pick<Manifests, "jobs" | "errors"> {
  const byId = new Map(all.map((job) => [job.spec.id, job]));
  const upstreamsOf = (id: string): readonly Upstream[] => byId.get(id)?.settings.after ?? [];
  const jobs: CompiledJob[] = [];
  const errors: ManifestError[] = [];
  for (const id of sortByAfter([...byId.keys()], upstreamsOf)) {
    const job = byId.get(id) as CompiledJob;
    const message = findCycle(id, upstreamsOf);
    if (message === undefined) jobs.push(job);
    else errors.push({ ...job.location, path: "spec.after", message });
  }
  return { jobs, errors };
}

function tooManyDocuments(file: string): ManifestError {
  const message = `exceeds the limit of ${MANIFEST_LIMITS.documents} documents in all files`;
  return { file, line: 1, path: "", message };
}

function duplicate({ manifest, document }: ParsedManifest, first: ParsedManifest): ManifestError {
  const { kind, metadata: { name, namespace } } = manifest;
  const firstLocation = formatLocation(first.document.locationOf(["metadata", "name"]));
  return {
    ...document.locationOf(["metadata", "name"]),
    path: "metadata.name",
    message: `duplicate ${kind} ${name} in namespace ${namespace} (also ${firstLocation})`,
  };
}

function countKinds(manifests: Iterable<ParsedManifest>): Record<Kind, number> {
  const counts = { Source: 0, Transform: 0, Sink: 0, Pipeline: 0, Job: 0 };
  for (const { manifest: { kind } } of manifests) counts[kind] += 1;
  return counts;
}

function sortErrors(
  files: readonly ManifestFile[],
  errors: readonly ManifestError[],
): ManifestError[] {
  const fileIndexes = new Map(files.map(({ name }, i) => [name, i]));
  const indexOf = ({ file }: ManifestError) => fileIndexes.get(file) ?? 0;
  // An error of a service is found once per pipeline that uses it.
  const unique = new Map(errors.map((error) => [formatManifestError(error), error]));
  return [...unique.values()].sort((a, b) => indexOf(a) - indexOf(b) || a.line - b.line);
}
