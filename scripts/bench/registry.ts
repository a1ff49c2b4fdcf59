import { compareWithBaseline } from "./support/baseline.ts";
import { type Bench, type BenchOptions, format, percentile, type Rows } from "./bench.ts";
import { type Cluster, STABLE_LEADER, startNodes } from "./support/clusters.ts";
import {
  DISCOVERY_CALLERS,
  ENDPOINTS,
  measureDiscovery,
  measureRegistration,
} from "./registry/calls.ts";
import { CONVEYOR } from "./registry/conveyor.ts";
import { compareDns, DNS_HEADER } from "./registry/dns.ts";
import { ETCD } from "./registry/etcd.ts";
import { measureHeartbeats } from "./registry/heartbeats.ts";
import { countLostLeases } from "./registry/lost_leases.ts";
import type { Run, Target } from "./registry/measure.ts";
import { LONG_TTL_SECONDS, type Protocol, registerEach } from "./registry/protocol.ts";
import { measureWatchers } from "./registry/watchers.ts";
import { startOptional } from "./support/tools.ts";
import { findBaseline } from "./support/versions.ts";

const SIZE = 3;
const SERVICES = 10_000;
const WATCHERS = 1_000;
const CHANGES = 100;
const RUN_MS = 2_000;
const PROTOCOLS = [CONVEYOR, ETCD];

type Work = {
  readonly name: string;
  /** Decimals of its value. */
  readonly digits?: number;
  readonly run: (target: Target) => Promise<Run>;
};

export const registry: Bench = {
  name: "registry",
  title: `the service registry of ${SIZE} nodes, through the leader; medians of alternating runs`,
  async run(options) {
    const baseline = findBaseline();
    if (baseline !== undefined) {
      return await compareWithBaseline(baseline, options.rounds, async (program, stack) => {
        const cluster = await startNodes(SIZE, STABLE_LEADER, program);
        stack.defer(() => cluster.dispose());
        return await fill(CONVEYOR, cluster, Math.ceil(SERVICES * options.scale));
      }, listWorks(options.scale));
    }
    return [
      ["work", "conveyor", "etcd", "ratio", "CPU µs/op", "etcd", "generator % of a core", "etcd"],
      ...await compareWorks(options),
      await compareFailovers(options),
      DNS_HEADER,
      await compareWithDns(options),
    ];
  },
};

function listWorks(scale: number): Work[] {
  const durationMs = RUN_MS * scale;
  const watcherCount = Math.ceil(WATCHERS * scale);
  const changeCount = Math.ceil(CHANGES * scale);
  const heartbeats = (perStream: number): Work => ({
    name: `heartbeats/s of ${Math.ceil(SERVICES * scale)} services, ${perStream} per stream`,
    run: (target) => measureHeartbeats(target, perStream, durationMs),
  });
  const watchers = (perConnection: number): Work => {
    const connectionCount = Math.ceil(watcherCount / perConnection);
    return {
      name: `p99 ms to ${watcherCount} watchers, ${perConnection} per connection`,
      digits: 1,
      run: (target) => measureWatchers(target, { watcherCount, connectionCount, changeCount }),
    };
  };
  return [
    {
      name: "registrations/s, one at a time",
      run: (target) => measureRegistration(target, durationMs),
    },
    {
      name: `discoveries/s of ${ENDPOINTS} endpoints, ${DISCOVERY_CALLERS} callers`,
      run: (target) => measureDiscovery(target, durationMs),
    },
    watchers(100),
    watchers(1),
    heartbeats(100),
    heartbeats(1),
  ];
}

async function compareWorks({ scale, rounds }: BenchOptions): Promise<Rows> {
  await using stack = new AsyncDisposableStack();
  const targets: Target[] = [];
  for (const protocol of PROTOCOLS) {
    const cluster = await startOptional(() => protocol.start(SIZE, STABLE_LEADER));
    if (cluster === undefined) continue;
    stack.defer(() => cluster.dispose());
    targets.push(await fill(protocol, cluster, Math.ceil(SERVICES * scale)));
  }
  const rows: string[][] = [];
  for (const work of listWorks(scale)) {
    // The first run measures V8's compiler.
    for (const target of targets) await work.run(target);
    const runs: Run[][] = PROTOCOLS.map(() => []);
    for (let round = 0; round < rounds; round++) {
      for (const [i, target] of targets.entries()) runs[i]!.push(await work.run(target));
    }
    rows.push(formatRow(work, runs));
  }
  return rows;
}

/** Has nodes of its own, so that all other rows are measured with DNS off. */
async function compareWithDns({ scale, rounds }: BenchOptions): Promise<string[]> {
  await using stack = new AsyncDisposableStack();
  const env = { ...STABLE_LEADER, CONVEYOR_DNS__LISTEN_ADDR: "127.0.0.1:0" };
  const cluster = await startNodes(SIZE, env);
  stack.defer(() => cluster.dispose());
  const target = await fill(CONVEYOR, cluster, Math.ceil(SERVICES * scale));
  const { dns } = await (await cluster.leader()).process.event("serving");
  return await compareDns(target, String(dns), { durationMs: RUN_MS * scale, rounds });
}

async function fill(protocol: Protocol, cluster: Cluster, serviceCount: number): Promise<Target> {
  const leader = await cluster.leader();
  const heartbeats: Uint8Array[] = [];
  await registerEach(serviceCount, async (number) => {
    const instance = { name: "orders", number, ttlSeconds: LONG_TTL_SECONDS };
    heartbeats.push(await protocol.register(leader, instance));
  });
  return { protocol, cluster, heartbeats };
}

function formatRow({ name, digits }: Work, runsByProtocol: readonly Run[][]): string[] {
  const medians = (field: keyof Run): number[] =>
    runsByProtocol.map((runs) => percentile(runs.map((run) => run[field]), 0.5));
  const [ours = NaN, theirs = NaN] = medians("value");
  return [
    name,
    format(ours, digits),
    format(theirs, digits),
    format(ours / theirs, 2),
    ...medians("serverMicros").map((micros) => format(micros, 1)),
    ...medians("generatorPercent").map((percent) => format(percent)),
  ];
}

/** Reports the worst run, since a median would hide a loss. */
async function compareFailovers({ scale, rounds }: BenchOptions): Promise<string[]> {
  const serviceCount = Math.ceil(SERVICES * scale);
  const counts: number[][] = PROTOCOLS.map(() => []);
  for (let round = 0; round < rounds; round++) {
    for (const [i, protocol] of PROTOCOLS.entries()) {
      const cluster = await startOptional(() => protocol.start(SIZE));
      if (cluster === undefined) continue;
      try {
        counts[i]!.push(await countLostLeases(protocol, cluster, serviceCount));
      } finally {
        await cluster.dispose();
      }
    }
  }
  const worst = counts.map((lost) => format(percentile(lost, 1)));
  return [`leases of ${serviceCount} lost in the worst failover`, ...worst];
}
