import { status as Code } from "@grpc/grpc-js";
import { DELIVERY_LIMITS, type DeliveryLimits, type Millis, seededRng } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import type { Deferral, StageResult } from "./core/mod.ts";
import { encodeRecordId, RecordList, type Result, StepRecord } from "../../model/record/mod.ts";
import type { Stage } from "../../model/pipeline/mod.ts";
import { ProtobufWriter } from "../../base/protobuf/mod.ts";
import { type Edge, pipelineOf } from "../../../tests/support/pipelines.ts";
import type { VirtualTime } from "../../../tests/support/virtual_time.ts";
import { BatchRouter } from "../routing/batch_router.ts";
import { EvaluationBudget } from "../routing/evaluation_budget.ts";
import { PipelineRoutes } from "../routing/pipeline_routes.ts";
import { InFlightRecords } from "../services/in_flight_records.ts";
import { ServiceCallError } from "../services/service_call_error.ts";
import { callStage } from "../services/stage_call.ts";
import type { StageResults, StageService, StageServices } from "../services/stage_service.ts";
import { PipelineDriver, type PipelineVersion, type TakenBatch } from "./pipeline_driver.ts";
import { planOf } from "./plan.ts";

export type ServiceResult = Result<StepRecord>;

/** Its number is its sequence number, and the last byte of its key. */
function numberedRecord(number: number, index: number): StepRecord {
  const writer = new ProtobufWriter(32);
  writer.bytes(1, encodeRecordId("src", 0, BigInt(number)));
  writer.bytes(3, Uint8Array.of(number));
  return new StepRecord(writer.finish(), index);
}

export const DONE: ServiceResult = { kind: "done" };

