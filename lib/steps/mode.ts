/** How a pipeline is run. A mode is plain data, so no step can call the job that runs it. */
import type { Advice } from "./advice.ts";
import type { InputStream } from "./input_stream.ts";

export type Mode =
  /** A node runs the pipeline without an end: sources wait for new input. */
  | { readonly kind: "node"; readonly job?: never }
  /** `test` or the web editor runs it on samples. No sink is opened. */
  | { readonly kind: "trial"; readonly job?: never }
  /** A job with a data directory runs it. The next run continues where this one ends. */
  | { readonly kind: "continuing_job"; readonly job: JobFacts }
  /** A job in memory runs it. Every run reads the whole input. */
  | { readonly kind: "whole_job"; readonly job: JobFacts };

export type JobFacts = {
  readonly standardInput?: InputStream;
  /** The remedies of a command whose user has written no manifest. */
  readonly advice?: Advice | undefined;
  /** Whether the job delivers dead letters again. Its sinks then get no plan. */
  readonly isReplay?: boolean;
  /** Whether the job ends with its plans. No sink then gets a record. */
  readonly isDryRun?: boolean;
};

export const ON_NODE: Mode = { kind: "node" };
export const IN_TRIAL: Mode = { kind: "trial" };

/** Whether a source stops at the current end of its input, instead of waiting for more. */
export function endsWithInput(mode: Mode): boolean {
  return mode.kind !== "node";
}

/** Whether no run of the job continues the work of an earlier one. */
export function startsAfresh(mode: Mode): boolean {
  return mode.kind === "whole_job";
}
