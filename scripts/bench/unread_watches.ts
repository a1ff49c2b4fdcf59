import { setTimeout as sleep } from "node:timers/promises";
import type { ClusterNode } from "../../tests/support/cluster.ts";
import { PROTOS } from "../../tests/support/nodes.ts";
import { until } from "../../tests/support/until.ts";
import { type Bench, format } from "./bench.ts";
import { startNodes } from "./support/clusters.ts";
import { registration } from "./support/requests.ts";
import { openStalledCalls } from "./support/stalled_client.ts";
import { usageOf } from "./support/usage.ts";

const WATCHES = 64;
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

async function measure(node: ClusterNode, load: Load, scale: number): Promise<string[]> {
  const services = Math.ceil(STATE_BYTES * scale / load.serviceBytes);
  const register = (from: number, count: number) =>
    Promise.all(Array.from({ length: CONCURRENCY }, async (_, first) => {
      for (let i = from + first; i < from + count; i += CONCURRENCY) {
        const request = { ...registration(i % services), metadata: { labels: labelsOf(i, load) } };
        await node.client.call(PROTOS.registry.Register, request);
      }
    }));
  await register(0, services);
  const before = usageOf(node.process.pid).residentBytes;
  const { path } = PROTOS.registry.WatchServices;
  const sockets = Array.from(
    { length: load.connections },
    () => openStalledCalls(node.client.address, path, load.watches / load.connections),
  );
  try {
    await until(
      "all connections have an event",
      () => sockets.every(({ bytesRead }) => bytesRead > load.serviceBytes) || undefined,
    );
    await sleep(SETTLE_SECONDS * scale * 1_000);
    await register(services, Math.ceil(CHANGED_BYTES * scale / load.serviceBytes));
    await sleep(SETTLE_SECONDS * scale * 1_000);
    const { peakBytes } = usageOf(node.process.pid);
    return [format(before / 1e6), format((peakBytes - before) / 1e6)];
  } finally {
    for (const socket of sockets) socket.destroy();
  }
}

/** Labels that differ for each `change`. */
function labelsOf(change: number, { serviceBytes }: Load): Record<string, string> {
  const value = String(change).padEnd(LABEL_BYTES, "x");
  return Object.fromEntries(
    Array.from({ length: serviceBytes / LABEL_BYTES }, (_, i) => [`label${i}`, value]),
  );
}
