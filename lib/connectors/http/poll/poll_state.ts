/** The progress of `poll`, and its encoding as a position. */
import { Buffer } from "node:buffer";
import type { SourceContext } from "../../../steps/step.ts";
import { FIRST, type PageCursor, templatesIn } from "./page_request.ts";
import type { Counts } from "./page_signs.ts";
import { type Hidden, identify, OptionWords } from "./poll_identity.ts";
import type { PollOptions } from "./poll_options.ts";
import { NOTHING_SEEN, PollPositions, type Seen, STORED_CHARS } from "./poll_position.ts";
import type { Known, Scan } from "./poll_scan.ts";
import { parsePollTemplate } from "./poll_template.ts";
import { formatLevel, type SinceOptions } from "./since.ts";
import { HTTP_STEP_LIMITS } from "../limits.ts";
import { withoutUser } from "../login.ts";

export type PollState = {
  readonly place: PageCursor;
  /** Of the page at `place`. */
  readonly seen: Seen;
  /** Before that page. */
  readonly read: Counts;
  /** Digests of the first items of the first page, if they are known. */
  readonly head?: readonly string[] | undefined;
  /** Set if each poll starts at the first page. */
  readonly scan?: Scan | undefined;
  /** A part of the options has changed that can be a token, or the id of another account. */
  readonly isDoubtful?: boolean;
};

export const START: PollState = { place: FIRST, seen: NOTHING_SEEN, read: { rows: 0, pages: 0 } };

/** The items of the page at `place`: the first `count` were read, and those that `wasSeen`. */
export type PageProgress = {
  readonly digests: readonly string[];
  readonly count: number;
  readonly wasSeen: readonly boolean[];
  /** The digest of the first `count` digests. */
  readonly prefix: string;
  /** Items that new ones have pushed to a later page. */
  readonly moved: readonly string[];
};

const VERSION = 2;

/** Followed by a newline and the digests of its lists, which have the lengths in `lengths`. */
type Stored = {
  readonly v: typeof VERSION;
  readonly exact: string;
  readonly loose: string;
  readonly place: readonly [PageCursor["kind"], ...Hidden];
  readonly seen: readonly [count: number, prefix: string];
  readonly read?: Counts;
  readonly hasHead: boolean;
  readonly scan?: {
    readonly levels: readonly (string | null)[];
    readonly startedAt?: number | undefined;
  } | undefined;
  readonly lengths: readonly number[];
};

/** Whether the options need no more than a page and its items, as version 1 has them. */
export function resumesAtPage(options: PollOptions): boolean {
  return options.since === undefined && options.order !== "newest_first" &&
    templatesIn(options).every(([, text]) =>
      parsePollTemplate(text, undefined).fixed !== undefined
    );
}

export class PollStates {
  readonly #identity: ReturnType<typeof identify>;
  readonly #words: OptionWords;
  /** Undefined for options that it cannot be for. */
  readonly #version1: PollPositions | undefined;
  readonly #redact: (text: string) => string;

  constructor(private readonly options: PollOptions, context: SourceContext) {
    const { url, items, next, cursor, page, offset, body, since } = options;
    this.#redact = context.redact ?? ((text) => text);
    this.#identity = identify(options, this.#redact);
    this.#words = new OptionWords(options, this.#redact);
    const isNewer = (page ?? offset ?? body ?? since ?? cursor?.header ?? cursor?.in) !== undefined;
    const paging = [items, next, cursor?.field, cursor?.itemField, cursor?.parameter];
    this.#version1 = isNewer ? undefined : new PollPositions(withoutUser(url), paging);
  }

  /** Why no position can name the page, to follow "the URL or cursor of a page". */
  findObstacle(place: PageCursor): string | undefined {
    if (place.kind === "first") return undefined;
    const { pollPlaceBytes } = HTTP_STEP_LIMITS;
    if (Buffer.byteLength(place.text) > pollPlaceBytes) return `exceeds ${pollPlaceBytes} bytes`;
    return this.#words.hide(place.text) === undefined ? "repeats a part of a secret" : undefined;
  }

