import { setTimeout as sleep } from "node:timers/promises";
import { PROTOS, type TestCluster } from "../../../tests/support/cluster.ts";
import { until } from "../../../tests/support/until.ts";
import { startNodes } from "../support/clusters.ts";
import { NESTED_STEPS } from "../pipelines/event_jobs.ts";
import { applySpecs, readSummaries } from "./pipelines.ts";

/** Where the two busy pipelines are among the idle ones, in the order in which they are applied. */
export type Order = "first" | "last";

export const IDLE_PIPELINES = 30;
/** The plan has so long to separate the busy pipelines. */
const BALANCE_SECONDS = 60;
const WARM_UP_SECONDS = 4;
const MEASURED_SECONDS = 8;

/** The records of the job `nested`. */
const TEMPLATE = {
  id: "record.sequence_number",
  status: 'record.sequence_number % 5 == 0 ? "cancelled" : "new"',
  net: "double(record.sequence_number * 7 % 100000) / 100.0",
  at: '"2026-12-17T10:00:00Z"',
  customer: '{"name": "Zoë Müller", "email": "user@example.com", "city": "Besançon"}',
  items: '[{"sku": "thé", "count": record.sequence_number % 7}]',
};

/** Finished records per second of two pipelines. A file would pin them, so they post to a server that drops all. */
export async function measureRate(
  { hasWorker, order, scale }: {
    readonly hasWorker: boolean;
    readonly order: Order;
    readonly scale: number;
  },
): Promise<number> {
  await using cleanUp = new AsyncDisposableStack();
  const address = { hostname: "127.0.0.1", port: 0, onListen() {} };
  const sink = cleanUp.use(Deno.serve(address, async (request) => {
    // The nodes are killed during a request.
    await request.bytes().catch(() => {});
    return new Response();
  }));
  const cluster = cleanUp.adopt(await startNodes(1), (it) => it.dispose());
  const spec = {
    source: { generate: { rate: 1_000_000, template: TEMPLATE } },
    steps: NESTED_STEPS,
    sink: { http: { url: `http://127.0.0.1:${sink.addr.port}/`, batch: "lines" } },
  };
  const idle = Array(IDLE_PIPELINES).fill({
    source: { generate: { rate: 0.001 } },
    sink: spec.sink,
  });
  const specs = order === "first" ? [spec, spec, ...idle] : [...idle, spec, spec];
  await applySpecs(cluster, specs, 1);
  await countFinished(cluster);
  if (hasWorker) {
    await cluster.createWorker().start();
    const busyIds = specs.flatMap((it, i) => it === spec ? `p${i}` : []);
    const end = performance.now() + BALANCE_SECONDS * scale * 1_000;
    while (performance.now() < end && !await areApart(cluster, busyIds)) await sleep(1_000);
  }
  await sleep(WARM_UP_SECONDS * scale * 1_000);
  const before = await countFinished(cluster);
  const start = performance.now();
  await sleep(Math.max(1, MEASURED_SECONDS * scale) * 1_000);
  const count = await countFinished(cluster) - before;
  return 1_000 * count / (performance.now() - start);
}

async function areApart(cluster: TestCluster, ids: readonly string[]): Promise<boolean> {
  const responses = await Promise.all(
    ids.map((id) => cluster.node(1).client.call(PROTOS.admin.GetPipeline, { pipeline_id: id })),
  );
  return new Set(responses.flatMap(({ status }) => status?.node_ids ?? [])).size === ids.length;
}

function countFinished(cluster: TestCluster): Promise<number> {
  return until("all pipelines deliver", async () => {
    const ledgers = (await readSummaries(cluster))?.map(({ ledger }) => ledger);
    if (!ledgers?.every((it) => Number(it?.delivered) > 0)) return undefined;
    return ledgers.reduce((sum, it) => sum + Number(it?.delivered) + Number(it?.filtered), 0);
  });
}
