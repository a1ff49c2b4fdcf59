import { PROTOS } from "../../tests/support/nodes.ts";
import { compareWithBaseline, type Work } from "./support/baseline.ts";
import { type Bench, type BenchOptions, format, type Rows } from "./bench.ts";
import {
  type Cluster,
  type Member,
  STABLE_LEADER,
  startEtcd,
  startNodes,
} from "./support/clusters.ts";
import { runH2load } from "./support/h2load.ts";
import { ETCD_PUT, etcdPut, registration } from "./support/requests.ts";
import { requireTools, startOptional } from "./support/tools.ts";
import { usageOf } from "./support/usage.ts";
import { findBaseline } from "./support/versions.ts";

const SIZE = 3;
const LOADS = [{ concurrency: 1, callCount: 500 }, {
  concurrency: 256,
  callCount: 20_000,
}] as const;
const WARM_UP = LOADS[1];

const { Register } = PROTOS.registry;
const { CommitOffset } = PROTOS.checkpoint;

type Request = { readonly path: string; readonly request: Uint8Array };

/** The same write for a node and for etcd. */
type Write = { readonly name: string; readonly node: Request; readonly etcd: Request };

const encodedRegistration = Register.requestSerialize(registration(1));

const WRITES: readonly Write[] = [
  {
    name: "registration",
    node: { path: Register.path, request: encodedRegistration },
    etcd: { path: ETCD_PUT.path, request: etcdPut("service", encodedRegistration) },
  },
  {
    name: "offset commit",
    node: {
      path: CommitOffset.path,
      request: CommitOffset.requestSerialize({ source_id: "orders", partition: 1, offset: 1_000 }),
    },
    etcd: {
      path: ETCD_PUT.path,
      request: etcdPut("orders/1", new TextEncoder().encode("1000")),
    },
  },
];

type Case = {
  readonly name: string;
  readonly write: Write;
  readonly role: "leader" | "follower";
  readonly load: (typeof LOADS)[number];
};

const CASES: readonly Case[] = WRITES.flatMap((write) =>
  (["leader", "follower"] as const).flatMap((role) =>
    LOADS.map((load) => ({
      name: `${write.name}, ${role}, ${load.concurrency} at once`,
      write,
      role,
      load,
    }))
  )
);

type Result = {
  readonly value: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly serverMicros: number;
};

const COLUMNS = ["calls/s", "p50 ms", "p99 ms", "CPU µs/call"];

export const writes: Bench = {
  name: "writes",
  title: "acknowledged writes to three nodes, through the leader and a follower",
  async run(options) {
    requireTools("h2load");
    const baseline = findBaseline();
    if (baseline !== undefined) {
      return await compareWithBaseline(baseline, options.rounds, async (program, stack) => {
        const cluster = await startNodes(SIZE, STABLE_LEADER, program);
        stack.defer(() => cluster.dispose());
        await warmUp(cluster, options);
        return cluster;
      }, CASES.map((one) => toWork(one, options)));
    }
    const nodes = await startNodes(SIZE, STABLE_LEADER);
    const etcd = await startOptional(() => startEtcd(SIZE));
    try {
      return await measureAll(nodes, etcd, options);
    } finally {
      await Promise.all([nodes.dispose(), etcd?.dispose()]);
    }
  },
};

async function measureAll(
  nodes: Cluster,
  etcd: Cluster | undefined,
  options: BenchOptions,
): Promise<Rows> {
  await warmUp(nodes, options);
  const rows = [["write", ...COLUMNS, ...(etcd ? COLUMNS.map((name) => `etcd ${name}`) : [])]];
  for (const { name, write, role, load } of CASES) {
    const ours = await measure(nodes, role, write.node, load, options);
    const theirs = etcd && await measure(etcd, role, write.etcd, load, options);
    rows.push([name, ...formatResult(ours), ...theirs ? formatResult(theirs) : []]);
  }
  return rows;
}

/** The first seconds measure V8's compiler. */
async function warmUp(nodes: Cluster, options: BenchOptions): Promise<void> {
  for (const { node } of WRITES) await measure(nodes, "leader", node, WARM_UP, options);
}

function toWork({ name, write, role, load }: Case, options: BenchOptions): Work<Cluster> {
  return { name, run: (cluster) => measure(cluster, role, write.node, load, options) };
}

function formatResult({ value, p50Ms, p99Ms, serverMicros }: Result): string[] {
  return [format(value), format(p50Ms, 2), format(p99Ms, 2), format(serverMicros)];
}

async function measure(
  cluster: Cluster,
  role: "leader" | "follower",
  request: Request,
  load: (typeof LOADS)[number],
  { scale }: BenchOptions,
): Promise<Result> {
  const { address } = (await memberOf(cluster, role)).client;
  const { concurrency } = load;
  const callCount = Math.max(concurrency, Math.ceil(load.callCount * scale));
  const pids = cluster.nodes.map(({ process }) => process.pid);
  const before = usageOf(...pids).cpuSeconds;
  const result = await runH2load({ address, ...request, concurrency, callCount });
  const cpuSeconds = usageOf(...pids).cpuSeconds - before;
  const { callsPerSecond, p50Ms, p99Ms } = result;
  return { value: callsPerSecond, p50Ms, p99Ms, serverMicros: cpuSeconds * 1e6 / callCount };
}

async function memberOf(cluster: Cluster, role: "leader" | "follower"): Promise<Member> {
  const leader = await cluster.leader();
  return role === "leader" ? leader : cluster.nodes.find((node) => node !== leader) ?? leader;
}
