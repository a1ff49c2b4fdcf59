import type { DeliveryLimits, Millis } from "../../base/mod.ts";
import type { Stage } from "../../pipeline/mod.ts";

type BatchOptions = Pick<Stage, "batch" | "builtin" | "maxRecordsPerSecond">;

/**
 * Records per call of a stage. A gRPC call costs as much CPU as about a hundred records, so a fast
 * service gets larger batches. A slow one does not: it would run out of time.
 */
export class BatchSize {
  #usual: number;
  #canGrow = false;
  #isFast = false;

  constructor(private readonly limits: DeliveryLimits) {
    this.#usual = limits.batchRecords;
  }

  get records(): number {
    return this.#usual * (this.#canGrow && this.#isFast ? this.limits.fastBatchFactor : 1);
  }

  update({ batch: { maxRecords }, builtin, maxRecordsPerSecond }: BatchOptions): void {
    this.#usual = Math.min(maxRecords || this.limits.batchRecords, maxRecordsPerSecond || Infinity);
    this.#canGrow = maxRecords === 0 && maxRecordsPerSecond === 0 && builtin === "";
  }

  onCall(took: Millis, recordCount: number): void {
    if (took > this.limits.fastCallMs) this.#isFast = false;
    else if (recordCount >= this.#usual) this.#isFast = true;
  }

  onError(): void {
    this.#isFast = false;
  }
}
