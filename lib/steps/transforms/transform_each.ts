import { STEP_LIMITS } from "../../base/mod.ts";
import { EvaluationError } from "../../pipeline/mod.ts";
import { InvalidJsonError } from "../json/scan.ts";
import { RecordError, type StepRecord } from "../record.ts";
import { DONE, rejected, type Step, type StepContext, type StepResult } from "../step.ts";
import { MissingFields } from "./missing_fields.ts";

/** Returns the encoded records that a record becomes; none filters it out. */
type Transform = (record: StepRecord, missing: MissingFields) => readonly Uint8Array[];

/** They outlive a step that is replaced. */
const MISSING_FIELDS = new WeakMap<Step, MissingFields>();

/** A transform that handles each record by itself. */
export function transformEach(
  { clock, timers, status }: StepContext,
  previous: Step | undefined,
  transform: Transform,
): Step {
  const missing = (previous && MISSING_FIELDS.get(previous)) ?? new MissingFields();
  const warnings = new Set<string>();
  const step: Step = {
    async call(records, signal) {
      const results: StepResult[] = [];
      let sliceStart = clock.monotonic();
      for (const record of records) {
        results.push(resultOf(transform, record, missing));
        const { warning } = record;
        if (warning !== undefined && !warnings.has(warning)) {
          warnings.add(warning);
          status.setWarning(warning, warning);
        }
        if (clock.monotonic() - sliceStart < STEP_LIMITS.sliceMs) continue;
        // Expressions can be expensive; the node must answer heartbeats in between.
        await new Promise<void>((resolve) => timers.after(0, resolve));
        signal.throwIfAborted();
        sliceStart = clock.monotonic();
      }
      missing.report(status);
      return results;
    },
    close: () => Promise.resolve(),
  };
  MISSING_FIELDS.set(step, missing);
  return step;
}

function resultOf(transform: Transform, record: StepRecord, missing: MissingFields): StepResult {
  try {
    const records = transform(record, missing);
    return records.length === 0 ? DONE : { kind: "outputs", records };
  } catch (error) {
    if (isRecordError(error)) return rejected(error.message);
    throw error;
  }
}

function isRecordError(error: unknown): error is Error {
  return error instanceof RecordError || error instanceof EvaluationError ||
    error instanceof InvalidJsonError;
}
