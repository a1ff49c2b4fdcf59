import { MIB, type Millis } from "../../base/mod.ts";
import type { PipelineSpec } from "../pipeline/mod.ts";
import type { Schedule } from "./schedule.ts";

/** A job that must succeed first. */
export type Upstream = { readonly jobId: string; readonly allowsDeadLetters: boolean };

/** What the manifest of a job has beside the options of a pipeline. */
export type JobSettings = {
  readonly schedule: Schedule | undefined;
  readonly after: readonly Upstream[];
  readonly retries: number;
  readonly backoffMs: Millis;
  readonly timeoutMs: Millis;
  readonly memoryBytes: number;
  /** `alerts.late`; 0 without it. */
  readonly lateMs: Millis;
  /** Undefined if the steps decide. */
  readonly continues: boolean | undefined;
};

/** What follows from the steps and settings. It is stored, so that the rules of the state need to know no step. */
export type JobTraits = {
  /** Whether a run has the data directory of the last one. */
  readonly continues: boolean;
  readonly usesPeriod: boolean;
  /** Whether each run replaces all its targets, or their period. */
  readonly replaces: boolean;
  /** Whether an attempt can follow one that has written a part, without doubling rows. */
  readonly isRepeatable: boolean;
};

/** The id, the node and the switch `enabled` of a job are those of its pipeline. */
export type JobSpec = {
  readonly pipeline: PipelineSpec;
  readonly settings: JobSettings;
  readonly traits: JobTraits;
};

export const JOB_DEFAULTS: JobSettings = {
  schedule: undefined,
  after: [],
  retries: 2,
  backoffMs: 30_000,
  timeoutMs: 6 * 3_600_000,
  memoryBytes: 1024 * MIB,
  lateMs: 0,
  continues: undefined,
};

export function timeZoneOf({ schedule }: JobSettings): string {
  return schedule?.timeZone ?? "UTC";
}
