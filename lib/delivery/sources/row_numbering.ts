import { ConveyorError, type Millis, type Timers } from "../../base/mod.ts";
import { sleep, waitFor } from "../../base/wait.ts";
import type { Partition } from "../../buffer/mod.ts";
import { SourceBatch, type SourceRecord, toSourceBatch } from "../../record/mod.ts";
import { digestsOf, type RowNumbers } from "../progress/row_numbers.ts";

export type RowNumberingOptions = {
  readonly numbers: RowNumbers;
  readonly partition: Partition;
  /** Whether another node may still hand over records of the partition. */
  readonly expectsHandOver: () => boolean;
  readonly timers: Timers;
  readonly signal: AbortSignal;
};

/** After a start, the other nodes need a moment to say that they have no records. */
const [HAND_OVER_TRIES, HAND_OVER_POLL_MS] = [100, 50];
const WRITE_MS: Millis = 30_000;

/** Gives the rows of one run of a source the numbers that they had in an earlier one. */
export class RowNumbering {
  /** Until a row differs. Its new number is above all earlier ones. */
  #isRepeating = true;

  constructor(private readonly options: RowNumberingOptions) {}

  /** `records` have consecutive new numbers, and follow the record `after`. */
  async toBatch(after: bigint, records: readonly SourceRecord[]): Promise<SourceBatch> {
    const { numbers, partition, timers, signal } = this.options;
    const [batch, digests] = [toSourceBatch(records), digestsOf(records)];
    const known = this.#isRepeating ? await this.#findKnown(after, digests, batch.parts.base) : [];
    const count = known.length;
    if (count < batch.length) {
      this.#isRepeating = false;
      const rows = {
        after: known.at(-1) ?? after,
        first: batch.sequenceAt(count),
        digests: digests.subarray(count),
      };
      const onTimeout = (): ConveyorError =>
        new ConveyorError("unavailable", "the disk of this node does not respond");
      await waitFor<void>({ timers, signal, timeoutMs: WRITE_MS, onTimeout }, (waiter) => {
        numbers.add(partition, rows).then(() => waiter.resolve(), (error) => waiter.reject(error));
      });
    }
    const [base] = known;
    if (base === undefined) return batch;
    const distances = batch.parts.numbers.map((_, i) =>
      Number((known[i] ?? batch.sequenceAt(i)) - base)
    );
    return new SourceBatch({ ...batch.parts, base, numbers: distances });
  }

  /**
   * None if the partition has, or can get, records with higher numbers. These would be delivered after newer rows,
   * and their offset would pass rows that were not delivered.
   */
  async #findKnown(after: bigint, digests: Uint32Array, firstNew: bigint): Promise<bigint[]> {
    const { numbers, partition, expectsHandOver, timers, signal } = this.options;
    const known = numbers.find(partition, after, digests);
    // A clock can go back.
    if ((known.at(-1) ?? firstNew) >= firstNew) return [];
    for (let tries = 0; expectsHandOver(); tries++) {
      if (tries === HAND_OVER_TRIES) return [];
      await sleep(timers, HAND_OVER_POLL_MS, signal);
    }
    return partition.nextNumber > after + 1n ? [] : known;
  }
}
