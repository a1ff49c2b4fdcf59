import { EvaluationContext, EvaluationError } from "../model/expressions/mod.ts";
import {
  cachedByShape,
  DONE,
  InvalidJsonError,
  LayoutMatcher,
  RecordError,
  type RecordList,
  rejected,
  type Reshape,
  type StepRecord,
  type StepResult,
} from "../model/record/mod.ts";
import {
  type EachRecord,
  type JoinPass,
  type PassStep,
  type StepContext,
  warnOnce,
} from "../steps/step.ts";
import { Slices } from "../steps/in_slices.ts";
import { MissingFields } from "../steps/missing_fields.ts";
import { runPass } from "./pass.ts";

/** Returns the records that a record becomes; none filters it out. `context` is for expressions. */
type Transform = (
  record: StepRecord,
  missing: MissingFields,
  context: EvaluationContext,
) => readonly StepRecord[];

/** Prepares the step for `count` records, and then runs `pass`. */
type Around = <T>(count: number, signal: AbortSignal, pass: () => Promise<T>) => Promise<T>;

/** A transform that handles each record by itself. */
export function transformEach(
  { clock, timers, status, keep }: StepContext,
  transform: Transform,
  around: Around = (_count, _signal, pass) => pass(),
): PassStep {
  const missing = keep("missing fields", () => new MissingFields());
  const warn = warnOnce(status);
  const eachAt = (nowMs: number): EachRecord => (record, work) => {
    const context = new EvaluationContext(record, nowMs, warn);
    const result = resultOf(transform, record, missing, context);
    work.steps += context.usedSteps;
    return result;
  };
  const join: JoinPass = (count, signal, pass) =>
    around(count, signal, async () => {
      const outcome = await pass(eachAt(clock.wall()));
      missing.report(status);
      return outcome;
    });
  const options = {
    slices: new Slices({ clock, timers }),
    matcher: new LayoutMatcher(),
    isTraced: false,
  } as const;
  return {
    join,
    async call(records: RecordList, signal: AbortSignal) {
      const outcome = await runPass([{ id: "", join }], records, { ...options, signal });
      if ("error" in outcome) throw outcome.error;
      return outcome.results;
    },
  };
}

/** As `transformEach`, for a transform that knows the shape of its output. Other new payloads have no shape. */
export function reshapeEach(
  context: StepContext,
  reshape: Reshape,
  transform: Transform,
  around?: Around,
): PassStep {
  const shapeOf = cachedByShape(reshape);
  return transformEach(context, (record, missing, values) => {
    const outputs = transform(record, missing, values);
    const { shape } = record;
    if (shape !== undefined && outputs[0] !== record) outputs[0]?.adoptShape(shapeOf(shape));
    return outputs;
  }, around);
}

function resultOf(
  transform: Transform,
  record: StepRecord,
  missing: MissingFields,
  context: EvaluationContext,
): StepResult {
  try {
    const records = transform(record, missing, context);
    return records.length === 0 ? DONE : { kind: "outputs", records };
  } catch (error) {
    if (isRecordError(error)) return rejected(error.message);
    throw error;
  }
}

export function isRecordError(error: unknown): error is Error {
  return error instanceof RecordError || error instanceof EvaluationError ||
    error instanceof InvalidJsonError;
}
