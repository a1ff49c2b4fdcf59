import { status as Code } from "@grpc/grpc-js";
import { DELIVERY_LIMITS, type DeliveryLimits, type Millis } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import type { VirtualTime } from "../../../tests/support/virtual_time.ts";
import { InFlightRecords } from "../services/in_flight_records.ts";
import { ServiceCallError } from "../services/service_call_error.ts";
import type { ServiceResult, ServiceResults } from "../services/service_results.ts";
import type {
  ServiceChoice,
  StageRecord,
  StageService,
  StageServices,
  Unavailable,
} from "../services/stage_service.ts";
import { StageCalls } from "./stage_calls.ts";

/** A record that consists of its number. */
export function numberedRecord(number: number): StageRecord {
  const bytes = new Uint8Array([number >> 8, number]);
  return { bytes, id: bytes, key: bytes };
}

export function numberOf({ bytes }: Pick<StageRecord, "bytes">): number {
  return ((bytes[0] ?? 0) << 8) + (bytes[1] ?? 0);
}

export const DONE: ServiceResult = { kind: "done" };

/** Handles one call; throws ServiceCallError if it ends without results. */
export type Handler = (numbers: readonly number[]) => readonly ServiceResult[];

const CALL_MS: Millis = 10;
const BACKOFF_MS: Millis = 100;

/** An instance whose calls take 10 ms. Connections are refused while it is down. */
export class FakeService implements StageService {
  readonly calls: (readonly number[])[] = [];
  isDown = false;
  /** No call gets an answer. */
  isHanging = false;
  maxCalls = Infinity;
  openCalls = 0;
  /** Most concurrent calls so far. */
  mostCalls = 0;
  probes = 0;
  handle: Handler = (numbers) => numbers.map(() => DONE);
  #hasFailed = false;
  #backoffUntil = -Infinity;

  constructor(readonly serviceId: string, private readonly time: VirtualTime) {}

  /** As `ServicePool`: after a failure, one call at a time. */
  get unavailability(): Unavailable | undefined {
    const now = this.time.monotonic();
    if (this.#backoffUntil > now) return { kind: "busy", until: this.#backoffUntil };
    const limit = this.#hasFailed ? 1 : this.maxCalls;
    return this.openCalls < limit ? undefined : { kind: "busy", until: undefined };
  }

  async call(records: readonly StageRecord[], signal: AbortSignal): Promise<ServiceResults> {
    const numbers = records.map(numberOf);
    const results = await this.#respond(signal, () => {
      this.calls.push(numbers);
      return this.handle(numbers);
    });
    return { results, unmatchedCount: 0 };
  }

  async probe(signal: AbortSignal): Promise<void> {
    this.probes++;
    await this.#respond(signal, () => {});
  }

  async #respond<T>(signal: AbortSignal, respond: () => T): Promise<T> {
    this.mostCalls = Math.max(this.mostCalls, ++this.openCalls);
    try {
      await sleep(this.time, CALL_MS, signal).catch(() => {
        throw new ServiceCallError(Code.CANCELLED, "cancelled");
      });
      this.#hasFailed = this.isDown || this.isHanging;
      if (!this.#hasFailed) return respond();
      this.#backoffUntil = this.time.monotonic() + BACKOFF_MS;
      if (this.isHanging) throw new ServiceCallError(Code.DEADLINE_EXCEEDED, "no answer");
      throw new ServiceCallError(Code.UNAVAILABLE, "connection refused");
    } finally {
      this.openCalls--;
    }
  }
}

/** With `isKeyed`, a record's number selects its service. */
export class FakeServices implements StageServices {
  constructor(readonly all: FakeService[], readonly isKeyed = false) {}

  unavailability(): Unavailable | undefined {
    if (this.all.length === 0) return { kind: "no_healthy_service" };
    const reasons = this.all.map(({ unavailability }) => unavailability);
    return reasons.includes(undefined) ? undefined : reasons[0];
  }

  choose(_now: Millis, key: Uint8Array): ServiceChoice {
    const service = this.isKeyed
      ? this.all[numberOf({ bytes: key }) % this.all.length]
      : this.all.find(({ unavailability }) => unavailability === undefined) ?? this.all[0];
    if (service === undefined) return { kind: "no_healthy_service" };
    return service.unavailability ?? { kind: "service", service };
  }
}

/** Calls to fake services, by a node that can lose its majority. */
export class TestCalls {
  readonly calls: StageCalls;
  readonly failures: string[] = [];
  readonly stop = new AbortController();
  #hasMajority = true;
  #callSignal = new AbortController();

  constructor(time: VirtualTime, services: StageServices, limits: Partial<DeliveryLimits> = {}) {
    this.calls = new StageCalls({
      services,
      inFlight: new InFlightRecords(),
      clock: time,
      timers: time,
      limits: { ...DELIVERY_LIMITS, ...limits },
      signal: this.stop.signal,
      updateServices: () => Promise.resolve(),
      mayCall: () => this.#hasMajority,
      getCallSignal: () => this.#callSignal.signal,
      onCall: () => {},
      onFailure: (error) => this.failures.push(error),
    });
    this.calls.serviceName = "db";
  }

  /** The node must not deliver any more; calls in progress are cancelled. */
  cutOff(): void {
    this.#hasMajority = false;
    this.#callSignal.abort();
    this.#callSignal = new AbortController();
  }

  reconnect(): void {
    this.#hasMajority = true;
  }

  send(...numbers: number[]): Promise<readonly ServiceResult[]> {
    return this.calls.send(numbers.map(numberedRecord));
  }
}
