/**
 * Lets the interrupted read of a table without a key continue, where no `truncate` can take its rows back. The next
 * scan skips as many rows as were pushed, if they have the same checksum. This is kept in memory only: after a crash,
 * a sink can have more rows than the position shows.
 */
import { hash } from "node:crypto";
import type { Run, Tuple } from "./ports.ts";

/** The first rows of a scan. */
export class Prefix {
  count = 0;
  #sum = 0n;

  add(row: Tuple): void {
    this.count++;
    this.#sum += hash("sha256", JSON.stringify(row), "buffer").readBigUInt64LE();
  }

  equals(other: Prefix): boolean {
    return this.count === other.count && this.#sum === other.#sum;
  }
}

export class ReadPrefixes {
  /** The pushed rows of each unfinished read, by `scanIdOf`. */
  readonly byTable: Map<string, Prefix> = new Map();
  /** The number of the last of these rows. */
  lastSequence = 0n;
  /** The runs that can have made the next position, unless another node has read meanwhile. */
  #runIds: readonly string[] = [];

  static of({ context }: Run): ReadPrefixes {
    return context.keep("read prefixes", () => new ReadPrefixes());
  }

  /** Forgets all prefixes unless the new run continues behind them. `previous` is the `run` of its position. */
  startRun(runId: string, previous: string, sequence: bigint): void {
    const [previousId = ""] = previous.split(".");
    if (!this.#runIds.includes(previousId) || sequence < this.lastSequence) this.byTable.clear();
    this.#runIds = [previousId, runId];
  }
}
