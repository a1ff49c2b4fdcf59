import { hash } from "node:crypto";
import { CELLS, type Digest, RANGE } from "./finished.ts";
import { ListedDigests } from "./listed_digests.ts";
import { S3_LIMITS } from "./limits.ts";

/** The sum of the digests of keys modulo 2^48, for each of `CELLS` groups. */
export type KeySums = readonly number[];

/**
 * The keys of which a version was read, so that a source recognizes an overwritten object. A key is forgotten
 * when a listing lacks it. The position has only sums of the keys. What the finished objects of the first listing
 * leave of a sum belongs to objects that were overwritten or removed since.
 */
export class ReadKeys {
  #listed: ListedDigests | undefined;
  #listing = new ListedDigests();
  #sums = emptySums();
  #listingSums = emptySums();
  /** The keys of the first listing that are new or overwritten. */
  readonly #unfinished: Digest[] = [];
  readonly #sinceListing = new Set<Digest>();

  constructor(private readonly stored: KeySums | undefined) {}

  /** Returns undefined before the end of the first listing. */
  copySums(): KeySums | undefined {
    return this.#listed && [...this.#sums];
  }

  /** Call for each object of a listing, and then `endListing`. */
  onListed(key: string, isFinished: () => boolean): void {
    const digest = digestOfKey(key);
    const isFirst = this.#listed === undefined;
    if (this.#has(digest) || (isFirst && isFinished())) this.#addToListing(digest);
    else if (isFirst && this.stored && this.#unfinished.length < S3_LIMITS.comparedObjects) {
      this.#unfinished.push(digest);
    }
  }

  endListing(): void {
    for (const digest of this.#takeOverwritten()) this.#addToListing(digest);
    this.#listed = this.#listing;
    this.#sums = this.#listingSums;
    this.#listing = new ListedDigests();
    this.#listingSums = emptySums();
    this.#sinceListing.clear();
  }

  /** Call when an object is opened at its start. Returns whether the key was read before. */
  onRead(key: string): boolean {
    const digest = digestOfKey(key);
    if (this.#has(digest)) return true;
    if (this.#sinceListing.size < S3_LIMITS.comparedObjects) this.#sinceListing.add(digest);
    addTo(this.#sums, digest);
    return false;
  }

  /** The rest of a sum identifies one key of its group, or all that are unfinished. */
  #takeOverwritten(): Digest[] {
    const unfinished = this.#unfinished.splice(0);
    const sums = emptySums();
    for (const digest of unfinished) addTo(sums, digest);
    return unfinished.filter((digest) => {
      const cell = digest % CELLS;
      const rest = ((this.stored?.[cell] ?? 0) - this.#listingSums[cell]! + RANGE) % RANGE;
      return rest === digest || rest === sums[cell];
    });
  }

  #addToListing(digest: Digest): void {
    this.#listing.add(digest);
    addTo(this.#listingSums, digest);
  }

  #has(digest: Digest): boolean {
    return this.#sinceListing.has(digest) || this.#listed?.has(digest) === true;
  }
}

function emptySums(): number[] {
  return new Array(CELLS).fill(0);
}

function addTo(sums: number[], digest: Digest): void {
  sums[digest % CELLS] = (sums[digest % CELLS]! + digest) % RANGE;
}

function digestOfKey(key: string): Digest {
  return Number.parseInt(hash("sha1", key, "hex").slice(0, 12), 16);
}
