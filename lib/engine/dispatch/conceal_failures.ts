/** Keeps the values that a later step hides out of errors, which are logged and printed. */
import { NO_BYTES } from "../../base/mod.ts";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import {
  type RecordList,
  SOURCE_ERROR,
  type StepRecord,
  type StepResult,
  withMetadata,
} from "../../model/record/mod.ts";
import { conceal, hidingFrom, showsDeadLetters } from "../catalog/mod.ts";
import type { CallOutcome, DeadLetter } from "./core/mod.ts";

export function concealOutcome(
  spec: PipelineSpec,
  stageId: string,
  records: RecordList,
  outcome: CallOutcome<StepRecord>,
): CallOutcome<StepRecord> {
  if (hidingFrom(spec, stageId).length === 0) return outcome;
  const verdicts = outcome.verdicts.map((verdict, i) =>
    verdict && concealResult(spec, stageId, () => records.at(i), verdict)
  );
  const { failure } = outcome;
  // A call that breaks is halved, down to the record that causes it.
  const redact = failure?.kind !== "unreachable" && failure && records.length === 1
    ? conceal(spec, stageId, records.at(0))?.redact
    : undefined;
  if (failure === undefined || redact === undefined) return { ...outcome, verdicts };
  const { error, reason } = failure;
  return {
    ...outcome,
    verdicts,
    failure: { ...failure, error: redact(error), reason: redact(reason) },
  };
}

/** Returns the encoded record that the dead-letter sink gets. */
export function bytesForDlq(
  spec: PipelineSpec,
  { record, stageId }: DeadLetter<StepRecord>,
): Uint8Array {
  const concealed = showsDeadLetters(spec) ? conceal(spec, stageId, record) : undefined;
  if (concealed === undefined) return record.bytes;
  const metadata = new Map(record.metadata);
  metadata.delete("old");
  metadata.delete(SOURCE_ERROR);
  return withMetadata(record.withPayload(concealed.payload).bytes, metadata, NO_BYTES);
}

function hasFailure(result: StepResult): boolean {
  if (result.kind !== "outputs") return result.kind === "failed";
  return result.inner?.some((step) => hasFailure(step.result)) === true;
}

function concealResult(
  spec: PipelineSpec,
  stageId: string,
  recordOf: () => StepRecord,
  result: StepResult,
): StepResult {
  if (result.kind === "failed") {
    const error = conceal(spec, stageId, recordOf())?.redact(result.error) ?? result.error;
    return { ...result, error };
  }
  if (result.kind !== "outputs" || result.inner === undefined || !hasFailure(result)) return result;
  const inner = result.inner.map((step) => {
    return { ...step, result: concealResult(spec, step.stageId, () => step.record, step.result) };
  });
  return { ...result, inner };
}
