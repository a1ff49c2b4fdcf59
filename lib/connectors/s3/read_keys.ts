import { hash } from "node:crypto";
import { ListedDigests } from "./listed_digests.ts";
import { S3_LIMITS } from "./limits.ts";

/**
 * The keys of which a version was read, so that a source recognizes an overwritten object. A key is forgotten
 * when a listing lacks it. The position has no keys, so the first listing gives those of earlier runs.
 */
export class ReadKeys {
  #listed: ListedDigests | undefined;
  #listing = new ListedDigests();
  readonly #sinceListing = new Set<number>();

  /** Call for each object of a listing, and then `endListing`. */
  onListed(key: string, isFinished: () => boolean): void {
    const digest = digestOfKey(key);
    if (this.#has(digest) || (this.#listed === undefined && isFinished())) {
      this.#listing.add(digest);
    }
  }

  endListing(): void {
    this.#listed = this.#listing;
    this.#listing = new ListedDigests();
    this.#sinceListing.clear();
  }

  /** Call at the first record of an object. Returns whether the key was read before. */
  onRead(key: string): boolean {
    const digest = digestOfKey(key);
    const wasRead = this.#has(digest);
    if (this.#sinceListing.size < S3_LIMITS.comparedObjects) this.#sinceListing.add(digest);
    return wasRead;
  }

  #has(digest: number): boolean {
    return this.#sinceListing.has(digest) || this.#listed?.has(digest) === true;
  }
}

function digestOfKey(key: string): number {
  return Number.parseInt(hash("sha1", key, "hex").slice(0, 12), 16);
}
