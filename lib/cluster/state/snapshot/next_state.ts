import { BACKUP_LIMITS } from "../../../base/mod.ts";
import type { ApplyResult } from "../apply_command.ts";
import type { ReplicatedState } from "../state.ts";
import { SnapshotDecoder } from "./decoder.ts";
import { encodeSnapshot } from "./encoder.ts";
import { restoredState } from "./restored_state.ts";

/**
 * Returns the state for the next command: the same one, unless the last command has restored a backup.
 * That takes O(n), and keeps what describes the nodes of this cluster.
 */
export function nextState(state: ReplicatedState, { backup }: ApplyResult): ReplicatedState {
  if (backup === undefined) return state;
  const frozen = state.freeze();
  const saved = decode(backup);
  return decode(encodeSnapshot({
    ...restoredState(saved.freeze(), frozen.revision),
    time: frozen.time,
    featureVersion: frozen.featureVersion,
    contentKeysAt: frozen.contentKeysAt && (saved.contentKeysAt ?? frozen.contentKeysAt),
    removedNodes: frozen.removedNodes,
    presences: frozen.presences,
    diskStamps: frozen.diskStamps,
    alerts: frozen.alerts,
    tombstones: frozen.tombstones,
    finishedCounts: frozen.finishedCounts.filter(({ pipelineId }) =>
      saved.pipelines.get(pipelineId)
    ),
  }, BACKUP_LIMITS.chunkBytes));
}

function decode(chunks: Iterable<Uint8Array>): ReplicatedState {
  const decoder = new SnapshotDecoder();
  for (const chunk of chunks) decoder.push(chunk);
  return decoder.finish();
}
