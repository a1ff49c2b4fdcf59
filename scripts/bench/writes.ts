import { PROTOS } from "../../tests/support/nodes.ts";
import { type Bench, type BenchOptions, format, type Rows } from "./bench.ts";
import { type Cluster, type Member, STABLE_LEADER, startEtcd, startNodes } from "./clusters.ts";
import { runH2load } from "./h2load.ts";
import { ETCD_PUT, etcdPut, registration } from "./requests.ts";
import { requireTools, startOptional } from "./tools.ts";
import { usageOf } from "./usage.ts";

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

const COLUMNS = ["calls/s", "p50 ms", "p99 ms", "CPU µs/call"];

export const writes: Bench = {
  name: "writes",
  title: "acknowledged writes to three nodes, through the leader and a follower",
  async run(options) {
    requireTools("h2load");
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
  // The first seconds measure V8's compiler.
  for (const { node } of WRITES) await measure(nodes, "leader", node, WARM_UP, options);
  const rows = [["write", ...COLUMNS, ...(etcd ? COLUMNS.map((name) => `etcd ${name}`) : [])]];
  for (const { name, node: nodeRequest, etcd: etcdRequest } of WRITES) {
    for (const role of ["leader", "follower"] as const) {
      for (const load of LOADS) {
        const ours = await measure(nodes, role, nodeRequest, load, options);
        const theirs = etcd && await measure(etcd, role, etcdRequest, load, options);
        rows.push([`${name}, ${role}, ${load.concurrency} at once`, ...ours, ...theirs ?? []]);
      }
    }
  }
  return rows;
}

async function measure(
  cluster: Cluster,
  role: "leader" | "follower",
  request: Request,
  load: (typeof LOADS)[number],
  { scale }: BenchOptions,
): Promise<string[]> {
  const { address } = (await memberOf(cluster, role)).client;
  const { concurrency } = load;
  const callCount = Math.max(concurrency, Math.ceil(load.callCount * scale));
  const pids = cluster.nodes.map(({ process }) => process.pid);
  const before = usageOf(...pids).cpuSeconds;
  const result = await runH2load({ address, ...request, concurrency, callCount });
  const cpuSeconds = usageOf(...pids).cpuSeconds - before;
  return [
    format(result.callsPerSecond),
    format(result.p50Ms, 2),
    format(result.p99Ms, 2),
    format(cpuSeconds * 1e6 / callCount),
  ];
}

async function memberOf(cluster: Cluster, role: "leader" | "follower"): Promise<Member> {
  const leader = await cluster.leader();
  return role === "leader" ? leader : cluster.nodes.find((node) => node !== leader) ?? leader;
}
