/** Which items of a page `poll` has read, and version 1 of its position: that page and those items. */
import { Buffer } from "node:buffer";
import { createHash, hash } from "node:crypto";
import { forEachYielding, mapYielding, STEP_LIMITS, type Work } from "../../../base/mod.ts";
import { PermanentError } from "../../../steps/step.ts";

const VERSION = 1;
/** Characters of Base64 in the digest of an item, and in its stored form, which has 6 bytes. */
const DIGEST_CHARS = 16;
export const STORED_CHARS = 8;
const SECRET_NAME = /key|token|secret|password|sig|auth/i;

export function digestOf(text: string): string {
  const whole = hash("sha256", text, "base64");
  // The digest is joined from short slices. V8 keeps the whole string for a long one, which triples the memory.
  return [whole.slice(0, STORED_CHARS), whole.slice(STORED_CHARS, DIGEST_CHARS)].join("");
}

/** The digest of the texts with `separator` between them. */
export function* digestOfAll(texts: readonly string[], separator: string): Work<string> {
  const digest = createHash("sha256");
  let pending = "";
  yield* forEachYielding(texts, (text, i) => {
    pending += i === 0 ? text : separator + text;
    if (pending.length < STEP_LIMITS.unpausedChars) return;
    digest.update(pending);
    pending = "";
  });
  return digest.update(pending).digest("base64").slice(0, DIGEST_CHARS);
}

/** Returns a function for the digest of the first `count` digests. It is cheap while the counts rise. */
export function prefixDigests(digests: readonly string[]): (count: number) => string {
  let digest = createHash("sha256");
  let end = 0;
  return (count) => {
    if (count < end) digest = createHash("sha256");
    digest.update(digests.slice(count < end ? 0 : end, count).join(""));
    end = count;
    return digest.copy().digest("base64").slice(0, DIGEST_CHARS);
  };
}

export function shortDigestOf(text: string): string {
  return digestOf(text).slice(0, STORED_CHARS);
}

/** What was read of a page: its first `count` items if they still have `prefix`, and those with `digests`. */
export type Seen = {
  readonly count: number;
  readonly prefix: string;
  readonly digests: readonly string[];
};

export const NOTHING_SEEN: Seen = { count: 0, prefix: "", digests: [] };

/** For each item of the page, whether it was read. Equal items count one by one. */
export function* findSeen(
  { count, prefix, digests }: Seen,
  items: readonly string[],
): Work<boolean[]> {
  const start = count > 0 && (yield* digestOfAll(items.slice(0, count), "")) === prefix ? count : 0;
  if (start >= items.length) return items.map(() => true);
  const left = new Map<string, number>();
  yield* forEachYielding(digests, (digest) => left.set(digest, (left.get(digest) ?? 0) + 1));
  return yield* mapYielding(items, (item, i) => {
    const digest = item.slice(0, digests[0]?.length);
    const times = left.get(digest) ?? 0;
    if (times > 0) left.set(digest, times - 1);
    return times > 0 || i < start;
  });
}

/** Those of `known` that a page with `digests` does not have. */
export function* without(known: readonly string[], digests: readonly string[]): Work<string[]> {
  if (known.length === 0) return [];
  const unmet = new Set<string>();
  yield* forEachYielding(known, (digest) => unmet.add(digest));
  yield* forEachYielding(digests, (digest) => unmet.delete(digest.slice(0, known[0]?.length)));
  const rest: string[] = [];
  yield* forEachYielding(known, (digest) => unmet.has(digest) && rest.push(digest));
  return rest;
}

/** Reads positions of version 1, which 0.3.0 wrote. They leave out what a page shares with `url`, which can be a secret. */
export class PollPositions {
  readonly #source: string;

  /** A position is void once `url`, apart from its secrets, or `options` have changed. */
  constructor(private readonly url: URL, options: unknown) {
    const query = [...url.searchParams].filter(([name]) => !SECRET_NAME.test(name));
    this.#source = digestOf(JSON.stringify([url.origin, url.pathname, query, options])).slice(
      0,
      STORED_CHARS,
    );
  }

  /** Undefined for the position of another source. */
  decode(position: Uint8Array): { readonly page: URL; readonly seen: Seen } | undefined {
    const bytes = Buffer.from(position);
    if (!bytes.toString().startsWith(`[${VERSION},"${this.#source}",`)) return undefined;
    try {
      return this.#read(bytes);
    } catch {
      throw new PermanentError(
        "the stored position is damaged; run `offsets delete` for the source",
      );
    }
  }

  #read(bytes: Buffer): { readonly page: URL; readonly seen: Seen } {
    const end = bytes.indexOf("\n");
    const [, , [origin, path, query], count, prefix] = JSON.parse(
      bytes.toString("utf8", 0, end),
    ) as [number, string, ShortUrl, number, string];
    const page = new URL((origin || this.url.origin) + (path || this.url.pathname));
    page.search = query.map((pair) => typeof pair === "string" ? pair : this.#ownPair(pair[0]))
      .join("&");
    const digests =
      bytes.toString("base64", end + 1).match(new RegExp(`.{${STORED_CHARS}}`, "g")) ?? [];
    return { page, seen: { count, prefix, digests } };
  }

  #ownPair(name: string): string {
    return this.url.search.slice(1).split("&").find((pair) =>
      new URLSearchParams(pair).has(name)
    ) ?? "";
  }
}

/** Empty strings, and names in lists, stand for those parts of `url`. */
type ShortUrl = readonly [origin: string, path: string, query: (string | readonly [string])[]];
