import { type Backoff, backoffPause, MEMORY_LIMITS, type Timers } from "../../base/mod.ts";
import type { MemoryBudget, MemoryClaim } from "../../base/memory/mod.ts";
import type { Deferral } from "./core/mod.ts";

export interface DeliveringPipeline {
  /** See `StartGate`. */
  whenAdmitted(): Promise<void> | undefined;
  isBlocked(): boolean;
  /** Drops what the pipeline has loaded and transformed. Its batches keep their receipts, and are loaded again. */
  stepBack(): void;
  /** Lets the pipeline take batches again. */
  wake(): void;
}

type Rest = { readonly ended: Promise<void>; readonly abort: AbortController };

const REST: Backoff = { initial: MEMORY_LIMITS.restMs, max: MEMORY_LIMITS.restMaxMs };

/**
 * The claim of one pipeline on the memory of its node. All sizes are bytes of records. A blocked pipeline that keeps
 * others waiting gives its memory back, and rests until some is spare.
 */
export class DeliveryMemory {
  /** Open calls of built-in transforms. */
  passCount = 0;
  readonly #claim: MemoryClaim;
  #growthBytes = 0;
  /** The reservation of a pass lasts until `setGrowth` has its outputs. */
  #endedPassBytes = 0;
  #waitsForStart = false;
  #blockedMs = 0;
  #rest: Rest | undefined;
  /** Rests since the pipeline has last had no batches. */
  #restCount = 0;

  constructor(
    private readonly budget: MemoryBudget,
    private readonly timers: Timers,
    private readonly pipeline: DeliveringPipeline,
  ) {
    this.#claim = budget.open("delivery", () => this.#onPressed());
  }

  get isWaiting(): boolean {
    return this.#rest !== undefined || this.#claim.isWaiting();
  }

  /** Whether the pipeline may take a batch. `isFirst`: it has none, so no end of a batch would wake it. */
  mayTake(isFirst: boolean): boolean {
    if (!isFirst) return this.#rest === undefined && this.budget.isOpen;
    if (this.#waitsForStart) return false;
    const admitted = this.pipeline.whenAdmitted();
    this.#waitsForStart = admitted !== undefined;
    void admitted?.then(() => {
      this.#waitsForStart = false;
      this.pipeline.wake();
    });
    return !this.#waitsForStart;
  }

  /** Reserves memory for a batch that is to be loaded. Returns a promise only if that has to wait. */
  reserveBatch(bytes: number): Promise<void> | undefined {
    const take = (): Promise<void> | undefined => this.#claim.take(MEMORY_LIMITS.perByte * bytes);
    return this.#rest === undefined ? take() : this.#rest.ended.then(take);
  }

  /** Starts a call of built-in transforms, which can reserve memory for its outputs until `signal` is aborted. */
  runPass<Outcome>(
    signal: AbortSignal,
    start: (reserve: (bytes: number) => Promise<void>) => Promise<Outcome> | Deferral,
  ): Promise<Outcome> | Deferral {
    let reservedBytes = 0;
    const started = start(async (bytes) => {
      await this.#claim.take(MEMORY_LIMITS.perByte * bytes, signal);
      reservedBytes += bytes;
    });
    if ("until" in started) return started;
    this.passCount++;
    return started.finally(() => {
      this.passCount--;
      this.#endedPassBytes += reservedBytes;
    });
  }

  release(bytes: number): void {
    if (bytes > 0) this.#claim.add(-MEMORY_LIMITS.perByte * bytes);
  }

  /** Call when the core has the outcome of a call. */
  releaseEndedPasses(): void {
    const bytes = this.#endedPassBytes;
    this.#endedPassBytes = 0;
    this.release(bytes);
  }

  /** Sets what ended calls of transforms have added to the batches. */
  setGrowth(bytes: number): void {
    const added = bytes - this.#growthBytes;
    this.#growthBytes = bytes;
    if (added !== 0) this.#claim.add(MEMORY_LIMITS.perByte * added);
  }

  /** Call when the pipeline has no batches. */
  onDrained(): void {
    this.#blockedMs = this.#restCount = 0;
    this.endRest();
  }

  /** Call when the batches have to end or to start again. */
  endRest(): void {
    this.#rest?.abort.abort();
  }

  close(): void {
    this.#claim.close();
    this.endRest();
  }

  #onPressed(): void {
    const { budget, timers, pipeline } = this;
    if (this.#rest !== undefined) return;
    this.#blockedMs = pipeline.isBlocked() ? this.#blockedMs + MEMORY_LIMITS.checkMs : 0;
    if (this.#blockedMs < MEMORY_LIMITS.blockedHoldMs) return;
    this.#blockedMs = 0;
    const abort = new AbortController();
    // The sink of this pipeline can return while the holders of the memory stay blocked.
    const cancel = timers.after(backoffPause(REST, ++this.#restCount), () => abort.abort());
    const ended = budget.whenSpare(this.#claim.getBytes(), abort.signal).then(() => {
      cancel();
      this.#rest = undefined;
      pipeline.wake();
    });
    this.#rest = { ended, abort };
    pipeline.stepBack();
  }
}
