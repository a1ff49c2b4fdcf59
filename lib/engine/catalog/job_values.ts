/** Fills in what a job knows only when it runs: the variables of its process, and its period. */
import type { Millis } from "../../base/mod.ts";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";

export interface JobValues {
  env: (name: string) => string | undefined;
  period: { start: Millis; end: Millis } | undefined;
  timeZone: string;
}

export interface JobTraits {
  /** By default, a run continues where the last one ended, as with `once --data-dir`. */
  continues: boolean;
  /** Each run replaces or syncs all its targets, or their period. */
  replaces: boolean;
  /** A run after a partial run cannot leave rows twice in a table or file. */
  isRepeatable: boolean;
}

export function usesPeriod(_spec: PipelineSpec): boolean {
  return false;
}

export function bindJobValues(spec: PipelineSpec, _values: JobValues): PipelineSpec {
  return spec;
}

export function describeJobTraits(_spec: PipelineSpec): JobTraits {
  return { continues: false, replaces: false, isRepeatable: false };
}
