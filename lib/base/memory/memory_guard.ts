import {
  type Admission,
  type Cancel,
  type Clock,
  ConveyorError,
  MEMORY_LIMITS,
  MIB,
  type Millis,
  STEP_LIMITS,
  type Timers,
} from "../mod.ts";
import type { MemoryGauge } from "./memory_budget.ts";
import {
  type Effort,
  freeUnusedMemory,
  memoryLimit,
  type MemoryUse,
  memoryUse,
} from "./process_memory.ts";

/** Bytes that built-in steps may still take. `threshold` is that of `MemoryGuard`. */
export function freeMemoryForSteps(threshold: number): number {
  return STEP_LIMITS.memoryShare * threshold * memoryLimit().bytes - Deno.memoryUsage().rss;
}

/** Reading the memory use is expensive, so it is cached. */
const READ_INTERVAL: Millis = 250;
/** Memory use is measured early once requests may have allocated this share of the limit. */
const UNREAD_SHARE = 0.01;
/** The share of the limit that is always worth a collection. */
const GARBAGE_SHARE = 0.03;
/** Overload ends below this share of the threshold, so that the state doesn't flap. */
const HYSTERESIS = 0.95;
const IDLE_ROOM_SHARE = 0.1;
const CHECK_MS: Millis = 1_000;
const CHECKS_PER_TRIM = 10;
/** Pause after a collection, as a multiple of its duration. A node that is really full must still serve. */
const PAUSES = {
  young: { helped: 2, failed: 4 },
  old: { helped: 4, failed: 30 },
  all: { helped: 4, failed: 30 },
} as const;

/** Detects that memory is running out, so that the node can reject new load in time. */
export class MemoryGuard implements Admission, MemoryGauge {
  #use: MemoryUse = { resident: 0, limit: 0, heap: 0, heapLimit: 0 };
  #readAt: Millis = -Infinity;
  #unreadBytes = 0;
  #discardedBytes = 0;
  #reservedBytes = 0;
  /** Resident memory after the last full collection. */
  #liveBytes = 0;
  #lowestResidentBytes = Infinity;
  #isOverloaded = false;
  readonly #pausedUntil = { young: -Infinity, old: -Infinity, all: -Infinity };

  /** `threshold` is a share of the memory limit, above 0 and at most 1. */
  constructor(
    private readonly threshold: number,
    private readonly clock: Pick<Clock, "monotonic">,
    private readonly read: () => MemoryUse = memoryUse,
    private readonly free: (effort: Effort) => void = freeUnusedMemory,
  ) {}

  /** Frees memory also while no request comes. */
  watch(timers: Timers): Cancel {
    let count = 0;
    const check = (): void => {
      if (++count % CHECKS_PER_TRIM === 0) this.free("pages");
      this.#refresh();
      cancel = timers.after(CHECK_MS, check);
    };
    let cancel = timers.after(CHECK_MS, check);
    return () => cancel();
  }

  overloadReason(): string | undefined {
    this.#refresh();
    return this.#isOverloaded ? this.#describe() : undefined;
  }

  reserve(bytes: number, laterBytes = 0): void {
    this.#refresh();
    const neededBytes = this.#reservedBytes + bytes + laterBytes;
    // No collection frees the memory of running requests.
    const growthBytes = this.#use.resident - this.#liveBytes;
    if (this.#reservedBytes === 0 || this.#fits(neededBytes - growthBytes)) {
      this.#collectUntilFits(neededBytes);
    }
    if (this.#fits(neededBytes)) return void (this.#reservedBytes += bytes);
    const mebibytes = Math.ceil(neededBytes / MIB);
    const more = this.#isOverloaded ? "" : `, and its requests would need ${mebibytes} MiB more`;
    throw new ConveyorError("resource_exhausted", this.#describe() + more, CHECK_MS);
  }

  budgetBytes(): number {
    if (this.#use.limit === 0) this.#measure();
    return MEMORY_LIMITS.budgetShare * Math.min(this.#use.limit, this.#use.heapLimit);
  }

  hasRoom(bytes: number): boolean {
    this.#refresh();
    this.#collectUntilFits(this.#reservedBytes + bytes);
    this.#isOverloaded &&= !this.#fits(0);
    return this.#fits(this.#reservedBytes + bytes);
  }

  mayHaveGarbage(): boolean {
    return this.#use.resident - this.#liveBytes > GARBAGE_SHARE * this.#use.limit;
  }

  onUsed(bytes: number): void {
    this.#unreadBytes += bytes;
  }

  capacityBytes(): number {
    const bytes = this.threshold * this.#use.limit - this.#lowestResidentBytes;
    // A node that has always been nearly full does not know its idle size.
    return bytes > IDLE_ROOM_SHARE * this.#use.limit ? bytes : Infinity;
  }

  release(bytes: number): void {
    this.#reservedBytes -= bytes;
    this.#unreadBytes += bytes;
  }

  discard(bytes: number): void {
    this.#unreadBytes += bytes;
    this.#discardedBytes += bytes;
    if (this.#discardedBytes < GARBAGE_SHARE * this.#use.limit) return;
    this.#discardedBytes = 0;
    this.free("young");
    this.#refresh();
  }

  #refresh(): void {
    const isRecent = this.clock.monotonic() - this.#readAt < READ_INTERVAL;
    if (isRecent && this.#unreadBytes < UNREAD_SHARE * this.#use.limit) return;
    this.#measure();
    this.#collectUntilFits(0);
    this.#isOverloaded = !this.#fits(0);
  }

  #measure(): void {
    this.#use = this.read();
    this.#lowestResidentBytes = Math.min(this.#lowestResidentBytes, this.#use.resident);
    this.#readAt = this.clock.monotonic();
    this.#unreadBytes = 0;
  }

  /** V8 does not know the limit, and a node that refuses all work gives it no other reason to collect. */
  #collectUntilFits(bytes: number): void {
    for (const effort of ["young", "old", "all"] as const) {
      if (this.#fits(bytes)) return;
      const startedAt = this.clock.monotonic();
      if (startedAt < this.#pausedUntil[effort] && !this.#isUrgent()) continue;
      const { resident, limit } = this.#use;
      this.free(effort);
      this.#measure();
      if (effort === "all") this.#liveBytes = this.#use.resident;
      const hasHelped = resident - this.#use.resident > GARBAGE_SHARE * limit;
      const factor = PAUSES[effort][hasHelped ? "helped" : "failed"];
      this.#pausedUntil[effort] = this.#readAt + factor * (this.#readAt - startedAt);
    }
  }

  /** Whether the process is close to being killed, and has grown since the last full collection. */
  #isUrgent(): boolean {
    const { resident, limit } = this.#use;
    return resident > limit * (1 + this.threshold) / 2 && this.mayHaveGarbage();
  }

  #fits(bytes: number): boolean {
    return this.#shareWith(bytes) < this.threshold * (this.#isOverloaded ? HYSTERESIS : 1);
  }

  #shareWith(bytes: number): number {
    const { resident, limit, heap, heapLimit } = this.#use;
    return Math.max((resident + bytes) / limit, heap / heapLimit);
  }

  #describe(): string {
    return `this node uses ${Math.round(this.#shareWith(0) * 100)} % of its memory limit`;
  }
}
