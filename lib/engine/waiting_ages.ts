import type { Millis } from "../base/mod.ts";
import { publicSourceOf } from "../cluster/state/mod.ts";
import { splitAnnotation, StepRecord } from "../model/record/mod.ts";
import { type Partition, type RunPart, STATUS } from "./buffer/mod.ts";
import type { NodeParts } from "./node_parts.ts";
import type { PipelineView } from "./routing/pipeline_view.ts";

/** The ingestion and event time of the record at a position of the store, on the monotonic clock. */
type Acceptance = { position: number; at: Millis; eventAt: Millis };

/** Whether the event time of a source's records says since when they have been in that source. */
type EventRule = (sourceId: string) => boolean;

/** For how long the records of this node have waited, including the time before a restart or a move. */
export class WaitingAges {
  /** The first inherited record that waits, by pipeline. */
  readonly #inherited = new WeakMap<Partition, Map<string, Acceptance>>();

  constructor(private readonly node: NodeParts, private readonly pipelines: PipelineView) {}

  /**
   * Returns the age of the oldest record that waits for each pipeline, or for one. Records of sources that a
   * pipeline no longer reads don't count. Costs O(sources).
   */
  findOldest(pipelineId?: string, countsEventTime?: EventRule): ReadonlyMap<string, Millis> {
    const { clock, buffer, plane: { localState: state } } = this.node;
    const now = clock.monotonic();
    const ages = new Map<string, Millis>();
    if (pipelineId !== undefined && buffer.peekBacklog(pipelineId).waiting === 0) return ages;
    for (const source of buffer.sources()) {
      for (const id of this.pipelines.allPipelinesOf(state, publicSourceOf(source.id))) {
        if (pipelineId !== undefined && id !== pipelineId) continue;
        for (const partition of source.partitions()) {
          const age = now - this.#findTime(partition, id, countsEventTime);
          ages.set(id, Math.max(ages.get(id) ?? 0, age));
        }
      }
    }
    return ages;
  }

  /** Returns Infinity if no record waits. */
  #findTime(partition: Partition, pipelineId: string, countsEventTime?: EventRule): Millis {
    let oldest = Infinity;
    let inherited: RunPart | undefined;
    for (const log of partition.logs()) {
      const part = log.firstWaiting(pipelineId);
      if (part === undefined) continue;
      oldest = Math.min(oldest, part.run.storedAt);
      // A replayed record has not waited while it was a dead letter.
      if (part.run.isInherited && log !== partition.replayed) inherited ??= part;
    }
    if (inherited !== undefined) {
      const { at, eventAt } = this.#findAcceptance(partition, pipelineId, inherited);
      return Math.min(oldest, at, countsEventTime?.(partition.sourceId) ? eventAt : at);
    }
    this.#inherited.get(partition)?.delete(pipelineId);
    return oldest;
  }

  /** Only the stored record has its times. A status must not wait for the disk, so it gets the previous result. */
  #findAcceptance(partition: Partition, pipelineId: string, { run, from }: RunPart): Acceptance {
    const slot = run.slotOf(pipelineId);
    let index = from;
    while (run.statusOf(index, slot) !== STATUS.waiting) index++;
    const ofPartition = this.#inherited.get(partition) ?? new Map<string, Acceptance>();
    const acceptance = ofPartition.get(pipelineId) ??
      { position: -1, at: Infinity, eventAt: Infinity };
    this.#inherited.set(partition, ofPartition.set(pipelineId, acceptance));
    if (acceptance.position !== run.positionOf(index)) {
      acceptance.position = run.positionOf(index);
      // Delivery reports a failing disk, and the next status reads again.
      this.#read(acceptance).catch(() => acceptance.position = -1);
    }
    return acceptance;
  }

  async #read(acceptance: Acceptance): Promise<void> {
    const { store, clock } = this.node;
    const [stored] = await store.read([acceptance.position]);
    if (stored === undefined) return;
    const { ingestionTimeMs, eventTimeMs } = new StepRecord(splitAnnotation(stored).record);
    const epoch = clock.wall() - clock.monotonic();
    acceptance.at = (ingestionTimeMs ?? Infinity) - epoch;
    acceptance.eventAt = (eventTimeMs || Infinity) - epoch;
  }
}
