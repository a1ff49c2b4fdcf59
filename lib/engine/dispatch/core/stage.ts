import { type DeliveryLimits, type Millis, Queue, type Rng } from "../../../base/mod.ts";
import { isSuccess, RecordList } from "../../../model/record/mod.ts";
import type { Delivery, DeliveryStage } from "./delivery.ts";
import { findTrial, onTrialEnded, type Trial } from "./look_ahead.ts";
import { keepTogether, markStopped } from "./open_requests.ts";
import type {
  CallKind,
  CallOutcome,
  Deferral,
  Instant,
  Item,
  RetryPolicy,
  StagePlan,
} from "./protocol.ts";
import type { Blockage, StageHealth } from "./stage_health.ts";

/** A delivery in the queue of a stage. */
export type Job<R extends Item> = {
  readonly batch: number;
  readonly delivery: Delivery<R>;
  /** True once its batch has to go back. */
  readonly isCancelled: () => boolean;
  /** An earlier batch of its lane is still in the stage. It is not in the queue, and is sent only behind that. */
  isEarly: boolean;
  /** The early jobs behind it, in order. */
  readonly followers: () => Iterable<Job<R>>;
};

export type Call<R extends Item> = {
  readonly kind: CallKind;
  readonly jobs: readonly Job<R>[];
  readonly records: RecordList<R>;
  readonly startedAt: Millis;
  /** Set if it looks ahead. */
  readonly trial?: Trial<R>;
};

/** Weight of the newest call in the average latency. */
const LATENCY_WEIGHT = 0.2;
/** By which the size of calls recovers with each success, after one was too large. */
const GROWTH = 1.02;

/**
 * The calls of one stage. Deliveries that wait are merged into one call. While no service can be
 * reached they wait, however long.
 */
export class Stage<R extends Item> implements DeliveryStage {
  /** The stage of the tail that has last failed a call or paused itself, until a call succeeds. */
  culprit: string | undefined;
  /** Records that have arrived and have no result yet, and their size. */
  recordCount = 0;
  bytes = 0;
  recordsInFlight = 0;
  averageLatency: Millis | undefined;
  /**
   * Calls in a row that have failed for the targets of their records. Meanwhile calls include later records:
   * only their success tells one failing target from an outage.
   */
  #targetFailures = 0;
  /** How often the stage has looked ahead since it began to fail on every record. */
  #outageRounds = 0;
  readonly #queue = new Queue<Job<R>>();
  #backingOff: Job<R>[] = [];
  /** See `restrictTo`. */
  #withheld: Job<R>[] = [];
  #firstRetryAt = Infinity;
  #openCalls = 0;
  /** The last call has neither started nor been deferred yet. */
  #isStarting = false;
  #deferredUntil = -Infinity;
  /** When the rate limit allows the next call. */
  #nextCallAt = -Infinity;
  /** Learned from calls that were too large. */
  #sizeLimit = Infinity;

  constructor(
    public plan: StagePlan,
    public retry: RetryPolicy,
    readonly health: StageHealth,
    readonly limits: DeliveryLimits,
    readonly rng: Rng,
  ) {}

  get isOrdered(): boolean {
    return this.plan.isOrdered;
  }

  get isBuiltInSink(): boolean {
    return this.plan.isBuiltInSink === true;
  }

  /** Above 0 while later batches enter the stage early. It rises for as long as they do not help. */
  get lookAheadCount(): number {
    return this.#targetFailures + this.#outageRounds;
  }

  get keepsTransactions(): boolean {
    return this.plan.keepsTransactions === true;
  }

  /** The stage of the pass that its records wait for. */
  get holderId(): string {
    const { plan } = this;
    const paused = [plan, ...plan.tail].find((it) => it.pausedBecause !== undefined);
    return (paused ?? plan.tail.find(({ id }) => id === this.culprit) ?? plan).id;
  }

