import { isDeepStrictEqual } from "node:util";
import { ConveyorError } from "../../base/mod.ts";
import type { GrpcCaller } from "../grpc/mod.ts";
import { parsePipelineConfig } from "../grpc/pipelines/requests.ts";
import { loadProtos } from "../grpc/rpc/protos.ts";
import type { CompiledPipeline } from "../../model/manifest/mod.ts";
import {
  type EditEffect,
  findEditEffects,
  sourceOfChanges,
  toReplacement,
} from "../../engine/catalog/mod.ts";
import { requireVersion, tagOf } from "./apply_guard.ts";
import { describeEdits } from "./describe_edits.ts";
import { toStoredPipeline } from "./proto_pipeline.ts";

export type AppliedPipeline = {
  readonly action: "created" | "updated" | "unchanged";
  /** The version that was replaced; "0" if the pipeline is new. */
  readonly version: string;
  /** The replaced version with a digest of its config; see `tagOf`. */
  readonly tag: string;
  /** The changes to the stored pipeline, one per line, in the words of the manifest. */
  readonly edits: readonly string[];
  readonly effects: readonly EditEffect[];
  /** Set if `listsObstacles` has found some. */
  readonly obstacles?: readonly string[];
};

export type ApplyOptions = {
  /** Only validates the change. */
  readonly isDryRun: boolean;
  /** In a dry run, the node compares the tables of a mirror. */
  readonly listsObstacles?: boolean;
  /** Fails with `aborted` if the stored pipeline has another version or tag. */
  readonly expectedVersion?: string | undefined;
  /** Gets the stored tag, also if the change then fails. */
  readonly onRead?: (tag: string) => void;
};

/** Creates or updates a pipeline, unless it is stored already. */
export async function applyPipeline(
  caller: GrpcCaller,
  pipeline: CompiledPipeline,
  { isDryRun, listsObstacles = false, expectedVersion, onRead }: ApplyOptions,
): Promise<AppliedPipeline> {
  const { admin } = loadProtos();
  const { CreatePipeline, UpdatePipeline, GetPipeline } = admin;
  const current = await caller.call(GetPipeline, { pipeline_id: pipeline.spec.id });
  const stored = current.config === null ? undefined : parsePipelineConfig(current.config);
  const spec = toReplacement(pipeline, stored);
  const { enabled } = pipeline.setsEnabled ? spec : current.config ?? spec;
  const config = toStoredPipeline(admin, { ...spec, enabled });
  const version = current.found ? current.status?.version ?? "0" : "0";
  const tag = tagOf(version, current.config);
  onRead?.(tag);
  requireVersion(expectedVersion, tag);
  const list_obstacles = isDryRun && listsObstacles && sourceOfChanges(spec) !== undefined;
  const request = { config, validate_only: isDryRun, list_obstacles };
  if (!current.found || current.config === null) {
    const found = obstaclesOf(await caller.call(CreatePipeline, request));
    return { action: "created", version, tag, ...NO_CHANGES, ...found };
  }
  const isSame = isDeepStrictEqual(current.config, config);
  const found = isSame && !list_obstacles ? {} : obstaclesOf(
    await caller.call(UpdatePipeline, {
      pipeline_id: config.id,
      ...request,
      // Fails if another client has changed the pipeline since it was read.
      expected_version: version,
    }),
  );
  if (isSame) return { action: "unchanged", version, tag, ...NO_CHANGES, ...found };
  const stages = Object.entries(current.status?.stage_statuses ?? {});
  const effects = stored === undefined ? [] : findEditEffects(stored, spec, {
    waitingCount: Number(current.status?.ledger?.waiting ?? 0),
    deadCounts: new Map(stages.map(([id, { records_dead }]) => [id, Number(records_dead)])),
  });
  return {
    ...found,
    action: "updated",
    version,
    tag,
    edits: describeEdits(current.config, config),
    effects: [
      ...effects.map(({ severity, message }) => ({ severity, message })),
      ...(current.status?.manifest_files ?? []).map((it) => warnOfManifest("pipeline", it)),
    ],
  };
}

export function warnOfManifest(kind: "pipeline" | "job", file: string): EditEffect {
  const message =
    `a node applies this ${kind} from ${file}, and undoes the edit when it restarts ` +
    "or a manifest in that folder changes; make the edit in that file";
  return { severity: "warning", message };
}

const NO_CHANGES = { edits: [], effects: [] } as const;

/** Throws if the node has refused the pipeline. */
function obstaclesOf(
  { success, error, obstacles }: { success: boolean; error: string; obstacles: string[] },
): Pick<AppliedPipeline, "obstacles"> {
  if (!success) throw new ConveyorError("failed_precondition", error);
  return obstacles.length > 0 ? { obstacles } : {};
}
