import { type Clock, PIPELINE_LIMITS } from "../../base/mod.ts";
import {
  compileJson,
  EvaluationContext,
  EvaluationError,
  type Evaluator,
} from "../../model/expressions/mod.ts";
import {
  DONE,
  RecordError,
  type RecordList,
  rejected,
  type StepRecord,
  type StepResult,
} from "../../model/record/mod.ts";
import type { StageResults, StageService } from "../services/stage_service.ts";
import { TrialError } from "./trial_error.ts";

/** What a transform answers in a test. Values are JSON texts. Without a result, the record passes. */
export type Answer = {
  /** An expression; true by default. */
  readonly when?: string | undefined;
  readonly set?: ReadonlyMap<string, string> | undefined;
  readonly outputs?: readonly string[] | undefined;
  readonly error?: string | undefined;
};

/** Replaces a transform: each record gets the first answer that matches it. Throws TrialError. */
export class FixedAnswers implements StageService {
  readonly serviceId = "";
  readonly #answers: readonly (Answer & { readonly matches: Evaluator<string> })[];

  constructor(
    private readonly stageId: string,
    answers: readonly Answer[],
    private readonly clock: Clock,
  ) {
    this.#answers = answers.map((answer) => {
      const { when = "true" } = answer;
      const compiled = compileJson(when, { instructions: PIPELINE_LIMITS.patternInstructions });
      if (!compiled.ok) throw new TrialError(`answer of ${stageId}: ${when} ${compiled.error}`);
      return { ...answer, matches: compiled.value };
    });
  }

  call(records: RecordList): Promise<StageResults> {
    return Promise.resolve({
      results: Array.from(records, (it) => this.#answer(it)),
      unmatchedCount: 0,
    });
  }

  probe(): Promise<void> {
    return Promise.resolve();
  }

  #answer(record: StepRecord): StepResult {
    try {
      const context = new EvaluationContext(record, this.clock.wall());
      const answer = this.#answers.find(({ matches }) => matches(context) === "true");
      if (answer !== undefined) return resultOf(answer, record);
      throw new TrialError(`no answer of ${this.stageId} matches ${record.text}; add one`);
    } catch (error) {
      if (!(error instanceof EvaluationError || error instanceof RecordError)) throw error;
      throw new TrialError(`answer of ${this.stageId}: ${error.message}`);
    }
  }
}

function resultOf({ set, outputs, error }: Answer, record: StepRecord): StepResult {
  if (error !== undefined) return rejected(error);
  if (outputs?.length === 0) return DONE;
  if (outputs !== undefined) {
    const partOf = (i: number): number | undefined => outputs.length > 1 ? i : undefined;
    return { kind: "outputs", records: outputs.map((it, i) => record.withPayload(it, partOf(i))) };
  }
  if (set === undefined) return { kind: "outputs", records: [record] };
  const { object } = record;
  for (const [name, value] of set) object.set(name, value);
  return { kind: "outputs", records: [record.withPayload(object)] };
}
