import { ConveyorError, invalidArgument, type NodeId } from "../../../base/mod.ts";
import type { PipelineSpec } from "../../../model/pipeline/mod.ts";
import {
  checkPipelineCommand,
  findUnchanged,
  getNotices,
  getStagePauses,
  type Pipeline,
  type PipelineNotices,
  type ReplicatedState,
  type SetPipelineEnabled,
  type StoreCommand,
} from "../../../cluster/state/mod.ts";
import {
  findPathOwners,
  hasPushPath,
  inCurrentSpelling,
  keepSpellings,
  requireFeatures,
  validateForNodes,
  validateNode,
  validatePushPaths,
  withoutPasswords,
} from "../../../engine/catalog/mod.ts";
import type { GetPipelineResponse } from "../../../../proto/gen/conveyor_etl/router/GetPipelineResponse.ts";
import type { RouterAdminDefinition } from "../../../../proto/gen/conveyor_etl/router/RouterAdmin.ts";
import type { UpdatePipelineResponse } from "../../../../proto/gen/conveyor_etl/router/UpdatePipelineResponse.ts";
import type { Call } from "../rpc/call.ts";
import { encodeChunked } from "../rpc/chunked_response.ts";
import { encodeResponse } from "../rpc/encoding/codec.ts";
import type { HandlerContext } from "../rpc/handler_context.ts";
import type { MethodRegistrar } from "../rpc/method_registrar.ts";
import { requireId } from "../rpc/validation.ts";
import { awaitFeatures } from "./await_features.ts";
import { deletePipeline, type OffsetDeletion } from "./delete_pipeline.ts";
import { addDismissNotices } from "./dismiss_notices.ts";
import { checkRevision } from "./expected_revision.ts";
import { getHosting, type Hosting } from "./hosting.ts";
import { addMirrorAdmin, listObstacles } from "./mirror_admin.ts";
import * as requests from "./requests.ts";
import { toPipelineConfig } from "./pipeline_config.ts";
import { toPipelineStatus } from "./responses.ts";
import { showProgress } from "../rpc/record_texts.ts";
import { pinVersion } from "./pin_version.ts";

/** The pipeline methods of RouterAdmin. */
export function addPipelineAdmin(
  methods: MethodRegistrar,
  definition: RouterAdminDefinition,
  context: HandlerContext,
  offsets: OffsetDeletion,
): void {
  addCreateAndUpdate(methods, definition, context);
  methods.unary(definition.DeletePipeline, async (request, call) => {
    const given = requests.parseDeletePipeline(request);
    const seen = await checkRevision(context, request, call);
    const expectedVersion = given.expectedVersion || BigInt(seen?.version ?? 0);
    const command = await pinVersion(context, { ...given, expectedVersion }, call);
    const expectedPending = Number(request.expected_pending ?? Infinity);
    return await deletePipeline(context, offsets, command, expectedPending, call);
  });
  addEnableAndDisable(methods, definition, context);
  addPauseAndResume(methods, definition, context);
  addDismissNotices(methods, definition, context);
  addMirrorAdmin(methods, definition, context);
  addQueries(methods, definition, context);
}

function addCreateAndUpdate(
  methods: MethodRegistrar,
  { CreatePipeline, UpdatePipeline }: RouterAdminDefinition,
  context: HandlerContext,
): void {
  methods.unary(CreatePipeline, async (request, call, requestBytes) => {
    const command = requests.parseCreatePipeline(request, requestBytes);
    await call.access.confirmPipeline(command.spec);
    await checkInCluster(context, command.spec, call);
    if (request.validate_only) await validateOnly(context, command, call);
    else await storePipeline(context, command, call);
    const obstacles = await listObstacles(context, request, command.spec, call);
    return { success: true, pipeline_id: command.spec.id, obstacles };
  });

  methods.unary(
    UpdatePipeline,
    async (request, call, requestBytes): Promise<UpdatePipelineResponse> => {
      const command = requests.parseUpdatePipeline(request, requestBytes);
      await call.access.confirmPipeline(command.spec);
      await checkInCluster(context, command.spec, call);
      const version = request.validate_only
        ? await validateOnly(context, command, call)
        : await storePipeline(context, await pinVersion(context, command, call), call);
      const obstacles = await listObstacles(context, request, command.spec, call);
      return { success: true, version, obstacles };
    },
  );
}

function addEnableAndDisable(
  methods: MethodRegistrar,
  { EnablePipeline, DisablePipeline }: RouterAdminDefinition,
  context: HandlerContext,
): void {
  methods.unary(EnablePipeline, async (request, call) => {
    const command = requests.parseSetPipelineEnabled(request, true);
    await checkRevision(context, request, call);
    await storePipeline(context, command, call);
    return { success: true };
  });

  methods.unary(DisablePipeline, async (request, call) => {
    const command = requests.parseSetPipelineEnabled(request, false);
    await checkRevision(context, request, call);
    await storePipeline(context, command, call);
    // Pending records are still delivered, whether or not the client waits for it.
    const { records, unreachable } = await context.progress.pending(command.pipelineId);
    const pipeline = context.plane.localState.pipelines.get(command.pipelineId);
    return {
      success: true,
      pending_records: records,
      error: incompleteCountWarning(unreachable),
      paused: pipeline !== undefined && getStagePauses(pipeline).size > 0,
    };
  });
}

