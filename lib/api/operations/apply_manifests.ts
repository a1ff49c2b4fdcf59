/** Applies the pipelines and jobs of manifests together, and describes the result. */
import type { Manifests } from "../../model/manifest/mod.ts";
import type { GrpcCaller } from "../grpc/mod.ts";
import { applyJob } from "./apply_job.ts";
import { type AppliedPipeline, type ApplyOptions, applyPipeline } from "./apply_pipeline.ts";

export type Kind = "pipeline" | "job";

export type ApplyResult = Omit<AppliedPipeline, "action"> & {
  readonly kind: Kind;
  readonly id: string;
  /** `skipped`: it is valid, but another one has failed its check. */
  readonly action: AppliedPipeline["action"] | "failed" | "skipped";
  /** Empty unless it has failed. */
  readonly error: string;
};

export type ManifestOptions = Omit<ApplyOptions, "expectedVersion" | "onRead"> & {
  /** `ApplyOptions.expectedVersion` by id. */
  readonly versions: ReadonlyMap<string, string>;
  /** Returns the message of a refusal. Throws any other error. */
  readonly describeFailure: (error: unknown, kind: Kind) => string;
};

type Item = Pick<ApplyResult, "kind" | "id"> & {
  readonly apply: (options: ApplyOptions) => Promise<AppliedPipeline>;
};

/** Applies none unless all pass their checks. One that fails after that does not stop the others. */
export async function applyManifests(
  caller: GrpcCaller,
  { pipelines, jobs }: Pick<Manifests, "pipelines" | "jobs">,
  options: ManifestOptions,
): Promise<ApplyResult[]> {
  const items: Item[] = [
    ...pipelines.map((one): Item => ({
      kind: "pipeline",
      id: one.spec.id,
      apply: (given) => applyPipeline(caller, one, given),
    })),
    ...jobs.map((one): Item => ({
      kind: "job",
      id: one.spec.id,
      apply: (given) => applyJob(caller, one, { ...given, siblings: jobs }),
    })),
  ];
  if (options.isDryRun || items.length === 1) return await applyEach(items, options);
  const checks = await applyEach(items, { ...options, isDryRun: true, listsObstacles: false });
  if (checks.some((check, i) => check.action === "failed" && !awaitsEarlier(checks, i))) {
    return checks.map((check) =>
      isChange(check) ? { ...check, action: "skipped", edits: [], effects: [] } : check
    );
  }
  const changing = items.filter((_, i) => checks[i]?.action !== "unchanged");
  const applied = new Map((await applyEach(changing, options)).map((it) => [it.id, it]));
  return checks.map((check) => applied.get(check.id) ?? check);
}

async function applyEach(
  items: readonly Item[],
  { versions, describeFailure, ...options }: ManifestOptions,
): Promise<ApplyResult[]> {
  const results: ApplyResult[] = [];
  for (const { kind, id, apply } of items) {
    let tag = "0";
    const onRead = (stored: string): void => void (tag = stored);
    try {
      const applied = await apply({ ...options, expectedVersion: versions.get(id), onRead });
      results.push({ kind, id, ...applied, error: "" });
    } catch (cause) {
      const error = describeFailure(cause, kind);
      const version = String(parseInt(tag));
      results.push({ kind, id, action: "failed", version, tag, edits: [], effects: [], error });
    }
  }
  return results;
}

function isChange({ action }: ApplyResult): boolean {
  return action === "created" || action === "updated";
}

/** A check sees only what is stored. An earlier update can give up the path that a later pipeline takes. */
function awaitsEarlier(checks: readonly ApplyResult[], index: number): boolean {
  const [, owner] = /is the path of the pipeline (\S+);/.exec(checks[index]?.error ?? "") ?? [];
  return checks.slice(0, index).some(({ id, action }) => id === owner && action === "updated");
}

/** Describes the result of a manifest in one line, such as `pipeline orders updated`. */
export function formatResult({ kind, id, action, error }: ApplyResult, isDryRun: boolean): string {
  switch (action) {
    case "failed":
      return `${kind} ${id} failed: ${error}`;
    case "skipped":
      return `${kind} ${id} not applied, since another one has failed`;
    default:
      return `${kind} ${id} ${action}${isDryRun && action !== "unchanged" ? " (dry run)" : ""}`;
  }
}
