import { DEAD_LETTER_STAGE, type Item } from "./protocol.ts";
import type { Stage } from "./stage.ts";

/**
 * Decides when sinks may run ahead of a blocked stage in another branch. The lead lasts until that stage has
 * caught up with the batches that were taken during its blockage.
 */
export class Lead {
  #state: "none" | "growing" | "catching_up" = "none";
  /** The unfinished batches that were taken while the lead grew. */
  readonly #batches = new Set<number>();

  get isActive(): boolean {
    return this.#state !== "none";
  }

  /** `stages`: in topological order. */
  update(stages: Iterable<Stage<Item>>): void {
    const stopped = new Set<string>();
    let hasFreeSink = false;
    for (const { plan: { id, isSink, upstreamIds }, blockage } of stages) {
      if (id === DEAD_LETTER_STAGE) continue;
      if (blockage !== undefined || upstreamIds.some((it) => stopped.has(it))) stopped.add(id);
      else hasFreeSink ||= isSink;
    }
    if (!hasFreeSink) this.#state = "none";
    else if (stopped.size > 0) this.#state = "growing";
    else this.#state = this.#batches.size > 0 ? "catching_up" : "none";
  }

  onTaken(batch: number): void {
    if (this.#state === "growing") this.#batches.add(batch);
  }

  onMerged(batch: number, into: number): void {
    if (this.#batches.delete(batch)) this.#batches.add(into);
  }

  onEnded(batch: number): void {
    this.#batches.delete(batch);
  }
}
