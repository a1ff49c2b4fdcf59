/** Reads the positions that the data directory has of a source. */

import { findStep, openPosition } from "../../engine/catalog/mod.ts";
import type { ResumePoint } from "../../steps/mod.ts";
import type { JobStores } from "../job/job.ts";
import { readKeptTypes } from "./kept_types.ts";
import type { LoadedSource } from "../job/loaded_source.ts";
import { decodePosition, type EarlierState } from "./state_file.ts";

/** The point after the waiting records of each partition. `generation` is that of its numbering. */
type Points = Map<number, ResumePoint & { readonly generation: number }>;

/** What `copy` has stored in 0.6.0, and `once` up to 0.7.0. */
export type EarlierRuns = {
  readonly clusterId: string;
  readonly points: Points;
  readonly paths: readonly string[];
  readonly types: string | undefined;
  /** Only a copy has it. */
  readonly state: EarlierState | undefined;
};

export async function readPoints({ plane, records }: JobStores, sourceId: string): Promise<Points> {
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
  { plane, earlierSpecs }: JobStores,
  dataDir: string,
  { spec, stage }: LoadedSource,
  all: Points,
  state: EarlierState | undefined,
): Promise<EarlierRuns | undefined> {
  const points = new Map(all.entries().filter(([, it]) => !decodePosition(it.position)));
  if (points.size === 0 && state === undefined) return undefined;
  const { config } = earlierSpecs.get(spec.id)?.stages.find(({ id }) => id === stage.id) ?? stage;
  return {
    clusterId: String((await plane.status()).clusterId),
    points,
    paths: state
      ? [state.from]
      : findStep("source", stage.builtin)?.files?.inputPaths?.(config) ?? [],
    types: await readKeptTypes(dataDir, spec.id, stage.id),
    state,
  };
}
