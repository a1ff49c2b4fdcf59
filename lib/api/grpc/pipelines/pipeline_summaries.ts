import type { Millis } from "../../../base/mod.ts";
import {
  lagOf,
  type MissingRecords,
  type PipelineSummary,
  type StageProblem,
} from "../../../engine/mod.ts";
import { getNotices, type Pipeline } from "../../../cluster/state/mod.ts";
import type { ListPipelineSummariesResponse } from "../../../../proto/gen/conveyor_etl/router/ListPipelineSummariesResponse.ts";
import type { PipelineSummary as WireSummary } from "../../../../proto/gen/conveyor_etl/router/PipelineSummary.ts";
import type { RouterAdminDefinition } from "../../../../proto/gen/conveyor_etl/router/RouterAdmin.ts";
import type { StageProblem as WireProblem } from "../../../../proto/gen/conveyor_etl/router/StageProblem.ts";
import type { CallAccess } from "../rpc/call_access.ts";
import type { HandlerContext } from "../rpc/handler_context.ts";
import type { MethodRegistrar } from "../rpc/method_registrar.ts";
import { toWireProblem } from "../rpc/encoding/problem.ts";
import { toTimestamp } from "../rpc/encoding/time.ts";
import { isErrorPast } from "./past_errors.ts";
import { showProblem, showText } from "../rpc/record_texts.ts";

/** RouterAdmin.ListPipelineSummaries. */
export function addPipelineSummaries(
  methods: MethodRegistrar,
  { ListPipelineSummaries }: RouterAdminDefinition,
  { plane, clock, progress, problems }: HandlerContext,
): void {
  methods.unary(
    ListPipelineSummaries,
    async ({ pipeline_id }, call): Promise<ListPipelineSummariesResponse> => {
      const wallMs = clock.wall();
      const [pipelines, report] = await Promise.all([
        plane.read((state) => [...state.pipelines.values()], call.readOptions()),
        progress.summaries?.({ pipelineId: pipeline_id || undefined }),
      ]);
      return {
        pipelines: pipelines.filter(({ spec: { id } }) =>
          call.access.mayUse(id) && (pipeline_id === "" || pipeline_id === id)
        )
          .sort((a, b) => a.spec.id < b.spec.id ? -1 : 1)
          .map((pipeline) => {
            const { id } = pipeline.spec;
            const lastRecordAt = plane.localState.lastRecordTimes.get(id);
            return {
              ...toSummary(
                pipeline,
                report?.summaries.get(id),
                report?.missing.get(id),
                wallMs,
                call.access,
              ),
              vanished_inputs: getNotices(plane.localState, id).count,
              problems: (report && problems?.ofPipeline(pipeline, report))?.map((problem) =>
                toWireProblem(showProblem(problem, call.access))
              ) ??
                [],
              last_record_at: lastRecordAt === undefined ? null : toTimestamp(lastRecordAt),
            };
          }),
        unreachable_nodes: [...report?.unreachable ?? []],
      };
    },
  );
}

/** A pipeline that never had records has no `summary`. */
function toSummary(
  { spec, version, pauses, partitionPauses }: Pipeline,
  summary: PipelineSummary | undefined,
  missing: MissingRecords | undefined,
  wallMs: Millis,
  access: CallAccess,
): WireSummary {
  const sources = spec.stages.filter(({ stageType }) => stageType === "source");
  const heldBy = new Set(missing?.heldBy);
  if (missing?.awaitedNode !== undefined) heldBy.add(missing.awaitedNode);
  return {
    id: spec.id,
    name: spec.name,
    metadata: Object.fromEntries(spec.metadata),
    enabled: spec.enabled,
    version,
    paused: pauses.size > 0 || partitionPauses !== undefined,
    ledger: {
      ...summary?.ledger,
      on_one_disk: summary?.onOneDisk ?? 0,
      awaited_node: missing?.awaitedNode ?? 0,
    },
    oldest_waiting_ms: Math.round(summary?.oldestWaiting ?? 0),
    lag_ms: Math.round(lagOf(summary)),
    records_dead: summary?.dead ?? 0,
    blocked: toProblem(summary?.blocked, access),
    last_error: toProblem(summary?.lastError, access),
    last_error_is_past: summary?.lastError !== undefined && isErrorPast(spec, {
      errorAt: summary.lastError.at,
      isBlocked: summary.blocked !== undefined,
      storedDeadLetters: summary.dead,
      deadRecords: summary.ledger.dead,
      waitingSince: summary.ledger.waiting > 0 ? wallMs - summary.oldestWaiting : undefined,
    }),
    finished: summary?.ledger.waiting === 0 && missing === undefined &&
      sources.every(({ id }) => summary.finishedSources?.includes(id)),
    held_by: [...heldBy],
    lost_partitions: missing?.lostPartitions ?? 0,
  };
}

function toProblem(problem: StageProblem | undefined, access: CallAccess): WireProblem | null {
  if (problem === undefined) return null;
  const { stageId, message, at } = problem;
  return {
    stage_id: stageId,
    message: showText(message, access),
    time: at === 0 ? null : toTimestamp(at),
  };
}
