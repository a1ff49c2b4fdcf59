import type { Clock, DeliveryLimits, Rng, Timers } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import { backoffDelay } from "../../buffer/mod.ts";
import { ServiceCallError } from "../services/service_call_error.ts";
import type { ServiceResult } from "../services/service_results.ts";
import type { StageRecord } from "../services/stage_service.ts";
import type { RetryPolicy } from "./retry_policy.ts";
import type { ServiceHealth } from "./service_health.ts";
import type { SendPermission, StageCalls } from "./stage_calls.ts";

/** What a stage has made of a record. */
export type StageResult =
  /** A sink has written it, or a transform has filtered it out. */
  | { readonly kind: "done" }
  | { readonly kind: "outputs"; readonly records: readonly Uint8Array[] }
  | { readonly kind: "dead"; readonly error: string; readonly attempts: number };

/** What a delivery needs of its stage. */
export interface DeliveryStage {
  readonly calls: StageCalls;
  readonly health: ServiceHealth;
  readonly retryPolicy: RetryPolicy;
  readonly isOrdered: boolean;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly rng: Rng;
  readonly limits: DeliveryLimits;
  readonly signal: AbortSignal;
  onSuccess(): void;
  /** A service has refused a record. */
  onError(message: string): void;
  onDeadLetter(error: string, isReplay: boolean): void;
}

/**
 * Delivers records to a stage until each has a result. Only a service's answer about a record can make
 * it a dead letter: after a call without answers the records are sent again in halves, until the
 * record that breaks the service is alone.
 */
export class StageDelivery {
  readonly #results: StageResult[];
  /** Failures by index of the record. */
  readonly #attempts = new Map<number, number>();
  /** Records that have broken the service alone, while it seemed to work otherwise. */
  readonly #suspects = new Set<number>();
  /** Records that have broken the service for the first time since its last verdict. */
  #streak = { verdictCount: -1, since: 0, indexes: new Set<number>() };
  /** Verdicts of the stage when the first call broke. */
  #verdictsAtFirstBreak: number | undefined;

  constructor(
    private readonly stage: DeliveryStage,
    private readonly records: readonly StageRecord[],
    private readonly getPermission?: () => SendPermission,
    private readonly isReplay = false,
  ) {
    this.#results = new Array(records.length);
    // No record waits behind it, so its first failure can count.
    if (records.length === 1) this.#suspects.add(0);
  }

