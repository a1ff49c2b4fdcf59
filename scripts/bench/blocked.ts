import { setTimeout as sleep } from "node:timers/promises";
import type { Stage } from "../../proto/gen/conveyor_etl/router/Stage.ts";
import type { ClusterNode } from "../../tests/support/cluster.ts";
import { PROTOS } from "../../tests/support/nodes.ts";
import { until } from "../../tests/support/until.ts";
import { UserService } from "../../tests/support/user_services.ts";
import { freeAddress } from "../ports.ts";
import { type Bench, format } from "./bench.ts";
import { startNodes } from "./support/clusters.ts";
import { secondsOf } from "./support/services.ts";
import { cpuPercentOf, usageOf } from "./support/usage.ts";

const PIPELINES = 200;
/** The first retries of an outage follow each other quickly. */
const SETTLE_SECONDS = 20;
const MEASURED_SECONDS = 20;

const SERVICE = "warehouse";

type Outage = {
  readonly name: string;
  /** Nothing listens on `port`. */
  sink(port: number): Stage;
  /** Whether the outage ends with the registration of a service. */
  readonly isRegistered: boolean;
};

const OUTAGES: readonly Outage[] = [
  {
    name: "http sink, closed port",
    sink: (port) => ({ builtin: "http", config: { url: `http://127.0.0.1:${port}/` } }),
    isRegistered: false,
  },
  {
    name: "service, closed port",
    sink: (port) => ({ endpoint: { host: "127.0.0.1", port } }),
    isRegistered: false,
  },
  {
    name: "service, not registered",
    sink: () => ({ service_selector: { service_name: SERVICE } }),
    isRegistered: true,
  },
];

export const blocked: Bench = {
  name: "blocked",
  title: `a node with ${PIPELINES} blocked pipelines, one record in each`,
  async run({ scale }) {
    const rows = [["sink", "CPU % of a core", "resident MB", "seconds from registration to flow"]];
    for (const outage of OUTAGES) {
      const cluster = await startNodes(1);
      try {
        rows.push([outage.name, ...await measure(cluster.node(1), outage, scale)]);
      } finally {
        await cluster.dispose();
      }
    }
    return rows;
  },
};

async function measure(node: ClusterNode, outage: Outage, scale: number): Promise<string[]> {
  const count = Math.ceil(PIPELINES * scale);
  const sink = outage.sink(Number(freeAddress().split(":")[1]));
  for (let i = 0; i < count; i++) await createPipeline(node, `p${i}`, sink);
  for (let i = 0; i < count; i++) await postRecord(node, `p${i}`);
  await until("all pipelines are blocked", async () => {
    const { pipelines } = await node.client.call(PROTOS.admin.ListPipelineSummaries, {});
    return pipelines.every(({ blocked }) => blocked !== null) || undefined;
  });
  await sleep(SETTLE_SECONDS * scale * 1_000);
  const cpuPercent = await cpuPercentOf(node.process.pid, MEASURED_SECONDS * scale);
  const { residentBytes } = usageOf(node.process.pid);
  const seconds = outage.isRegistered ? await secondsToFlow(node, count) : NaN;
  return [format(cpuPercent, 2), format(residentBytes / 1e6), format(seconds, 2)];
}

/** With an `http` source. */
export async function createPipeline(
  { client }: ClusterNode,
  id: string,
  sink: Stage,
): Promise<void> {
  const stages: Stage[] = [
    {
      id: "in",
      stage_type: "STAGE_TYPE_SOURCE",
      builtin: "http",
      service_selector: { service_name: `${id}/in` },
    },
    {
      id: "filter",
      stage_type: "STAGE_TYPE_TRANSFORM",
      builtin: "filter",
      config: { where: "record.json.amount > 0" },
    },
    { id: SERVICE, stage_type: "STAGE_TYPE_SINK", ...sink },
  ];
  const edges = [{ from_stage: "in", to_stage: "filter" }, {
    from_stage: "filter",
    to_stage: SERVICE,
  }];
  const config = { id, name: id, enabled: true, stages, edges };
  await client.call(PROTOS.admin.CreatePipeline, { config });
}

export async function postRecord({ process }: ClusterNode, id: string): Promise<void> {
  const { http } = await process.event("serving");
  const request = {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: '{"amount":1}',
  };
  let answer = "";
  await until(`pipeline ${id} accepts a record`, async () => {
    const response = await fetch(`http://${http}/push/${id}`, request);
    answer = await response.text();
    return response.ok || undefined;
  }, { state: () => answer });
}

/** Registers the missing sink, and waits until it has the record of each pipeline. */
async function secondsToFlow({ client }: ClusterNode, count: number): Promise<number> {
  let writes = 0;
  using sink = await UserService.sink(() => {
    writes++;
    return { status: "WRITE_STATUS_SUCCESS" };
  });
  return await secondsOf(async () => {
    await client.call(PROTOS.registry.Register, {
      identity: { service_id: SERVICE, service_type: "SERVICE_TYPE_SINK", name: SERVICE },
      endpoint: sink.endpoint,
    });
    await until("all pipelines deliver", () => writes >= count || undefined);
  });
}
