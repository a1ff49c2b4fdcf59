import {
  assertInvariant,
  backoffDelay,
  type DeliveryLimits,
  type Millis,
  type Rng,
} from "../../../base/mod.ts";
import {
  describeGrowth,
  FaultSearch,
  growthOf,
  isSuccess,
  type RecordList,
  type Result,
} from "../../../model/record/mod.ts";
import type { Streak } from "./failure_streaks.ts";
import { findRoundEnd } from "./growth.ts";
import { countForCall, type OpenRequests } from "./open_requests.ts";
import { OutageDetector } from "./outage_detector.ts";
import type { CallFailure, Instant, Item, RetryPolicy, StageResult } from "./protocol.ts";
import type { StageHealth } from "./stage_health.ts";

/** What a delivery needs of its stage. */
export type DeliveryStage = {
  readonly health: StageHealth;
  readonly retry: RetryPolicy;
  readonly isOrdered: boolean;
  readonly isBuiltInSink?: boolean;
  readonly keepsTransactions?: boolean;
  /** Records that a call may have now. */
  readonly callRecords: number;
  readonly limits: DeliveryLimits;
  readonly rng: Rng;
};

type Failure<R> = Extract<Result<R>, { readonly kind: "failed" }>;
type Success<R> = Exclude<Result<R>, Failure<R>>;

export type DeliveryState =
  /** The records with these indexes are next. */
  | { readonly kind: "sending"; readonly indexes: readonly number[] }
  /** A call with only this record failed. `probing` waits for a response, `testing` sends no records. */
  | { readonly kind: "probing" | "testing"; readonly suspect: number; readonly error: string }
  /** Its first records fail, and the stage tries later ones. See look_ahead.ts. */
  | { readonly kind: "looking_ahead"; readonly callsLeft: number }
  | { readonly kind: "backing_off"; readonly until: Millis }
  | { readonly kind: "done" };

/**
 * Sends the records of one batch to one stage until each has a result. Only a service's answer about a
 * record can make it a dead letter: after a call without answers the records are sent again in halves,
 * until the record that breaks the service is alone.
 *
 * A retry keeps the order in one of two ways. A service gets the records behind it again. A built-in sink gets
 * them only after the retry, apart from those that test for an outage.
 */
export class Delivery<R extends Item> {
  /** Shorter than `records` if the delivery has ended early, since its outputs fill the round of its batch. */
  readonly results: StageResult<R>[];
  readonly detector: OutageDetector;
  /** Its calls are not merged with others, since one of them broke. */
  isAlone = false;
  /** Set if its next call repeats a request. It is merged only with deliveries that have the same value. */
  repeat: object | undefined;
  #state: DeliveryState = { kind: "done" };
  /** The records that are being delivered, with their retries. */
  #round: readonly number[];
  /** The first of them that has, or may have, succeeded only at a retry. */
  #lateSuccess = Infinity;
  /** The records that are being sent once. */
  #search!: FaultSearch;
  /** Records of the pass that need another attempt. */
  #failed: number[] = [];
  readonly #attempts = new Map<number, number>();
  /** Records that have broken the service alone, while it seemed to work otherwise. */
  readonly #suspects = new Set<number>();
  #verdictsAtFirstBreak: number | undefined;
  /** Whether a failure of this pass has counted as an outage. */
  #isOutage = false;
  /** Errors of the records that have used up their retries. They are dead unless later records show an outage. */
  readonly #exhausted = new Map<number, string>();
  /** The sink has answered about a record behind those before it. */
  #overtakenEnd = 0;
  /** Records per call while looking ahead: as many as the sink has failed in one call. */
  trialRecords = 1;
  /** The memory that the outputs take beyond that of the records. */
  growthBytes = 0;
  #growthWhenFull: number | undefined;

  constructor(
    private readonly stage: DeliveryStage,
    readonly records: RecordList<R>,
    readonly isReplay: boolean,
    /** The unanswered request that each record without a result was last sent in, if any. */
    readonly requests: OpenRequests = new Map(),
    /** Undefined if its dead letters cause no pause. */
    private readonly streak: Streak | undefined = undefined,
  ) {
    this.results = new Array(records.length);
    this.detector = new OutageDetector(stage.health, stage.limits, isReplay);
    // No record waits behind it, so its first failure can count.
    if (records.length === 1) this.#suspects.add(0);
    this.#round = records.indexes.map((_, i) => i);
    this.#startPass(this.#round);
  }

