/** What a cut-over gets from its node. */
import type { Clock } from "../../../base/mod.ts";
import type { Applier } from "./apply.ts";
import type { Mapping } from "./plan/draft.ts";
import type { Origin, SourceTable } from "./ports.ts";

/** The pipeline, on all its nodes. */
export interface MovingPipeline {
  /** Describes the dead letters; undefined if there is none. */
  deadLetters(): Promise<string | undefined>;
  /** The committed offset of the source. Only a change of a mirrored table moves it. */
  offset(): bigint | undefined;
  /** Resolves with the table of the next change that it sees. It can miss some. */
  nextChange(signal: AbortSignal): Promise<string>;
  /** Returns a problem for each table that is not equal. */
  verify(signal: AbortSignal): Promise<readonly string[]>;
  disable(): Promise<void>;
}

export type Move = Applier & {
  readonly origin: Origin;
  readonly pipeline: MovingPipeline;
  readonly tables: readonly SourceTable[];
  readonly mappings: readonly Mapping[];
  readonly clock: Clock;
};