function addPauseAndResume(
  methods: MethodRegistrar,
  { PausePipeline, ResumePipeline }: RouterAdminDefinition,
  context: HandlerContext,
): void {
  const { plane } = context;
  methods.unary(PausePipeline, async (request, call) => {
    const stage = requests.parseStageId(request);
    await checkRevision(context, request, call);
    const { result } = await plane.propose({ type: "pause_pipeline", ...stage, reason: "" }, call);
    return { success: true, unchanged: !result.changed };
  });

  methods.unary(ResumePipeline, async (request, call) => {
    const stage = requests.parseStageId(request);
    await checkRevision(context, request, call);
    const { result } = await plane.propose({ type: "resume_pipeline", ...stage }, call);
    return { success: true, unchanged: !result.changed };
  });
}

function addQueries(
  methods: MethodRegistrar,
  { GetPipeline, ListPipelines }: RouterAdminDefinition,
  { plane, clock, timers, progress }: HandlerContext,
): void {
  methods.unary(GetPipeline, async (request, call): Promise<GetPipelineResponse> => {
    const pipelineId = requireId("pipeline_id", request.pipeline_id);
    const found = await plane.read(
      (state): readonly [Pipeline, Hosting, PipelineNotices] | undefined => {
        const pipeline = state.pipelines.get(pipelineId);
        return pipeline && [pipeline, getHosting(state, pipeline), getNotices(state, pipelineId)];
      },
      call.readOptions(),
    );
    if (found === undefined) return { found: false };
    const [pipeline, hosting, notices] = found;
    // Taken first, so that records do not seem younger than they are.
    const wallMs = clock.wall();
    const { stages, ledger, manifestFiles = [], nodeIds = [] } = await progress.report(pipelineId);
    const shown = new Map(Array.from(stages, ([id, it]) => [id, showProgress(it, call.access)]));
    const status = {
      ...toPipelineStatus(pipeline, shown, ledger, hosting, notices, wallMs),
      manifest_files: [...manifestFiles],
      node_ids: [...nodeIds],
    };
    return { found: true, config: toShownConfig(pipeline.spec), status };
  });

  methods.unaryChunked(ListPipelines, async (request, call) => {
    const pipelines = await plane.read(
      (state) =>
        [...state.pipelines.values()].filter(({ spec }) =>
          (spec.enabled || request.include_disabled) && call.access.mayUse(spec.id)
        ),
      call.readOptions(),
    );
    return await encodeChunked(
      timers,
      call,
      encodeResponse(ListPipelines, {}),
      pipelines,
      (slice) =>
        encodeResponse(ListPipelines, {
          pipelines: slice.map(({ spec }) => toShownConfig(spec)),
        }),
    );
  });
}

export function toShownConfig(spec: PipelineSpec): ReturnType<typeof toPipelineConfig> {
  return toPipelineConfig(inCurrentSpelling(withoutPasswords(spec)));
}

/** A client sends the spelling that it was shown, which can differ from the stored one. */
function withStoredSpellings(command: StoreCommand, { pipelines }: ReplicatedState): StoreCommand {
  if (command.type === "set_pipeline_enabled") return command;
  return { ...command, spec: keepSpellings(command.spec, pipelines.get(command.spec.id)?.spec) };
}

/**
 * Returns the version of the stored pipeline. If it is already as requested, nothing is written to the
 * log: some clients repeat the same request several times per second.
 */
export async function storePipeline(
  { plane }: HandlerContext,
  given: StoreCommand,
  call: Call,
): Promise<number> {
  const [command, unchanged] = await plane.read(
    (state: ReplicatedState) => {
      const command = withStoredSpellings(given, state);
      return [command, findUnchanged(state.pipelines, command)] as const;
    },
    { consistency: "linearizable", signal: call.signal },
  );
  if (unchanged !== undefined) return unchanged.version;
  const { result } = await plane.propose(command, call);
  return result.pipelineVersion;
}

/**
 * Throws `invalid_argument` if the pipeline belongs to a node, but does not name one of the cluster, or
 * if it has the push path of another pipeline. Throws `failed_precondition` if older nodes would misread it.
 */
async function checkInCluster(
  context: HandlerContext,
  spec: PipelineSpec,
  { signal }: Call,
): Promise<void> {
  const { plane } = context;
  const { members } = await plane.status();
  const errors = validateNode(spec, members);
  errors.push(...validateForNodes(spec));
  if (hasPushPath(spec)) {
    const validate = ({ pipelines }: ReplicatedState) =>
      validatePushPaths(spec, findPathOwners(spec, pipelines));
    errors.push(...await plane.read(validate, { consistency: "linearizable", signal }));
  }
  if (errors.length > 0) throw invalidArgument(errors);
  if (members.length < 2) return;
  await awaitFeatures(context, (version) => requireFeatures(spec, version), signal);
}

/** Returns the version that `command` would result in. Throws the error with which it would fail. */
async function validateOnly(
  { plane }: HandlerContext,
  given: Exclude<StoreCommand, SetPipelineEnabled>,
  call: Call,
): Promise<number> {
  const [refusal, unchanged, existing] = await plane.read(
    (state: ReplicatedState) => {
      const command = withStoredSpellings(given, state);
      return [
        checkPipelineCommand(state.pipelines, command),
        findUnchanged(state.pipelines, command),
        state.pipelines.get(given.spec.id),
      ] as const;
    },
    { consistency: "linearizable", signal: call.signal },
  );
  if (refusal !== undefined) throw new ConveyorError(refusal.code, refusal.message);
  return unchanged?.version ?? (existing?.version ?? 0) + 1;
}

/** Empty if all nodes have answered. */
function incompleteCountWarning(nodeIds: readonly NodeId[]): string {
  if (nodeIds.length === 0) return "";
  const nodes = `${nodeIds.length === 1 ? "node" : "nodes"} ${[...nodeIds].sort().join(", ")}`;
  return `${nodes} did not answer: pending_records does not include their records`;
}
