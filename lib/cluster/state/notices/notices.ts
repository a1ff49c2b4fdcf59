import type { Millis } from "../../../base/mod.ts";

/** Input of a source that vanished before it was read. */
export type Notice = { readonly stageId: string; readonly message: string; readonly at: Millis };

/** An upper bound of the records that moves have delivered a second time. `at` is the time of the last report. */
export type MoveRepeats = {
  readonly total: number;
  readonly dismissed: number;
  readonly at: Millis;
};

/** Immutable. The notices of a pipeline are numbered from 1. */
export type PipelineNotices = {
  readonly pipelineId: string;
  readonly lastNumber: number;
  /** Of those that are not dismissed. */
  readonly count: number;
  /** The newest of them, oldest first. */
  readonly listed: readonly Notice[];
  /** Of the newest notices, dismissed or not. */
  readonly keys: readonly string[];
  readonly repeats?: MoveRepeats | undefined;
};

/** By pipeline. */
export type NoticeTable = Map<string, PipelineNotices>;

export function getNotices(
  { notices }: { readonly notices: ReadonlyMap<string, PipelineNotices> },
  pipelineId: string,
): PipelineNotices {
  return notices.get(pipelineId) ?? { pipelineId, lastNumber: 0, count: 0, listed: [], keys: [] };
}
