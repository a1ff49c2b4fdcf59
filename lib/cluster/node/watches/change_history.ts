import { lowerBound, type Revision } from "../../../base/mod.ts";

export type HistoryLimits<T> = {
  readonly events: number;
  readonly bytes: number;
  readonly estimateBytes: (change: T) => number;
};

/** While a watcher still needs old changes, the history may exceed its limits by this factor. */
const MAX_EXTENSION = 4;

/** The newest changes by revision, in a ring buffer limited by number and size. */
export class ChangeHistory<T extends { readonly revision: Revision }> {
  readonly #ring: (T | undefined)[] = [];
  /** One more than the maximum, because a change is added before old ones are dropped. */
  readonly #ringSize: number;
  /** Positions of the oldest change and after the newest. They only grow; see `#at`. */
  #first = 0;
  #end = 0;
  #bytes = 0;
  #pushedBytes = 0;
  #startRevision: Revision;

  constructor(private readonly limits: HistoryLimits<T>, startRevision: Revision) {
    this.#ringSize = MAX_EXTENSION * limits.events + 1;
    this.#startRevision = startRevision;
  }

  /** The history contains every change after this revision. */
  get startRevision(): Revision {
    return this.#startRevision;
  }

  /** Size of all changes so far, including dropped ones. */
  get pushedBytes(): number {
    return this.#pushedBytes;
  }

  /** Changes after `neededAfter` are kept beyond the limits, up to `MAX_EXTENSION`. */
  push(change: T, neededAfter: Revision = Infinity): void {
    this.#ring[this.#end % this.#ringSize] = change;
    this.#end++;
    const bytes = this.limits.estimateBytes(change);
    this.#bytes += bytes;
    this.#pushedBytes += bytes;
    while (
      this.#exceedsLimits(1) &&
      (this.#at(this.#first).revision <= neededAfter || this.#exceedsLimits(MAX_EXTENSION))
    ) {
      this.#dropOldest();
    }
  }

  #exceedsLimits(factor: number): boolean {
    const { events, bytes } = this.limits;
    const count = this.#end - this.#first;
    return count > 0 && (count > factor * events || this.#bytes > factor * bytes);
  }

  #dropOldest(): void {
    const index = this.#first++ % this.#ringSize;
    const dropped = this.#ring[index]!;
    this.#ring[index] = undefined;
    this.#bytes -= this.limits.estimateBytes(dropped);
    this.#startRevision = dropped.revision;
  }

  /** The first `limit` changes after `revision`; undefined if some of them are dropped. */
  after(revision: Revision, limit: number): T[] | undefined {
    if (revision < this.#startRevision) return undefined;
    const changes: T[] = [];
    for (let at = this.#firstAfter(revision); at < this.#end && changes.length < limit; at++) {
      changes.push(this.#at(at));
    }
    return changes;
  }

  /** The newest changes within the limits, without what is kept for watchers. */
  newest(): { afterRevision: Revision; events: T[] } {
    const { events: maxEvents, bytes, estimateBytes } = this.limits;
    let remainingBytes = bytes;
    let from = this.#end;
    while (from > this.#first && this.#end - from < maxEvents) {
      remainingBytes -= estimateBytes(this.#at(from - 1));
      if (remainingBytes < 0) break;
      from--;
    }
    const afterRevision = from === this.#first ? this.#startRevision : this.#at(from - 1).revision;
    return { afterRevision, events: this.after(afterRevision, Infinity) ?? [] };
  }

  /** Replaces the history. `changes` are all changes after `startRevision`. */
  reset(startRevision: Revision, changes: Iterable<T>): void {
    this.#ring.length = 0;
    this.#first = 0;
    this.#end = 0;
    this.#bytes = 0;
    this.#startRevision = startRevision;
    for (const change of changes) this.push(change);
  }

  #at(position: number): T {
    return this.#ring[position % this.#ringSize]!;
  }

  /** Position of the first change after `revision`, by binary search. */
  #firstAfter(revision: Revision): number {
    return lowerBound(this.#first, this.#end, (i) => this.#at(i).revision <= revision);
  }
}
