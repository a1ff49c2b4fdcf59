/** What a cut-over gets from its node. */
import type { Clock } from "../../base/mod.ts";
import type { Applier } from "./apply.ts";
import type { Mapping } from "./plan/pair.ts";
import type { Origin, SourceTable } from "../../steps/capabilities/cutover/ports.ts";

/** The result of comparing a table with its copy. */
export type Comparison = {
  readonly table: string;
  /** Why they cannot be compared; empty if they can. */
  readonly problem: string;
  readonly differing: number;
  readonly unsettled: number;
  /** The first rows that differ. */
  readonly differences: readonly { readonly key: string }[];
  readonly differingColumns: readonly string[];
};

/** The pipeline, on all its nodes. */
export interface MovingPipeline {
  /** False if a cut-over, or the user, had disabled it before this one. */
  readonly isEnabled: boolean;
  /** Describes the dead letters; undefined if there is none. */
  deadLetters(): Promise<string | undefined>;
  /** The committed offset of the source. Only a change of a mirrored table moves it. */
  offset(): bigint | undefined;
  /** Resolves with the table of the next change that it sees. It can miss some. */
  nextChange(signal: AbortSignal): Promise<string>;
  /** Compares all tables. */
  verify(signal: AbortSignal): Promise<readonly Comparison[]>;
  /** `repairs`: the rows that differ are sent again. */
  verifyTable(table: string, repairs: boolean, signal: AbortSignal): Promise<readonly Comparison[]>;
  disable(): Promise<void>;
}

export type Move = Applier & {
  readonly origin: Origin;
  readonly pipeline: MovingPipeline;
  readonly tables: readonly SourceTable[];
  readonly mappings: readonly Mapping[];
  readonly clock: Clock;
  /** Anything missing that is not accepted is a problem. */
  readonly isStrict: boolean;
  /** The names and patterns of the missing objects that are accepted. */
  readonly accepted: readonly string[];
  /** Reports a failure that does not stop the cut-over. */
  readonly note: (text: string) => void;
};
