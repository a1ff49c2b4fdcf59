/** Shows what a stage has made of a record. */
import { formatBytes, payloadData } from "./payload.ts";
import type { OutputFormat } from "../flags.ts";
import { escapeControlCharacters } from "../output/format.ts";

/** UTF-16 units of a payload in a terminal. */
export const MAX_PAYLOAD = 2_000;

export type RecordStep = {
  readonly recordId: string;
  readonly stageId: string;
  readonly result: "sent" | "filtered" | "written" | "reached" | "dead";
  readonly payload: Uint8Array;
  /** Payloads of what a transform has made of it. */
  readonly outputs: readonly Uint8Array[];
  /** Also counts outputs that are left out. */
  readonly outputCount: number;
  readonly nextStages: readonly string[];
  /** Why it is a dead letter. */
  readonly error: string;
};

/** Lines with `-` and `+` are the payload before and after. */
export function formatRecordStep(step: RecordStep): string {
  const { recordId, payload, outputs, outputCount } = step;
  const before = formatBytes(payload, MAX_PAYLOAD);
  const after = outputs.map((output) => formatBytes(output, MAX_PAYLOAD));
  const isUnchanged = after.length === 0 || (after.length === 1 && after[0] === before);
  const omitted = outputCount - outputs.length;
  const lines = isUnchanged
    ? [`  ${before}`]
    : [`- ${before}`, ...after.map((text) => `+ ${text}`)];
  if (omitted > 0) lines.push(`+ ${omitted} more`);
  return `${escapeControlCharacters(`${recordId}  ${describeStep(step)}`)}\n${lines.join("\n")}\n`;
}

/** For example `filter → set`. */
export function describeStep({ stageId, result, outputs, nextStages, error }: RecordStep): string {
  switch (result) {
    case "sent":
      return `${stageId} → ${nextStages.join(", ")}`;
    case "filtered":
      return `${stageId}: ${outputs.length > 0 ? "matches no next stage" : "filtered out"}`;
    case "written":
    case "reached":
      return `${stageId}: ${result}`;
    case "dead":
      return `${stageId}: dead letter: ${error}`;
    default: {
      const rest: never = result;
      return rest;
    }
  }
}

export function recordStepData(step: RecordStep, output: OutputFormat): Record<string, unknown> {
  const { recordId, stageId, result, outputs, outputCount, nextStages, error } = step;
  return {
    id: recordId,
    stage_id: stageId,
    result,
    ...(nextStages.length > 0 && { next_stages: nextStages }),
    ...(error !== "" && { error }),
    ...payloadData(step.payload, output),
    ...(outputs.length > 0 && { outputs: outputs.map((bytes) => payloadData(bytes, output)) }),
    ...(outputCount > outputs.length && { output_count: outputCount }),
  };
}
