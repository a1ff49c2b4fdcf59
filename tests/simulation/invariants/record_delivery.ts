import {
  type ClaimPartitions,
  findLostRecords,
  getLostRecords,
} from "../../../lib/cluster/state/mod.ts";
import type { Invariant, SimulationView } from "../invariant.ts";
import type { CommittedEntry } from "../ledger.ts";

/** What is known of the records of one source. They are in one partition. */
type SourceRecords = {
  /** Accepted or duplicate for the source: it will not send them again by itself. */
  readonly acknowledged: Set<number>;
  /** Acknowledged records that the sink does not have yet. */
  readonly missing: Set<number>;
  /** Position of the last delivery, by record. */
  readonly deliveries: Map<number, number>;
  highestDelivered: number;
};

/**
 * Every acknowledged record reaches the sink, in order, before the committed offset passes it.
 * Excepted are records that were lost with a removed node, which the replicated state then names.
 */
export class RecordDelivery implements Invariant {
  readonly name = "acknowledged records are delivered in order";
  readonly #sources = new Map<string, SourceRecords>();
  /** Sources of which a removed node may have had records. */
  readonly #withLosses = new Set<string>();
  #deliveryCount = 0;

  constructor(readonly world: SimulationView) {}

  /** The source got a positive result for the record. */
  onAccepted(sourceId: string, number: number): void {
    const source = this.#source(sourceId);
    source.acknowledged.add(number);
    if (source.deliveries.has(number)) return;
    source.missing.add(number);
    this.#checkOffset(sourceId, source);
  }

  /** The sink got the record, perhaps not for the first time. */
  onDelivered(sourceId: string, number: number): void {
    const source = this.#source(sourceId);
    this.world.coverage.count("records delivered");
    const isFirst = !source.deliveries.has(number);
    source.deliveries.set(number, ++this.#deliveryCount);
    source.missing.delete(number);
    if (!isFirst) return;
    if (number < source.highestDelivered && !this.#isLost(sourceId, number)) {
      const problem = `${sourceId} ${number} is delivered after ${source.highestDelivered}`;
      this.world.fail(this.name, problem);
    }
    source.highestDelivered = Math.max(source.highestDelivered, number);
  }

  onCommit({ command, entry }: CommittedEntry): void {
    if (command?.type === "forget_node") {
      for (const { sourceId, nodeId } of findLostRecords(this.world.ledger.reference)) {
        if (nodeId === command.nodeId) this.#withLosses.add(sourceId);
      }
    }
    if (command?.type === "claim_partitions") this.#countTakeovers(command, entry.index);
    if (command?.type !== "commit_partition_offsets") return;
    for (const { sourceId } of command.offsets) {
      this.#checkOffset(sourceId, this.#source(sourceId));
    }
  }

  #countTakeovers({ partitions }: ClaimPartitions, index: number): void {
    for (const { sourceId, epoch } of partitions) {
      const current = this.world.ledger.reference.offsets.ownership(sourceId, 0);
      if (epoch === 0 || current.epoch !== index) continue;
      this.world.coverage.count("record owners replaced");
      const { missing } = this.#source(sourceId);
      if (missing.size > 0) this.world.coverage.count("record owners replaced with a backlog");
    }
  }

  /** Whether all acknowledged records are delivered and committed. */
  get isIdle(): boolean {
    return this.describeWaiting() === "";
  }

  describeWaiting(): string {
    return [...this.#sources].flatMap(([sourceId, { acknowledged, missing }]) => {
      const waiting = [...missing].filter((number) => !this.#isLost(sourceId, number));
      if (waiting.length > 0) return [`${sourceId} ${waiting[0]} is not delivered`];
      const [last, committed] = [Math.max(0, ...acknowledged), this.#committedOffset(sourceId)];
      // The node that has delivered the last records may be the one that is gone.
      if (this.#withLosses.has(sourceId) || committed >= last) return [];
      return [`${sourceId} ${last} is not committed, only ${committed}`];
    }).join("; ");
  }

  onEnd(): void {
    const waiting = this.describeWaiting();
    if (waiting !== "") this.world.fail(this.name, waiting);
    for (const [sourceId, { deliveries }] of this.#sources) {
      if (this.#withLosses.has(sourceId)) continue;
      const numbers = [...deliveries.keys()].sort((a, b) => a - b);
      const stale = numbers.find((number, i) => {
        return (deliveries.get(number) ?? 0) < (deliveries.get(numbers[i - 1] ?? -1) ?? 0);
      });
      if (stale === undefined) continue;
      this.world.fail(this.name, `${sourceId} ${stale} is overwritten by an earlier record`);
    }
  }

  #source(sourceId: string): SourceRecords {
    let source = this.#sources.get(sourceId);
    if (source === undefined) {
      source = {
        acknowledged: new Set(),
        missing: new Set(),
        deliveries: new Map(),
        highestDelivered: 0,
      };
      this.#sources.set(sourceId, source);
    }
    return source;
  }

  #checkOffset(sourceId: string, { missing }: SourceRecords): void {
    const offset = this.#committedOffset(sourceId);
    for (const number of missing) {
      if (number > offset || this.#isLost(sourceId, number)) continue;
      const problem = `offset ${offset} of ${sourceId} passes ${number}, which is not delivered`;
      this.world.fail(this.name, problem);
    }
  }

  #committedOffset(sourceId: string): number {
    return Number(this.world.ledger.reference.offsets.get(sourceId)?.get(0)?.offset ?? 0n);
  }

  /** Whether the state names it among those that a removed node may have lost. */
  #isLost(sourceId: string, number: number): boolean {
    return this.#withLosses.has(sourceId) && getLostRecords(this.world.ledger.reference, sourceId)
      .some(({ afterOffset }) => number > Number(afterOffset));
  }
}
