import type { Problem } from "../../../base/mod.ts";
import type { Alert } from "./stored_problems.ts";

/** Stores losses that the steps of a pipeline report. Changes nothing if they are known, or the pipeline is gone. */
export type KeepLosses = {
  readonly type: "keep_losses";
  readonly pipelineId: string;
  readonly problems: readonly Problem[];
};

/** Marks the stored losses of a pipeline as accepted. */
export type DismissLosses = { readonly type: "dismiss_losses"; readonly pipelineId: string };

/** Adds or replaces `alerts`, and removes those with `endedIds`. */
export type UpdateAlerts = {
  readonly type: "update_alerts";
  readonly alerts: readonly Alert[];
  readonly endedIds: readonly string[];
};

export type ProblemCommand = KeepLosses | DismissLosses | UpdateAlerts;
