import type { Partition } from "../../../lib/engine/buffer/mod.ts";
import type { PipelineReport } from "../../../lib/engine/mod.ts";
import type { RunningRecords } from "../machine.ts";
import { ClusterClient } from "../record_path/cluster_client.ts";
import type { World } from "../world.ts";
import { SOURCE_CHECKS } from "./checks.ts";
import type { Entry } from "./entry.ts";
import { PIPELINE_ID, SOURCE_ID } from "./pipeline.ts";
import type { Readings } from "./readings.ts";

export type Status = {
  /** Who has reported it, and when. */
  readonly origin: string;
  readonly accepted: number;
  /** Entries that sources had read by then. */
  readonly readCount: number;
};

/** Collects what the cluster and each node count as accepted. */
export class StatusReader extends ClusterClient {
  readonly statuses: Status[] = [];
  /** The entries that a node has counted before their commit, with the origin of its first such status. */
  readonly counted = new Map<Entry, string>();

  constructor(world: World, readonly readings: Readings) {
    super(world, 0, "status reader");
  }

  protected override get meanPause(): number {
    return 60;
  }

  protected runOnce(): Promise<void> {
    for (const { name, records, resumedAt } of this.world.servingProcesses) {
      if (records !== undefined && resumedAt <= this.world.now) this.#readNode(name, records);
    }
    if (this.random.chance(0.1)) void this.describe();
    return Promise.resolve();
  }

  async describe(): Promise<PipelineReport | undefined> {
    const epochs = this.#settledEpochs();
    const result = await this.call(({ cluster }) => cluster.progress.report(PIPELINE_ID));
    if (result.type !== "answered") return undefined;
    // During a hand-over, the sum has a record once for each node that counts it.
    if (epochs !== undefined && epochs === this.#settledEpochs()) {
      this.#add("the cluster", result.value.ledger.accepted);
    }
    return result.value;
  }

  /** A status has only numbers. The buffer says which records they stand for. */
  #readNode(name: string, { router, stats }: RunningRecords): void {
    const { buffer, state: { offsets }, nodeId } = router;
    const { accepted } = stats.of(PIPELINE_ID).ledger;
    const { origin } = this.#add(name, accepted);
    const { totals: { delivered, filtered, dead }, storedReplays } =
      buffer.backlog(PIPELINE_ID).ledger;
    const count = accepted - delivered - filtered - dead - storedReplays;
    if (count === 0) return;
    const all = [...buffer.source(SOURCE_ID).partitions()];
    const owned = all.filter(({ number }) => offsets.ownership(SOURCE_ID, number).owner === nodeId);
    const entries = [
      all.flatMap((it) => [...this.#storedIn(it, false)]),
      owned.flatMap((it) => [...this.#storedIn(it, true)]),
    ].find(({ length }) => length === count);
    if (entries === undefined) {
      return this.world.fail(
        SOURCE_CHECKS.status,
        `${origin} has not stored the ${count} records that it counts`,
      );
    }
    for (const entry of entries) if (!this.counted.has(entry)) this.counted.set(entry, origin);
  }

  *#storedIn(partition: Partition, needsCopy: boolean): Generator<Entry> {
    const { numbered, number } = partition;
    for (const { run, from, to } of numbered.parts()) {
      if (run.provisional !== undefined || (needsCopy && partition.mayLackCopy(run))) continue;
      for (let i = from; i < to; i++) yield this.readings.entryOf(number, run.numberAt(i))!;
    }
  }

  #add(name: string, accepted: number): Status {
    const origin = `${name} at ${this.world.now.toFixed(0)}`;
    const status = { origin, accepted, readCount: this.readings.entries.size };
    this.statuses.push(status);
    return status;
  }

  /** Undefined while an earlier owner may have records. */
  #settledEpochs(): string | undefined {
    const { offsets } = this.world.ledger.reference;
    if (offsets.hasUnsettled) return undefined;
    return Array.from(offsets.get(SOURCE_ID)?.values() ?? [], (it) => it.ownership?.epoch).join();
  }
}