/** Handles one call; throws ServiceCallError if it ends without results. */
export type Handler = (
  numbers: readonly number[],
  records: readonly StepRecord[],
) => readonly ServiceResult[];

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
  callMs = (): Millis => 10;
  handle: Handler = (numbers) => numbers.map(() => DONE);
  #hasFailed = false;
  #backoffUntil = -Infinity;

  constructor(readonly serviceId: string, private readonly time: VirtualTime) {}

  /** As `ServicePool`: after a failure, one call at a time. */
  get deferral(): Deferral | undefined {
    const now = this.time.monotonic();
    if (this.#backoffUntil > now) return { kind: "busy", until: this.#backoffUntil };
    const limit = this.#hasFailed ? 1 : this.maxCalls;
    return this.openCalls < limit ? undefined : { kind: "busy", until: Infinity };
  }

  async call(list: RecordList, signal: AbortSignal): Promise<StageResults> {
    const records = [...list];
    const numbers = records.map(({ sequenceNumber }) => Number(sequenceNumber));
    const results = await this.#respond(signal, () => {
      this.calls.push(numbers);
      return this.handle(numbers, records);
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
      await sleep(this.time, this.callMs(), signal).catch(() => {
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
  readonly name = "db";

  constructor(readonly all: FakeService[], readonly isKeyed = false) {}

  choose(_now: Millis, key: Uint8Array): StageService | Deferral {
    const service = this.isKeyed
      ? this.all[(key[0] ?? 0) % this.all.length]
      : this.all.find(({ deferral }) => deferral === undefined) ?? this.all[0];
    if (service === undefined) return { kind: "no_service", until: Infinity };
    return service.deferral ?? service;
  }
}

export type TestDriverOptions = {
  /** The source `src` and the sink `db` by default. */
  readonly edges?: Edge[];
  readonly limits?: Partial<DeliveryLimits>;
  readonly stage?: Partial<Stage>;
  /** Whether the services of sinks count as built-in steps. */
  readonly hasBuiltInSinks?: boolean;
};

type Lane = { readonly waiting: TakenBatch[] };

/** A pipeline with fake services in virtual time, on a node that can lose its majority. */
export class TestDriver {
  readonly driver: PipelineDriver;
  readonly sentCounts = new Map<string, Map<string, number>>();
  readonly failures: string[] = [];
  /** Of the settled batches. */
  readonly outcomes: unknown[] = [];
  permission: ReturnType<TakenBatch["permission"]> = "now";
  #change: PipelineVersion | undefined;
  #hasMajority = true;
  #callSignal = new AbortController();
  readonly #limits: DeliveryLimits;

  constructor(
    private readonly time: VirtualTime,
    services: StageServices | ((stageId: string) => StageServices),
    private readonly options: TestDriverOptions = {},
  ) {
    const limits = this.#limits = { ...DELIVERY_LIMITS, ...options.limits };
    const inFlight = new InFlightRecords();
    this.driver = new PipelineDriver(this.#version(options.edges), {
      findChange: () => [this.#change, this.#change = undefined][0],
      take: (lane) => (lane as Lane).waiting.shift() ?? "empty",
      call: (id, kind, records) => {
        if (!this.#hasMajority) return { kind: "no_majority", until: Infinity };
        const { signal } = this.#callSignal;
        const ofStage = typeof services === "function" ? services(id) : services;
        return callStage(ofStage, kind, records, { clock: time, inFlight, signal });
      },
      warn: (_, error) => void this.failures.push(error),
      whyFull: () => undefined,
      discard: () => Promise.resolve(false),
      pause: () => {},
      onIdle: () => {},
    }, { pipelineId: "p", clock: time, timers: time, rng: seededRng(1), limits });
  }

  /** Of the sink `db`. */
  get blockage(): { readonly reason: string; readonly since: number } | undefined {
    return this.driver.core.statusOf("db").blockage;
  }

  change(edges?: Edge[], pausedBecause?: string): void {
    this.#change = this.#version(edges, pausedBecause);
    this.driver.send({ type: "tick" });
  }

  /** The node must not deliver any more; calls in progress are cancelled. */
  cutOff(): void {
    this.#hasMajority = false;
    this.#callSignal.abort();
    this.#callSignal = new AbortController();
  }

  reconnect(): void {
    this.#hasMajority = true;
    this.driver.send({ type: "wake" });
  }

  /** Delivers a batch, by default of a partition of its own. Resolves with nothing if it is dropped. */
  send(
    numbers: readonly number[],
    lane: Lane = { waiting: [] },
  ): Promise<readonly StageResult<StepRecord>[]> {
    const { promise, resolve } = Promise.withResolvers<StageResult<StepRecord>[]>();
    const records = RecordList.of(numbers.map(numberedRecord));
    let results: StageResult<StepRecord>[] = [];
    lane.waiting.push({
      ...{ lane, size: { count: numbers.length, bytes: 0 }, isReplay: false },
      permission: () => this.permission,
      load: () =>
        Promise.resolve(this.permission === "never" ? undefined : [{ stageId: "src", records }]),
      settle: ({ outcomes, deadLetters }) => {
        this.outcomes.push(outcomes);
        results = numbers.map(() => ({ kind: "done" }));
        for (const { record, error, attempts } of deadLetters) {
          results[record.index] = { kind: "dead", error, attempts };
        }
        return Promise.resolve();
      },
      end: () => resolve(results),
    });
    this.driver.send({ type: "records", lane });
    return promise;
  }

  #version(edges?: Edge[], pausedBecause?: string): PipelineVersion {
    const spec = pipelineOf("p", edges ?? [["src", "db"]]);
    const stages = spec.stages.map((stage) => ({ ...stage, ...this.options.stage }));
    const routes = new PipelineRoutes({ ...spec, stages });
    const taps = { isOpen: false, add: () => {} };
    const budget = new EvaluationBudget(this.time, this.time);
    const plan = planOf(routes, this.#limits, () => pausedBecause);
    const { hasBuiltInSinks = false } = this.options;
    const plans = plan.stages.map((it) => ({ ...it, isBuiltInSink: it.isSink && hasBuiltInSinks }));
    return {
      plan: { ...plan, stages: plans },
      router: new BatchRouter(routes, this.sentCounts, {
        budget,
        taps,
        warnings: { add: () => {} },
      }),
    };
  }
}
