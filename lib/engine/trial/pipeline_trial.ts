import { findGrowthLimits, memoryUse } from "../../base/memory/mod.ts";
import { StageWarnings } from "../routing/stage_warnings.ts";
import { DELIVERY_LIMITS } from "../../base/mod.ts";
import { systemClock, systemRng, systemTimers } from "../../base/system.ts";
import type { CallOutcome } from "../dispatch/core/mod.ts";
import type { PipelineSpec, Stage } from "../../model/pipeline/mod.ts";
import { RecordList, sourceErrorOf, StepRecord } from "../../model/record/mod.ts";
import { AllowedFiles } from "../../formats/mod.ts";
import { IN_TRIAL, listWarnings, Slices, type StepResult } from "../../steps/mod.ts";
import { recordChecker, runsInPass, targetFinder } from "../catalog/mod.ts";
import { silentLogger } from "../../base/telemetry/mod.ts";
import { PipelineDriver, type TakenBatch } from "../dispatch/pipeline_driver.ts";
import { planOf } from "../dispatch/plan.ts";
import { passesOf, type TransformPass } from "../dispatch/transform_pass.ts";
import { BatchRouter } from "../routing/batch_router.ts";
import { EvaluationBudget } from "../routing/evaluation_budget.ts";
import { PipelineRoutes } from "../routing/pipeline_routes.ts";
import { ChannelPool } from "../services/channel_pool.ts";
import { connectByGrpc } from "../services/connect_by_grpc.ts";
import { GrpcStageService } from "../services/grpc_stage_service.ts";
import type { StageService } from "../services/stage_service.ts";
import { type StepAccess, StepService } from "../services/step_service.ts";
import type { TappedCall } from "../taps/tap.ts";
import type { TappedResult } from "../taps/tap_event.ts";
import { type Answer, FixedAnswers } from "./fixed_answers.ts";
import { TrialError } from "./trial_error.ts";
import { findSampleSource } from "./sample_source.ts";
import { SinkFields } from "./sink_fields.ts";
import { failureOf } from "../services/stage_call.ts";
import { ServiceSettings } from "../services/service_settings.ts";

/** What a stage has made of a record, or of one of its outputs. */
export type TrialStep = {
  readonly stageId: string;
  readonly input: Uint8Array;
  readonly result: TappedResult;
  /** Where a sink with `${…}` writes it. */
  readonly target?: string | undefined;
};

export type RecordTrial = { readonly record: Uint8Array; readonly steps: readonly TrialStep[] };

export type TrialOptions = {
  /** In place of `TRIAL_ACCESS`. */
  readonly access?: StepAccess;
  /** Variables that hide those of the process. */
  readonly env?: ReadonlyMap<string, string>;
  /** What `now()` returns. */
  readonly nowMs?: number;
  /** They replace transforms, by the ids of their stages. */
  readonly answers?: ReadonlyMap<string, readonly Answer[]>;
  /** Whether the trial calls no service with an endpoint. A built-in transform that calls out is never run. */
  readonly skipsServices?: boolean;
  readonly signal?: AbortSignal;
};

/** Everything that steps of a node may use, but no HTTP port. */
export const TRIAL_ACCESS = {
  files: new AllowedFiles({ folders: "all", dataDir: undefined }),
  http: { add: () => () => {} },
  env: (name: string) => Deno.env.get(name),
  mode: IN_TRIAL,
};

const CONTEXT = {
  clock: systemClock,
  timers: systemTimers,
  rng: systemRng,
  limits: { ...DELIVERY_LIMITS, retries: 0, deadLettersInARow: Infinity },
  logger: silentLogger(),
};

/** Sends records through the core of a node, without retries, rate limits and a dead-letter sink. */
export class PipelineTrial {
  readonly #routes: PipelineRoutes;
  readonly #channels = new ChannelPool({ ...CONTEXT, connect: connectByGrpc(CONTEXT) });
  /** Transforms that can be run without a node. */
  readonly #services: ReadonlyMap<string, StageService>;
  /** Sinks are not called; their expressions are evaluated. */
  readonly #sinks: ReadonlyMap<string, ReturnType<typeof recordChecker>>;
  readonly #fields: ReadonlyMap<string, SinkFields>;
  readonly #passes: ReadonlyMap<string, TransformPass>;
  readonly #targets: ReadonlyMap<string, ReturnType<typeof targetFinder>>;
  readonly #context: typeof CONTEXT;
  /** The warnings of conditions, and of the expressions of sinks. */
  readonly #warnings = new StageWarnings(systemClock);

