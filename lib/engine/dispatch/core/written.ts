import type { RecordList } from "../../../model/record/mod.ts";
import { findWritten, type Part, type Receipt } from "../../buffer/mod.ts";
import type { Delivery } from "./delivery.ts";
import { DEAD_LETTER_STAGE, type Item, type StagePlan } from "./protocol.ts";
import {
  type Arrivals,
  concatReceipts,
  findReceipts,
  makeReceipts,
  readAnswers,
} from "./receipt_rules.ts";
import { noteRequests, type Resumed, resumeRequests } from "./request_receipts.ts";

type Attempt<R extends Item> = {
  readonly arrivals: Arrivals<R>;
  /** Where the records of the delivery are in the arrivals; undefined if it has all. */
  readonly positions: readonly number[] | undefined;
  readonly delivery: Delivery<R>;
};

/** The arrivals at a stage, sorted by what earlier attempts have achieved. */
export type Sorted<R extends Item> = {
  readonly arrivals: Arrivals<R>;
  /** By position; undefined if the stage has no receipts. */
  readonly receipts: readonly (Receipt | undefined)[] | undefined;
  /** The positions of the records to send; undefined for all. */
  readonly missing: readonly number[] | undefined;
};

/**
 * What the stages have answered for one batch: the writes of sinks, and all refusals. When the batch starts
 * again after an edit, a lost object or a stop, these records are left out.
 */
export class Written<R extends Item> {
  readonly #attempts = new Map<Delivery<R>, Attempt<R>>();

  private readonly earlier: readonly Receipt[];
  /** The receipts of open requests, until their stage has a new delivery. */
  #requests: readonly Receipt[];

  constructor(receipts: readonly Receipt[], private readonly describePart: (record: R) => Part) {
    this.earlier = receipts.filter(({ request }) => request === undefined);
    this.#requests = receipts.filter(({ request }) => request !== undefined);
  }

  /** The source records that a sink has from an earlier attempt. */
  get delivered(): Iterable<number> {
    return findWritten(this.earlier.filter(({ stage }) => stage !== DEAD_LETTER_STAGE));
  }

  sort(given: Omit<Arrivals<R>, "describePart">): Sorted<R> {
    const { plan } = given;
    const arrivals = { ...given, describePart: this.describePart };
    const own = this.earlier.filter(({ stage, isEarly }) => stage === plan.key && !isEarly);
    if (own.length === 0) return { arrivals, receipts: undefined, missing: undefined };
    const receipts = findReceipts(arrivals, own);
    const missing = [...receipts.keys()].filter((i) => receipts[i] === undefined);
    return { arrivals, receipts, missing };
  }

  /** The requests that earlier attempts have left open at the stage, for its new delivery. */
  takeRequests({ arrivals, missing }: Sorted<R>): Resumed | undefined {
    const own = this.#requests.filter(({ stage }) => stage === arrivals.plan.key);
    if (own.length === 0) return undefined;
    this.#requests = this.#requests.filter(({ stage }) => stage !== arrivals.plan.key);
    return resumeRequests(arrivals, missing, own);
  }

  add({ arrivals, missing }: Sorted<R>, delivery: Delivery<R>): void {
    this.#attempts.set(delivery, { arrivals, positions: missing, delivery });
  }

  /** Frees the outputs of a transform that has refused no record. */
  forget(delivery: Delivery<R>): void {
    this.#attempts.delete(delivery);
  }

  /** How many of these records the sink gets again because they had overtaken a retried one. */
  countEarly({ key }: StagePlan, { indexes }: RecordList<R>): number {
    const early = findWritten(this.earlier.filter((it) => it.stage === key && it.isEarly));
    return early.size === 0 ? 0 : indexes.filter((index) => early.has(index)).length;
  }

  /** The source records of which the sink has a part that none of the arrivals is known to be. */
  countUnmatched({ arrivals: { plan, records }, receipts = [], missing = [] }: Sorted<R>): number {
    const matched = Map.groupBy(receipts.keys(), (i) => records.indexes[i] as number);
    const sent = new Set(missing.map((i) => records.indexes[i] as number));
    const unmatched = this.earlier
      .filter(({ stage, isEarly }) => stage === plan.key && !isEarly)
      .map((receipt) => ({
        ...receipt,
        indexes: receipt.indexes.filter((index) =>
          sent.has(index) && !matched.get(index)?.some((i) => receipts[i] === receipt)
        ),
      }));
    return findWritten(unmatched).size;
  }

  /** The last record that the sink has written before an edit of its input; -1 if there is none. */
  lastBeforeEdit({ key, input }: StagePlan): number {
    return this.earlier
      .filter((it) => it.stage === key && it.input !== input && !it.refusal && !it.isEarly)
      .reduce((last, { indexes }) => Math.max(last, indexes.at(-1) ?? -1), -1);
  }

  /** For the next attempt. */
  next(): Written<R> {
    return new Written(this.receipts(true), this.describePart);
  }

  /** Drops the records for the next round. No delivery may be open. A receipt for each part would take the memory that this frees. */
  withoutRecords(): Written<R> {
    return new Written(this.receipts(false), this.describePart);
  }

  /** For a merged batch, in which the records of `next` start at `offset`. No delivery may be open. */
  concat(next: Written<R>, offset: number): Written<R> {
    const receipts = concatReceipts(this.receipts(true), next.receipts(true), offset);
    return new Written(receipts, this.describePart);
  }

  /** Of all attempts. For `hashesParts`, see `makeReceipts`. */
  receipts(hashesParts: boolean): Receipt[] {
    const added = this.#attempts.values().flatMap(({ arrivals, positions, delivery }) => {
      const own = readAnswers(arrivals.plan, delivery);
      if (positions === undefined) return makeReceipts(arrivals, own, hashesParts);
      const answers: typeof own = [];
      positions.forEach((position, i) => answers[position] = own[i]);
      return makeReceipts(arrivals, answers, hashesParts);
    });
    const open = this.#attempts.values().flatMap(({ arrivals, positions, delivery }) =>
      noteRequests(arrivals, positions, delivery.requests)
    );
    const kept = this.earlier.filter(({ hold }) => hold?.state !== "lost");
    return [...kept, ...added, ...this.#requests, ...open];
  }
}
