import { ConveyorError, HISTORY_LIMITS } from "../../../base/mod.ts";
import type { ClusterRecords } from "../../../engine/mod.ts";
import type { RouterAdminDefinition } from "../../../../proto/gen/conveyor_etl/router/RouterAdmin.ts";
import { toTimestamp } from "../rpc/encoding/time.ts";
import type { HandlerContext } from "../rpc/handler_context.ts";
import type { MethodRegistrar } from "../rpc/method_registrar.ts";
import { checkId, RequestErrors } from "../rpc/validation.ts";
import { showText } from "../rpc/record_texts.ts";

export type HistoryAccess = Pick<ClusterRecords, "readHistory">;

const MAX_MINUTES = HISTORY_LIMITS.hours * 60;

/** RouterAdmin.GetPipelineHistory. */
export function addHistory(
  methods: MethodRegistrar,
  { GetPipelineHistory }: RouterAdminDefinition,
  { plane, clock }: HandlerContext,
  history: HistoryAccess,
): void {
  methods.unary(GetPipelineHistory, async ({ pipeline_id: id, minutes }, call) => {
    const errors = new RequestErrors();
    checkId(errors, "pipeline_id", id);
    if (minutes > MAX_MINUTES) errors.add("minutes", `is ${minutes}, the limit is ${MAX_MINUTES}`);
    errors.throwIfAny();
    if (await plane.read(({ pipelines }) => pipelines.get(id), call.readOptions()) === undefined) {
      throw new ConveyorError("not_found", `pipeline ${JSON.stringify(id)} not found`);
    }
    const from = clock.wall() - (minutes || MAX_MINUTES) * 60_000;
    const { points, events, unreachable, isRecorded } = await history.readHistory(id, from);
    return {
      points: points.map(({ at, sampledMs, lagMs, deadLetters, ...counts }) => ({
        ...counts,
        time: toTimestamp(at),
        sampled_ms: sampledMs,
        lag_ms: lagMs,
        dead_letters: deadLetters,
      })),
      events: events.map(({ at, type, nodeId, stageId, message: text }) => {
        const hasError = type === "blocked" || type === "paused";
        const message = hasError ? showText(text, call.access) : text;
        return { time: toTimestamp(at), type, node_id: nodeId, stage_id: stageId, message };
      }),
      unreachable_nodes: [...unreachable],
      recorded: isRecorded,
    };
  });
}
