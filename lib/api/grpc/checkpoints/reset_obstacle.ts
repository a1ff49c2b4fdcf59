import type { CommitOffset, ReplicatedState } from "../../../cluster/state/mod.ts";
import { findBuiltInSource, findStep, openPosition } from "../../../engine/catalog/mod.ts";
import type { Stage } from "../../../model/pipeline/mod.ts";

/**
 * Returns why a built-in source would not continue after the offset of a reset. A reset deletes its
 * position. The source then reads from its beginning, and the node drops the records up to the offset,
 * which requires that they get the same numbers again.
 */
export function findResetObstacle(
  state: ReplicatedState,
  { sourceId, partition, offset }: CommitOffset,
): string | undefined {
  const stage = findSource(state, sourceId);
  const kind = stage && findStep("source", stage.builtin);
  if (stage === undefined || kind === undefined) return undefined;
  const problem = `a ${kind.name} source cannot continue after offset ${offset}`;
  if (/^"?latest"?$/.test(stage.config.get("since") ?? "")) {
    return `${problem}: with since: latest, it would skip to the end; remove since first`;
  }
  if (offset === 0n) return undefined;
  const { rewind, earliestOffset } = kind.exactlyOnce ?? {};
  const stored = state.offsets.get(sourceId)?.get(partition)?.position;
  const point = stored && { sequence: stored.sequence, position: openPosition(stored.bytes).state };
  const hasBase = kind.files !== undefined || (point && earliestOffset?.(point) || 0n) > 0n;
  if (rewind !== undefined && !hasBase) return undefined;
  return `${problem}: after a reset its records get new numbers, so all that its input still has ` +
    "would be delivered again; to do that, reset it to 0";
}

function findSource({ pipelines }: ReplicatedState, sourceId: string): Stage | undefined {
  for (const { spec } of pipelines.values()) {
    const stage = findBuiltInSource(spec, sourceId);
    if (stage !== undefined) return stage;
  }
  return undefined;
}
