import type { ClusterNode, TestCluster } from "../../tests/support/cluster.ts";
import { GrpcClient } from "../../tests/support/grpc_client.ts";
import { PROTOS } from "../../tests/support/nodes.ts";
import { until } from "../../tests/support/until.ts";
import { type Bench, format } from "./bench.ts";
import { startNodes } from "./support/clusters.ts";
import { registerServices, secondsOf } from "./support/services.ts";
import { usageOf } from "./support/usage.ts";

const SERVICES = 200_000;
/** More entries than a leader keeps for followers that are behind. */
const ENTRIES_BEFORE_SNAPSHOT = 26_000;

export const largeState: Bench = {
  name: "large_state",
  title: "memory of three nodes with 200,000 services (100 MB)",
  async run({ scale }) {
    const cluster = await startNodes(3);
    try {
      return await measure(cluster, Math.ceil(SERVICES * scale));
    } finally {
      await cluster.dispose();
    }
  },
};

async function measure(cluster: TestCluster, services: number): Promise<string[][]> {
  const leader = await cluster.leader();
  const [follower, other] = cluster.others(leader) as [ClusterNode, ClusterNode];
  const members = [leader, follower, other];
  const rows = [["resident MB (peak)", "seconds", "leader", "follower", "follower"]];
  const step = async (name: string, work: () => Promise<unknown>) => {
    const seconds = await secondsOf(work);
    const memory = members.map(({ process }) => {
      const { residentBytes, peakBytes } = usageOf(process.pid);
      return `${format(residentBytes / 1e6)} (${format(peakBytes / 1e6)})`;
    });
    rows.push([name, format(seconds, 1), ...memory]);
  };
  await step("empty", () => Promise.resolve());
  await step(`${services} services registered`, () => registerServices(leader, 0, services));
  await step("all services listed", () => listServices(leader));
  await follower.kill();
  const again = Math.min(services, ENTRIES_BEFORE_SNAPSHOT);
  await registerServices(leader, 0, again);
  await step("a follower restarted and caught up", async () => {
    await follower.restart();
    await caughtUp(leader, follower);
  });
  await Promise.all(members.map((member) => member.kill()));
  await step("all restarted", async () => {
    await Promise.all(members.map((member) => member.restart()));
    await registerServices(leader, 0, 1);
  });
  return rows;
}

async function listServices({ addresses }: ClusterNode): Promise<void> {
  using client = new GrpcClient(addresses.grpc);
  await client.call(PROTOS.registry.ListServices, { include_unhealthy: true });
}

/** Waits until the follower has stored what the leader has committed now. */
async function caughtUp(leader: ClusterNode, follower: ClusterNode): Promise<void> {
  const target = Number((await leader.status())?.commit_index);
  await until("the follower catches up", async () => {
    const nodes = (await leader.status())?.nodes ?? [];
    const index = nodes.find(({ node_id }) => node_id === String(follower.id))?.match_index;
    return Number(index) >= target || undefined;
  });
}
