import { useLive } from "../api/live.ts";
import { session } from "./session.ts";

/** The dead letters on all nodes that respond, also those of deleted pipelines. 0 for a token that sees only some. */
export function useDeadLetterCount(): number {
  const { data } = useLive("GET /api/cluster", {});
  if (session.value?.only.length) return 0;
  return data?.nodes.reduce((sum, node) => sum + (node.dead_letters ?? 0), 0) ?? 0;
}
