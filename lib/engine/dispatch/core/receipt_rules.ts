/** Makes receipts of what a stage has answered, and finds them again when a batch restarts. */
import type { RecordList } from "../../../model/record/mod.ts";
import type { Part, Receipt } from "../../buffer/mod.ts";
import type { Delivery } from "./delivery.ts";
import { DEAD_LETTER_STAGE, type Item, type StagePlan } from "./protocol.ts";

/** The records that have arrived at a stage in one attempt. */
export type Arrivals<R extends Item> = {
  readonly plan: StagePlan;
  readonly records: RecordList<R>;
  /** Source records of which a part has failed before the stage. */
  readonly incomplete: ReadonlySet<number>;
  /** Source records with several outputs on the way. Which of them arrive can change with an edit. */
  readonly split: ReadonlySet<number>;
  readonly describePart: (record: R) => Part;
};

/** What a receipt says about one record. */
export type Answer = Pick<Receipt, "refusal" | "hold" | "isEarly">;

type Whole = Extract<Receipt["covers"], { readonly count: number }>;

const WRITTEN: Answer = {};
const EARLY: Answer = { isEarly: true };

/** By position; undefined for a record that has to be sent again. Equal writes are the same object. */
export function readAnswers<R extends Item>(
  { id, isSink }: StagePlan,
  { results, firstEarly }: Delivery<R>,
): (Answer | undefined)[] {
  const byHold = new Map<Receipt["hold"], Answer>([[undefined, WRITTEN]]);
  return results.map((result, i) => {
    if (result.kind === "dead") {
      // The node stores what the dead-letter sink refuses.
      if (id === DEAD_LETTER_STAGE) return undefined;
      return { refusal: { error: result.error, attempts: result.attempts } };
    }
    if (!isSink) return undefined;
    if (i >= firstEarly) return EARLY;
    const { hold } = result as Pick<Receipt, "hold">;
    if (!byHold.has(hold)) byHold.set(hold, { hold });
    return byHold.get(hold);
  });
}

/**
 * `answers`: by position in the records. With `hashesParts`, each part of a split record gets a receipt, even if
 * all have the same answer. Only then are they known after an edit of the input.
 */
export function makeReceipts<R extends Item>(
  { plan, records, incomplete, split, describePart }: Arrivals<R>,
  answers: readonly (Answer | undefined)[],
  hashesParts: boolean,
): Receipt[] {
  const { key: stage, input } = plan;
  const receipts: Receipt[] = [];
  /** The last receipt for whole records with each answer. */
  const open = new Map<Answer, { readonly indexes: number[]; readonly covers: Whole }>();
  for (const { index, from, to } of groupBySource(records.indexes)) {
    const answer = answers[from];
    const isSplit = split.has(index);
    let isWhole = answer !== undefined && !incomplete.has(index) && !(isSplit && hashesParts);
    for (let i = from + 1; isWhole && i < to; i++) isWhole = answers[i] === answer;
    if (answer !== undefined && isWhole) {
      const last = open.get(answer);
      if (last?.covers.count === to - from && last.covers.isSplit === isSplit) {
        last.indexes.push(index);
        continue;
      }
      const covers = { count: to - from, isSplit };
      const receipt = { ...answer, stage, input, indexes: [index], covers };
      open.set(answer, receipt);
      receipts.push(receipt);
      continue;
    }
    const version = incomplete.has(index) ? undefined : plan.partsVersion;
    for (let i = from; i < to; i++) {
      const own = answers[i];
      if (own === undefined) continue;
      const covers = { ...describePart(records.at(i)), version };
      receipts.push({ ...own, stage, input, indexes: [index], covers });
    }
  }
  return receipts;
}

