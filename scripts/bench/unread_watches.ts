import { setTimeout as sleep } from "node:timers/promises";
import type { ClusterNode } from "../../tests/support/cluster.ts";
import { GrpcClient } from "../../tests/support/grpc_client.ts";
import { PROTOS } from "../../tests/support/nodes.ts";
import { until } from "../../tests/support/until.ts";
import { type Bench, format, percentile } from "./bench.ts";
import { startNodes } from "./support/clusters.ts";
import { registration } from "./support/requests.ts";
import { openStalledCalls } from "./support/stalled_client.ts";
import { usageOf } from "./support/usage.ts";

const WATCHES = 64;
const STOPPED_WATCHES = 80;
const LISTED_SERVICES = 5_000;
const STATE_BYTES = 1e6;
const CHANGED_BYTES = 10e6;
/** Time for the node to send what it has for the watches. */
const SETTLE_SECONDS = 2;
const CONCURRENCY = 8;
const LABEL_BYTES = 500;

type Load = {
  /** Of a service, and so of an event. */
  readonly serviceBytes: number;
  readonly watches: number;
  readonly connections: number;
};

/** The rows without watches show what the changes alone cost. */
const LOADS: readonly Load[] = [1_000, 10_000].flatMap((serviceBytes) => [
  { serviceBytes, watches: 0, connections: 0 },
  { serviceBytes, watches: WATCHES, connections: 1 },
  { serviceBytes, watches: WATCHES, connections: WATCHES },
]);

export const unreadWatches: Bench = {
  name: "unread_watches",
  title: "memory for watches that are not read, over 1 MB of state and 10 MB of changes",
  async run({ scale }) {
    const rows = [["service bytes", "watches", "connections", "resident MB", "added at the peak"]];
    for (const load of LOADS) {
      const cluster = await startNodes(1);
      try {
        const figures = await measure(cluster.node(1), load, scale);
        rows.push([load.serviceBytes, load.watches, load.connections, ...figures].map(String));
      } finally {
        await cluster.dispose();
      }
    }
    return rows;
  },
};

export const newWatch: Bench = {
  name: "new_watch",
  title: "time until a new watch has 5 MB of services, alone and beside 80 that do not read",
  async run({ scale, rounds }) {
    const cluster = await startNodes(1);
    try {
      const node = cluster.node(1);
      const services = Math.ceil(LISTED_SERVICES * scale);
      await register(node, { serviceBytes: 1_000, services }, 0, services);
      await timeWatch(node, services, 0);
      const alone: number[] = [];
      const beside: number[] = [];
      for (let round = 0; round < rounds; round++) {
        alone.push(await timeWatch(node, services, 0));
        beside.push(await timeWatch(node, services, STOPPED_WATCHES));
      }
      const ratio = percentile(beside.map((ms, i) => ms / alone[i]!), 0.5);
      const medians = [alone, beside].map((times) => format(percentile(times, 0.5)));
      return [["ms alone", "ms beside them", "ratio"], [...medians, format(ratio, 2)]];
    } finally {
      await cluster.dispose();
    }
  },
};

/** Returns the milliseconds of a watch that starts as soon as the stopped ones have their first event. */
async function timeWatch(node: ClusterNode, services: number, stopped: number): Promise<number> {
  using _watches = await stallWatches(node, {
    serviceBytes: 1_000,
    watches: stopped,
    connections: stopped,
  });
  using client = new GrpcClient(node.client.address);
  const startedAt = performance.now();
  const watch = client.watch(PROTOS.registry.WatchServices, {});
  await watch.first(services);
  watch.stream.cancel();
  return performance.now() - startedAt;
}

async function stallWatches(node: ClusterNode, load: Load): Promise<Disposable> {
  const { path } = PROTOS.registry.WatchServices;
  const sockets = Array.from(
    { length: load.connections },
    () => openStalledCalls(node.client.address, path, load.watches / load.connections),
  );
  await until(
    "all connections have an event",
    () => sockets.every(({ bytesRead }) => bytesRead > load.serviceBytes) || undefined,
  );
  return { [Symbol.dispose]: () => sockets.forEach((socket) => socket.destroy()) };
}

/** Makes `count` changes to the services, beginning with change number `from`. */
async function register(
  node: ClusterNode,
  { serviceBytes, services }: { readonly serviceBytes: number; readonly services: number },
  from: number,
  count: number,
): Promise<void> {
  await Promise.all(Array.from({ length: CONCURRENCY }, async (_, first) => {
    for (let i = from + first; i < from + count; i += CONCURRENCY) {
      const metadata = { labels: labelsOf(i, serviceBytes) };
      await node.client.call(PROTOS.registry.Register, { ...registration(i % services), metadata });
    }
  }));
}

async function measure(node: ClusterNode, load: Load, scale: number): Promise<string[]> {
  const { serviceBytes } = load;
  const services = Math.ceil(STATE_BYTES * scale / serviceBytes);
  await register(node, { serviceBytes, services }, 0, services);
  const before = usageOf(node.process.pid).residentBytes;
  using _watches = await stallWatches(node, load);
  await sleep(SETTLE_SECONDS * scale * 1_000);
  const changes = Math.ceil(CHANGED_BYTES * scale / serviceBytes);
  await register(node, { serviceBytes, services }, services, changes);
  await sleep(SETTLE_SECONDS * scale * 1_000);
  const { peakBytes } = usageOf(node.process.pid);
  return [format(before / 1e6), format((peakBytes - before) / 1e6)];
}

/** Labels that differ for each `change`. */
function labelsOf(change: number, serviceBytes: number): Record<string, string> {
  const value = String(change).padEnd(LABEL_BYTES, "x");
  return Object.fromEntries(
    Array.from({ length: serviceBytes / LABEL_BYTES }, (_, i) => [`label${i}`, value]),
  );
}
