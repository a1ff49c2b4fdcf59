/** The position of an `s3` source. */
import { Buffer } from "node:buffer";
import * as z from "zod";
import { tryParseJson } from "../../base/mod.ts";
import type { Listed } from "./bucket.ts";
import { CELLS, type Digest, emptySketch, needOf, type Pass, type Sketch } from "./finished.ts";
import type { KeySums } from "./read_keys.ts";

/** Where a pass is. */
export type ListingCursor = {
  /** The last object that it has started. */
  readonly object: Listed;
  /** Behind the last record; undefined if the object is finished. */
  readonly offset: number | undefined;
  readonly detected: string;
};

/** Between two passes, `place` is undefined and `pass` is the one that has ended. */
export type Position = {
  readonly scope: string;
  readonly pass: Pass;
  readonly place?: ListingCursor;
  readonly keys?: KeySums | undefined;
};

const DIGEST_BYTES = 6;

const STORED = z.object({
  v: z.literal([1, 2]),
  keys: z.string().optional(),
  scope: z.string(),
  times: z.tuple([z.number(), z.number()]),
  lists: z.tuple([z.string(), z.string(), z.string(), z.string()]),
  counts: z.array(z.int()),
  match: z.string().optional(),
  excluded: z.tuple([z.array(z.int()).length(CELLS), z.string()]).optional(),
  place: z.object({
    object: z.object({ key: z.string(), etag: z.string(), size: z.int(), timeMs: z.number() }),
    offset: z.int().optional(),
    detected: z.string(),
  }).optional(),
});

/** `knownCount`: how many of the known digests it had at that place. */
export function encodePosition(
  { scope, pass, place, keys }: Position,
  knownCount: number,
): Uint8Array {
  const { fromMs, upToMs, sketch, known, aging, late, match, excluded } = pass;
  const hasSketch = upToMs >= 0;
  const lists = [[...known].slice(0, knownCount), place ? [...aging] : [], place ? [...late] : []];
  return Buffer.from(JSON.stringify({
    ...{
      v: keys ? 2 : 1,
      scope,
      times: [fromMs, upToMs],
      counts: hasSketch ? sketch.counts : [],
      place,
    },
    lists: [...lists, hasSketch ? sketch.sums : []].map(pack),
    match: hasSketch ? match : undefined,
    excluded: excluded && [excluded.counts, pack(excluded.sums)],
    keys: keys && pack(keys),
  }));
}

/** Undefined for the position of another kind of source. */
export function decodePosition(bytes: Uint8Array): Position | undefined {
  const stored = STORED.safeParse(tryParseJson(bytes)).data;
  if (stored === undefined) return undefined;
  const { scope, times: [fromMs, upToMs], counts, place, match, excluded } = stored;
  const [known, aging, late, sums = []] = stored.lists.map(unpack);
  const sketch: Sketch = counts.length === CELLS ? { counts, sums } : emptySketch();
  return {
    scope,
    pass: {
      fromMs,
      upToMs,
      sketch,
      known: new Set(known),
      aging: new Set(aging),
      late: new Set(late),
      ...match !== undefined && { match },
      ...excluded && { excluded: { counts: excluded[0], sums: unpack(excluded[1]) } },
    },
    ...stored.keys !== undefined && { keys: unpack(stored.keys) },
    ...place && { place: { ...place, offset: place.offset } },
  };
}

/** Whether an interrupted pass, or an earlier one, has started the object. */
export function isBehind(pass: Pass, place: ListingCursor, object: Listed): boolean {
  const need = needOf(pass, object);
  const order = Buffer.compare(Buffer.from(object.key), Buffer.from(place.object.key));
  return need === "nothing" || order === 0 || (need === "reading" && order < 0);
}

function pack(digests: readonly Digest[]): string {
  const bytes = Buffer.alloc(DIGEST_BYTES * digests.length);
  digests.forEach((digest, i) => bytes.writeUIntLE(digest, DIGEST_BYTES * i, DIGEST_BYTES));
  return bytes.toString("base64");
}

function unpack(text: string): Digest[] {
  const bytes = Buffer.from(text, "base64");
  const length = Math.floor(bytes.length / DIGEST_BYTES);
  return Array.from({ length }, (_, i) => bytes.readUIntLE(DIGEST_BYTES * i, DIGEST_BYTES));
}
