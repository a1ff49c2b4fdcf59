/** Bounds the memory that transforms add to the records in delivery. */
import type { DeliveryLimits } from "../../../base/mod.ts";
import type { RecordList } from "../../../model/record/mod.ts";
import type { Item } from "./protocol.ts";

/** The bytes that transforms have added to a batch, or to all batches of a pipeline. */
export class Growth {
  bytes = 0;

  constructor(private readonly total?: Growth) {}

  add(bytes: number): void {
    this.bytes += bytes;
    this.total?.add(bytes);
  }

  clear(): void {
    this.add(-this.bytes);
  }
}

export type RoundEnd =
  | { readonly kind: "now" }
  /** The next `count` records belong to those that have a result. They are sent, or become dead letters. */
  | { readonly kind: "after_sending" | "after_refusing"; readonly count: number };

/**
 * Where a full round ends, whose records have results up to `next`. Receipts and order go by source records, so the
 * parts of one stay together. So does a transaction while it fits. `excessBytes`: the growth since the round is full.
 */
export function findRoundEnd<R extends Item>(
  records: RecordList<R>,
  next: number,
  excessBytes: number,
  { recordGrowthBytes }: DeliveryLimits,
): RoundEnd {
  const fits = excessBytes <= recordGrowthBytes;
  const { index, transaction } = records.at(next - 1);
  const belongs = (position: number): boolean =>
    records.indexes[position] === index ||
    (fits && transaction !== undefined && records.at(position).transaction === transaction);
  let end = next;
  while (end < records.length && belongs(end)) end++;
  if (end === next) return { kind: "now" };
  return { kind: fits ? "after_sending" : "after_refusing", count: end - next };
}
