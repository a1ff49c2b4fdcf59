import {
  type Clock,
  ConveyorError,
  type DeliveryLimits,
  type Millis,
  NO_BYTES,
  Queue,
  type Timers,
} from "../../base/mod.ts";
import type { InFlightRecords } from "../services/in_flight_records.ts";
import { ServiceCallError } from "../services/service_call_error.ts";
import type { ServiceResult } from "../services/service_results.ts";
import type {
  StageRecord,
  StageService,
  StageServices,
  Unavailable,
} from "../services/stage_service.ts";

/** Why no record reaches a stage's services. */
export type Blockage = { readonly reason: string; readonly since: Millis };

/**
 * Whether records may be sent: `later` while their partition may have got another owner, `never` once it
 * has one, or their batch has to start again.
 */
export type SendPermission = "now" | "later" | "never";

export type SendOptions = {
  /** Records that broke a call aren't merged with others. */
  readonly isIsolated?: boolean;
  /** Only asks whether the service can be reached. */
  readonly isProbe?: boolean;
  readonly getPermission?: () => SendPermission;
};

type Request = {
  readonly records: readonly StageRecord[];
  readonly bytes: number;
  readonly isIsolated: boolean;
  readonly isProbe: boolean;
  readonly getPermission: () => SendPermission;
  readonly resolve: (results: readonly ServiceResult[]) => void;
  readonly reject: (error: unknown) => void;
};

type ServiceGroups = ReadonlyMap<StageService, readonly StageRecord[]>;

export type StageCallsOptions = {
  readonly services: StageServices;
  readonly inFlight: InFlightRecords;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly limits: DeliveryLimits;
  readonly signal: AbortSignal;
  /** Finds the current services, before each call. */
  readonly updateServices: () => Promise<void>;
  /** Whether this node may deliver records now. */
  readonly mayCall: () => boolean;
  /** Aborted when it must not deliver them any more. */
  readonly getCallSignal: () => AbortSignal;
  readonly onCall: (took: Millis, records: number) => void;
  readonly onFailure: (error: string) => void;
};

const LATER: Unavailable = { kind: "busy", until: undefined };

/**
 * Calls the services of one stage. Requests that wait are merged into one call. While no service can
 * be reached the requests wait, however long, and one call at a time probes the services.
 */
export class StageCalls {
  readonly #options: StageCallsOptions;
  readonly #waiting = new Queue<Request>();
  /** Concurrent calls. */
  maxCalls: number;
  /** Records that a call may have. */
  batchRecords: number;
  /** 0 for no limit. */
  maxRecordsPerSecond = 0;
  /** When the rate limit allows the next call. */
  #nextCallAt: Millis = 0;
  /** Name of the service, for messages. */
  serviceName = "";
  #openCalls = 0;
  /** Records of calls in progress. */
  recordsInFlight = 0;
  #blockage: Blockage | undefined;
  #pausedBecause: string | undefined;
  #lastResponseAt: Millis = -Infinity;
  #cancelTimer = () => {};
  /** Why the timer runs, if it waits for a service. */
  #waitsFor: Unavailable["kind"] | undefined;
  #closedBy: ConveyorError | undefined;
  /** Results of records whose call has to be repeated for others. */
  readonly #finished = new WeakMap<StageRecord, ServiceResult>();

  constructor(options: StageCallsOptions) {
    this.#options = options;
    this.maxCalls = options.limits.concurrentCalls;
    this.batchRecords = options.limits.batchRecords;
    options.signal.addEventListener("abort", () => this.close(stopping()));
  }

  /** Why nothing moves; undefined if it does. */
  get blockage(): Blockage | undefined {
    return this.#blockage;
  }

  get isIdle(): boolean {
    return this.#openCalls === 0 && this.#waiting.size === 0;
  }

