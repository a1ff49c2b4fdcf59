import {
  type Clock,
  type Millis,
  NO_BYTES,
  type NodeId,
  RETENTION_LIMITS,
} from "../../base/mod.ts";
import type { ControlPlane } from "../../cluster/node/api.ts";
import {
  inPartitionBatches,
  type RetirementChange,
  type SourceOffset,
} from "../../cluster/state/mod.ts";
import type { SourceMethods } from "../../steps/mod.ts";
import { openPosition } from "../catalog/mod.ts";
import type { RecordRouter } from "../record_router.ts";

export type PartitionRetirementOptions = {
  readonly nodeId: NodeId;
  readonly sourceId: string;
  readonly findGone: SourceMethods["findGone"];
  readonly plane: ControlPlane;
  readonly records: Pick<RecordRouter, "buffer" | "pipelines">;
  readonly clock: Clock;
  /** 0 keeps all partitions. */
  readonly retentionMs: Millis;
  /** A job is too short to watch an input, so it trusts the wall clock. */
  readonly isJob: boolean;
  /** Such a sink detects a restore of its database by the partitions, so only their number is limited. */
  readonly hasExactlyOnce: () => boolean;
};

type Entry = readonly [partition: number, committed: SourceOffset];

/**
 * Forgets the partitions of a source whose input has been gone for the retention. The state has the time at which
 * each was found gone, so restarts do not delay that. Calls must not overlap with the start of a run.
 */
export class PartitionRetirement {
  /** By partition: the monotonic time since which this node knows that its input is gone. */
  #knownSince: ReadonlyMap<number, Millis> = new Map();
  #sweptAt: Millis = -Infinity;

  constructor(private readonly options: PartitionRetirementOptions) {}

  /** Call before these partitions are read. */
  async onListed(numbers: readonly number[]): Promise<void> {
    const { plane, sourceId } = this.options;
    const offsets = plane.localState.offsets.get(sourceId);
    const back = numbers.flatMap((number): Entry[] => {
      const committed = offsets?.get(number);
      return committed?.goneAt !== undefined && this.#isOwn(committed) ? [[number, committed]] : [];
    });
    await this.#propose("back", back);
  }

  /** Does nothing if the last sweep is recent. */
  async sweep(running: Pick<ReadonlySet<number>, "has">): Promise<void> {
    const { findGone, clock, retentionMs } = this.options;
    const intervalMs = Math.min(RETENTION_LIMITS.maxIntervalMs, retentionMs / 10 || Infinity);
    if (clock.monotonic() - this.#sweptAt < intervalMs) return;
    this.#sweptAt = clock.monotonic();
    if (retentionMs === 0) return;
    const idle = this.#findIdle(running);
    // A time in the future comes from a wrong clock.
    const latest = clock.wall() + RETENTION_LIMITS.clockToleranceMs;
    const isMarked = ([, { goneAt = Infinity }]: Entry): boolean => goneAt <= latest;
    const unmarked = idle.filter((entry) => !isMarked(entry));
    const due = this.#findDue(idle.filter(isMarked));
    if (unmarked.length + due.length === 0) return;
    const gone = await findGone(positionsOf([...unmarked, ...due]));
    const isGone = ([number]: Entry): boolean => gone.has(number);
    await this.#propose("gone", unmarked.filter(isGone));
    await this.#propose("forget", due.filter(isGone));
  }

  /** Own partitions that are not read, and have no unfinished records. */
  #findIdle(running: Pick<ReadonlySet<number>, "has">): Entry[] {
    const { plane, records: { buffer }, sourceId } = this.options;
    return [...plane.localState.offsets.get(sourceId) ?? []].filter(([number, committed]) =>
      !running.has(number) && this.#isOwn(committed) &&
      buffer.findPartition(sourceId, number)?.isEmpty !== false
    );
  }

  #findDue(marked: readonly Entry[]): Entry[] {
    const { clock, retentionMs, isJob } = this.options;
    const now = clock.monotonic();
    const wallMs = clock.wall();
    const before = this.#knownSince;
    this.#knownSince = new Map(marked.map(([number]) => [number, before.get(number) ?? now]));
    const observedMs = isJob ? 0 : Math.min(retentionMs, RETENTION_LIMITS.observedGoneMs);
    const expires = !this.options.hasExactlyOnce();
    const excessCount = marked.length - RETENTION_LIMITS.gonePartitions;
    return marked.toSorted(([, a], [, b]) => (a.goneAt ?? 0) - (b.goneAt ?? 0))
      .filter(([number, { goneAt = wallMs }], rank) => {
        const isObserved = now - (before.get(number) ?? now) >= observedMs;
        return rank < excessCount || (expires && isObserved && wallMs - goneAt >= retentionMs);
      });
  }

  /** Another node has other files, so it cannot tell whether one is gone. */
  #isOwn({ ownership }: SourceOffset): boolean {
    const { nodeId, sourceId, plane, records: { pipelines } } = this.options;
    const reader = ownership?.owner ?? pipelines.nodeFor(plane.localState, sourceId);
    return reader === undefined ? plane.localMembers.length <= 1 : reader === nodeId;
  }

  async #propose(change: RetirementChange, entries: readonly Entry[]): Promise<void> {
    if (entries.length === 0) return;
    const { plane, nodeId, sourceId } = this.options;
    const all = entries.map(([partition, { offset, ownership }]) => {
      return { sourceId, partition, epoch: ownership?.epoch ?? 0, offset };
    });
    for (const partitions of inPartitionBatches(all)) {
      await plane.propose({ type: "retire_partitions", nodeId, change, partitions });
    }
    // This node may apply the commands later than the leader.
    await plane.read(() => {}, { consistency: "linearizable" });
  }
}

function positionsOf(entries: readonly Entry[]): Map<number, Uint8Array> {
  return new Map(
    entries.map((
      [number, { position }],
    ) => [number, openPosition(position?.bytes ?? NO_BYTES).state]),
  );
}
