import type { Millis } from "../../../lib/base/mod.ts";
import type { Entry } from "./entry.ts";

/** One read of an entry, and the position after it. */
export type Reading = {
  readonly entry: Entry;
  readonly partition: number;
  readonly sequence: bigint;
  /** Of a file: which one it is, and the number of its first byte. */
  readonly replacedAt: Millis;
  readonly base: bigint;
  /** The position from which the source has got here. */
  readonly previous: Reading | undefined;
};

/** All that sources have read. A position is the index of a reading, so it names every record before it. */
export class Readings {
  readonly #all: Reading[] = [];
  readonly #byNumber = new Map<string, Entry>();
  /** In the order of their first read. */
  readonly entries = new Set<Entry>();

  /** Returns its position. */
  add(reading: Reading): Uint8Array {
    this.#byNumber.set(`${reading.partition} ${reading.sequence}`, reading.entry);
    this.entries.add(reading.entry);
    return new TextEncoder().encode(`${this.#all.push(reading) - 1}`);
  }

  /** Skips the first line of a committed position, which names its input. */
  at(position: Uint8Array | undefined): Reading | undefined {
    return position && this.#all[Number(new TextDecoder().decode(position).split("\n").at(-1))];
  }

  entryOf(partition: number, sequence: bigint): Entry | undefined {
    return this.#byNumber.get(`${partition} ${sequence}`);
  }

  /** The entries that a position has passed. */
  upTo(position: Uint8Array | undefined): Entry[] {
    const entries: Entry[] = [];
    for (let it = this.at(position); it !== undefined; it = it.previous) entries.push(it.entry);
    return entries.reverse();
  }
}
