/** What a cut-over gets from its node. */
import type { Clock } from "../../base/mod.ts";
import type { Applier } from "./apply.ts";
import type { Mapping } from "./plan/pair.ts";
import type { Key, MirroredTable } from "../../steps/capabilities/mirror_ports.ts";
import type { Origin } from "../../steps/capabilities/cutover/ports.ts";

/** The result of comparing a table with its copy. */
export type Comparison = {
  readonly table: string;
  /** Why they cannot be compared; empty if they can. */
  readonly problem: string;
  readonly rows: number;
  readonly repaired: number;
  readonly differing: number;
  readonly unsettled: number;
  /** The first rows that differ. */
  readonly differences: readonly { readonly key: string }[];
  readonly differingColumns: readonly string[];
};

/** The keys of the rows that have changed, by table. Any row of another table can have changed. */
export type ChangedKeys = ReadonlyMap<string, readonly Key[]>;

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
  /** Returns a text that changes when the pipeline is edited, or a record ends before the sink has written it. */
  history(): Promise<string>;
  /** Compares all tables; of those in `keys`, only these rows. */
  verify(signal: AbortSignal, keys?: ChangedKeys): Promise<readonly Comparison[]>;
  /** `repairs`: the rows that differ are sent again. */
  verifyTable(table: string, repairs: boolean, signal: AbortSignal): Promise<readonly Comparison[]>;
  disable(): Promise<void>;
}

export type Move = Applier & {
  readonly origin: Origin;
  readonly pipeline: MovingPipeline;
  readonly tables: readonly MirroredTable[];
  readonly mappings: readonly Mapping[];
  readonly clock: Clock;
  /** Anything missing that is not accepted is a problem. */
  readonly isStrict: boolean;
  /** The last step compares only the rows that have changed since `--prepare`. */
  readonly isIncremental: boolean;
  /** No statement alters a table that the user has created. */
  readonly keepsSchema: boolean;
  /** The names and patterns of the missing objects that are accepted. */
  readonly accepted: readonly string[];
  /** Reports a failure that does not stop the cut-over. */
  readonly note: (text: string) => void;
};
