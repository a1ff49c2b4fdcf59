import { setTimeout as sleep } from "node:timers/promises";
import { PROTOS } from "../../tests/support/nodes.ts";
import { type Bench, format, percentile } from "./bench.ts";
import { type Cluster, type Member, startEtcd, startNodes } from "./support/clusters.ts";
import { ETCD_PUT, etcdPut, registration } from "./support/requests.ts";
import { startOptional } from "./support/tools.ts";

const SIZE = 3;
const KILLS = 20;
/** A write that takes longer is retried through the next member. */
const TIMEOUT_MS = 400;
const PAUSE_MS = 5;
const STEADY_MS = 500;

/** Tries one write; resolves with whether it was acknowledged. */
type Write = (member: Member) => Promise<boolean>;

const register: Write = async ({ client }) => {
  const request = registration(1);
  const { type } = await client.tryCall(PROTOS.registry.Register, request, {
    deadlineMs: TIMEOUT_MS,
  });
  return type === "done";
};

const put: Write = async ({ client }) => {
  const request = etcdPut("key", new Uint8Array(100));
  return (await client.tryCall(ETCD_PUT, request, { deadlineMs: TIMEOUT_MS })).type === "done";
};

export const failover: Bench = {
  name: "failover",
  title: "from kill -9 of the leader of three nodes to the next acknowledged write",
  async run({ scale }) {
    const kills = Math.ceil(KILLS * scale);
    const nodes = await startNodes(SIZE);
    const etcd = await startOptional(() => startEtcd(SIZE));
    try {
      return [
        ["cluster", "kills", "median s", "best s", "worst s"],
        await measure("3 nodes", nodes, register, kills),
        ...(etcd ? [await measure("3 etcd nodes", etcd, put, kills)] : []),
      ];
    } finally {
      await Promise.all([nodes.dispose(), etcd?.dispose()]);
    }
  },
};

async function measure(
  name: string,
  cluster: Cluster,
  write: Write,
  kills: number,
): Promise<string[]> {
  const seconds: number[] = [];
  for (let i = 0; i < kills; i++) seconds.push(await killLeader(cluster, write));
  return [
    name,
    String(kills),
    format(percentile(seconds, 0.5), 2),
    format(Math.min(...seconds), 2),
    format(Math.max(...seconds), 2),
  ];
}

/** Seconds from the kill to the next acknowledged write. */
async function killLeader(cluster: Cluster, write: Write): Promise<number> {
  for (const member of cluster.nodes) await writeThrough([member], write);
  await sleep(STEADY_MS);
  const leader = await cluster.leader();
  const killedAt = performance.now();
  const killed = leader.kill();
  await writeThrough(cluster.nodes.filter((member) => member !== leader), write);
  const seconds = (performance.now() - killedAt) / 1_000;
  await killed;
  await leader.restart();
  return seconds;
}

/** Retries a write through each member in turn until one acknowledges it. */
async function writeThrough(members: readonly Member[], write: Write): Promise<void> {
  for (let i = 0; !await write(members[i % members.length]!); i++) await sleep(PAUSE_MS);
}
