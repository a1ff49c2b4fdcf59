import { setTimeout as sleep } from "node:timers/promises";
import { until } from "../../../tests/support/until.ts";
import { percentile } from "../bench.ts";
import { STABLE_LEADER, startNodes } from "../support/clusters.ts";
import { usageOf } from "../support/usage.ts";
import { applySpecs, readSummaries, runOn } from "./pipelines.ts";

/** CPU and memory are the sums of three nodes. */
export type IdleCost = {
  readonly applySeconds: number;
  readonly applyCpuSeconds: number;
  readonly cpuPercent: number;
  readonly listSeconds: number;
  readonly residentBytes: number;
};

/** V8 shrinks the heap once after the work, so the idle cost is the median of several periods. */
const PERIODS = 5;
const PERIOD_SECONDS = 10;

/** Half of the pipelines wait for a webhook, and the others end after one record. */
export async function measureIdle(count: number, scale: number): Promise<IdleCost> {
  await using sink = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    () => new Response(),
  );
  const specs = Array.from({ length: count }, (_, i) => ({
    source: i % 2 === 0 ? { http: {} } : { generate: { count: 1, rate: 1_000 } },
    sink: { http: { url: `http://127.0.0.1:${sink.addr.port}/` } },
  }));
  const cluster = await startNodes(3, STABLE_LEADER);
  try {
    const pids = cluster.nodes.map(({ process }) => process.pid);
    const empty = usageOf(...pids);
    const applySeconds = await secondsOf(async () => {
      if (count > 0) await applySpecs(cluster, specs);
      await until("the pipelines have ended", async () => {
        const ended = (await readSummaries(cluster))?.filter(({ ledger }) =>
          Number(ledger?.delivered) > 0
        );
        return ended?.length === Math.floor(count / 2) || undefined;
      }, { everyMs: Math.max(100, count / 2) });
    });
    const applied = usageOf(...pids);
    const cpuPercents: number[] = [];
    for (let period = 0; period < PERIODS; period++) {
      cpuPercents.push(await measureCpuPercent(pids, PERIOD_SECONDS * scale));
    }
    const { residentBytes } = usageOf(...pids);
    return {
      applySeconds,
      applyCpuSeconds: applied.cpuSeconds - empty.cpuSeconds,
      cpuPercent: percentile(cpuPercents, 0.5),
      listSeconds: await secondsOf(() => runOn(cluster, "get", "pipelines")),
      residentBytes,
    };
  } finally {
    await cluster.dispose();
  }
}

async function measureCpuPercent(pids: readonly number[], seconds: number): Promise<number> {
  const before = usageOf(...pids).cpuSeconds;
  const elapsed = await secondsOf(() => sleep(seconds * 1_000));
  return 100 * (usageOf(...pids).cpuSeconds - before) / elapsed;
}

async function secondsOf(work: () => Promise<void>): Promise<number> {
  const start = performance.now();
  await work();
  return (performance.now() - start) / 1_000;
}
