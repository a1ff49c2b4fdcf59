import {
  type Clock,
  ConveyorError,
  type DeliveryLimits,
  type Millis,
  type Rng,
} from "../../base/mod.ts";
import { ServiceCallError } from "../services/service_call_error.ts";
import type { StageRecord } from "../services/stage_service.ts";
import type { ServiceHealth } from "./service_health.ts";
import type { SendPermission, StageCalls } from "./stage_calls.ts";

/** Records that wait for earlier ones of their partition. */
export type QueuedBatch = {
  readonly records: readonly StageRecord[];
  readonly getPermission: () => SendPermission;
};

export interface LookAheadStage {
  readonly calls: StageCalls;
  readonly health: ServiceHealth;
  readonly queuedBatches: ReadonlySet<QueuedBatch>;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly limits: DeliveryLimits;
}

/**
 * Several records in a row that break a service look like an outage, and would block their partition for
 * good. Only a later record shows the difference. It is delivered again in its turn.
 */
export class LookAhead {
  #nextAt: Millis | undefined;

  constructor(private readonly stage: LookAheadStage) {}

  /** Sends one queued record if an outage has lasted for another interval. */
  async sendIfDue(): Promise<void> {
    const { clock, limits, health, queuedBatches } = this.stage;
    if (health.outage === undefined) return this.#nextAt = undefined;
    this.#nextAt ??= clock.monotonic() + limits.lookAheadMs;
    const batch = clock.monotonic() < this.#nextAt ? undefined : this.#pick([...queuedBatches]);
    const record = batch && this.#pick(batch.records);
    if (batch === undefined || record === undefined) return;
    this.#nextAt = undefined;
    if (await this.#getsVerdict(record, batch)) health.onVerdict();
  }

  async #getsVerdict(record: StageRecord, { getPermission }: QueuedBatch): Promise<boolean> {
    try {
      const [result] = await this.stage.calls.send([record], { isIsolated: true, getPermission });
      return result?.kind !== "failed" || !(result.isInconclusive || result.isOverflow);
    } catch (error) {
      if (error instanceof ServiceCallError) return !error.isRetryable;
      // The partition of the queued record has another owner.
      if (error instanceof ConveyorError && error.code === "aborted") return false;
      throw error;
    }
  }

  #pick<T>(list: readonly T[]): T | undefined {
    return list[Math.floor(this.stage.rng.next() * list.length)];
  }
}
