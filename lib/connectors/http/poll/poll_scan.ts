/** Polls that start at the first page, and leave out the items that the previous poll had. */
import { mapYielding, type Millis, type Work } from "../../../base/mod.ts";
import { formatLevel, type Level, levelOf, nextLevel, type SinceOptions } from "./since.ts";
import { HTTP_STEP_LIMITS } from "../limits.ts";

/** `level` is that of the field in `since`. */
export type Trace = { readonly digest: string; readonly level?: Level | undefined };

export type Known = {
  readonly items: readonly Trace[];
  /** Of whole pages. They recognize a result that has not changed, also if it has too many items. */
  readonly pages: readonly string[];
  /** Set if items were left out: their highest level, or `any`. */
  readonly forgotten?: Level | "any" | undefined;
};

export type Scan = {
  /** Of the previous poll, as far as this one has not met them. */
  readonly known: Known;
  /** On the pages that this poll has finished. */
  readonly found: Known;
  readonly since?: Level | undefined;
  readonly highest?: Level | undefined;
  /** Undefined between polls. */
  readonly startedAt?: Millis | undefined;
};

export type ScanRule = {
  readonly since: SinceOptions | undefined;
  /** A poll ends at known items. */
  readonly stopsEarly: boolean;
};

export const NOTHING_KNOWN: Known = { items: [], pages: [] };
export const NO_SCAN: Scan = { known: NOTHING_KNOWN, found: NOTHING_KNOWN };

/** Items that are kept though the next poll should not get them: APIs round times. */
const SPARE_ITEMS = 200;
const ADDED_ITEMS = 10_000;
const KNOWN_PAGES = 500;
/** Of a list with the newest first: more than a page has. */
const NEWEST_ITEMS = 1_000;

export type ScannedPage = {
  readonly isKnown: readonly boolean[];
  /** The later pages have only older items. */
  readonly isEnd: boolean;
  /** An item that is not known can be one that was forgotten. */
  readonly mayRepeat: boolean;
  /** After the page. */
  readonly scan: Scan;
};

export function* scanPage(
  scan: Scan,
  page: string,
  items: readonly Trace[],
  rule: ScanRule,
): Work<ScannedPage> {
  const { known, found } = scan;
  const left = Map.groupBy(known.items.keys(), (i) => known.items[i]?.digest);
  const matches = yield* mapYielding(items, ({ digest }) => left.get(digest)?.shift());
  const last = matches.findLastIndex((it) => it !== undefined);
  // What follows the oldest known item is older still.
  const isCut = rule.stopsEarly && known.forgotten !== undefined && last >= 0 &&
    known.items.length - (matches[last] ?? 0) <= items.length - last;
  // New items push others to the next page. Only items with a time or an id cannot be equal by chance.
  const hasIdentity = rule.stopsEarly || rule.since?.field !== undefined;
  const moved = new Set(hasIdentity ? found.items.map(({ digest }) => digest) : []);
  const isSamePage = known.pages.includes(page);
  const isKnown = yield* mapYielding(
    items,
    ({ digest }, i) =>
      isSamePage || matches[i] !== undefined || moved.has(digest) || (isCut && i > last),
  );
  const { forgotten } = known;
  const mayRepeat = forgotten !== undefined && !rule.stopsEarly &&
    items.some(({ level }, i) =>
      !isKnown[i] && (forgotten === "any" || level === undefined || level <= forgotten)
    );
  const highest = items.reduce((max, { level }) => higher(max, level), scan.highest);
  const pages = rule.stopsEarly ? [] : [...found.pages, page].slice(-KNOWN_PAGES);
  let all: Known = { ...found, pages };
  // `add` sorts, so it gets a large page in parts.
  for (let at = 0; at === 0 || at < items.length; at += ADDED_ITEMS) {
    yield;
    const added = items.slice(at, at + ADDED_ITEMS).filter(({ digest }) => !moved.has(digest));
    all = add(all, added, { ...scan, highest }, rule);
  }
  const met = new Set(matches);
  return {
    isKnown,
    isEnd: rule.stopsEarly && last >= 0 && (isCut || last === items.length - 1),
    mayRepeat,
    scan: {
      ...scan,
      highest,
      known: { ...known, items: known.items.filter((_, i) => !met.has(i)) },
      found: all,
    },
  };
}

/** The scan for the next poll. */
export function endScan(scan: Scan, rule: ScanRule): Scan {
  const { known, found } = scan;
  if (!rule.stopsEarly) return { known: found, found: NOTHING_KNOWN, since: nextSince(scan, rule) };
  const all = add(found, known.items, scan, rule);
  return { known: { ...all, forgotten: all.forgotten ?? known.forgotten }, found: NOTHING_KNOWN };
}

function nextSince({ since, highest, startedAt = 0 }: Scan, rule: ScanRule): Level | undefined {
  return rule.since && nextLevel(rule.since, since, highest, startedAt);
}

/** Keeps the items that the next poll is most likely to get. */
function add(found: Known, added: readonly Trace[], scan: Scan, rule: ScanRule): Known {
  const { since, stopsEarly } = rule;
  // The newest items must have no gap.
  if (stopsEarly && found.forgotten !== undefined) return found;
  const all = [...found.items, ...added];
  const limit = stopsEarly ? NEWEST_ITEMS : HTTP_STEP_LIMITS.pollKnownItems;
  if (since?.field === undefined) {
    if (all.length <= limit) return { ...found, items: all };
    return { ...found, items: all.slice(0, limit), forgotten: "any" };
  }
  // Those from a stored position have no level, and stay.
  all.sort(({ level: a }, { level: b }) =>
    a === b ? 0 : a === undefined || (b !== undefined && a > b) ? -1 : 1
  );
  const from = levelOf(formatLevel(nextSince(scan, rule), since), since) ?? 0n;
  const wanted = all.findLastIndex(({ level = from }) => level >= from) + 1;
  const count = Math.min(limit, wanted + SPARE_ITEMS);
  const [items, first] = [all.slice(0, count), all[count]];
  if (first === undefined) return { ...found, items };
  const { forgotten } = found;
  const isAny = forgotten === "any" || first.level === undefined;
  return { ...found, items, forgotten: isAny ? "any" : higher(forgotten, first.level) };
}

function higher(a: Level | undefined, b: Level | undefined): Level | undefined {
  return a === undefined || (b !== undefined && b > a) ? b : a;
}
