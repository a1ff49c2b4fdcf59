/** What the statistics of pipelines say about a job. */
import type { PipelineStats } from "../../engine/mod.ts";
import type { Blockage } from "../../loads/mod.ts";

export type Ledger = PipelineStats["ledger"];

export type JobProgress = {
  readonly finishedRecords: number;
  readonly readBytes: number;
  /** Undefined if a source does not know the size of its input. */
  readonly totalBytes: number | undefined;
  /** From 0 to 1; undefined without `totalBytes`. */
  readonly share: number | undefined;
};

export function findBlockages(all: readonly PipelineStats[]): Blockage[] {
  return all.flatMap(({ pipelineId, stages }) =>
    stages.flatMap(({ stageId, blockedBy: reason, blockedSince: since, failureKind }) =>
      reason === undefined || since === undefined
        ? []
        : { pipelineId, stageId, reason, since, failureKind }
    )
  );
}

/** Records that an earlier run has left count as accepted by this one. */
export function ledgerSince(before: Ledger, now: Ledger): Ledger {
  const delivered = now.delivered - before.delivered;
  const filtered = now.filtered - before.filtered;
  const dead = now.dead - before.dead;
  const { waiting } = now;
  return { accepted: delivered + filtered + dead + waiting, delivered, filtered, dead, waiting };
}

export function progressOf(
  ledgers: readonly Ledger[],
  inputs: readonly { readonly readBytes: number; readonly totalBytes: number | undefined }[],
): JobProgress {
  const sum = (values: readonly number[]) => values.reduce((a, b) => a + b, 0);
  const accepted = sum(ledgers.map(({ accepted }) => accepted));
  const finishedRecords = accepted - sum(ledgers.map(({ waiting }) => waiting));
  const readBytes = sum(inputs.map(({ readBytes }) => readBytes));
  const total = sum(inputs.map(({ totalBytes }) => totalBytes ?? NaN));
  if (!(total > 0)) return { finishedRecords, readBytes, totalBytes: undefined, share: undefined };
  // Sources read ahead of the sinks.
  const share = Math.min(1, readBytes / total) * finishedRecords / Math.max(1, accepted);
  return { finishedRecords, readBytes, totalBytes: total, share };
}
