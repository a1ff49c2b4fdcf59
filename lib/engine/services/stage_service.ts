import type { Millis } from "../../base/mod.ts";
import type { Deferral } from "../dispatch/core/mod.ts";
import type { RecordList } from "../../model/record/mod.ts";
import type { StepResult } from "../../steps/mod.ts";

export type StageResults = {
  /** In the order of the call. */
  readonly results: readonly StepResult[];
  /** Results for records that were not in the call. */
  readonly unmatchedCount: number;
};

/** What runs a stage: a gRPC service, or a built-in step. */
export interface StageService {
  /** "" if it isn't registered. */
  readonly serviceId: string;
  /** Fails if there are no results: a service with ServiceCallError, a step with its own error. */
  call(records: RecordList, signal: AbortSignal): Promise<StageResults>;
  /** Resolves if the service responds to anything. Fails as `call`. */
  probe(signal: AbortSignal): Promise<void>;
}

/** Chooses the service for each call of a stage. */
export interface StageServices {
  /** For messages. */
  readonly name: string;
  /** Whether the choice depends on the key of the record. */
  readonly isKeyed: boolean;
  /** `key` is used by `consistent_hash` only. */
  choose(now: Millis, key: Uint8Array): StageService | Deferral;
}
