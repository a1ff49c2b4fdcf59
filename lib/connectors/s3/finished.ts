/**
 * Which objects are finished, in bounded space. Neither the last key nor the newest time can say that: an
 * object can arrive under an earlier key, and has the time at which its upload began.
 *
 * The newest objects are known by their digests. All up to a time count as finished, and a sketch of them
 * shows one that has appeared since. A second sketch has those that an edit of `match` has excluded, so
 * undoing the edit repeats none. A removed object can hide a late one in the sketch, so a running source compares
 * each listing with the one before it instead.
 */
import { hash } from "node:crypto";
import type { Millis } from "../../base/mod.ts";
import type { Listed } from "./bucket.ts";
import { S3_LIMITS } from "./limits.ts";
import { ListedDigests } from "./listed_digests.ts";

/** 48 bits. */
export type Digest = number;

/** For each of `CELLS` groups of digests: their number, and their sum modulo 2^48. */
export type Sketch = { readonly counts: number[]; readonly sums: number[] };

export type Finished = {
  readonly upToMs: Millis;
  /** Of the objects up to that time. */
  readonly sketch: Sketch;
  /** Of newer objects. */
  readonly known: readonly Digest[];
  /** The option with which `sketch` was made; "" for none. Undefined if it is not known. */
  readonly match?: string | undefined;
  /** Of finished objects up to that time that no longer fit `match`. */
  readonly excluded?: Sketch | undefined;
};

/** One way through the listing. It reads what is not in `from`, and ends with `upToMs` and `sketch`. */
export type Pass = Omit<Finished, "known"> & {
  readonly fromMs: Millis;
  /** Finished objects that need no digest after the pass. */
  readonly aging: ReadonlySet<Digest>;
  /** Objects up to `fromMs` that have appeared late. */
  readonly late: ReadonlySet<Digest>;
  readonly known: Set<Digest>;
};

export const CELLS = 256;
export const RANGE = 2 ** 48;

export function emptySketch(): Sketch {
  return { counts: new Array(CELLS).fill(0), sums: new Array(CELLS).fill(0) };
}

export const NOTHING_FINISHED: Finished = { upToMs: -1, sketch: emptySketch(), known: [] };

export function digestOf({ key, etag, timeMs }: Listed): Digest {
  return Number.parseInt(hash("sha1", `${timeMs}\n${etag}\n${key}`, "hex").slice(0, 12), 16);
}

function add(sketch: Sketch, digest: Digest, sign: 1 | -1): void {
  addToCell(sketch, digest % CELLS, sign, sign * digest);
}

/** Adds `count` digests with this `sum` to a cell; both can be negative. */
function addToCell({ counts, sums }: Sketch, cell: number, count: number, sum: number): void {
  counts[cell]! += count;
  sums[cell] = (sums[cell]! + sum + RANGE) % RANGE;
}

/** Takes a whole listing, and plans the next pass. */
export class Survey {
  /** The objects that the pass may have to read; undefined if they are too many to keep. */
  due: Listed[] | undefined = [];
  dueCount = 0;
  dueBytes = 0;
  readonly listed: ListedDigests = new ListedDigests();
  /** The objects up to `upToMs` that the listing before lacks. */
  readonly #appeared: Digest[] = [];
  readonly #known: ReadonlySet<Digest>;
  readonly #listedKnown = new Map<Digest, Millis>();
  readonly #finished = emptySketch();
  readonly #settled = emptySketch();
  /** Of the objects up to `upToMs` that an edit of `match` has brought in. */
  readonly #included = emptySketch();
  readonly #excluded: Sketch;
  /** Known objects that no longer fit `match`. */
  readonly #unwanted = new Set<Digest>();
  /** Of the settled objects that are newer than `upToMs`; at least the newest. */
  #newest: { readonly digest: Digest; readonly timeMs: Millis }[] = [];
  #freshCount = 0;

  /** `settledMs`: an object that is not newer has had time to appear. `match`: for the pass. `before`: the last listing. */
  constructor(
    private readonly from: Finished,
    private readonly settledMs: Millis,
    private readonly match?: string,
    private readonly before?: ListedDigests,
  ) {
    this.#excluded = structuredClone(from.excluded) ?? emptySketch();
    this.#known = new Set(from.known);
  }