  get state(): DeliveryState {
    return this.#state;
  }

  /** The results from this index on have overtaken a retried record, and have to follow it again. */
  get firstEarly(): number {
    const mayRepeat = this.stage.isOrdered && !this.#waitsForRetries;
    if (!mayRepeat || this.#state.kind === "done") return Infinity;
    return this.retriedIndexes.reduce((least, i) => Math.min(least, i), Infinity);
  }

  /** Records that have not been sent, or have got no answer. */
  get openIndexes(): readonly number[] {
    return this.#search.open;
  }

  /** Records that have failed and are sent again, and those that have to follow them. */
  get retriedIndexes(): readonly number[] {
    const again = this.openIndexes.filter((i) =>
      this.#attempts.has(i) || this.results[i] !== undefined
    );
    return [...again, ...this.#failed, ...this.#overtakers()];
  }

  /** Makes the next call as large as the stage allows. Returns whether it has all that is left to send. */
  widen(): boolean {
    if (this.#state.kind !== "sending" || this.isAlone) return false;
    this.#search.widen();
    this.#send(false);
    return this.#state.indexes.length === this.#search.openCount &&
      this.retriedIndexes.length === 0;
  }

  /** Records of the next call. */
  get nextRecords(): RecordList<R> {
    const state = this.#state;
    return this.records.pick(state.kind === "sending" ? state.indexes : []);
  }

  /** `verdicts`: from `from` on, those of `nextRecords`. Returns whether there was one for each. */
  onVerdicts(verdicts: readonly (Result<R> | undefined)[], from: number, now: Instant): boolean {
    const state = this.#state;
    if (state.kind !== "sending") return false;
    const open: number[] = [];
    const failedBefore = this.#failed.length;
    const { indexes } = state;
    for (let i = 0; i < indexes.length;) {
      const end = findSuccessEnd(verdicts, from + i, from + indexes.length) - from;
      if (end > i) {
        this.#accept(indexes, i, end, verdicts, from, now);
        i = end;
        continue;
      }
      const index = indexes[i] as number;
      const verdict = verdicts[from + i++] as Failure<R> | undefined;
      this.#noteRequest(index, verdict);
      if (verdict === undefined || verdict.isUnsent) open.push(index);
      else this.#judge(index, verdict, now);
    }
    this.#search.onAnswered(state.indexes.length, open);
    const failedCount = this.#failed.length - failedBefore;
    if (this.#waitsForRetries && failedCount > 0) {
      this.trialRecords = failedCount;
      this.#search.onFailed(failedCount);
    } else if (open.length > 0) {
      if (open.length < state.indexes.length && this.#endsEarly()) return true;
      this.#state = { kind: "sending", indexes: open };
      return false;
    }
    this.#goOn(now);
    return true;
  }

  /** The next records for a call that looks ahead; none if all have been tried. */
  findUntried(count: number): number[] {
    const untried = this.#search.open.filter((i) => !this.detector.isTried(i));
    const indexes = this.#limitBytes(untried.slice(0, Math.min(count, this.stage.callRecords)));
    if (indexes.length > 0) this.#addRestOfTransaction(indexes, untried);
    return indexes;
  }

  /** After a call with the records of `findUntried`. Returns whether the sink has taken or refused one. */
  onTried(
    indexes: readonly number[],
    verdicts: readonly (Result<R> | undefined)[],
    now: Instant,
  ): boolean {
    const { health } = this.stage;
    const { verdictCount } = health;
    indexes.forEach((index, i) => this.#noteRequest(index, verdicts[i]));
    for (const [i, index] of indexes.entries()) {
      const verdict = verdicts[i];
      if (verdict?.kind === "failed" && verdict.isUnsent) break;
      this.detector.markTried(index);
      if (verdict === undefined) continue;
      if (verdict.kind !== "failed") {
        this.#accept(indexes, i, i + 1, verdicts, 0, now);
        continue;
      }
      if (!verdict.isRetryable) {
        this.#judge(index, verdict, now);
        continue;
      }
      // It is not its turn, so no attempt is counted.
      health.onError(verdict.error, now.wall);
      if (this.detector.addFailure(index, !this.#attempts.has(index), now.monotonic)) {
        this.#onOutage(verdict.error, now);
      }
      this.#attempts.set(index, this.#attempts.get(index) ?? 0);
    }
    if (health.verdictCount === verdictCount) return false;
    this.#search = new FaultSearch(this.#search.open.filter((i) => this.results[i] === undefined));
    if (this.#state.kind === "sending") this.#goOn(now);
    return true;
  }

  /** The sink has answered about a record of a later batch. */
  onOvertaken(): void {
    this.#overtakenEnd = this.records.length;
  }

  /** `unknown`: the call has said nothing about its records. `exhausted`: no record is left to try. */
  onTrialEnded(outcome: "answered" | "failed" | "unknown" | "exhausted", now: Instant): void {
    const state = this.#state;
    if (state.kind !== "looking_ahead") return;
    if (outcome !== "exhausted") this.detector.onTrialEnded(now.monotonic);
    if (outcome === "unknown") this.#exhausted.clear();
    if (outcome === "failed") this.#lookAhead(state.callsLeft - 1, now);
    else this.#endLookAhead(now);
  }

  /** The outcome of a call is unknown, so its retried records can have arrived after those behind them. */
  onUnanswered(): void {
    const state = this.#state;
    if (state.kind !== "sending") return;
    const retried = state.indexes.find((index) => this.#attempts.has(index)) ?? Infinity;
    this.#lateSuccess = Math.min(this.#lateSuccess, retried);
  }

  /** A call without records has succeeded. */
  onResponse(now: Instant): void {
    const state = this.#state;
    if (state.kind === "probing") this.#test(state.suspect, state.error, now);
    else if (state.kind === "testing") this.#blame(state.suspect, state.error, now);
  }

  /** A call with only this delivery's records has ended without answers. */
  onBroken({ kind, error }: CallFailure, now: Instant): void {
    const [state, { health }] = [this.#state, this.stage];
    if (state.kind === "testing") {
      if (error !== state.error) return this.#blame(state.suspect, state.error, now);
      // A call without records fails in the same way, so no record is the cause.
      health.onOutage(error, now.wall);
      this.#suspects.clear();
      return this.#halve(1);
    }
    assertInvariant(state.kind === "sending", "only records and tests break a call");
    this.#verdictsAtFirstBreak ??= health.verdictCount;
    const [suspect = 0] = state.indexes;
    if (state.indexes.length > 1) this.#halve(state.indexes.length);
    else if (kind === "refused") {
      this.onVerdicts([{ kind: "failed", error, isRetryable: false }], 0, now);
    } // During an outage, one more call would only delay its end.
    else if (health.state.kind === "failing") this.#test(suspect, error, now);
    else this.#state = { kind: "probing", suspect, error };
  }

  /** The backoff has ended. */
  retry(): void {
    this.#startPass([...this.#failed, ...this.#search.open].sort((a, b) => a - b));
  }

  /**
   * All records that still had to be sent become dead letters, also those that had to come again behind a
   * late success. No service has refused them.
   */
  giveUp(error: string): void {
    for (const i of [...this.#search.open, ...this.#failed, ...this.#overtakers()]) {
      this.results[i] = { kind: "dead", error, attempts: this.#attempts.get(i) ?? 0 };
    }
    this.requests.clear();
    this.#state = { kind: "done" };
  }

  /** Whether the records behind a failed one wait until it has a result. */
  get #waitsForRetries(): boolean {
    return this.stage.isOrdered && this.stage.isBuiltInSink === true;
  }

  #test(suspect: number, error: string, now: Instant): void {
    const hasAnswered = this.stage.health.verdictCount !== this.#verdictsAtFirstBreak;
    if (hasAnswered) this.#blame(suspect, error, now);
    else this.#state = { kind: "testing", suspect, error };
  }

  /** The service works without the record. */
  #blame(suspect: number, error: string, now: Instant): void {
    const hasAnswered = this.stage.health.verdictCount !== this.#verdictsAtFirstBreak;
    if (!hasAnswered && !this.#suspects.has(suspect)) {
      // An outage may have ended just now.
      this.#suspects.add(suspect);
      return this.#halve(1);
    }
    this.#judge(suspect, { kind: "failed", error, isRetryable: true, isInconclusive: true }, now);
    this.#search.onAnswered(1);
    this.#goOn(now);
  }

  #halve(count: number): void {
    this.#search.onFailed(count);
    this.isAlone = true;
    this.#send();
  }

  #startPass(indexes: readonly number[]): void {
    this.#search = new FaultSearch(indexes);
    this.#failed = [];
    this.#isOutage = false;
    this.#send();
  }

  #send(repeatsRequests = this.requests.size > 0): void {
    const next = this.#search.next(this.stage.callRecords);
    if (repeatsRequests) next.length = countForCall(next, this.requests);
    this.repeat = repeatsRequests && this.requests.has(next[0] as number) ? this : undefined;
    const isBehindFailure = this.#waitsForRetries && this.#failed.length > 0;
    const indexes = this.#limitBytes(
      isBehindFailure ? next.filter((i) => i < this.#overtakenEnd) : next,
    );
    assertInvariant(indexes.length > 0, "a call has records");
    const mayEndEarly = this.#search.isNarrow || indexes.length === this.#search.openCount;
    if (this.stage.keepsTransactions && !mayEndEarly) {
      this.#addRestOfTransaction(indexes, this.#search.open);
    }
    this.#state = { kind: "sending", indexes };
  }

  #limitBytes(indexes: number[]): number[] {
    const { batchBytes } = this.stage.limits;
    let bytes = 0;
    for (let i = 0; i < indexes.length; i++) {
      bytes += this.records.sizes[indexes[i] as number] as number;
      if (i > 0 && bytes > batchBytes) indexes.length = i;
    }
    return indexes;
  }

  /** `indexes` are the first of `all`. */
  #addRestOfTransaction(indexes: number[], all: readonly number[]): void {
    if (!this.stage.keepsTransactions) return;
    const { transaction } = this.records.at(indexes.at(-1) as number);
    if (transaction === undefined) return;
    for (const index of all.slice(indexes.length)) {
      if (this.records.at(index).transaction !== transaction) return;
      indexes.push(index);
    }
  }

  /** After a call whose records all have a verdict, or wait for a retry. */
  #goOn(now: Instant): void {
    this.isAlone = this.#search.isNarrow;
    if (this.#waitsForRetries && this.#failed.length > 0) return this.#goOnBehindFailure(now);
    if (this.#search.openCount > 0) return this.#endsEarly() ? undefined : this.#send();
    if (this.#failed.length > 0) return this.#backOff(now);
    this.#round = this.#overtakers();
    this.#lateSuccess = Infinity;
    this.stage.health.countRepeats("repeated", this.#round.length);
    if (this.#round.length > 0) this.#startPass(this.#round);
    else this.#state = { kind: "done" };
  }

  /** Once the outputs are large, sends only the records that cannot wait. Returns whether it has set the state. */
  #endsEarly(): boolean {
    const { limits } = this.stage;
    if (this.growthBytes < limits.roundGrowthBytes) return false;
    const { open } = this.#search;
    const next = this.records.length - open.length;
    // A retry has to keep its order within this delivery.
    if (this.#lateSuccess < Infinity && this.stage.isOrdered) return false;
    if (next === 0 || open.some((it, i) => it !== next + i) || this.retriedIndexes.length > 0) {
      return false;
    }
    this.#growthWhenFull ??= this.growthBytes;
    const end = findRoundEnd(this.records, next, this.growthBytes - this.#growthWhenFull, limits);
    if (end.kind === "after_sending") {
      const indexes = this.#search.next(Math.min(end.count, this.stage.callRecords));
      this.#state = { kind: "sending", indexes: this.#limitBytes(indexes) };
      return true;
    }
    const refused = end.kind === "now" ? [] : open.slice(0, end.count);
    const error = describeGrowth(limits.recordGrowthBytes);
    for (const i of refused) this.results[i] = { kind: "dead", error, attempts: 0 };
    this.stage.health.deadLetterCount += refused.length;
    this.results.length = next + refused.length;
    this.#state = { kind: "done" };
    return true;
  }

  #goOnBehindFailure(now: Instant): void {
    const [next = Infinity] = this.#search.next(1);
    // Records that have lost their place already are retried together.
    if (next < this.#overtakenEnd && !this.#isOutage) return this.#send();
    if (!this.#isOutage && this.#exhausted.size === 0) return this.#backOff(now);
    this.#lookAhead(this.stage.limits.lookAheadCalls, now);
  }

  #lookAhead(callsLeft: number, now: Instant): void {
    // Later batches are tried only in an outage.
    const hasRecords = this.#isOutage || this.findUntried(1).length > 0;
    if (callsLeft > 0 && hasRecords) this.#state = { kind: "looking_ahead", callsLeft };
    else this.#endLookAhead(now);
  }

  #endLookAhead(now: Instant): void {
    for (const [index, error] of this.#exhausted) this.#giveUpRecord(index, error);
    this.#failed = this.#failed.filter((i) => !this.#exhausted.has(i));
    this.#exhausted.clear();
    if (this.#failed.length > 0) this.#backOff(now);
    else if (this.#search.openCount > 0) this.retry();
    else this.#state = { kind: "done" };
  }

  /** What came behind a late success was delivered before it, so it has to come again. */
  #overtakers(): number[] {
    if (!this.stage.isOrdered || this.#waitsForRetries || this.#lateSuccess === Infinity) return [];
    return this.#round.filter((i) => i > this.#lateSuccess && this.results[i]?.kind !== "dead");
  }

  #backOff(now: Instant): void {
    const { health, retry, limits, rng } = this.stage;
    const attempts = this.#failed.reduce((n, i) => Math.max(n, this.#attempts.get(i) ?? 1), 1);
    const delay = health.state.kind === "failing"
      ? limits.coolDownMaxMs
      : backoffDelay(retry.backoff, attempts, rng.next());
    this.#state = { kind: "backing_off", until: now.monotonic + delay };
  }

  #noteRequest(index: number, verdict: Result<R> | undefined): void {
    if (verdict?.kind === "failed" && verdict.request) this.requests.set(index, verdict.request);
  }

  /** The records of `indexes` from `start` up to and excluding `end` have succeeded. Their verdicts are `offset` later. */
  #accept(
    indexes: readonly number[],
    start: number,
    end: number,
    verdicts: readonly (Result<R> | undefined)[],
    offset: number,
    now: Instant,
  ): void {
    const { results, records: { sizes } } = this;
    const hasHistory = this.requests.size > 0 || this.#attempts.size > 0;
    let growthBytes = 0;
    for (let i = start; i < end; i++) {
      const index = indexes[i] as number;
      const verdict = verdicts[offset + i] as Success<R>;
      results[index] = verdict;
      growthBytes += growthOf(verdict, sizes[index] as number);
      if (hasHistory) this.#forgetFailures(index, now);
      if (index > this.#overtakenEnd) this.#overtakenEnd = index;
    }
    this.growthBytes += growthBytes;
    this.streak?.reset();
    this.stage.health.onSuccess(end - start);
  }

  #forgetFailures(index: number, now: Instant): void {
    this.requests.delete(index);
    // If it has to come again behind a retried record, it has all its retries again.
    if (!this.#attempts.delete(index)) return;
    this.#lateSuccess = Math.min(this.#lateSuccess, index);
    if (this.#waitsForRetries && index < this.#overtakenEnd) {
      this.stage.health.onLateSuccess(now.wall);
    }
  }

  #judge(index: number, verdict: Failure<R>, now: Instant): void {
    const { health, retry } = this.stage;
    const { error, isRetryable, isInconclusive } = verdict;
    health.onError(error, now.wall);
    if (!isInconclusive) health.onVerdict();
    const isOutage = isInconclusive &&
      this.detector.addFailure(index, !this.#attempts.has(index), now.monotonic);
    const attempts = (this.#attempts.get(index) ?? 0) + (isOutage ? 0 : 1);
    this.#attempts.set(index, attempts);
    if (isOutage) this.#onOutage(error, now);
    const hasRetries = isOutage || (isRetryable && attempts <= retry.maxRetries);
    const mayBeOutage = isInconclusive && this.#waitsForRetries && !this.isReplay &&
      index >= this.#overtakenEnd;
    this.detector.markTried(index);
    if (!hasRetries && !mayBeOutage) return this.#giveUpRecord(index, error);
    this.#failed.push(index);
    if (!hasRetries && !this.#isOutage) this.#exhausted.set(index, error);
  }

  #onOutage(error: string, now: Instant): void {
    this.stage.health.onOutage(error, now.wall);
    this.#isOutage = true;
    this.#exhausted.clear();
  }

  #giveUpRecord(index: number, error: string): void {
    const { health } = this.stage;
    this.results[index] = { kind: "dead", error, attempts: this.#attempts.get(index) ?? 0 };
    this.requests.delete(index);
    health.deadLetterCount++;
    this.streak?.add(error);
  }
}

/** Returns the index of the first verdict from `from` on that is missing or a failure; `to` if there is none before. */
function findSuccessEnd<R>(
  verdicts: readonly (Result<R> | undefined)[],
  from: number,
  to: number,
): number {
  let end = from;
  while (end < to && isSuccess(verdicts[end])) end++;
  return end;
}
