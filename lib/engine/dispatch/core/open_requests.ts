/**
 * A service recognizes the repeat of a request by its idempotency key, which depends on all its records. So the
 * records of a request whose outcome is unknown are sent again together, and without others.
 */
import type { UnansweredRequest } from "../../../model/record/mod.ts";
import type { OpenRequest } from "../../buffer/mod.ts";

/** By the position of each record. */
export type OpenRequests = Map<number, OpenRequest>;

/** In place of the key of a call that a stop has cancelled. The next start only warns of it. */
export const NO_KEY = "";

/** A delivery in a call. */
type Caller = {
  readonly state: { readonly kind: string; readonly indexes?: readonly number[] };
  readonly requests: OpenRequests;
  repeat: object | undefined;
};

/** Makes the deliveries of a call repeat its unanswered requests. Call before they get their verdicts. */
export function keepTogether(
  deliveries: readonly Caller[],
  unanswered: readonly UnansweredRequest[],
): void {
  const places = deliveries.flatMap((delivery) =>
    delivery.state.indexes?.map((index) => ({ delivery, index })) ?? []
  );
  for (const delivery of deliveries) delivery.repeat = unanswered;
  for (const { key, positions } of unanswered) {
    const request = { key, size: positions.length };
    for (const position of positions) {
      const place = places[position];
      place?.delivery.requests.set(place.index, request);
    }
  }
}

/** Notes the records of a call that a stop has cancelled. Call before they get their verdicts. */
export function markStopped(deliveries: readonly Caller[]): void {
  const request: OpenRequest = { key: NO_KEY, size: 0 };
  for (const { state, requests } of deliveries) {
    for (const index of state.indexes ?? []) if (!requests.has(index)) requests.set(index, request);
  }
}

/** How many of the records `next` the next call has, so that it repeats whole requests or none. */
export function countForCall(next: readonly number[], requests: OpenRequests): number {
  const first = next.findIndex((index) => requests.has(index));
  if (first !== 0) return first < 0 ? next.length : first;
  const keys = next.map((index) => requests.get(index)?.key);
  const lastOf = new Map(keys.map((key, i) => [key, i]));
  let last = 0;
  // The requests to several targets can be interleaved.
  for (let i = 0; i <= last; i++) {
    if (keys[i] !== undefined) last = Math.max(last, lastOf.get(keys[i]) as number);
  }
  return last + 1;
}
