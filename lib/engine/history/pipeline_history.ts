import type { Millis } from "../../base/mod.ts";
import type { HistoryEvent } from "./events.ts";

export const MINUTE_MS = 60_000;

/** Records per minute. */
export const COUNTS = ["accepted", "delivered", "filtered", "dead"] as const;
/** The highest sample of a minute. */
const LEVELS = ["backlog", "lagMs", "deadLetters"] as const;
/** In the order of the stored values. */
export const FIELDS = [...COUNTS, ...LEVELS] as const;

export type Values = Readonly<Record<typeof FIELDS[number], number>>;

export type HistoryPoint = Values & {
  /** Start of the minute. */
  readonly at: Millis;
  /** The time in which the counts were taken: less than a minute after a start, and in the last one. */
  readonly sampledMs: Millis;
};

/** Nodes exchange this type as JSON. */
export type PipelineHistory = {
  /** False if a node has too many pipelines. */
  readonly isRecorded: boolean;
  /** Oldest first, without minutes in which no node ran. */
  readonly points: readonly HistoryPoint[];
  readonly events: readonly HistoryEvent[];
};

/** Sums up the histories of several nodes. */
export function mergeHistories(histories: readonly PipelineHistory[]): PipelineHistory {
  const minutes = Map.groupBy(histories.flatMap(({ points }) => points), ({ at }) => at);
  const events = histories.flatMap(({ events }) => events).sort((a, b) => a.at - b.at);
  const seen = new Set<string>();
  return {
    isRecorded: histories.every(({ isRecorded }) => isRecorded),
    points: Array.from(minutes.values(), (all) => all.reduce(addPoints)).sort((a, b) =>
      a.at - b.at
    ),
    events: events.filter(({ type, nodeId, key, stageId }) => {
      const name = `${type} ${key} ${stageId}`;
      return nodeId !== 0 || (!seen.has(name) && seen.add(name));
    }),
  };
}

function addPoints(a: HistoryPoint, b: HistoryPoint): HistoryPoint {
  const sum = { ...a, sampledMs: Math.max(a.sampledMs, b.sampledMs) };
  for (const field of FIELDS) sum[field] += b[field];
  return { ...sum, lagMs: Math.max(a.lagMs, b.lagMs) };
}
