import { type Cancel, ConveyorError, type Millis } from "../../base/mod.ts";
import { publicSourceOf, type ReplicatedState } from "../../cluster/state/mod.ts";
import type { ClusterOffsets } from "./cluster_offsets.ts";
import type { NodeParts } from "../node_parts.ts";

export type AbandonedOffsetsOptions = Pick<NodeParts, "nodeId" | "plane" | "timers" | "logger"> & {
  readonly offsets: Pick<ClusterOffsets, "deleteOffsets">;
};

const INTERVAL_MS: Millis = 10_000;

/**
 * Completes deletions of pipelines on the leader, until it is cancelled. A deletion leaves the offsets of built-in
 * sources if its node crashes, if an absent node may have records, or if an edit has removed the source.
 */
export function deleteAbandonedOffsets(options: AbandonedOffsetsOptions): Cancel {
  let isCancelled = false;
  let cancelTimer = options.timers.after(INTERVAL_MS, run);

  async function run(): Promise<void> {
    await deleteAll(options);
    if (!isCancelled) cancelTimer = options.timers.after(INTERVAL_MS, run);
  }

  return () => {
    isCancelled = true;
    cancelTimer();
  };
}

async function deleteAll(options: AbandonedOffsetsOptions): Promise<void> {
  const { nodeId, plane, offsets, logger } = options;
  const sourceIds = findAbandonedSources(plane.localState);
  if (sourceIds.size === 0 || (await plane.status()).leaderId !== nodeId) return;
  for (const sourceId of sourceIds) {
    try {
      const isAbandoned = await plane.read((state) => !mayBeRead(state, sourceId), {
        consistency: "linearizable",
      });
      if (!isAbandoned) continue;
      await offsets.deleteOffsets(sourceId, undefined, {});
      logger.info("deleted the offsets of a deleted pipeline", { source: sourceId });
    } catch (error) {
      // A node that may have records is still absent, or there is no majority.
      if (!(error instanceof ConveyorError)) throw error;
    }
  }
}

/** Only built-in sources have positions, and only their generations end with a pipeline. */
export function findAbandonedSources(state: ReplicatedState): ReadonlySet<string> {
  const found = new Set<string>();
  for (const { sourceId, partitions } of state.offsets.values()) {
    const publicId = publicSourceOf(sourceId);
    if (!publicId.includes("/") || hasPipeline(state, publicId)) continue;
    const isBuiltIn = partitions.values().some(({ position, ownership }) =>
      position !== undefined || ownership?.firstGeneration !== undefined
    );
    if (isBuiltIn && !mayBeRead(state, publicId)) found.add(publicId);
  }
  return found;
}

function mayBeRead(state: ReplicatedState, sourceId: string): boolean {
  return hasPipeline(state, sourceId) ||
    Iterator.from(state.pipelines.values()).some(({ spec }) =>
      spec.stages.some(({ selector }) => selector.serviceName === sourceId)
    );
}

/** A built-in source has the id `PIPELINE/STAGE`, and both parts can contain slashes. */
function hasPipeline({ pipelines }: ReplicatedState, sourceId: string): boolean {
  return sourceId.matchAll(/\//g).some(({ index }) =>
    pipelines.get(sourceId.slice(0, index)) !== undefined
  );
}
