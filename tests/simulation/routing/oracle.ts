import type { Millis } from "../../../lib/base/mod.ts";
import type { World } from "../world.ts";

export const ROUTING_CHECKS = {
  service: "records reach only the service that they are for",
  changes: "a push sees every change that had returned before it began",
  progress: "accepted records are delivered",
} as const;

/** A pushed record, with the facts that the oracle knew when its first push began. */
export type RoutedRecord = {
  readonly sourceId: string;
  readonly number: number;
  readonly sentAt: Millis;
  /** The names of the sinks that must get the record. No other sink may. */
  readonly sinks: ReadonlySet<string>;
};

/** Compares what the sinks get with what the sources had reason to expect. */
export class RoutingOracle {
  readonly #records = new Map<string, RoutedRecord>();
  /** `record sink` of each accepted record that has not arrived. */
  readonly #missing = new Set<string>();
  readonly #arrived = new Set<string>();

  constructor(private readonly world: World) {}

  get missing(): ReadonlySet<string> {
    return this.#missing;
  }

  onSent(record: RoutedRecord): void {
    this.#records.set(keyOf(record), record);
  }

  onAccepted(record: RoutedRecord): void {
    this.world.coverage.count("records accepted");
    for (const sink of record.sinks) {
      const arrival = `${keyOf(record)} ${sink}`;
      if (!this.#arrived.has(arrival)) this.#missing.add(arrival);
    }
  }

  onRejected(record: RoutedRecord, reason: string): void {
    this.world.fail(ROUTING_CHECKS.changes, `${keyOf(record)} is rejected: ${reason}`);
  }

  find(id: Pick<RoutedRecord, "sourceId" | "number">): RoutedRecord {
    return this.#records.get(keyOf(id))!;
  }

  onArrived(record: RoutedRecord, sink: string): void {
    const arrival = `${keyOf(record)} ${sink}`;
    this.world.trace.note(`arrives: ${arrival}`);
    this.#arrived.add(arrival);
    this.#missing.delete(arrival);
  }
}

export function keyOf({ sourceId, number }: Pick<RoutedRecord, "sourceId" | "number">): string {
  return `${sourceId}#${number}`;
}
