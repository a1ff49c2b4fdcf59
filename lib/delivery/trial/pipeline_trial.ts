import { DELIVERY_LIMITS } from "../../base/mod.ts";
import { systemClock, systemRng, systemTimers } from "../../base/system.ts";
import type { PipelineSpec, Stage } from "../../pipeline/mod.ts";
import { AllowedFiles, sourceErrorOf } from "../../steps/mod.ts";
import { silentLogger } from "../../telemetry/mod.ts";
import { route } from "../dispatch/tap_stage.ts";
import { PipelineRoutes } from "../routing/pipeline_routes.ts";
import { ChannelPool } from "../services/channel_pool.ts";
import { connectByGrpc } from "../services/connection.ts";
import { GrpcStageService } from "../services/grpc_stage_service.ts";
import { ServiceCallError } from "../services/service_call_error.ts";
import type { ServiceResult } from "../services/service_results.ts";
import type { StageRecord, StageService } from "../services/stage_service.ts";
import { StepService } from "../services/step_service.ts";
import type { TappedResult } from "../taps/tap_event.ts";
import { PipelineRecord } from "../dispatch/pipeline_record.ts";

/** What a stage has made of a record, or of one of its outputs. */
export type TrialStep = {
  readonly stageId: string;
  readonly input: Uint8Array;
  readonly result: TappedResult;
};

export type RecordTrial = { readonly record: Uint8Array; readonly steps: readonly TrialStep[] };

/** A transform can't be run. */
export class TrialError extends Error {
  override readonly name = "TrialError";
}

/** Everything that steps of a node may use, but no HTTP port. */
export const TRIAL_ACCESS = {
  files: new AllowedFiles({ folders: ["/"], dataDir: "/nonexistent" }),
  http: { add: () => () => {} },
  env: (name: string) => Deno.env.get(name),
};

const CONTEXT = {
  clock: systemClock,
  timers: systemTimers,
  rng: systemRng,
  limits: DELIVERY_LIMITS,
  logger: silentLogger(),
};

type Item = StageRecord & { readonly index: number };

/** Sends records through a pipeline, by the same rules as a node. */
export class PipelineTrial {
  readonly #routes: PipelineRoutes;
  readonly #channels = new ChannelPool({ ...CONTEXT, connect: connectByGrpc(CONTEXT) });
  /** Transforms that can be run without a node. */
  readonly #services: ReadonlyMap<string, StageService>;

  constructor(private readonly spec: PipelineSpec) {
    this.#routes = new PipelineRoutes(spec);
    this.#services = new Map(
      spec.stages.filter(({ stageType }) => stageType === "transform")
        .flatMap((stage) => {
          const service = this.#createService(stage);
          return service === undefined ? [] : [[stage.id, service] as const];
        }),
    );
  }

  /** Transforms whose services have no fixed address. Records pass them unchanged. */
  get skippedStages(): readonly string[] {
    return this.spec.stages.filter(({ id, stageType }) =>
      stageType === "transform" && !this.#services.has(id)
    ).map(({ id }) => id);
  }

  /** What the built-in transforms have reported so far, each with the id of its stage. */
  get warnings(): readonly string[] {
    return [...this.#services].flatMap(([id, service]) =>
      service instanceof StepService ? service.notices.warnings.map((it) => `${id}: ${it}`) : []
    );
  }

  /** `records` enter behind the source stage. Throws TrialError. */
  async run(sourceStage: string, records: readonly Uint8Array[]): Promise<RecordTrial[]> {
    const steps: TrialStep[][] = records.map(() => []);
    const inputs = new Map<string, Item[]>();
    const finish = (stageId: string, { bytes: input, index }: Item, result: TappedResult) => {
      const outputs = result.outputs ?? (result.kind === "sent" ? [input] : []);
      const routed = result.kind === "sent" ? route(this.#routes, stageId, outputs) : result;
      // An unconditional source only repeats what the pipeline says.
      const isNews = stageId !== sourceStage || result.kind === "dead" ||
        this.#routes.unconditionalNext(stageId) === undefined;
      if (isNews) steps[index]?.push({ stageId, input, result: { ...result, ...routed } });
      if (routed.kind !== "sent") return;
      for (const bytes of outputs) {
        for (const next of this.#routes.next(stageId, { bytes })) {
          const item = new PipelineRecord(bytes, index);
          const items = inputs.get(next);
          if (items === undefined) inputs.set(next, [item]);
          else items.push(item);
        }
      }
    };
    for (const [index, bytes] of records.entries()) {
      const error = sourceErrorOf("file", bytes);
      const result: TappedResult = error === undefined ? { kind: "sent" } : { kind: "dead", error };
      finish(sourceStage, new PipelineRecord(bytes, index), result);
    }
    for (const { id, stageType } of this.#routes.stages) {
      const items = inputs.get(id) ?? [];
      const results = stageType === "sink"
        ? items.map((): TappedResult => ({ kind: "written" }))
        : await this.#transform(id, items);
      items.forEach((item, i) => finish(id, item, results[i] ?? { kind: "sent" }));
    }
    return records.map((record, i) => ({ record, steps: steps[i] ?? [] }));
  }

  close(): void {
    this.#channels.close();
  }

  async #transform(stageId: string, items: readonly Item[]): Promise<readonly TappedResult[]> {
    const service = this.#services.get(stageId);
    if (service === undefined || items.length === 0) return [];
    try {
      const { results } = await service.call(items, new AbortController().signal);
      return results.map(toTappedResult);
    } catch (error) {
      if (!(error instanceof ServiceCallError)) throw error;
      throw new TrialError(`transform ${stageId}: ${error.description}`);
    }
  }

  #createService(stage: Stage): StageService | undefined {
    const { endpoint } = stage;
    if (stage.builtin !== "") {
      return new StepService(stage, {
        nextProbes: new Map(),
        ...CONTEXT,
        pipelineId: this.spec.id,
        access: TRIAL_ACCESS,
      });
    }
    if (endpoint === undefined) return undefined;
    let batches = 0;
    return new GrpcStageService("", () => this.#channels.get(endpoint), stage, {
      timeoutMs: DELIVERY_LIMITS.callTimeoutMs,
      nextBatchId: () => `test-${++batches}`,
    });
  }
}

function toTappedResult(result: ServiceResult): TappedResult {
  switch (result.kind) {
    case "done":
      return { kind: "filtered" };
    case "outputs":
      return { kind: "sent", outputs: result.records };
    case "failed":
      return { kind: "dead", error: result.error };
    default: {
      const rest: never = result;
      return rest;
    }
  }
}
