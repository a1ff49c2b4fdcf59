import { ConveyorError, type Millis, type Timers } from "../../base/mod.ts";
import { sleep, waitFor } from "../../base/wait.ts";
import type { Partition } from "../buffer/mod.ts";
import { SourceBatch, type SourceRecord, toSourceBatch } from "../../model/record/mod.ts";
import { digestsOf, type NumberedRows, type RowNumbers } from "../progress/row_numbers.ts";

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
  /** Rows that are not in the log any more, and have not come again. */
  missingCount: number;
  /** Until a row differs. Its new number is above all earlier ones. */
  #expected: Generator<ExpectedRow, undefined> | undefined;

  /** `last`: the number of the record after which the run starts. */
  constructor(private readonly options: RowNumberingOptions, last: bigint) {
    const { numbers, partition } = options;
    const rows = partition.nextNumber > last + 1n ? [] : numbers.following(partition, last);
    this.missingCount = rows.reduce((sum, { digests }) => sum + digests.length, 0);
    this.#expected = eachOf(rows);
  }

  /** Whether the missing rows can still come. */
  get isRepeating(): boolean {
    return this.#expected !== undefined;
  }

  /** `records` have consecutive new numbers, and follow the record `after`. */
  async toBatch(after: bigint, records: readonly SourceRecord[]): Promise<SourceBatch> {
    const { numbers, partition, timers, signal } = this.options;
    const [batch, digests] = [toSourceBatch(records), digestsOf(records)];
    let known = this.#findKnown(digests);
    this.missingCount -= known.length;
    // A clock can go back.
    const isBelow = known.every((it) => it < batch.parts.base);
    if (known.length > 0 && !(isBelow && await this.#isLast(after))) {
      [known, this.missingCount] = [[], 0];
    }
    const count = known.length;
    if (count < batch.length) {
      this.#expected = undefined;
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

  /** The earlier numbers of the rows, up to the first that differs. */
  #findKnown(digests: Uint32Array): bigint[] {
    const known: bigint[] = [];
    for (const digest of digests) {
      const row = this.#expected?.next().value;
      if (row?.digest !== digest) break;
      known.push(row.number);
    }
    return known;
  }

  /**
   * False if the partition has, or can get, records with higher numbers. These would be delivered after newer rows,
   * and their offset would pass rows that were not delivered.
   */
  async #isLast(number: bigint): Promise<boolean> {
    const { partition, expectsHandOver, timers, signal } = this.options;
    for (let tries = 0; expectsHandOver(); tries++) {
      if (tries === HAND_OVER_TRIES) return false;
      await sleep(timers, HAND_OVER_POLL_MS, signal);
    }
    return partition.nextNumber <= number + 1n;
  }
}

type ExpectedRow = { readonly number: bigint; readonly digest: number };

function* eachOf(all: readonly NumberedRows[]): Generator<ExpectedRow, undefined> {
  for (const { first, digests } of all) {
    for (const [i, digest] of digests.entries()) yield { number: first + BigInt(i), digest };
  }
}
