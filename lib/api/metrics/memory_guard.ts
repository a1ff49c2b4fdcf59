import process from "node:process";
import { getHeapStatistics } from "node:v8";
import { type Clock, type Millis, STEP_LIMITS } from "../../base/mod.ts";

/** In bytes. */
export type MemoryUse = {
  readonly resident: number;
  readonly limit: number;
  readonly heap: number;
  readonly heapLimit: number;
};

/** The cgroup's memory limit (v1 or v2), or the machine's memory, in bytes. */
export function memoryLimit(): number {
  const machine = Deno.systemMemoryInfo().total;
  // Without a limit, this is 0, undefined, or larger than any machine's memory.
  const group = process.constrainedMemory?.() ?? 0;
  return group > 0 ? Math.min(group, machine) : machine;
}

export function memoryUse(): MemoryUse {
  const { rss: resident, heapUsed: heap } = Deno.memoryUsage();
  const { heap_size_limit: heapLimit } = getHeapStatistics();
  return { resident, limit: memoryLimit(), heap, heapLimit };
}

/** Bytes that built-in steps may still take. `threshold` is that of `MemoryGuard`. */
export function freeMemoryForSteps(threshold: number): number {
  return STEP_LIMITS.memoryShare * threshold * memoryLimit() - Deno.memoryUsage().rss;
}

/** Reading the memory use is expensive, so it is cached. */
const READ_INTERVAL: Millis = 250;
/** Overload ends below this share of the threshold, so that the state doesn't flap. */
const HYSTERESIS = 0.95;

/** Detects that memory is running out, so that the node can reject new load in time. */
export class MemoryGuard {
  readonly #threshold: number;
  readonly #clock: Pick<Clock, "monotonic">;
  readonly #read: () => MemoryUse;
  #readAt: Millis = -Infinity;
  #reason: string | undefined;

  /** `threshold` is a share of the memory limit, above 0 and at most 1. */
  constructor(
    threshold: number,
    clock: Pick<Clock, "monotonic">,
    read: () => MemoryUse = memoryUse,
  ) {
    this.#threshold = threshold;
    this.#clock = clock;
    this.#read = read;
  }

  /** Undefined if there is enough memory. */
  overloadReason(): string | undefined {
    const now = this.#clock.monotonic();
    if (now - this.#readAt < READ_INTERVAL) return this.#reason;
    this.#readAt = now;
    const { resident, limit, heap, heapLimit } = this.#read();
    const share = Math.max(resident / limit, heap / heapLimit);
    const threshold = this.#threshold * (this.#reason === undefined ? 1 : HYSTERESIS);
    this.#reason = share < threshold
      ? undefined
      : `this node uses ${Math.round(share * 100)} % of its memory limit`;
    return this.#reason;
  }
}