  get callRecords(): number {
    if (this.#targetFailures > 0 && this.plan.maxRecordsPerSecond === 0) {
      return this.limits.lookAheadRecords;
    }
    return Math.min(this.plan.batchRecords, Math.floor(this.#sizeLimit));
  }

  /** False while its records only wait for another branch. */
  get hasJobs(): boolean {
    return this.#isStarting || this.#openCalls + this.#queue.size + this.#backingOff.length > 0;
  }

  /** Without records to send, nothing is known of the services. */
  get blockage(): Blockage | undefined {
    const { state } = this.health;
    if (state.kind === "flowing") return undefined;
    return state.kind === "paused" || (this.recordCount > 0 && this.hasJobs) ? state : undefined;
  }

  /** How many batches of a lane may be in the stage. The others wait before it, where they can be merged. */
  get laneBatches(): number {
    if (this.health.state.kind === "flowing") return Infinity;
    const { batchesBehindBlocked, batchesInProgress } = this.limits;
    return Math.min(batchesBehindBlocked + this.lookAheadCount, batchesInProgress);
  }

  /** When `nextCall` can have a new result without another input. */
  get deadline(): Millis {
    const callAt = this.#mayCall() ? Math.max(this.#deferredUntil, this.#nextCallAt) : Infinity;
    return Math.min(callAt, this.#firstRetryAt);
  }

  /** Counts records that have arrived, or have left. */
  count(records: RecordList<R>, sign: 1 | -1): void {
    this.recordCount += sign * records.length;
    this.bytes += sign * records.bytes;
  }

  add(job: Job<R>): void {
    this.#schedule(job);
  }

  /** Only the jobs of this batch get calls; those of all batches if it is undefined. */
  restrictTo(batch: number | undefined): void {
    if (batch === undefined && this.#withheld.length === 0) return;
    const jobs = this.#withheld;
    for (let job; (job = this.#queue.shift()) !== undefined;) jobs.push(job);
    this.#withheld = [];
    for (const job of jobs) {
      if (batch === undefined || job.batch === batch) this.#queue.push(job);
      else if (!job.isCancelled()) this.#withheld.push(job);
    }
  }

  wake(): void {
    this.#deferredUntil = -Infinity;
    if (this.health.state.kind !== "no_majority") return;
    // Otherwise the next call would end the blockage, and none is left.
    this.#dropCancelled();
    if (this.#queue.size === 0) this.health.resume("no_majority");
  }

  /** Must be followed by `onDeferred` or `onStarted`. */
  nextCall(instant: Instant): Call<R> | undefined {
    const now = instant.monotonic;
    if (this.#firstRetryAt <= now) this.#retry(now);
    if (!this.#mayCall() || Math.max(this.#deferredUntil, this.#nextCallAt) > now) return undefined;
    const jobs = this.#takeJobs();
    const [first] = jobs;
    if (first === undefined) return undefined;
    if (first.delivery.state.kind === "looking_ahead") return this.#nextTrial(first, instant);
    this.#isStarting = true;
    const kind = first.delivery.state.kind === "probing" ? "probe" : "records";
    const records = RecordList.concat(jobs.map(({ delivery }) => delivery.nextRecords));
    return { kind, jobs, records, startedAt: now };
  }

  onDeferred({ jobs }: Call<R>, deferral: Deferral, now: Instant): void {
    const { health, plan } = this;
    this.#isStarting = false;
    this.#deferredUntil = deferral.until;
    this.#requeue(jobs);
    switch (deferral.kind) {
      case "busy":
        return health.resume("no_service", "no_majority");
      case "no_service": {
        const reason = `no healthy service ${JSON.stringify(plan.serviceName)} is registered`;
        return health.block("no_service", reason, now.wall, deferral.kind);
      }
      case "no_majority":
        return health.block(
          "no_majority",
          "this node has no contact with a majority",
          now.wall,
          deferral.kind,
        );
      case "unreachable":
        return health.block("unreachable", deferral.reason, now.wall, deferral.failureKind);
      default: {
        const rest: never = deferral;
        return rest;
      }
    }
  }

  onStarted({ records: { length }, startedAt }: Call<R>): void {
    const { maxRecordsPerSecond } = this.plan;
    this.#isStarting = false;
    this.#openCalls++;
    this.recordsInFlight += length;
    this.health.resume("no_service", "no_majority");
    if (maxRecordsPerSecond > 0) this.#nextCallAt = startedAt + length / maxRecordsPerSecond * 1e3;
  }

  onEnded(call: Call<R>, outcome: CallOutcome<R>, now: Instant): void {
    const { failure, warning, doubt } = outcome;
    const { health } = this;
    const { jobs, records: { length } } = call;
    this.#openCalls--;
    this.recordsInFlight -= length;
    // The call may have held the last free place of its service.
    this.wake();
    if (doubt !== undefined) health.countRepeats(doubt, length);
    const message = failure?.error ?? warning;
    if (message !== undefined) health.lastError = { message, at: now.wall };
    if (failure === undefined) this.#onAnswered(call, now.monotonic);
    else if (failure.isTooLarge && length > 1) this.#sizeLimit = Math.ceil(length / 2);
    // A probe without an answer says no more than that the service cannot be reached.
    const isUnreachable = failure?.kind === "unreachable" || call.kind === "probe";
    if (failure !== undefined && (isUnreachable || failure.isTimeout)) {
      // Partial results start the blockage again, unless they are only those of other targets.
      if (!failure.isOfTargets && outcome.verdicts.some(isSuccess)) health.resume("unreachable");
      health.block("unreachable", failure.reason, now.wall, failure.failureKind);
    }
    if (call.trial !== undefined) onTrialEnded(call.trial, outcome, now);
    else this.#onVerdicts(jobs, outcome, isUnreachable, now);
    if (health.state.kind === "flowing") this.#outageRounds = 0;
    else if (!call.trial && jobs.some(isLookingAhead)) this.#outageRounds++;
    if (failure !== undefined && isUnreachable) this.#requeue(jobs);
    else for (const job of jobs) this.#schedule(job);
  }

  /** Gives up the delivery that has waited longest. Returns its job. */
  giveUpFirst(error: string, includesRetries: boolean): Job<R> | undefined {
    this.#dropCancelled();
    this.#backingOff = this.#backingOff.filter((job) => !job.isCancelled());
    const job = this.#queue.shift() ?? (includesRetries ? this.#backingOff.shift() : undefined);
    job?.delivery.giveUp(error);
    return job;
  }

  #onVerdicts(
    jobs: readonly Job<R>[],
    { verdicts, failure, doubt, unanswered = [] }: CallOutcome<R>,
    isUnreachable: boolean,
    now: Instant,
  ): void {
    this.#targetFailures = failure?.isOfTargets ? this.#targetFailures + 1 : 0;
    if (unanswered.length > 0) keepTogether(jobs.map(({ delivery }) => delivery), unanswered);
    if (doubt === "stopped") markStopped(jobs.map(({ delivery }) => delivery));
    let at = 0;
    for (const { delivery } of jobs) {
      const { state } = delivery;
      const isAnswered = delivery.onVerdicts(verdicts, at, now);
      at += state.kind === "sending" ? state.indexes.length : 0;
      if (isAnswered) continue;
      if (failure?.kind === "unreachable" || failure?.isTimeout) delivery.onUnanswered();
      if (failure === undefined) delivery.onResponse(now);
      else if (isUnreachable) continue;
      // The records of one batch must not be blamed for those of another.
      else if (jobs.length > 1) delivery.isAlone = true;
      else delivery.onBroken(failure, now);
    }
  }

  #nextTrial(job: Job<R>, now: Instant): Call<R> | undefined {
    const followers = [...job.followers()];
    const trial = findTrial(job.delivery, followers.map(({ delivery }) => delivery), now);
    if (trial === undefined) {
      job.delivery.onTrialEnded("exhausted", now);
      this.#schedule(job);
      return this.nextCall(now);
    }
    this.#isStarting = true;
    const jobs = [job, ...followers.filter(({ delivery }) => delivery === trial.owner)];
    const records = trial.owner.records.pick(trial.indexes);
    return { kind: "records", jobs, records, startedAt: now.monotonic, trial };
  }

  #onAnswered({ records: { length }, startedAt }: Call<R>, now: Millis): void {
    const latency = now - startedAt;
    const previous = this.averageLatency ?? latency;
    this.averageLatency = previous + (latency - previous) * LATENCY_WEIGHT;
    if (length >= this.callRecords) this.#sizeLimit *= GROWTH;
    this.health.resume("unreachable");
  }

  #mayCall(): boolean {
    return this.#queue.size > 0 && !this.#isStarting && this.#openCalls < this.plan.maxCalls &&
      this.health.state.kind !== "paused";
  }

  #schedule(job: Job<R>): void {
    if (job.isEarly) return;
    const { state } = job.delivery;
    if (state.kind === "backing_off") {
      this.#backingOff.push(job);
      this.#firstRetryAt = Math.min(this.#firstRetryAt, state.until);
    } else if (state.kind !== "done") this.#queue.push(job);
  }

  /** The jobs keep their places. */
  #requeue(jobs: readonly Job<R>[]): void {
    for (const job of jobs.toReversed()) {
      if (isWaiting(job) && !job.isEarly) this.#queue.unshift(job);
      else this.#schedule(job);
    }
  }

  #retry(now: Millis): void {
    const jobs = this.#backingOff;
    [this.#backingOff, this.#firstRetryAt] = [[], Infinity];
    for (const job of jobs) {
      if (job.isCancelled()) continue;
      const { state } = job.delivery;
      if (state.kind === "backing_off" && state.until <= now) job.delivery.retry();
      this.#schedule(job);
    }
  }

  /** Jobs that fit into one call. */
  #takeJobs(): Job<R>[] {
    const jobs: Job<R>[] = [];
    let [count, bytes] = [0, 0];
    const fits = ({ delivery: { nextRecords } }: Job<R>) => {
      count += nextRecords.length;
      bytes += nextRecords.bytes;
      return count <= this.callRecords && bytes <= this.limits.batchBytes;
    };
    for (let job; (job = this.#dropCancelled()) !== undefined;) {
      const { delivery } = job;
      const isAlone = delivery.isAlone || delivery.state.kind !== "sending";
      if (isAlone && jobs.length > 0) break;
      let isWhole = this.#targetFailures > 0 && delivery.widen();
      if (jobs.length > 0 && delivery.repeat !== jobs[0]?.delivery.repeat) break;
      // The size of a single job does not matter.
      const needsSize = jobs.length > 0 || this.#queue.size > 1 || isWhole;
      if (needsSize && !fits(job) && jobs.length > 0) break;
      this.#queue.shift();
      jobs.push(job);
      for (const follower of isWhole ? job.followers() : []) {
        if (!isWhole || follower.delivery.state.kind !== "sending") break;
        isWhole = follower.delivery.widen();
        if (!fits(follower)) return jobs;
        jobs.push(follower);
      }
      if (isAlone) break;
    }
    return jobs;
  }

  /** Returns the first job. */
  #dropCancelled(): Job<R> | undefined {
    while (this.#queue.first?.isCancelled()) this.#queue.shift();
    return this.#queue.first;
  }
}

function isWaiting({ delivery: { state } }: Job<Item>): boolean {
  return state.kind !== "done" && state.kind !== "backing_off";
}

function isLookingAhead({ delivery }: Job<Item>): boolean {
  return delivery.state.kind === "looking_ahead";
}
