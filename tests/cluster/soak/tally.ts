// Compares the records that targets have received with those that were sent to them. Pure.

export type RecordCounts = {
  readonly sent: number;
  /** Ids of records. */
  readonly missing: readonly string[];
  readonly repeated: readonly string[];
  /** Records at another target than their own, as `ID at TARGET`. */
  readonly misrouted: readonly string[];
};

type Entry = {
  readonly target: string;
  arrivals: number;
  maxArrivals: number;
  isMisrouted: boolean;
};

export class Tally {
  /** Set around a kill. A record that first arrives meanwhile may arrive once more. */
  isCrashing = false;
  readonly #entries = new Map<string, Entry>();
  readonly #misrouted: string[] = [];

  /** Returns the ids of `count` new records for `target`. */
  create(target: string, count: number): string[] {
    return Array.from({ length: count }, () => {
      const id = `${target}/${this.#entries.size}`;
      this.#entries.set(id, { target, arrivals: 0, maxArrivals: 1, isMisrouted: false });
      return id;
    });
  }

  receive(target: string, id: string): void {
    const entry = this.#entries.get(id);
    if (entry?.target === target) {
      entry.arrivals++;
      if (this.isCrashing && entry.arrivals === 1) entry.maxArrivals = 2;
      return;
    }
    this.#misrouted.push(`${id} at ${target}`);
    if (entry !== undefined) entry.isMisrouted = true;
  }

  /** Whether each record has reached some target, so that more waiting is useless. */
  haveArrived(ids: readonly string[]): boolean {
    return ids.every((id) => {
      const entry = this.#entries.get(id);
      return entry !== undefined && (entry.arrivals > 0 || entry.isMisrouted);
    });
  }

  get sent(): number {
    return this.#entries.size;
  }

  count(): RecordCounts {
    const entries = [...this.#entries];
    return {
      sent: entries.length,
      missing: entries.filter(([, { arrivals }]) => arrivals === 0).map(([id]) => id),
      repeated: entries.filter(([, it]) => it.arrivals > it.maxArrivals).map(([id]) => id),
      misrouted: [...this.#misrouted],
    };
  }
}
