import { API_LIMITS, ConveyorError, NO_BYTES } from "../../base/mod.ts";
import { systemClock } from "../../base/system.ts";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import { StepRecord } from "../../model/record/mod.ts";
import type { StepAccess } from "../services/step_service.ts";
import { PipelineTrial } from "./pipeline_trial.ts";
import { sampleEncoder } from "./read_sample.ts";
import { TrialError } from "./trial_error.ts";

type Sample = { readonly payload: string; readonly metadata: Readonly<Record<string, string>> };

type ShownStep = {
  readonly stageId: string;
  readonly kind: "sent" | "filtered" | "written" | "dead";
  /** The outputs of a transform, or else the record as it arrived. */
  readonly payloads: readonly Uint8Array[];
  readonly nextStages: readonly string[];
  readonly target: string;
  readonly error: string;
};

export type SampleResults = {
  readonly records: readonly (readonly ShownStep[])[];
  readonly warnings: readonly string[];
};

/** Runs trials on a node one at a time, since each can load the table of a `lookup`. */
export class NodeTrials {
  #last: Promise<unknown> = Promise.resolve();
  #waitingCount = 0;

  constructor(private readonly access: StepAccess) {}

  /** Calls no other system. Fails with ConveyorError. */
  run(spec: PipelineSpec, samples: readonly Sample[]): Promise<SampleResults> {
    if (this.#waitingCount >= API_LIMITS.waitingTrials) {
      return Promise.reject(
        new ConveyorError("unavailable", "the node is busy with other samples", 1_000),
      );
    }
    this.#waitingCount++;
    const result = this.#last.then(() => this.#run(spec, samples));
    this.#last = result.catch(() => {}).finally(() => this.#waitingCount--);
    return result;
  }

  async #run(spec: PipelineSpec, samples: readonly Sample[]): Promise<SampleResults> {
    const source = spec.stages.find(({ stageType }) => stageType === "source");
    if (source === undefined) {
      throw new ConveyorError("invalid_argument", "the pipeline has no source");
    }
    const encoded = sampleEncoder(source, systemClock.wall())(
      samples.map(({ payload, metadata }) => ({
        payload: new TextEncoder().encode(payload),
        position: NO_BYTES,
        metadata: new Map(Object.entries(metadata)),
      })),
    );
    const signal = AbortSignal.timeout(API_LIMITS.trialMs);
    const trial = new PipelineTrial(spec, { access: this.access, skipsServices: true, signal });
    try {
      const records = (await trial.run(source.id, encoded)).map(({ steps }) =>
        steps.map(({ stageId, input, target = "", result }) => {
          const { kind, outputs = [input], nextStages = [], error = "" } = result;
          const payloads = outputs.map((bytes) => new StepRecord(bytes).payload);
          return { stageId, kind, payloads, nextStages, target, error };
        })
      );
      const skipped = spec.stages.filter(({ id }) => trial.skippedStages.includes(id))
        .map(({ id, builtin }) =>
          `${id} ${builtin === "" ? "is a service" : "uses another system"}`
        )
        .map((subject) => `${subject} and is not called; records pass it unchanged`);
      return { records, warnings: [...skipped, ...trial.warnings] };
    } catch (error) {
      if (signal.aborted) {
        throw new ConveyorError(
          "failed_precondition",
          `the steps took more than ${API_LIMITS.trialMs} ms`,
        );
      }
      throw error instanceof TrialError
        ? new ConveyorError("failed_precondition", error.message)
        : error;
    } finally {
      trial.close();
    }
  }
}
