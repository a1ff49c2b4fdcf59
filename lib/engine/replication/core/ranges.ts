import { isSamePlace, type Place } from "./places.ts";

/** The sequence numbers from `first` to `last`. Not all of them need to have a record. */
export type Span = { readonly first: bigint; readonly last: bigint };

export type Range = Span & { readonly place: Place };

/** Ascending, without overlaps. Neighbours have different places. */
export type Ranges = readonly Range[];

export const ALL: Span = { first: 0n, last: 2n ** 64n };

export function isCopied({ place }: Range): boolean {
  return place.state === "copied";
}

/** Sets the place of all numbers of a span. */
export function put(ranges: Ranges, range: Range): Ranges {
  const rest = move(ranges, range, () => undefined, false);
  const at = rest.findLastIndex(({ last }) => last < range.first) + 1;
  return join(rest.toSpliced(at, 0, range));
}

/** Changes the places within a span. Numbers for which `change` returns undefined are removed. */
export function move(
  ranges: Ranges,
  { first, last }: Span,
  change: (place: Place) => Place | undefined,
  joins = true,
): Ranges {
  const moved: Range[] = [];
  for (const range of ranges) {
    if (range.last < first || range.first > last) {
      moved.push(range);
      continue;
    }
    const place = change(range.place);
    const from = range.first > first ? range.first : first;
    const to = range.last < last ? range.last : last;
    if (range.first < from) moved.push({ ...range, last: from - 1n });
    if (place !== undefined) moved.push({ first: from, last: to, place });
    if (range.last > to) moved.push({ ...range, first: to + 1n });
  }
  return joins ? join(moved) : moved;
}

export function placesIn(ranges: Ranges, { first, last }: Span): Place[] {
  return ranges.filter((it) => it.last >= first && it.first <= last).map(({ place }) => place);
}

/** Also across numbers without a record: one that arrives there later gets its own place. */
function join(ranges: Ranges): Ranges {
  const joined: Range[] = [];
  for (const range of ranges) {
    const before = joined.at(-1);
    if (before && isSamePlace(before.place, range.place)) {
      joined[joined.length - 1] = { ...before, last: range.last };
    } else joined.push(range);
  }
  return joined;
}
