import { lowerBound } from "../../base/mod.ts";
import { S3_LIMITS } from "./limits.ts";

/** The digests of one listing, in 8 bytes each. */
export class ListedDigests {
  readonly #added: number[] = [];
  #sorted: Float64Array | undefined;
  /** False if the listing has too many objects. */
  isComplete = true;

  add(digest: number): void {
    this.isComplete &&= this.#added.length < S3_LIMITS.comparedObjects;
    if (this.isComplete) this.#added.push(digest);
  }

  /** Call it after the last `add`. */
  has(digest: number): boolean {
    const sorted = this.#sorted ??= Float64Array.from(this.#added.splice(0)).sort();
    return sorted[lowerBound(0, sorted.length, (i) => sorted[i]! < digest)] === digest;
  }
}
