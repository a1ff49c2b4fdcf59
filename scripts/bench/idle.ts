import { setTimeout as sleep } from "node:timers/promises";
import { join } from "@std/path";
import type { ClusterNode } from "../../tests/support/cluster.ts";
import { PROTOS } from "../../tests/support/nodes.ts";
import { until } from "../../tests/support/until.ts";
import { type Bench, format } from "./bench.ts";
import { countLines } from "./pipelines/file_job.ts";
import { keptOf, orderOf, STEPS, writeLines } from "./pipelines/job.ts";
import { startNodes } from "./support/clusters.ts";
import { startPipelineNode } from "./support/pipeline_node.ts";
import { registration } from "./support/requests.ts";
import { cpuPercentOf, usageOf } from "./support/usage.ts";

/** After its start a node compacts its store, and V8 still compiles. */
const SETTLE_SECONDS = 30;
const MEASURED_SECONDS = 20;
const SERVICES = 500;
const JOB_RECORDS = 500_000;
const AFTER_JOB_SECONDS = 60;

export const idle: Bench = {
  name: "idle",
  title: "CPU and memory of nodes without clients",
  async run({ scale }) {
    const rows = await Promise.all([
      measure(1, 0, scale),
      measure(1, SERVICES, scale),
      measureAfterJob(scale),
    ]);
    return [
      ["node", "CPU % of a core", "resident MB"],
      ...rows.flat(),
      ...await measure(3, 0, scale),
    ];
  },
};

async function measure(size: number, services: number, scale: number): Promise<string[][]> {
  const cluster = await startNodes(size);
  try {
    const leader = await cluster.leader();
    if (services > 0) await serve(leader, Math.ceil(services * scale));
    await sleep(SETTLE_SECONDS * scale * 1_000);
    return await Promise.all(cluster.nodes.map(async (node) => {
      const cpuPercent = await cpuPercentOf(node.process.pid, MEASURED_SECONDS * scale);
      const { residentBytes } = usageOf(node.process.pid);
      const role = node === leader ? "leader" : "follower";
      const name = `${role} of ${size}${services > 0 ? ", after light use" : ""}`;
      return [name, format(cpuPercent, 2), format(residentBytes / 1e6)];
    }));
  } finally {
    await cluster.dispose();
  }
}

async function measureAfterJob(scale: number): Promise<string[][]> {
  const dir = await Deno.makeTempDir({ prefix: "bench-idle-" });
  const input = join(dir, "in.jsonl");
  const output = join(dir, "out.jsonl");
  const count = Math.ceil(JOB_RECORDS * scale);
  await writeLines(input, count, (id) => JSON.stringify(orderOf(id)));
  const spec = { source: { file: input }, steps: STEPS, sink: { file: output } };
  const node = await startPipelineNode(dir, spec);
  try {
    await until("the file has all records", async () => {
      return await countLines(output).catch(() => 0) === keptOf(count) || undefined;
    });
    await sleep((AFTER_JOB_SECONDS - MEASURED_SECONDS) * scale * 1_000);
    const cpuPercent = await cpuPercentOf(node.pid, MEASURED_SECONDS * scale);
    const { residentBytes } = usageOf(node.pid);
    const name = "leader of 1, a minute after a file job";
    return [[name, format(cpuPercent, 2), format(residentBytes / 1e6)]];
  } finally {
    await node.stop();
    await Deno.remove(dir, { recursive: true });
  }
}

/** Registers and lists services, and reads the metrics and the web page. */
async function serve({ client, process }: ClusterNode, services: number): Promise<void> {
  for (let i = 0; i < services; i++) await client.call(PROTOS.registry.Register, registration(i));
  await client.call(PROTOS.registry.ListServices, {});
  const { http } = await process.event("serving");
  for (const path of ["/metrics", "/"]) await (await fetch(`http://${http}${path}`)).bytes();
}
