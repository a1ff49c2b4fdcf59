/** The history of a pipeline as lines and words. */
import type { Output } from "../../../../http/api/contract.ts";
import type { Lines } from "../../state/series.ts";

export type History = Output<"GET /api/pipelines/{id}/history">;
export type HistoryEvent = History["events"][number];

const MINUTE_MS = 60_000;

/** Each minute is a step. The last one ends `now`; a missing one is a gap. */
export function toLines({ points, events }: History, now: number): Lines {
  const names = ["accepted", "delivered", "filtered", "dead", "backlog", "lag", "deadLetters"];
  const times: number[] = [];
  const values = Object.fromEntries(names.map((name) => [name, [] as (number | null)[]]));
  const add = (at: number, sample: Readonly<Record<string, number>>) => {
    times.push(at);
    for (const name of names) values[name]?.push(sample[name] ?? null);
  };
  const created = Date.parse(events.find(({ type }) => type === "created")?.at ?? "") || 0;
  for (const [i, point] of points.entries()) {
    const { seconds, backlog, lag_ms: lag, dead_letters: deadLetters } = point;
    const sample = {
      ...{ backlog, lag, deadLetters },
      accepted: point.accepted / seconds,
      delivered: point.delivered / seconds,
      filtered: point.filtered / seconds,
      dead: point.dead / seconds,
    };
    const start = Date.parse(point.at);
    const end = start + MINUTE_MS;
    add(Math.max(start, created), sample);
    const next = points[i + 1];
    if (next === undefined) add(Math.max(Math.min(now, end), (times.at(-1) ?? 0) + 1), sample);
    else if (Date.parse(next.at) > end) {
      add(end - 1, sample);
      add(end, {});
    }
  }
  return { times, values };
}

/** For example `Blocked at warehouse`. */
export function describeEvent({ type, stage_id: stage, node_id: node }: HistoryEvent): string {
  if (type.startsWith("node_")) return `Node ${node} ${type.slice("node_".length)}`;
  const name = type.charAt(0).toUpperCase() + type.slice(1);
  return `${name}${stage && ` at ${stage}`}${node === null ? "" : ` on node ${node}`}`;
}
