import type { Random } from "../../../simulation/random.ts";

/** Draws in random order, and each item once before any repeats. So a short run misses few events. */
export class Deck<T> {
  #rest: T[] = [];

  constructor(private readonly random: Random, private readonly items: readonly T[]) {}

  draw(): T {
    if (this.#rest.length === 0) this.#rest = this.random.shuffle(this.items);
    return this.#rest.pop()!;
  }
}
