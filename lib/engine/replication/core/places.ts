import type { NodeId } from "../../../base/mod.ts";

/** Where the copies of an entry are. */
export type Place = {
  /** `missing` and `sending`: it has fewer copies than it needs. */
  readonly state: "missing" | "sending" | "copied";
  /** Ascending. */
  readonly holders: readonly NodeId[];
};

export const NOWHERE: Place = { state: "missing", holders: [] };

/** The place of an entry that needs `copyCount` copies. Only that many of the `candidates` count, the first ones. */
export function withHolders(place: Place, candidates: readonly NodeId[], copyCount: number): Place {
  const holders = [...new Set(candidates)].slice(0, copyCount).sort((a, b) => a - b);
  if (holders.length === copyCount) return { state: "copied", holders };
  return { state: place.state === "sending" ? "sending" : "missing", holders };
}

export function isSamePlace(a: Place, b: Place): boolean {
  return a.state === b.state && a.holders.length === b.holders.length &&
    a.holders.every((id, i) => id === b.holders[i]);
}
