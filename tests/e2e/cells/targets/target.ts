import type { Rng } from "../../../../lib/base/rng.ts";
import type { Places } from "../places.ts";
import type { Table } from "../table.ts";

export type Target = {
  /** The argument TO of `copy`. */
  readonly location: string;
  readonly flags: readonly string[];
  /** What the target has before a copy; empty if it is new. */
  readonly before: string;
  /** Restores the state before a copy. */
  reset(): Promise<void>;
  /** All that the target has, as lines. */
  read(): Promise<string[]>;
};

export type TargetRequest = {
  readonly rng: Rng;
  readonly table: Table;
  readonly places: Places;
  /** Whether the target must exist, with other types than the source. */
  readonly needsOtherTypes: boolean;
  readonly isFromDatabase: boolean;
};

export type Sink = (request: TargetRequest) => Target;
