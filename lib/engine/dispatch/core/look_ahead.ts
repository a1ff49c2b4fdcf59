/**
 * A built-in sink fails on the first records of a partition. Only a later record tells bad records from an
 * outage, so the stage tries some: those of the same batch first, then those of the batches behind it.
 */
import type { Delivery } from "./delivery.ts";
import type { CallOutcome, Instant, Item } from "./protocol.ts";

export type Trial<R extends Item> = {
  /** The delivery in the state `looking_ahead`. */
  readonly head: Delivery<R>;
  /** The deliveries from `head` to `owner`, without the latter. Each of their records has failed. */
  readonly passed: readonly Delivery<R>[];
  readonly owner: Delivery<R>;
  /** Of the records of `owner`. */
  readonly indexes: readonly number[];
};

/** Undefined if all records have been tried. `followers`: the deliveries behind `head`, in order. */
export function findTrial<R extends Item>(
  head: Delivery<R>,
  followers: readonly Delivery<R>[],
  now: Instant,
): Trial<R> | undefined {
  const all = [head, ...followers];
  for (const [i, owner] of all.entries()) {
    const indexes = owner.findUntried(head.trialRecords);
    if (indexes.length > 0) return { head, passed: all.slice(0, i), owner, indexes };
  }
  // A good record can have failed in an outage that has ended since.
  if (head.detector.mayTryAgain(now.monotonic)) {
    for (const { detector } of all) detector.forgetTrials();
  }
  return undefined;
}

export function onTrialEnded<R extends Item>(
  { head, passed, owner, indexes }: Trial<R>,
  { verdicts, failure }: CallOutcome<R>,
  now: Instant,
): void {
  const isAnswered = owner.onTried(indexes, verdicts, now);
  for (const delivery of isAnswered ? passed : []) delivery.onOvertaken();
  const hasFailed = failure === undefined && verdicts[0] !== undefined;
  head.onTrialEnded(isAnswered ? "answered" : hasFailed ? "failed" : "unknown", now);
}
