import { DELIVERY_LIMITS } from "../base/mod.ts";
import { EvaluationContext, EvaluationError } from "../model/expressions/mod.ts";
import {
  cachedByShape,
  DONE,
  InvalidJsonError,
  RecordError,
  type RecordList,
  rejected,
  type Reshape,
  type Shape,
  type StepRecord,
  type StepResult,
} from "../model/record/mod.ts";
import {
  type EachRecord,
  type JoinPass,
  type OutputStream,
  type PassStep,
  type StepContext,
  warnOnce,
  type Work,
} from "../steps/step.ts";
import { Slices } from "../steps/in_slices.ts";
import { MissingFields } from "../steps/missing_fields.ts";
import { runPass } from "./pass.ts";

/** The records that a record becomes; none filters it out. A transform streams them if they are many, or take long. */
export type Transformed = readonly StepRecord[] | OutputStream;

/** `context` is for expressions. */
type Transform = (
  record: StepRecord,
  missing: MissingFields,
  context: EvaluationContext,
) => Transformed;

/** Prepares the step for `count` records, and then runs `pass`. */
type Around = <T>(count: number, signal: AbortSignal, pass: () => Promise<T>) => Promise<T>;

/** A transform that handles each record by itself. */
export function transformEach(
  { clock, timers, status, keep }: StepContext,
  transform: Transform,
  around: Around = (_count, _signal, pass) => pass(),
): PassStep {
  const missing = keep("missing fields", () => new MissingFields());
  const warn = warnOnce(status, clock);
  const eachAt = (nowMs: number): EachRecord => (record, work) => {
    const context = new EvaluationContext(record, nowMs, warn);
    if (record.isLarge) return guard(transformLarge(transform, record, missing, context));
    return resultOf(transform, record, missing, context, work);
  };
  const join: JoinPass = (count, signal, pass) =>
    around(count, signal, async () => {
      const outcome = await pass(eachAt(clock.wall()));
      missing.report(status);
      return outcome;
    });
  const options = {
    slices: new Slices({ clock, timers }),
    isTraced: false,
    maxGrowthBytes: Infinity,
    recordGrowthBytes: DELIVERY_LIMITS.recordGrowthBytes,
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

/**
 * As `transformEach`, for a transform that knows the shape of its output. Other new payloads have no shape.
 * `unshaped` is the shape of the output for a record without one.
 */
export function reshapeEach(
  context: StepContext,
  reshape: Reshape,
  transform: Transform,
  unshaped?: Shape,
): PassStep {
  const shapeOf = cachedByShape(reshape);
  return transformEach(context, (record, missing, values) => {
    const outputs = transform(record, missing, values);
    const { shape } = record;
    const next = shape === undefined ? unshaped : shapeOf(shape);
    if (next === undefined) return outputs;
    if ("next" in outputs) return withShape(outputs, record, next);
    if (outputs[0] !== record) outputs[0]?.adoptShape(next);
    return outputs;
  });
}

/** Wraps a transform with expressions, which cannot pause: a large payload is parsed before they run. */
export function evaluating(transform: Transform): Transform {
  function* parseFirst(
    record: StepRecord,
    missing: MissingFields,
    context: EvaluationContext,
  ): OutputStream {
    yield* record.prepareJson();
    yield* transform(record, missing, context);
  }
  return (record, missing, context) =>
    (record.isLarge ? parseFirst : transform)(record, missing, context);
}

function* transformLarge(
  transform: Transform,
  record: StepRecord,
  missing: MissingFields,
  context: EvaluationContext,
): OutputStream {
  yield* record.prepareObject();
  yield* transform(record, missing, context);
}

function* withShape(
  outputs: OutputStream,
  input: StepRecord,
  shape: Shape,
): OutputStream {
  for (const output of outputs) {
    if (output && output !== input) output.adoptShape(shape);
    yield output;
  }
}

function* guard(outputs: OutputStream): OutputStream {
  try {
    yield* outputs;
    return undefined;
  } catch (error) {
    if (isRecordError(error)) return error.message;
    throw error;
  }
}

function resultOf(
  transform: Transform,
  record: StepRecord,
  missing: MissingFields,
  context: EvaluationContext,
  work: Work,
): StepResult | OutputStream {
  try {
    const records = transform(record, missing, context);
    if ("next" in records) return guard(records);
    return records.length === 0 ? DONE : { kind: "outputs", records };
  } catch (error) {
    if (isRecordError(error)) return rejected(error.message);
    throw error;
  } finally {
    work.steps += context.usedSteps;
  }
}

export function isRecordError(error: unknown): error is Error {
  return error instanceof RecordError || error instanceof EvaluationError ||
    error instanceof InvalidJsonError;
}
