/** Tells when the records that a pipeline has in delivery are finished. */
import type { Slice } from "../buffer/mod.ts";

/** `lost`: the records are delivered again, and can have other ids then. */
export type Fate = "open" | "finished" | "lost";

/** Has the fate of a batch, without keeping its records in memory after its end. */
export class Ticket {
  #fate: Fate = "open";
  #slice: Slice | undefined;
  #isHeld = false;

  constructor(slice: Slice) {
    this.#slice = slice;
  }

  get fate(): Fate {
    // A batch that loses its hold is never settled.
    if (this.#isHeld && this.#slice?.log.isCurrent(this.#slice) === false) this.close();
    return this.#fate;
  }

  get isInProgress(): boolean {
    return this.#fate === "open" && !this.#isHeld;
  }

  /** A sink keeps the records after the end of their batch. */
  hold(): void {
    this.#isHeld = true;
  }

  close(isSettled = false): void {
    if (this.#slice === undefined) return;
    this.#fate = isSettled && this.#slice.log.isCurrent(this.#slice) ? "finished" : "lost";
    this.#slice = undefined;
  }
}

export class OpenBatches {
  #tickets: Ticket[] = [];

  add(slice: Slice): Ticket {
    const ticket = new Ticket(slice);
    this.#tickets = [...this.list(), ticket];
    return ticket;
  }

  /** Returns the batches that a step can be working on. */
  list(): readonly Ticket[] {
    return this.#tickets.filter((it) => it.isInProgress);
  }
}