  /** For a place without an obstacle. */
  encode(state: PollState, progress?: PageProgress): Uint8Array {
    const { place, read, head, scan } = state;
    const seen = progress === undefined ? state.seen : seenOf(progress);
    const lists = [
      seen.digests.concat(progress?.moved ?? []).slice(0, HTTP_STEP_LIMITS.pollKnownItems),
      head ?? [],
      ...(scan ? [scan.known, scan.found] : [])
        .flatMap(({ items, pages }) => [items.map(({ digest }) => digest), pages]),
    ];
    const stored: Stored = {
      v: VERSION,
      ...this.#identity,
      place: [place.kind, ...place.kind === "first" ? [] : this.#words.hide(place.text) ?? []],
      seen: [seen.count, seen.prefix],
      read,
      hasHead: head !== undefined,
      scan: scan && {
        levels: [scan.since, scan.highest, scan.known.forgotten, scan.found.forgotten]
          .map((level) => level?.toString() ?? null),
        startedAt: scan.startedAt,
      },
      lengths: lists.map(({ length }) => length),
    };
    const digests = lists.flat().map((digest) => digest.slice(0, STORED_CHARS)).join("");
    return Buffer.concat([
      Buffer.from(`${JSON.stringify(stored)}\n`),
      Buffer.from(digests, "base64"),
    ]);
  }

  /** Undefined for the position of another source. */
  decode(position: Uint8Array): PollState | undefined {
    const bytes = Buffer.from(position);
    const stored = readHead(bytes);
    if (stored === undefined) return this.#decodeVersion1(position);
    const end = bytes.indexOf("\n");
    const [kind, ...hidden] = stored.place;
    const text = this.#words.restore(hidden);
    const isDoubtful = stored.exact !== this.#identity.exact;
    if (text === undefined || (isDoubtful && stored.loose !== this.#identity.loose)) {
      return undefined;
    }
    const all = bytes.toString("base64", end + 1).match(new RegExp(`.{${STORED_CHARS}}`, "g")) ??
      [];
    const [digests = [], head, ...lists] = stored.lengths.map((length) => all.splice(0, length));
    const [since, highest, ...forgotten] = stored.scan?.levels ?? [];
    const levelOf = (text?: string | null) => typeof text === "string" ? BigInt(text) : undefined;
    const knownOf = (i: number): Known => ({
      items: lists[2 * i]?.map((digest) => ({ digest })) ?? [],
      pages: lists[2 * i + 1] ?? [],
      forgotten: forgotten[i] === "any" ? "any" : levelOf(forgotten[i]),
    });
    return {
      place: kind === "first" ? FIRST : { kind, text },
      seen: { count: stored.seen[0], prefix: stored.seen[1], digests },
      read: stored.read,
      head: stored.hasHead ? head : undefined,
      scan: stored.scan && {
        ...{ known: knownOf(0), found: knownOf(1), startedAt: stored.scan.startedAt },
        ...{ since: levelOf(since), highest: levelOf(highest) },
      },
      isDoubtful,
    };
  }

  #decodeVersion1(position: Uint8Array): PollState | undefined {
    const { page, seen } = this.#version1?.decode(position) ?? {};
    if (page === undefined || seen === undefined) return undefined;
    if (page.href === withoutUser(this.options.url).href) return { ...START, seen };
    const cursor = this.options.cursor && page.searchParams.get(this.options.cursor.parameter);
    const place: PageCursor = typeof cursor === "string"
      ? { kind: "value", text: JSON.stringify(cursor) }
      : { kind: "link", text: page.href };
    return { place, seen, read: undefined };
  }
}

/** Returns the value of `${since}` for the next poll, if a position has one. */
export function describeSince(position: Uint8Array, options: SinceOptions): string | undefined {
  const [level] = readHead(Buffer.from(position))?.scan?.levels ?? [];
  return typeof level === "string" ? formatLevel(BigInt(level), options) : undefined;
}

/** Undefined for a position of version 1. */
function readHead(bytes: Buffer): Stored | undefined {
  if (!bytes.toString("latin1", 0, 20).startsWith(`{"v":${VERSION},"exact":`)) return undefined;
  return JSON.parse(bytes.toString("utf8", 0, bytes.indexOf("\n")));
}

/** Has only as many digests as a position can store. */
function seenOf({ digests, count, wasSeen, prefix }: PageProgress): Seen {
  const read = digests.values().filter((_, i) => i < count || wasSeen[i]);
  return { count, prefix, digests: read.take(HTTP_STEP_LIMITS.pollKnownItems).toArray() };
}
