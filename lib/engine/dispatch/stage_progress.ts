import { mergeFigures, type Millis, type StageFigures } from "../../base/mod.ts";
import type { LogDistance, PartitionLag } from "../../steps/mod.ts";

/** State of a stage on one node. Nodes exchange this type as JSON. */
export type StageProgress = StageFigures & {
  /** Average latency of the calls to the stage's services. */
  readonly averageLatency: Millis;
  readonly lastError?: string | undefined;
  /** Wall-clock time. */
  readonly lastErrorAt?: Millis | undefined;
  /** Why nothing moves. */
  readonly blockedBy?: string | undefined;
  readonly blockedSince?: Millis | undefined;
  /** Records sent on, by next stage. */
  readonly recordsSent?: Readonly<Record<string, number>> | undefined;
  /** The warnings of the stage's built-in step. */
  readonly warnings?: readonly string[] | undefined;
  /** Its built-in source has read its input to the end. */
  readonly isFinished?: boolean | undefined;
  readonly lags?: readonly PartitionLag[] | undefined;
  readonly logLag?: LogDistance | undefined;
};

export function addStages(a: StageProgress, b: StageProgress): StageProgress {
  const processed = a.processed + b.processed;
  // Weighted by the number of records.
  const totalLatency = a.averageLatency * a.processed + b.averageLatency * b.processed;
  const newest = (a.lastErrorAt ?? 0) >= (b.lastErrorAt ?? 0) ? a : b;
  const blocked = a.blockedBy === undefined ? b : a;
  return {
    ...mergeFigures(a, b),
    averageLatency: processed === 0 ? 0 : totalLatency / processed,
    lastError: newest.lastError,
    lastErrorAt: newest.lastErrorAt,
    blockedBy: blocked.blockedBy,
    blockedSince: blocked.blockedSince,
    recordsSent: addNumbers(a.recordsSent ?? {}, b.recordsSent ?? {}),
    warnings: [...new Set([...a.warnings ?? [], ...b.warnings ?? []])],
    ...((a.logLag ?? b.logLag) && { logLag: a.logLag ?? b.logLag }),
    ...((a.lags || b.lags) && { lags: [...a.lags ?? [], ...b.lags ?? []] }),
    // One node reads all files of a source.
    ...((a.isFinished || b.isFinished) && { isFinished: true }),
  };
}

export function addNumbers<T extends Readonly<Record<string, number>>>(a: T, b: T): T {
  const sum: Record<string, number> = { ...a };
  for (const [name, value] of Object.entries(b)) sum[name] = (sum[name] ?? 0) + value;
  return sum as T;
}