  async run(): Promise<readonly StageResult[]> {
    let pending = this.records.map((_, i) => i);
    while (pending.length > 0) {
      const failed = await this.#send(pending);
      const lateSuccess = failed.length === 0 ? undefined : await this.#retry(failed);
      if (lateSuccess === undefined || !this.stage.isOrdered) break;
      // What came behind it was delivered before it, so it has to come again.
      pending = pending.filter((i) => i > lateSuccess && this.#results[i]?.kind !== "dead");
    }
    return this.#results;
  }

  /** Sends records once, in order. Returns those that must be retried. */
  async #send(indexes: readonly number[]): Promise<number[]> {
    const failed: number[] = [];
    let limit = indexes.length;
    let brokenEnd = 0;
    for (let at = 0; at < indexes.length;) {
      const call = indexes.slice(at, this.#endOfCall(indexes, at, limit));
      const results = await this.#call(call, limit < indexes.length);
      if (results === undefined) {
        limit = Math.ceil(call.length / 2);
        brokenEnd = at + call.length;
        continue;
      }
      call.forEach((index, i) => {
        const result = results[i];
        if (result !== undefined && !this.#settle(index, result)) failed.push(index);
      });
      at += call.length;
      if (at >= brokenEnd) limit = Math.min(indexes.length, limit * 2);
    }
    return failed;
  }

  /** Undefined if the call ended without results, and no single record is known to be the cause. */
  async #call(
    indexes: readonly number[],
    isIsolated: boolean,
  ): Promise<readonly ServiceResult[] | undefined> {
    const { calls, health } = this.stage;
    const records = indexes.map((i) => this.records[i] as StageRecord);
    try {
      const { getPermission } = this;
      return await calls.send(records, { isIsolated, ...(getPermission && { getPermission }) });
    } catch (error) {
      if (!(error instanceof ServiceCallError)) throw error;
      this.#verdictsAtFirstBreak ??= health.verdictCount;
      const [index] = indexes;
      if (index === undefined || indexes.length > 1) return undefined;
      const { description, isRetryable } = error;
      const result = { kind: "failed", error: description, isRetryable } as const;
      if (!isRetryable) return [result];
      return await this.#canBeCause(index, error)
        ? [{ ...result, isInconclusive: true }]
        : undefined;
    }
  }

  /** False if the record must be sent again before any later one, because the service may be to blame. */
  async #canBeCause(index: number, error: ServiceCallError): Promise<boolean> {
    const { calls, health, clock } = this.stage;
    // During an outage, one more call would only delay its end.
    if (health.outage === undefined) await calls.waitForResponse(clock.monotonic());
    const hasAnswered = health.verdictCount !== this.#verdictsAtFirstBreak;
    if (!hasAnswered && await calls.failsWithoutRecords(error)) {
      health.onOutage(error.description);
      this.#suspects.clear();
      return false;
    }
    if (hasAnswered || this.#suspects.has(index)) return true;
    // An outage may have ended just now.
    this.#suspects.add(index);
    return false;
  }

  /** Adds a record that broke the service. Returns whether so many in a row have that it is an outage. */
  #addToStreak(index: number): boolean {
    const { health: { verdictCount }, limits, clock } = this.stage;
    // Dead letters are expected to fail again.
    if (this.isReplay) return false;
    if (this.#streak.verdictCount !== verdictCount) {
      this.#streak = { verdictCount, since: clock.monotonic(), indexes: new Set() };
    }
    const { indexes, since } = this.#streak;
    if (!this.#attempts.has(index)) indexes.add(index);
    // A few bad records at the end of a batch look the same, and must not block their partition for good.
    const isOverdue = clock.monotonic() - since >= limits.suspectedOutageMs;
    const limit = isOverdue ? limits.brokenRecordsOfLongOutage : limits.brokenRecordsInARow;
    return indexes.has(index) && indexes.size >= limit;
  }

  /** Retries with backoff until every record has a result. Returns the first that succeeded. */
  async #retry(failed: readonly number[]): Promise<number | undefined> {
    const { timers, rng, signal, health, limits } = this.stage;
    const { backoff } = this.stage.retryPolicy;
    let lateSuccess: number | undefined;
    for (let pending = failed; pending.length > 0;) {
      const attempts = pending.reduce((most, i) => Math.max(most, this.#attempts.get(i) ?? 1), 1);
      const delay = health.outage === undefined
        ? backoffDelay(backoff, attempts, rng.next())
        : limits.coolDownMaxMs;
      await sleep(timers, delay, signal);
      const again = await this.#send(pending);
      const hasFailed = new Set(again);
      const succeeded = pending.find((i) => !hasFailed.has(i) && this.#results[i]?.kind !== "dead");
      if (succeeded !== undefined) lateSuccess = Math.min(lateSuccess ?? succeeded, succeeded);
      pending = again;
    }
    return lateSuccess;
  }

  /** False if the record must be retried. */
  #settle(index: number, result: ServiceResult): boolean {
    if (result.kind !== "failed") {
      this.#results[index] = result;
      // If it has to come again behind a retried record, it has all its retries again.
      if (this.#attempts.size > 0) this.#attempts.delete(index);
      this.stage.health.onVerdict();
      this.stage.onSuccess();
      return true;
    }
    if (result.isOverflow) {
      const attempts = this.#attempts.get(index) ?? 0;
      this.#results[index] = { kind: "dead", error: result.error, attempts };
      return true;
    }
    this.stage.onError(result.error);
    if (!result.isInconclusive) this.stage.health.onVerdict();
    const isOutage = result.isInconclusive && this.#addToStreak(index);
    const attempts = (this.#attempts.get(index) ?? 0) + (isOutage ? 0 : 1);
    this.#attempts.set(index, attempts);
    if (isOutage) {
      this.stage.health.onOutage(result.error);
      return false;
    }
    if (result.isRetryable && attempts <= this.stage.retryPolicy.maxRetries) return false;
    this.#results[index] = { kind: "dead", error: result.error, attempts };
    this.stage.onDeadLetter(result.error, this.isReplay);
    return true;
  }

  #endOfCall(indexes: readonly number[], from: number, limit: number): number {
    const { batchRecords, batchBytes } = this.stage.limits;
    const most = Math.min(indexes.length, from + Math.min(limit, batchRecords));
    let to = from;
    for (let bytes = 0; to < most; to++) {
      bytes += this.records[indexes[to] ?? 0]?.bytes.length ?? 0;
      if (to > from && bytes > batchBytes) break;
    }
    return to;
  }
}
