import { type Millis, RECORD_LIMITS } from "../../base/mod.ts";
import type { Partition } from "../buffer/mod.ts";
import type { Intake } from "../intake/intake.ts";
import type { NodeParts } from "../node_parts.ts";

export type ReadAheadOptions = Pick<NodeParts, "clock" | "timers"> & {
  readonly intake: Pick<Intake, "whenReleased">;
  /** What may wait for the next batch of a pipeline. */
  readonly limitBytes: number;
};

/**
 * Keeps a source one batch ahead of a fast pipeline. Records that wait longer reach V8's old generation, where only a
 * major collection frees them. The source of a slow or blocked pipeline reads on, up to the limits of the buffer.
 */
export class ReadAhead {
  /** Until when the source of a partition reads without waiting. */
  readonly #slowUntil = new WeakMap<Partition, Millis>();

  constructor(private readonly options: ReadAheadOptions) {}

  /** Whether the source should call `wait` before it adds records. */
  isAhead(partition: Partition, pipelineIds: readonly string[]): boolean {
    const slowUntil = this.#slowUntil.get(partition) ?? -Infinity;
    return this.options.clock.monotonic() >= slowUntil &&
      this.#countBytes(partition, pipelineIds) > this.options.limitBytes;
  }

  /** Resolves when a pipeline has taken a batch's worth of records, has caught up, or has proved slow. */
  async wait(
    partition: Partition,
    pipelineIds: readonly string[],
    signal: AbortSignal,
  ): Promise<void> {
    const { clock, timers, intake, limitBytes } = this.options;
    const goalBytes = Math.max(limitBytes, this.#countBytes(partition, pipelineIds) - limitBytes);
    const ended = new AbortController();
    const end = (): void => ended.abort();
    const cancelTimer = timers.after(RECORD_LIMITS.readAheadWaitMs, () => {
      this.#slowUntil.set(partition, clock.monotonic() + RECORD_LIMITS.slowPipelineMs);
      end();
    });
    signal.addEventListener("abort", end);
    try {
      while (!ended.signal.aborted && this.#countBytes(partition, pipelineIds) > goalBytes) {
        await intake.whenReleased(ended.signal);
      }
    } finally {
      cancelTimer();
      signal.removeEventListener("abort", end);
    }
  }

  /** Returns the bytes that the fastest of the pipelines has not taken. */
  #countBytes({ numbered }: Partition, pipelineIds: readonly string[]): number {
    // A backlog on disk can be long. Counting stops at what a source can have in memory.
    const enoughBytes = RECORD_LIMITS.unstoredHeldBytes;
    return Math.min(...pipelineIds.map((id) => numbered.countUntakenBytes(id, enoughBytes)));
  }
}