/** The receipt of each record that has one, by position. `receipts` are those of the stage. */
export function findReceipts<R extends Item>(
  arrivals: Arrivals<R>,
  receipts: readonly Receipt[],
): (Receipt | undefined)[] {
  const { plan, records, split } = arrivals;
  const bySource = new Map<number, Receipt[]>();
  for (const receipt of receipts) {
    if (!isValid(receipt, plan)) continue;
    for (const index of receipt.indexes) {
      if (!bySource.has(index)) bySource.set(index, []);
      bySource.get(index)?.push(receipt);
    }
  }
  const found = new Array<Receipt | undefined>(records.length).fill(undefined);
  for (const group of groupBySource(records.indexes)) {
    const { index, from, to } = group;
    const own = bySource.get(index) ?? [];
    // A receipt from before an edit has split the record does not cover its parts, even if only one arrives.
    const whole = own.findLast(({ covers }) =>
      "count" in covers && covers.count >= to - from && (covers.isSplit || !split.has(index))
    );
    if (whole !== undefined) found.fill(whole, from, to);
    else if (own.length > 0) matchParts(arrivals, group, own, found);
  }
  return found;
}

/** The receipts of two batches as those of one, in which the records of the second start at `offset`. */
export function concatReceipts(
  first: readonly Receipt[],
  second: readonly Receipt[],
  offset: number,
): Receipt[] {
  const all = [...first];
  const lastOfStage = new Map(all.map(({ stage }, at) => [stage, at]));
  for (const receipt of second) {
    const indexes = receipt.indexes.map((index) => index + offset);
    const at = lastOfStage.get(receipt.stage) ?? all.length;
    const last = all[at];
    lastOfStage.delete(receipt.stage);
    if (last !== undefined && isSameWrite(last, receipt)) {
      all[at] = { ...last, indexes: last.indexes.concat(indexes) };
    } else all.push({ ...receipt, indexes });
  }
  return all;
}

function isSameWrite(a: Receipt, b: Receipt): boolean {
  if ([a, b].some(({ refusal, request, isEarly }) => refusal || request || isEarly)) return false;
  return a.input === b.input && a.hold === b.hold && "count" in a.covers && "count" in b.covers &&
    a.covers.count === b.covers.count && a.covers.isSplit === b.covers.isSplit;
}

/** A refusal is kept for the order: the record must not arrive after later ones. An edit can mend it, though. */
function isValid({ input, covers, refusal, hold }: Receipt, plan: StagePlan): boolean {
  const needsInput = refusal !== undefined || ("count" in covers && covers.isSplit);
  return (!needsInput || input === plan.input) && hold?.state !== "lost";
}

/** Each receipt covers one part. A part that is in doubt gets none: a repeat is better than a loss. */
function matchParts<R extends Item>(
  { plan, records, incomplete, describePart }: Arrivals<R>,
  { index, from, to }: Group,
  receipts: readonly Receipt[],
  found: (Receipt | undefined)[],
): void {
  const parts = Array.from({ length: to - from }, (_, i) => ({
    ...describePart(records.at(from + i)),
    position: from + i,
  }));
  const unused = new Set(
    receipts.flatMap((receipt) => "id" in receipt.covers ? [{ ...receipt.covers, receipt }] : []),
  );
  const match = (keyOf: (part: Part) => string, needsAll: boolean): void => {
    const candidates = Map.groupBy(unused, keyOf);
    const unmatched = parts.filter(({ position }) => found[position] === undefined);
    for (const [key, equals] of Map.groupBy(unmatched, keyOf)) {
      const own = candidates.get(key) ?? [];
      if (needsAll && own.length < equals.length) continue;
      for (const [i, candidate] of own.slice(0, equals.length).entries()) {
        found[equals[i]!.position] = candidate.receipt;
        unused.delete(candidate);
      }
    }
  };
  match(({ id, digest }) => `${digest} ${id}`, false);
  match(({ digest }) => digest, false);
  if (incomplete.has(index)) return;
  // The content can differ in each attempt, as with the current time.
  for (const it of unused) if (it.version !== plan.partsVersion) unused.delete(it);
  match(({ id }) => id, true);
}

/** The positions of the records that one source record has become. */
type Group = { readonly index: number; readonly from: number; readonly to: number };

function* groupBySource(indexes: readonly number[]): Generator<Group> {
  for (let from = 0; from < indexes.length;) {
    const index = indexes[from] as number;
    let to = from + 1;
    while (indexes[to] === index) to++;
    yield { index, from, to };
    from = to;
  }
}
