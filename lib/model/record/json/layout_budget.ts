import { MIB } from "../../../base/mod.ts";

const FIRST_BYTES = 1 * MIB;
const MAX_BYTES = 8 * MIB;
const BYTES_PER_REFUSAL = 32;

/**
 * Limits the memory of shared layouts, and the time to make them. Only refusals raise the allowance, so only a few in
 * a hundred records add a layout if names never repeat. A frequent layout is soon among those.
 */
export class LayoutBudget {
  #usedBytes = 0;
  #allowedBytes = FIRST_BYTES;

  /** Whether the allowance has reached its limit. */
  get isExhausted(): boolean {
    return this.#allowedBytes >= MAX_BYTES;
  }

  /** Returns whether one more layout may be shared. */
  admit(): boolean {
    if (this.#usedBytes < this.#allowedBytes) return true;
    if (!this.isExhausted) this.#allowedBytes += BYTES_PER_REFUSAL;
    return false;
  }

  charge(bytes: number): void {
    this.#usedBytes += bytes;
  }
}
