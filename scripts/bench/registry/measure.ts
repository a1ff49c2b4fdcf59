import type { Cluster } from "../support/clusters.ts";
import { usageOf } from "../support/usage.ts";
import type { Protocol } from "./protocol.ts";

/** A cluster with registered services. */
export type Target = {
  readonly protocol: Protocol;
  readonly cluster: Cluster;
  /** The heartbeat request of each service. */
  readonly heartbeats: readonly Uint8Array[];
};

export type Run = {
  /** Operations per second, or a latency. */
  readonly value: number;
  /** CPU time of all servers per operation. */
  readonly serverMicros: number;
  /** CPU time of the load generator, in percent of a core. */
  readonly generatorPercent: number;
};

/** Measures the rate of `work`, which returns its number of operations. */
export async function measure(cluster: Cluster, work: () => Promise<number>): Promise<Run> {
  const pids = cluster.nodes.map(({ process }) => process.pid);
  const serversBefore = usageOf(...pids).cpuSeconds;
  const generatorBefore = usageOf(Deno.pid).cpuSeconds;
  const startedAt = performance.now();
  const count = await work();
  const seconds = (performance.now() - startedAt) / 1_000;
  return {
    value: count / seconds,
    generatorPercent: (usageOf(Deno.pid).cpuSeconds - generatorBefore) / seconds * 100,
    serverMicros: (usageOf(...pids).cpuSeconds - serversBefore) / count * 1e6,
  };
}