  constructor(private readonly spec: PipelineSpec, private readonly options: TrialOptions = {}) {
    const { nowMs, answers } = options;
    const clock = nowMs === undefined ? systemClock : { ...systemClock, wall: () => nowMs };
    this.#context = { ...CONTEXT, clock };
    const stages = spec.stages.map((stage) => ({
      ...stage,
      builtin: answers?.has(stage.id) ? "" : stage.builtin,
      maxRecordsPerSecond: 0,
      batch: { ...stage.batch, maxWaitMs: 0 },
    }));
    this.#routes = new PipelineRoutes({ ...spec, stages, deadLetter: undefined });
    const sinks = spec.stages.filter(({ stageType }) => stageType === "sink");
    this.#sinks = new Map(
      sinks.map((stage) => [
        stage.id,
        recordChecker(stage, (text) => this.#warnings.add(stage.id, text)),
      ]),
    );
    this.#fields = new Map(sinks.map((stage) => [stage.id, new SinkFields(stage)]));
    this.#targets = new Map(sinks.map((stage) => [stage.id, targetFinder(stage)]));
    this.#services = new Map(
      spec.stages.filter(({ stageType }) => stageType === "transform")
        .flatMap((stage) => {
          const service = this.#createService(stage);
          return service === undefined ? [] : [[stage.id, service] as const];
        }),
    );
    this.#passes = passesOf(this.#routes, (id) => {
      const service = this.#services.get(id);
      return service instanceof StepService ? service : undefined;
    }, new Map());
  }

  /** The transforms that the trial does not run. Records pass them unchanged. */
  get skippedStages(): readonly string[] {
    return this.spec.stages.filter(({ id, stageType }) =>
      stageType === "transform" && !this.#services.has(id)
    ).map(({ id }) => id);
  }

  /** What the built-in steps have reported so far, each with the id of its stage. */
  get warnings(): readonly string[] {
    const ofTransforms = [...this.#services].flatMap(([id, service]) =>
      service instanceof StepService ? service.notices.warnings.map((it) => `${id}: ${it}`) : []
    );
    const ofSinks = [...this.#fields]
      .flatMap(([id, { warnings }]) => warnings.map((it) => `${id}: ${it}`));
    const ofExpressions = this.spec.stages.flatMap(({ id }) =>
      listWarnings(this.#warnings.of(id)).map((it) => `${id}: ${it}`)
    );
    return [...ofTransforms, ...ofSinks, ...ofExpressions];
  }

  /** `encoded` enter behind the source stage. Throws TrialError. */
  async run(stageId: string, encoded: readonly Uint8Array[]): Promise<RecordTrial[]> {
    const steps: TrialStep[][] = encoded.map(() => []);
    const { edits = {} } = findSampleSource();
    const records = encoded.map((bytes, index) => new StepRecord(bytes, index)).filter((record) => {
      const error = sourceErrorOf(edits, record);
      if (error === undefined) return true;
      steps[record.index]?.push({ stageId, input: record.bytes, result: { kind: "dead", error } });
      return false;
    });
    await this.#deliver(stageId, RecordList.of(records), encoded.length, (call) => {
      // An unconditional source only repeats what the pipeline says.
      if (call.isSource && this.#routes.unconditionalNext(stageId) !== undefined) return;
      [...call.records].forEach((record, i) => {
        const result = call.resultOf(i, Infinity);
        const findTarget = result.kind === "written" ? this.#targets.get(call.stageId) : undefined;
        const target = findTarget?.(new StepRecord(record.bytes), this.#context.clock.wall());
        steps[record.index]?.push({ stageId: call.stageId, input: record.bytes, result, target });
      });
    });
    // Branches run side by side.
    const order = [stageId, ...this.#routes.stages.map(({ id }) => id)];
    const rankOf = ({ stageId }: TrialStep) => order.indexOf(stageId);
    return encoded.map((record, i) => {
      return { record, steps: steps[i]?.sort((a, b) => rankOf(a) - rankOf(b)) ?? [] };
    });
  }

  close(): void {
    this.#channels.close();
    for (const service of this.#services.values()) {
      if (service instanceof StepService) service.close();
    }
  }

  async #deliver(
    stageId: string,
    records: RecordList,
    count: number,
    onCall: (call: TappedCall) => void,
  ): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const batches: TakenBatch[] = [{
      ...{ lane: this, size: { count, bytes: 0 }, isReplay: false },
      permission: () => "now",
      load: () => Promise.resolve([{ stageId, records }]),
      settle: () => Promise.resolve(),
      end: resolve,
    }];
    const router = new BatchRouter(this.#routes, new Map(), {
      budget: new EvaluationBudget(systemTimers, this.#context.clock),
      warnings: this.#warnings,
      taps: { isOpen: true, add: (_, call) => onCall(call) },
    });
    const plan = planOf(this.#routes, CONTEXT.limits, () => undefined);
    const driver = new PipelineDriver({ plan, router }, {
      take: () => batches.shift() ?? "empty",
      call: (id, _, records) =>
        new Promise((answer) => this.#call(id, records).then(answer, reject)),
      findChange: () => undefined,
      whyFull: () => undefined,
      discard: () => Promise.resolve(false),
      ...{ pause: () => {}, warn: () => {}, onIdle: () => {} },
    }, { ...CONTEXT, pipelineId: this.spec.id });
    driver.send({ type: "records", lane: this });
    await promise.finally(() => driver.close());
  }

  async #call(stageId: string, records: RecordList): Promise<CallOutcome<StepRecord>> {
    const service = this.#services.get(stageId);
    const { signal = new AbortController().signal } = this.options;
    const outcome = await this.#passes.get(stageId)?.run(records, {
      slices: new Slices(CONTEXT),
      signal,
      isTraced: true,
      maxGrowthBytes: CONTEXT.limits.roundGrowthBytes,
      recordGrowthBytes: findGrowthLimits(memoryUse()).recordGrowthBytes,
    });
    if (outcome?.failure !== undefined) {
      throw new TrialError(
        `transform ${outcome.failure.stageId ?? stageId}: ${outcome.failure.error}`,
      );
    }
    if (outcome !== undefined) return outcome;
    if (service === undefined) {
      for (const record of records) this.#fields.get(stageId)?.note(record);
      const check = this.#sinks.get(stageId);
      const pass = (record: StepRecord): StepResult =>
        check?.(record, this.#context.clock.wall()) ?? { kind: "outputs", records: [record] };
      return { verdicts: Array.from(records, pass) };
    }
    try {
      return { verdicts: (await service.call(records, signal)).results };
    } catch (error) {
      if (error instanceof TrialError) throw error;
      throw new TrialError(`transform ${stageId}: ${failureOf(error, stageId, signal).error}`);
    }
  }

  #createService(stage: Stage): StageService | undefined {
    const { endpoint } = stage;
    const { access = TRIAL_ACCESS, env, skipsServices } = this.options;
    const answers = this.options.answers?.get(stage.id);
    if (answers !== undefined) return new FixedAnswers(stage.id, answers, this.#context.clock);
    const trialAccess = {
      ...access,
      mode: IN_TRIAL,
      env: (name: string) => env?.get(name) ?? access.env(name),
    };
    if (runsInPass(stage)) {
      return new StepService(stage, {
        nextProbes: new Map(),
        ...this.#context,
        pipelineId: this.spec.id,
        spec: () => this.spec,
        access: trialAccess,
      });
    }
    if (skipsServices || stage.builtin !== "" || endpoint === undefined) return undefined;
    let batches = 0;
    return new GrpcStageService("", () => this.#channels.get(endpoint), stage, {
      timeoutMs: DELIVERY_LIMITS.callTimeoutMs,
      nextBatchId: () => `test-${++batches}`,
      settings: new ServiceSettings(stage, trialAccess, this.#context.clock),
    });
  }
}