  /**
   * Resolves with a result for each record. Fails with ServiceCallError if a service took the records
   * and the call ended without results, with ConveyorError `aborted` if they must not be sent any more.
   */
  send(
    records: readonly StageRecord[],
    { isIsolated = false, isProbe = false, getPermission = () => "now" }: SendOptions = {},
  ): Promise<readonly ServiceResult[]> {
    if (this.#closedBy !== undefined) return Promise.reject(this.#closedBy);
    const bytes = records.reduce((sum, record) => sum + record.bytes.length, 0);
    return new Promise((resolve, reject) => {
      this.#waiting.push({ records, bytes, isIsolated, isProbe, getPermission, resolve, reject });
      this.start();
    });
  }

  /** Resolves once a service has responded to any call since `time`. Sends a probe if necessary. */
  async waitForResponse(time: Millis): Promise<void> {
    while (this.#lastResponseAt <= time) await this.send([], { isIsolated: true, isProbe: true });
  }

  /** Whether a batch without records ends with the same error: then no record is its cause. */
  async failsWithoutRecords({ description }: ServiceCallError): Promise<boolean> {
    try {
      await this.send([], { isIsolated: true });
      return false;
    } catch (error) {
      if (!(error instanceof ServiceCallError)) throw error;
      return error.description === description;
    }
  }

  /** Gives up the records that have waited longest. Returns how many. */
  giveUpFirst(error: string): number {
    const { first } = this.#waiting;
    if (first === undefined || first.records.length === 0) return 0;
    this.#waiting.shift();
    const result = { kind: "failed", error, isRetryable: false, isOverflow: true } as const;
    first.resolve(first.records.map(() => result));
    return first.records.length;
  }

  /** Fails all requests that wait, and later ones. */
  close(error: ConveyorError): void {
    this.#closedBy ??= error;
    this.#cancelTimer();
    for (let next = this.#waiting.shift(); next !== undefined; next = this.#waiting.shift()) {
      next.reject(error);
    }
  }

  /** `reason` is undefined to resume. */
  setPaused(reason: string | undefined): void {
    if (reason === this.#pausedBecause) return;
    this.#pausedBecause = reason;
    if (reason !== undefined) this.#block(reason);
    else this.#blockage = undefined;
    this.start();
  }

  /** As `start`, but costs next to nothing while the services are unavailable as before. */
  resume(): void {
    if (this.#waiting.size === 0) return;
    const { services, clock, mayCall } = this.#options;
    const isAsBefore = this.#waitsFor !== undefined && mayCall() &&
      services.unavailability(clock.monotonic())?.kind === this.#waitsFor;
    if (!isAsBefore) this.start();
  }

  /** Starts calls; to be called when services have changed. */
  start(): void {
    this.#cancelTimer();
    this.#waitsFor = undefined;
    const { signal, services, clock, timers, limits } = this.#options;
    while (this.#waiting.size > 0 && this.#openCalls < this.maxCalls) {
      if (signal.aborted || this.#pausedBecause !== undefined) return;
      if (!this.#options.mayCall()) {
        this.#block("this node has no contact with a majority");
        this.#cancelTimer = timers.after(limits.pollIntervalMs, () => this.start());
        return;
      }
      const pause = this.#nextCallAt - clock.monotonic();
      if (pause > 0) {
        this.#cancelTimer = timers.after(Math.ceil(pause), () => this.start());
        return;
      }
      const unavailable = services.unavailability(clock.monotonic());
      if (unavailable !== undefined) return this.#waitForService(unavailable);
      void this.#call(this.#takeRequests());
    }
  }

  #waitForService(unavailable: Unavailable): void {
    const { clock, timers, limits } = this.#options;
    const now = clock.monotonic();
    if (unavailable.kind === "no_healthy_service") {
      this.#block(`no healthy service ${JSON.stringify(this.serviceName)} is registered`);
    }
    const until = unavailable.kind === "busy" ? unavailable.until : undefined;
    // A registration starts the calls itself.
    const pollMs = unavailable.kind === "busy" ? limits.pollIntervalMs : limits.coolDownMaxMs;
    const delay = until === undefined ? pollMs : Math.max(1, until - now);
    this.#waitsFor = unavailable.kind;
    this.#cancelTimer = timers.after(delay, () => this.start());
  }

  /** Requests that fit into one call. */
  #takeRequests(): Request[] {
    const { batchRecords } = this;
    const { clock, limits: { batchBytes } } = this.#options;
    const requests: Request[] = [];
    let [count, bytes] = [0, 0];
    for (let next = this.#waiting.first; next !== undefined; next = this.#waiting.first) {
      const isAlone = next.isIsolated || requests[0]?.isIsolated === true;
      count += next.records.length;
      bytes += next.bytes;
      if (requests.length > 0 && (isAlone || count > batchRecords || bytes > batchBytes)) break;
      this.#waiting.shift();
      requests.push(next);
    }
    if (this.maxRecordsPerSecond > 0) {
      const records = requests.reduce((sum, request) => sum + request.records.length, 0);
      this.#nextCallAt = clock.monotonic() + records / this.maxRecordsPerSecond * 1_000;
    }
    return requests;
  }

  async #call(requests: readonly Request[]): Promise<void> {
    const { clock, onCall, getCallSignal } = this.#options;
    const [first] = requests;
    const records = first !== undefined && requests.length === 1
      ? first.records
      : requests.flatMap(({ records }) => records);
    const startedAt = clock.monotonic();
    const callSignal = getCallSignal();
    let unavailable: Unavailable | undefined;
    this.#openCalls++;
    try {
      await this.#options.updateServices();
      // The stage or the node can have been paused since the call was started.
      const isAllowed = this.#pausedBecause === undefined && this.#options.mayCall() &&
        requests.every(({ getPermission }) => getPermission() === "now");
      const groups = isAllowed ? this.#chooseServices(records) : LATER;
      if ("kind" in groups) {
        unavailable = groups;
        this.#requeue(requests);
      } else {
        const results = first?.isProbe
          ? await this.#probe(groups, callSignal)
          : await this.#deliver(records, groups, callSignal);
        const now = clock.monotonic();
        onCall(now - startedAt, records.length);
        this.#onResponse(now);
        let at = 0;
        for (const request of requests) {
          request.resolve(results.slice(at, at += request.records.length));
        }
      }
    } catch (error) {
      this.#onFailure(requests, error, callSignal);
    }
    this.#openCalls--;
    if (unavailable === undefined) this.start();
    else this.#waitForService(unavailable);
  }

  #onFailure(requests: readonly Request[], error: unknown, callSignal: AbortSignal): void {
    const { signal, onFailure } = this.#options;
    if (!(error instanceof ServiceCallError) || signal.aborted) {
      for (const { reject } of requests) reject(signal.aborted ? stopping() : error);
      return;
    }
    onFailure(error.description);
    const isProbe = requests.every(({ isProbe }) => isProbe);
    // A probe without an answer says no more than that the service can't be reached.
    if (error.isUnavailable || callSignal.aborted || isProbe) {
      this.#block(error.describe(this.serviceName));
      this.#requeue(requests);
    } else if (requests.length > 1) {
      // The records of one request must not be blamed for those of another.
      this.#requeue(requests.map((request) => ({ ...request, isIsolated: true })));
    } else requests[0]?.reject(error);
  }

  #requeue(requests: readonly Request[]): void {
    for (const request of requests.toReversed()) {
      if (this.#closedBy !== undefined) request.reject(this.#closedBy);
      else if (request.getPermission() === "never") request.reject(replaced());
      else this.#waiting.unshift(request);
    }
  }

  /** With consistent hashing, records of one call can belong to several services. */
  #chooseServices(records: readonly StageRecord[]): ServiceGroups | Unavailable {
    const { services, clock } = this.#options;
    const now = clock.monotonic();
    const groups = new Map<StageService, StageRecord[]>();
    if (!services.isKeyed || records.length === 0) {
      const choice = services.choose(now, NO_BYTES);
      return choice.kind === "service" ? groups.set(choice.service, [...records]) : choice;
    }
    for (const record of records) {
      if (this.#finished.has(record)) continue;
      const choice = services.choose(now, record.key);
      if (choice.kind !== "service") return choice;
      const group = groups.get(choice.service);
      if (group === undefined) groups.set(choice.service, [record]);
      else group.push(record);
    }
    return groups;
  }

  async #probe(groups: ServiceGroups, callSignal: AbortSignal): Promise<readonly ServiceResult[]> {
    const signal = AbortSignal.any([this.#options.signal, callSignal]);
    for (const service of groups.keys()) await service.probe(signal);
    return [];
  }

  async #deliver(
    records: readonly StageRecord[],
    groups: ServiceGroups,
    signal: AbortSignal,
  ): Promise<readonly ServiceResult[]> {
    const [[service] = []] = groups;
    if (
      groups.size === 1 && service !== undefined && groups.get(service)?.length === records.length
    ) {
      return await this.#callService(service, records, signal);
    }
    const calls = await Promise.allSettled(Array.from(groups, async ([service, group]) => {
      const results = await this.#callService(service, group, signal);
      group.forEach((record, i) => this.#finished.set(record, results[i] as ServiceResult));
    }));
    const errors = calls.flatMap((call) => call.status === "rejected" ? [call.reason] : []);
    // Records that broke a service can't wait for another one.
    const isBroken = (error: unknown) =>
      !(error instanceof ServiceCallError && error.isUnavailable);
    if (errors.length > 0) throw errors.find(isBroken) ?? errors[0];
    return records.map((record) => {
      const result = this.#finished.get(record) as ServiceResult;
      this.#finished.delete(record);
      return result;
    });
  }

  async #callService(
    service: StageService,
    records: readonly StageRecord[],
    callSignal: AbortSignal,
  ): Promise<readonly ServiceResult[]> {
    const { inFlight, onFailure } = this.#options;
    const signal = AbortSignal.any([this.#options.signal, callSignal]);
    inFlight.add(service.serviceId, records.length);
    this.recordsInFlight += records.length;
    try {
      const { results, unmatchedCount } = await service.call(records, signal);
      if (unmatchedCount > 0) {
        onFailure(`the response has results for ${unmatchedCount} records that were not sent`);
      }
      return results;
    } finally {
      inFlight.add(service.serviceId, -records.length);
      this.recordsInFlight -= records.length;
    }
  }

  #onResponse(now: Millis): void {
    this.#lastResponseAt = now;
    if (this.#pausedBecause === undefined) this.#blockage = undefined;
  }

  #block(reason: string): void {
    const since = this.#blockage?.since ?? this.#options.clock.wall();
    this.#blockage = { reason, since };
  }
}

function replaced(): ConveyorError {
  return new ConveyorError(
    "aborted",
    "the partition has another owner, or the pipeline has changed",
  );
}

function stopping(): ConveyorError {
  return new ConveyorError("cancelled", "the node is stopping");
}
