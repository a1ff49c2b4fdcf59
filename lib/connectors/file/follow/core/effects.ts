import type { ProblemCode } from "../../../../base/mod.ts";
import type { Comparison } from "./observation.ts";
import type { LogState } from "./state.ts";

export type Report =
  /** Input is lost, or may be. No later position is stored before the notice. */
  | { readonly kind: "notice"; readonly key: string; readonly text: string }
  | {
    readonly kind: "warning";
    readonly code: ProblemCode;
    readonly key: string;
    readonly text: string;
  }
  /** The file at the path can have lines that were delivered. */
  | { readonly kind: "read_again" };

/** What the follower needs before it can use an observation. */
export type Need =
  | { readonly kind: "search" }
  | { readonly kind: "compare"; readonly comparison: Comparison }
  /** A rotated file is still being compressed. */
  | { readonly kind: "time" };

export type Outcome = {
  readonly state: LogState;
  readonly reports: readonly Report[];
  readonly need?: Need | undefined;
};
