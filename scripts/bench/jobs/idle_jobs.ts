import { setTimeout as sleep } from "node:timers/promises";
import { PROTOS } from "../../../tests/support/nodes.ts";
import { type BenchOptions, format, type Rows } from "../bench.ts";
import { cpuPercentOf } from "../support/usage.ts";
import { JobNode } from "./job_node.ts";

const JOBS = 1_000;
/** V8 shrinks the heap about a minute after work. */
const SETTLE_SECONDS = 70;
const MEASURED_SECONDS = 20;

type Cost = { readonly mib: number; readonly cpuPercent: number; readonly logEntries: number };

const FIGURES = [
  ["mib", "MiB", 0],
  ["cpuPercent", "% of a core", 2],
  ["logEntries", "entries of the Raft log", 0],
] as const;

export async function measureIdleJobs({ scale }: BenchOptions): Promise<Rows> {
  const count = Math.ceil(JOBS * scale);
  const [withJobs, without] = await Promise.all([measure(count, scale), measure(0, scale)]);
  return FIGURES.map(([key, unit, digits]) => [
    `${count} idle jobs and none, ${unit}`,
    format(withJobs[key], digits),
    format(without[key], digits),
    `${format(withJobs[key] - without[key], digits)} more`,
  ]);
}

async function measure(count: number, scale: number): Promise<Cost> {
  await using jobNode = await JobNode.start();
  const { node } = jobNode;
  const specs = Array.from({ length: count }, (_, i) => [`job-${i}`, specOf(i)] as const);
  if (count > 0) await jobNode.apply(Object.fromEntries(specs));
  await sleep(SETTLE_SECONDS * scale * 1_000);
  const readIndex = async (): Promise<number> =>
    Number((await node.call(PROTOS.admin.GetClusterStatus, {})).commit_index);
  const before = await readIndex();
  const cpuPercent = await cpuPercentOf(node.process.pid, MEASURED_SECONDS * scale);
  return { mib: jobNode.residentMib, cpuPercent, logEntries: await readIndex() - before };
}

/** The slot is on February 29, so it hardly comes during a measurement. */
function specOf(index: number): object {
  return {
    schedule: { cron: `${index % 60} 2 29 2 *`, timeZone: "Europe/Berlin" },
    source: { file: `in/${index}.csv` },
    sink: { sqlite: { path: "shop.db", table: `table_${index}`, create: true, replace: true } },
  };
}
