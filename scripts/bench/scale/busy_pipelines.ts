import { setTimeout as sleep } from "node:timers/promises";
import type { TestCluster } from "../../../tests/support/cluster.ts";
import { until } from "../../../tests/support/until.ts";
import { NodeProcess } from "../../node_process.ts";
import { freeAddress } from "../../ports.ts";
import { PROGRAM } from "../../program.ts";
import { startNodes } from "../support/clusters.ts";
import { NESTED_STEPS } from "../pipelines/file_job.ts";
import { applySpecs, readSummaries } from "./pipelines.ts";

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
  { hasWorker, scale }: { readonly hasWorker: boolean; readonly scale: number },
): Promise<number> {
  await using cleanUp = new AsyncDisposableStack();
  const address = { hostname: "127.0.0.1", port: 0, onListen() {} };
  const sink = cleanUp.use(Deno.serve(address, async (request) => {
    // The nodes are killed during a request.
    await request.bytes().catch(() => {});
    return new Response();
  }));
  const cluster = cleanUp.adopt(await startNodes(1), (it) => it.dispose());
  if (hasWorker) await cleanUp.use(startWorker(cluster)).address();
  const spec = {
    source: { generate: { rate: 1_000_000, template: TEMPLATE } },
    steps: NESTED_STEPS,
    sink: { http: { url: `http://127.0.0.1:${sink.addr.port}/`, batch: "lines" } },
  };
  await applySpecs(cluster, [spec, spec]);
  await countFinished(cluster);
  await sleep(WARM_UP_SECONDS * scale * 1_000);
  const before = await countFinished(cluster);
  const start = performance.now();
  await sleep(Math.max(1, MEASURED_SECONDS * scale) * 1_000);
  const count = await countFinished(cluster) - before;
  return 1_000 * count / (performance.now() - start);
}

function startWorker(cluster: TestCluster): NodeProcess {
  const flags = [
    `--peers=${cluster.node(1).addresses.raft}`,
    `--data-dir=${cluster.dir}/worker`,
    `--listen-addr=${freeAddress()}`,
    `--raft-addr=${freeAddress()}`,
    "--http-addr=127.0.0.1:0",
    "--log-format=json",
  ];
  return NodeProcess.exec([...PROGRAM.command, "run", "--worker", ...flags], {});
}

function countFinished(cluster: TestCluster): Promise<number> {
  return until("both pipelines deliver", async () => {
    const ledgers = (await readSummaries(cluster))?.map(({ ledger }) => ledger);
    if (!ledgers?.every((it) => Number(it?.delivered) > 0)) return undefined;
    return ledgers.reduce((sum, it) => sum + Number(it?.delivered) + Number(it?.filtered), 0);
  });
}
