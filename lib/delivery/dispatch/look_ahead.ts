import type { Clock, DeliveryLimits, Millis, Rng } from "../../base/mod.ts";
import { ServiceCallError } from "../services/service_call_error.ts";
import type { StageRecord } from "../services/stage_service.ts";
import type { ServiceHealth } from "./service_health.ts";
import type { SendOptions, StageCalls } from "./stage_calls.ts";

export interface LookAheadStage {
  readonly calls: StageCalls;
  readonly health: ServiceHealth;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly limits: DeliveryLimits;
}

export type LookAheadOptions = Pick<SendOptions, "getPermission"> & {
  /** Records of the same partition that wait for this delivery. */
  readonly getLaterRecords?: () => readonly StageRecord[];
};

/**
 * Several records in a row that break a service look like an outage, and would block their partition for
 * good. Only a later record shows the difference. It is delivered again in its turn.
 */
export class LookAhead {
  #nextAt: Millis | undefined;

  constructor(private readonly stage: LookAheadStage, private readonly options: LookAheadOptions) {}

  /** Sends one later record if an outage has lasted for another interval. */
  async sendIfDue(): Promise<void> {
    const { clock, limits, health, rng } = this.stage;
    if (health.outage === undefined) return this.#nextAt = undefined;
    this.#nextAt ??= clock.monotonic() + limits.lookAheadMs;
    if (clock.monotonic() < this.#nextAt) return;
    const later = this.options.getLaterRecords?.() ?? [];
    // At random, since the next one can be bad as well.
    const record = later[Math.floor(rng.next() * later.length)];
    if (record === undefined) return;
    this.#nextAt = undefined;
    if (await this.#getsVerdict(record)) health.onVerdict();
  }

  async #getsVerdict(record: StageRecord): Promise<boolean> {
    try {
      const [result] = await this.stage.calls.send([record], { ...this.options, isIsolated: true });
      return result?.kind !== "failed" || !(result.isInconclusive || result.isOverflow);
    } catch (error) {
      if (!(error instanceof ServiceCallError)) throw error;
      return !error.isRetryable;
    }
  }
}
