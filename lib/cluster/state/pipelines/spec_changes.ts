/**
 * Compares pipeline specs. The order of map entries is ignored: some clients send them in a different
 * order every time.
 */
import { isDeepStrictEqual } from "node:util";
import type { PipelineSpec } from "../../../model/pipeline/mod.ts";

/** Field names in requests. */
const FIELD_NAMES = {
  id: "id",
  name: "name",
  description: "description",
  stages: "stages",
  edges: "edges",
  enabled: "enabled",
  metadata: "metadata",
  deadLetter: "dead_letter",
  maxBufferedRecords: "max_buffered_records",
  whenFull: "when_full",
  nodeId: "node_id",
  alerts: "alerts",
} as const satisfies Record<keyof PipelineSpec, string>;

export type SpecField = (typeof FIELD_NAMES)[keyof PipelineSpec];

export function changedFields(before: PipelineSpec, after: PipelineSpec): SpecField[] {
  const fields = Object.keys(FIELD_NAMES) as (keyof PipelineSpec)[];
  return fields.filter((field) => !isDeepStrictEqual(before[field], after[field]))
    .map((field) => FIELD_NAMES[field]);
}

const WITHOUT_EFFECT: readonly SpecField[] = [
  "name",
  "description",
  "enabled",
  "metadata",
  "alerts",
];

/** True if both process records in the same way, whatever their names, metadata, alerts and `enabled`. */
export function isSameDefinition(before: PipelineSpec, after: PipelineSpec): boolean {
  return changedFields(before, after).every((field) => WITHOUT_EFFECT.includes(field));
}
