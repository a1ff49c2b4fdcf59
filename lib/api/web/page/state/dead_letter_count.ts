import { useLive } from "../api/live.ts";

/** The dead letters on all nodes that respond, also those of deleted pipelines. */
export function useDeadLetterCount(): number {
  const { data } = useLive("GET /api/cluster", {});
  return data?.nodes.reduce((sum, node) => sum + (node.dead_letters ?? 0), 0) ?? 0;
}
