/** Reads the positions that the data directory has of a source. */

import { findStep, openPosition } from "../../../engine/catalog/mod.ts";
import type { EarlierRuns } from "../../migration/mod.ts";
import type { JobNode } from "../job_node.ts";
import { openKeptTypes } from "../kept_types.ts";
import type { ListedSource } from "./listed_source.ts";
import { decodePosition, type EarlierState } from "./state_file.ts";

type Points = EarlierRuns["points"];

export async function readPoints({ plane, records }: JobNode, sourceId: string): Promise<Points> {
  const points: Points = new Map();
  for (const [number, entry] of plane.localState.offsets.get(sourceId)?.entries() ?? []) {
    const partition = records.buffer.findPartition(sourceId, number);
    if (partition !== undefined) await records.positions.load(partition);
    const last = (partition && records.positions.latest(partition)) ?? entry.position;
    if (last === undefined) continue;
    const position = openPosition(last.bytes).state;
    points.set(number, { sequence: last.sequence, position, generation: entry.resetRevision ?? 0 });
  }
  return points;
}

/** Undefined if there is nothing to convert. Throws FatalError. */
export async function readEarlierRuns(
  { dataDir, plane, earlierSpecs }: JobNode,
  { spec, stage }: ListedSource,
  all: Points,
  state: EarlierState | undefined,
): Promise<EarlierRuns | undefined> {
  const points = new Map(all.entries().filter(([, it]) => !decodePosition(it.position)));
  if (dataDir === undefined || (points.size === 0 && state === undefined)) return undefined;
  const { config } = earlierSpecs.get(spec.id)?.stages.find(({ id }) => id === stage.id) ?? stage;
  return {
    clusterId: String((await plane.status()).clusterId),
    points,
    paths: state
      ? [state.from]
      : findStep("source", stage.builtin)?.files?.inputPaths?.(config) ?? [],
    types: (await openKeptTypes(dataDir, [spec])).get(`${spec.id}/${stage.id}`)?.earlier,
    state,
  };
}
