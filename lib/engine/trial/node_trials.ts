import { API_LIMITS, ConveyorError, NO_BYTES } from "../../base/mod.ts";
import { systemClock } from "../../base/system.ts";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import { isJson, membersOf, StepRecord } from "../../model/record/mod.ts";
import { runsInPass } from "../catalog/mod.ts";
import type { StepAccess } from "../services/step_service.ts";
import type { Answer } from "./fixed_answers.ts";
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
  /** The ids of the transforms that a trial does not call, and that can get an answer. */
  readonly uncalledStages: readonly string[];
};

/** By the id of a stage: the fields that it adds to every record, as the text of a JSON object. */
type GivenFields = Readonly<Record<string, string>>;

/** Runs trials on a node one at a time, since each can load the table of a `lookup`. */
export class NodeTrials {
  #last: Promise<unknown> = Promise.resolve();
  #waitingCount = 0;

  constructor(private readonly access: StepAccess) {}

  /** Calls no other system. Fails with ConveyorError. */
  run(
    spec: PipelineSpec,
    samples: readonly Sample[],
    given: GivenFields = {},
  ): Promise<SampleResults> {
    if (this.#waitingCount >= API_LIMITS.waitingTrials) {
      return Promise.reject(
        new ConveyorError("unavailable", "the node is busy with other samples", 1_000),
      );
    }
    this.#waitingCount++;
    const result = this.#last.then(() => this.#run(spec, samples, given));
    this.#last = result.catch(() => {}).finally(() => this.#waitingCount--);
    return result;
  }

  async #run(
    spec: PipelineSpec,
    samples: readonly Sample[],
    given: GivenFields,
  ): Promise<SampleResults> {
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
    const uncalledStages = spec.stages
      .filter((stage) => stage.stageType === "transform" && !runsInPass(stage)).map(({ id }) => id);
    const answers = toAnswers(given, uncalledStages);
    const trial = new PipelineTrial(spec, {
      access: this.access,
      skipsServices: true,
      answers,
      signal,
    });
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
      const unused = Object.keys(given).filter((id) => !answers.has(id))
        .map((id) =>
          `the answer of ${id} is not used: no such step calls a service or another system`
        );
      return { records, warnings: [...skipped, ...unused, ...trial.warnings], uncalledStages };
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

function toAnswers(given: GivenFields, stageIds: readonly string[]): Map<string, Answer[]> {
  const entries = Object.entries(given).filter(([id]) => stageIds.includes(id));
  return new Map(entries.map(([id, json]) => {
    // A line break in JSON is never within a string.
    const members = isJson(json) ? membersOf(json.trim().replaceAll(/[\n\r]/g, "")) : undefined;
    if (members === undefined) {
      throw new ConveyorError(
        "invalid_argument",
        `the answer of ${id} is not a JSON object; write the fields that the step adds, such as {"buyer": {"name": "Jane"}}`,
      );
    }
    const set = new Map(members.map(({ key, text, valueAt }) => [key, text.slice(valueAt)]));
    return [id, [{ set }]];
  }));
}
