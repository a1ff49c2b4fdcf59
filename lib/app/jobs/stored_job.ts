/** Reads what the data directory of a job has of its only source. */
import { openPosition } from "../../engine/catalog/mod.ts";
import type { ResumePoint } from "../../steps/mod.ts";
import { type JobNodeOptions, openJobNode } from "./job_node.ts";
import { openKeptTypes } from "./kept_types.ts";

export type StoredJob = {
  readonly clusterId: string;
  /** The point after the waiting records of each partition. `generation` is that of its numbering. */
  readonly points: ReadonlyMap<number, ResumePoint & { readonly generation: number }>;
  /** Whether records or dead letters wait. */
  readonly hasWaiting: boolean;
  readonly types: string | undefined;
};

/** Throws FatalError. */
export async function readStoredJob(
  options: JobNodeOptions & { readonly storage: string },
): Promise<StoredJob> {
  const node = await openJobNode(options);
  try {
    const { specs, plane, store, records: { buffer, positions } } = node;
    const sourceId = specs[0]?.stages.find(({ stageType }) =>
      stageType === "source"
    )?.selector.serviceName ?? "";
    const points = new Map<number, ResumePoint & { readonly generation: number }>();
    for (const [number, entry] of plane.localState.offsets.get(sourceId)?.entries() ?? []) {
      const partition = buffer.findPartition(sourceId, number);
      if (partition !== undefined) await positions.load(partition);
      const { sequence, bytes } = (partition && positions.latest(partition)) ?? entry.position ??
        {};
      if (sequence === undefined || bytes === undefined) continue;
      points.set(number, {
        sequence,
        position: openPosition(bytes).state,
        generation: entry.resetRevision ?? 0,
      });
    }
    const [types] = (await openKeptTypes(options.storage, specs)).values();
    return {
      clusterId: String((await plane.status()).clusterId),
      points,
      hasWaiting: store.deadLetterCounts().length > 0 ||
        specs.some(({ id }) => buffer.backlog(id).ledger.waiting > 0),
      types: types?.earlier,
    };
  } finally {
    await node.close();
  }
}
