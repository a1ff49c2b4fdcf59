/** Takes a built-in source back, for a sink whose database has lost its rows. */
import { ConveyorError, type Millis, type Timers } from "../../base/mod.ts";
import { pollUntil, sleep } from "../../base/wait.ts";
import type { PartitionId, SourcePosition } from "../../cluster/state/mod.ts";
import type { PipelineSpec, Stage } from "../../model/pipeline/mod.ts";
import type { Numbering } from "../../model/record/mod.ts";
import type { ResumePoint, SourcePartition } from "../../steps/mod.ts";
import {
  findBuiltInSource,
  findStep,
  inputOf,
  offerOf,
  openPosition,
  sealPosition,
} from "../catalog/mod.ts";
import type { RecordRouter } from "../record_router.ts";
import type { StepAccess } from "../services/step_service.ts";

export type RewindOptions = {
  readonly records: RecordRouter;
  readonly access: StepAccess;
  readonly timers: Timers;
  /** Aborted when the node stops. */
  readonly signal: AbortSignal;
};

const POLL_MS: Millis = 100;

/** See `ClusterMemory.findPartition`. */
export function findSourcePartition(
  spec: PipelineSpec,
  { sourceId, partition, input }: Omit<Numbering, "generation">,
  options: RewindOptions,
): SourcePartition | undefined {
  const { records: { state, nodeId, buffer, positions }, access } = options;
  const entry = state.offsets.get(sourceId)?.get(partition);
  const source = findBuiltInSource(spec, sourceId);
  if (entry === undefined || inputOf(source, partition) !== input) return undefined;
  // The keys of earlier runs would filter the records.
  const filtersRepeats = access.mode.job !== undefined &&
    spec.stages.some(({ builtin }) => findStep("transform", builtin)?.keys);
  const kind = source && findStep("source", source.builtin);
  const canRewind = source !== undefined && kind?.exactlyOnce?.rewind !== undefined &&
    !filtersRepeats && !(access.mode.job !== undefined && offerOf(source));
  const own = buffer.findPartition(sourceId, partition);
  return {
    generation: entry.resetRevision ?? 0,
    isOwned: entry.ownership?.owner === nodeId,
    finishedOffset: () => own?.epoch ? own.finishedOffset() : 0n,
    earliestOffset: () => {
      const current = own ? positions.latest(own) : entry.position;
      if (!canRewind) return 0n;
      return (current && kind?.exactlyOnce?.earliestOffset?.(toResumePoint(current))) ?? 0n;
    },
    rewind: canRewind
      ? (offset) => rewind({ sourceId, partition }, offset, source, options)
      : undefined,
  };
}

/** The waiting records are accepted, and their input can be gone. So they are delivered first. */
async function rewind(
  id: PartitionId,
  offset: bigint,
  source: Stage,
  { records, timers, signal }: RewindOptions,
): Promise<void> {
  const partition = records.buffer.source(id.sourceId).partition(id.partition);
  while (partition.isRewinding) await sleep(timers, POLL_MS, signal);
  partition.isRewinding = true;
  try {
    partition.stopSource?.();
    await records.copies.driver.sync([id]);
    await pollUntil(timers, () => partition.isEmpty && !partition.hasEarlierOwners, { signal });
    if (partition.epoch === 0) throw new ConveyorError("unavailable", "the partition has moved");
    const current = records.positions.latest(partition);
    if (current === undefined || partition.committedOffset <= offset) return;
    const traits = findStep("source", source.builtin)?.exactlyOnce;
    const { sequence, position } = traits?.rewind?.(toResumePoint(current), offset) as ResumePoint;
    const bytes = sealPosition(source, position, records.state.featureVersion);
    await records.partitions.resetOffset(id, offset, {}, { sequence, bytes });
  } finally {
    partition.isRewinding = false;
  }
}

function toResumePoint({ sequence, bytes }: SourcePosition): ResumePoint {
  return { sequence, position: openPosition(bytes).state };
}
