import { loadProtos } from "../../../grpc/rpc/protos.ts";
import { toTime } from "../convert.ts";
import type { Handlers } from "../handler.ts";

export const HISTORY_HANDLERS = {
  "GET /api/pipelines/{id}/history": async ({ id: pipeline_id, minutes = 0 }, { grpc }) => {
    const { GetPipelineHistory } = loadProtos().admin;
    const history = await grpc.call(GetPipelineHistory, { pipeline_id, minutes });
    return {
      points: history.points.map((point) => ({
        at: toTime(point.time!),
        seconds: point.sampled_ms / 1_000,
        accepted: Number(point.accepted),
        delivered: Number(point.delivered),
        filtered: Number(point.filtered),
        dead: Number(point.dead),
        backlog: Number(point.backlog),
        lag_ms: Number(point.lag_ms),
        dead_letters: Number(point.dead_letters),
      })),
      events: history.events.map(({ time, type, node_id, stage_id, message }) => {
        return { at: toTime(time!), type, node_id: Number(node_id) || null, stage_id, message };
      }),
      is_recorded: history.recorded,
      unreachable_nodes: history.unreachable_nodes.map(Number),
    };
  },
} satisfies Partial<Handlers>;