  /** For an object that does not fit `match`. `wasWanted`: it fits that of `from`. */
  addUnwanted(object: Listed, wasWanted: boolean): void {
    if (object.timeMs <= this.from.upToMs) {
      if (!wasWanted) return;
      add(this.#finished, digestOf(object), 1);
      return add(this.#excluded, digestOf(object), 1);
    }
    if (this.#known.size === 0 || !this.#known.has(digestOf(object))) return;
    this.#unwanted.add(digestOf(object));
    this.add(object);
  }

  /** Also true for an object that has appeared late. */
  countsAsFinished(object: Listed): boolean {
    return object.timeMs <= this.from.upToMs || this.#known.has(digestOf(object));
  }

  add(object: Listed, wasWanted = true): void {
    const [{ timeMs }, digest] = [object, digestOf(object)];
    this.listed.add(digest);
    if (timeMs <= this.from.upToMs) {
      if (this.before?.has(digest) === false) this.#appeared.push(digest);
      add(wasWanted ? this.#finished : this.#included, digest, 1);
      return add(this.#settled, digest, 1);
    }
    if (timeMs > this.settledMs) this.#freshCount++;
    else {
      add(this.#settled, digest, 1);
      if (this.#newest.push({ digest, timeMs }) > 4 * S3_LIMITS.knownObjects) this.#trim();
    }
    if (this.#known.has(digest)) return void this.#listedKnown.set(digest, timeMs);
    this.dueBytes += object.size;
    if (++this.dueCount > S3_LIMITS.listedObjects) this.due = undefined;
    this.due?.push(object);
  }

  /** `missedCount`: objects that have appeared late, and cannot be distinguished from finished ones. */
  plan(): { readonly pass: Pass; readonly missedCount: number } {
    const { from } = this;
    this.#trim();
    // Half of the room stays free for new objects, which need not wait until they have settled.
    const room = Math.max(0, S3_LIMITS.knownObjects - this.#freshCount);
    const kept = this.#newest.length > room ? Math.min(room, S3_LIMITS.knownObjects / 2) : room;
    const upToMs = this.#newest[kept]?.timeMs ?? from.upToMs;
    for (const { digest, timeMs } of this.#newest) {
      if (timeMs > upToMs) add(this.#settled, digest, -1);
    }
    const [aging, known, late] = [new Set<Digest>(), new Set<Digest>(), new Set<Digest>()];
    for (const [digest, timeMs] of this.#listedKnown) (timeMs > upToMs ? known : aging).add(digest);
    for (const digest of aging.intersection(this.#unwanted)) {
      add(this.#settled, digest, -1);
      add(this.#excluded, digest, 1);
    }
    const missedCount = this.#findLate(late);
    const { match } = this;
    const isKept = match !== undefined && this.#excluded.counts.some((count) => count > 0);
    const excluded = isKept ? this.#excluded : undefined;
    const sketch = this.#settled;
    const pass = { fromMs: from.upToMs, upToMs, sketch, aging, known, late, match, excluded };
    return { pass, missedCount };
  }

  /** Adds the objects up to `upToMs` that are not finished to `late`. Returns how many it cannot identify. */
  #findLate(late: Set<Digest>): number {
    const { sketch, excluded } = this.from;
    // The position has room for one per cell.
    for (const digest of this.#appeared.slice(0, CELLS)) late.add(digest);
    let missedCount = this.#appeared.length - late.size;
    const note = (count: number, sum: number): void => {
      if (this.before !== undefined) return;
      if (count === 1) late.add((sum + RANGE) % RANGE);
      else if (count > 1) missedCount += count;
      // As many objects have appeared as were removed.
      else if (count === 0 && sum !== 0) missedCount++;
    };
    for (let cell = 0; cell < CELLS; cell++) {
      const lateCount = this.#finished.counts[cell]! - sketch.counts[cell]!;
      const lateSum = this.#finished.sums[cell]! - sketch.sums[cell]!;
      note(lateCount, lateSum);
      const count = this.#included.counts[cell]!;
      const sum = this.#included.sums[cell]!;
      const isUndone = count === excluded?.counts[cell] && sum === excluded.sums[cell];
      if (isUndone) addToCell(this.#excluded, cell, -count, -sum);
      else note(count, sum);
      // The late object may be among the excluded ones, and was not read.
      if (lateCount > 0) this.#excluded.counts[cell] = this.#excluded.sums[cell] = 0;
    }
    return missedCount;
  }

  #trim(): void {
    this.#newest = this.#newest.sort((a, b) => b.timeMs - a.timeMs)
      .slice(0, S3_LIMITS.knownObjects + 1);
  }
}

/** `digest`: it needs a place among the known ones. */
export function needOf(pass: Pass, object: Listed): "nothing" | "reading" | "digest" {
  const digest = digestOf(object);
  if (object.timeMs <= pass.fromMs) return pass.late.has(digest) ? "reading" : "nothing";
  if (pass.known.has(digest) || pass.aging.has(digest)) return "nothing";
  return object.timeMs > pass.upToMs ? "digest" : "reading";
}

export function finishedBy({ upToMs, sketch, known, match, excluded }: Pass): Finished {
  return { upToMs, sketch, known: [...known], match, excluded };
}
