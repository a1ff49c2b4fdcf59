import type { Partition, RunPart } from "../buffer/mod.ts";
import type { DeadLetterKey } from "../../cluster/storage/mod.ts";

/**
 * Finds the dead letters of records that the committed offset hasn't passed yet. When another node takes
 * such a record over, it delivers it again, and its dead letters here are deleted.
 */
export class DeadLetterIndex {
  readonly #keys = new WeakMap<Partition, Map<bigint, DeadLetterKey[]>>();
  /** Positions. A replay can have read such a dead letter before its deletion. */
  readonly #givenAway = new Set<number>();

  add(partition: Partition, sequence: bigint, key: DeadLetterKey): void {
    const keys = this.#keys.getOrInsertComputed(partition, () => new Map());
    const known = keys.get(sequence);
    if (known === undefined) keys.set(sequence, [key]);
    else known.push(key);
  }

  /** Without `sequence`, for any record. */
  has(partition: Partition, sequence?: bigint): boolean {
    const keys = this.#keys.get(partition);
    return sequence === undefined ? (keys?.size ?? 0) > 0 : keys?.has(sequence) === true;
  }

  isGivenAway({ position }: DeadLetterKey): boolean {
    return this.#givenAway.has(position);
  }

  /** As `take`, for records that another node counts. */
  giveAway(partition: Partition, part: RunPart): readonly DeadLetterKey[] {
    const taken = this.take(partition, part);
    for (const { position } of taken) this.#givenAway.add(position);
    return taken;
  }

  /** Removes and returns those of records that leave the partition. */
  take(partition: Partition, { run, from, to }: RunPart): readonly DeadLetterKey[] {
    const keys = this.#keys.get(partition);
    const taken: DeadLetterKey[] = [];
    for (let i = from; i < to && keys !== undefined && keys.size > 0; i++) {
      const sequence = run.numberAt(i);
      for (const key of keys.get(sequence) ?? []) taken.push(key);
      keys.delete(sequence);
    }
    return taken;
  }
}
