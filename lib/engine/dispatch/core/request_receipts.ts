/** Carries the open requests of a delivery to the next attempt at its batch. */
import type { Receipt } from "../../buffer/mod.ts";
import { NO_KEY, type OpenRequests } from "./open_requests.ts";
import type { Item } from "./protocol.ts";
import { type Answer, type Arrivals, findReceipts, makeReceipts } from "./receipt_rules.ts";
import type { RepeatReason } from "./repeat_reasons.ts";

type Repeat = { readonly reason: RepeatReason; readonly count: number };

export type Resumed = {
  readonly requests: OpenRequests;
  /** Each request has an entry, since its target may have the records already. */
  readonly repeats: readonly Repeat[];
};

/** `positions`: where the records of the delivery are in the arrivals; undefined if it has all. */
export function noteRequests<R extends Item>(
  arrivals: Arrivals<R>,
  positions: readonly number[] | undefined,
  requests: OpenRequests,
): Receipt[] {
  if (requests.size === 0) return [];
  const byKey = new Map<string, Answer & Pick<Receipt, "request">>();
  const answers: Answer[] = [];
  for (const [i, request] of requests) {
    if (!byKey.has(request.key)) byKey.set(request.key, { request });
    answers[positions?.[i] ?? i] = byKey.get(request.key) as Answer;
  }
  return makeReceipts(arrivals, answers, false);
}

/** The reverse of `noteRequests`, for a new attempt. `notes` are those of the stage. */
export function resumeRequests<R extends Item>(
  arrivals: Arrivals<R>,
  positions: readonly number[] | undefined,
  notes: readonly Receipt[],
): Resumed {
  const all = findReceipts(arrivals, notes);
  const found = positions?.map((position) => all[position]) ?? all;
  const matched = Map.groupBy(found.keys(), (i) => found[i]?.request?.key);
  const requests: OpenRequests = new Map();
  const repeats: Repeat[] = [];
  for (const [key, own] of Map.groupBy(notes, ({ request }) => request?.key)) {
    const count = new Set(own.flatMap(({ indexes }) => indexes)).size;
    if (key === NO_KEY) {
      repeats.push({ reason: "stopped", count });
      continue;
    }
    const { request, input } = own[0] as Receipt;
    const indexes = matched.get(key) ?? [];
    const isWhole = request?.size === indexes.length;
    if (isWhole) { for (const index of indexes) requests.set(index, request); }
    const keepsKey = isWhole && input === arrivals.plan.input;
    repeats.push({ reason: keepsKey ? "unanswered" : "rekeyed", count });
  }
  return { requests, repeats };
}
