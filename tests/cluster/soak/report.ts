// The verdict and the figures of a soak. Pure.

import { findTrends, type Gauge, GAUGES, type Sample, type Trend } from "./growth.ts";
import type { RecordCounts } from "./tally.ts";

export const NODE_IDS: readonly number[] = [1, 2, 3];

export type CycleCounts = { total: number; inLastThird: number };

export type Outcome = {
  readonly durationMs: number;
  readonly samples: readonly Sample[];
  readonly records: RecordCounts;
  /** Finished cycles by the name of their churn. */
  readonly cycles: ReadonlyMap<string, CycleCounts>;
  /** Cycles that have failed, and nodes that have ended. */
  readonly errors: readonly string[];
  /** CPU time of the nodes and the clients in the last third, as a share of one core. */
  readonly cores: number;
  readonly nodeLogs: string;
};

const LISTED = 5;
const UNIT_BYTES = { KiB: 2 ** 10, MiB: 2 ** 20 };

/** A soak passes if the result is empty. */
export function findProblems({ durationMs, samples, records, cycles, errors }: Outcome): string[] {
  const lost = (["missing", "repeated", "misrouted"] as const)
    .filter((kind) => records[kind].length > 0)
    .map((kind) => {
      const examples = records[kind].slice(0, LISTED).join(", ");
      return `${records[kind].length} records are ${kind}, such as ${examples}`;
    });
  const stalled = [...cycles]
    .filter(([, { inLastThird }]) => inLastThird === 0)
    .map(([name]) => `${name}: no cycle has finished in the last third`);
  const leaks = findTrends(samples, NODE_IDS, durationMs).flatMap(describeLeak);
  return [...errors, ...lost, ...stalled, ...leaks];
}

function describeLeak({ nodeId, gauge, perMinute, verdict }: Trend): string[] {
  const subject = `node ${nodeId}: ${GAUGES[gauge].title}`;
  switch (verdict) {
    case "steady":
      return [];
    case "grows":
      return [`${subject}: grows by ${formatValue(gauge, perMinute, 2)} a minute`];
    case "too_few_samples":
      return [`${subject}: too few samples in the last third`];
  }
}

function formatValue(gauge: Gauge, value: number, digits?: number): string {
  const { unit } = GAUGES[gauge];
  if (unit === "") return value.toFixed(digits ?? 0);
  return `${(value / UNIT_BYTES[unit]).toFixed(digits ?? 1)} ${unit}`;
}

/** Formats a progress line with the latest sample of each node. */
export function formatProgress(minute: number, sent: number, samples: readonly Sample[]): string {
  const latest = NODE_IDS.map((id) => samples.findLast(({ nodeId }) => nodeId === id));
  const show = (gauge: Gauge): string =>
    latest.map((sample) => sample ? formatValue(gauge, sample.values[gauge]) : "-")
      .join("/").replaceAll(" MiB/", "/");
  return [
    `minute ${minute}: ${sent} records`,
    `heap ${show("heapBytes")}`,
    `descriptors ${show("descriptors")}`,
    `files ${show("files")} of ${show("fileBytes")}`,
    `series ${show("series")}`,
  ].join(", ");
}

/** Tables in Markdown. */
export function formatFigures({ durationMs, samples, records, cycles, cores }: Outcome): string {
  const trends = findTrends(samples, NODE_IDS, durationMs);
  const gauges = [...Map.groupBy(trends, ({ gauge }) => gauge)].map(([gauge, nodes]) => [
    GAUGES[gauge].title,
    ...nodes.map(({ level }) => formatValue(gauge, level)),
    formatValue(gauge, Math.max(...nodes.map(({ perMinute }) => perMinute)), 2),
  ]);
  const nodes = NODE_IDS.map((id) => `Node ${id}`);
  const work = [
    ...[...cycles].map(([name, { total }]) => [name, total]),
    ["records", records.sent],
    ["missing records", records.missing.length],
    ["repeated records", records.repeated.length],
    ["records at the wrong service", records.misrouted.length],
    ["cores used in the last third", cores.toFixed(2)],
  ];
  return [
    formatTable(["Last third", ...nodes, "Highest growth per minute"], gauges),
    formatTable([`In ${durationMs / 60_000} minutes`, "Count"], work),
  ].join("\n\n");
}

function formatTable(head: readonly string[], rows: readonly (readonly unknown[])[]): string {
  const cells = [head, ...rows].map((row) => row.map(String));
  const widths = head.map((_, column) => Math.max(...cells.map((row) => row[column]!.length)));
  return cells.toSpliced(1, 0, widths.map((width) => "-".repeat(width)))
    .map((row) => `| ${row.map((cell, column) => cell.padEnd(widths[column]!)).join(" | ")} |`)
    .join("\n");
}
