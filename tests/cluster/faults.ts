// Faults for a running cluster.

import { integerBetween, type Rng } from "../../lib/base/mod.ts";
import type { ClusterNode, TestCluster } from "../support/cluster.ts";
import type { NetLab } from "../support/network/net_lab.ts";
import { NO_FAULT } from "../support/network/tcp_proxy.ts";

export type FaultContext = {
  readonly cluster: TestCluster;
  readonly lab: NetLab;
  readonly rng: Rng;
};

export type EndFault = () => Promise<void>;

export type Fault = {
  readonly name: string;
  readonly target: "process" | "network";
  start(context: FaultContext): Promise<EndFault>;
};

function pick<T>(rng: Rng, items: readonly T[]): T {
  const item = items[integerBetween(rng, 0, items.length)];
  if (item === undefined) throw new Error("cannot pick from an empty list");
  return item;
}

function shuffled<T>(rng: Rng, items: readonly T[]): T[] {
  return items.map((item) => ({ item, at: rng.next() })).sort((a, b) => a.at - b.at)
    .map(({ item }) => item);
}

type Choice = (context: FaultContext) => Promise<readonly ClusterNode[]>;

const leader: Choice = async (context) => [await findLeader(context)];
const anyNode: Choice = ({ cluster, rng }) => Promise.resolve([pick(rng, cluster.nodes)]);
const allNodes: Choice = ({ cluster }) => Promise.resolve(cluster.nodes);
/** The largest number of nodes that can fail without an outage. */
const minority: Choice = ({ cluster: { nodes }, rng }) =>
  Promise.resolve(shuffled(rng, nodes).slice(0, (nodes.length - 1) / 2));
/** The smallest number of nodes whose failure causes an outage. */
const majority: Choice = ({ cluster: { nodes }, rng }) =>
  Promise.resolve(shuffled(rng, nodes).slice(0, (nodes.length + 1) / 2));

/** Returns the leader of the highest term, or any node if there is none. */
async function findLeader({ cluster, rng }: FaultContext): Promise<ClusterNode> {
  const statuses = await Promise.all(cluster.nodes.map((node) => node.status()));
  const leaders = statuses.filter((one) => one !== undefined && one.leader_id === one.node_id)
    .toSorted((a, b) => Number(b?.term) - Number(a?.term));
  const id = leaders[0]?.node_id;
  return id === undefined ? pick(rng, cluster.nodes) : cluster.node(Number(id));
}

async function all(
  nodes: readonly ClusterNode[],
  act: (node: ClusterNode) => Promise<void> | void,
): Promise<void> {
  await Promise.all(nodes.map((node) => act(node)));
}

function kill(name: string, choose: Choice): Fault {
  return {
    name: `kill ${name}`,
    target: "process",
    async start(context) {
      const nodes = await choose(context);
      await all(nodes, (node) => node.kill());
      return () => all(nodes, (node) => node.restart());
    },
  };
}

function stop(name: string, choose: Choice): Fault {
  return {
    name: `stop ${name}`,
    target: "process",
    async start(context) {
      const nodes = await choose(context);
      await all(nodes, (node) => node.stop());
      return () => all(nodes, (node) => node.restart());
    },
  };
}

function pause(name: string, choose: Choice): Fault {
  return {
    name: `pause ${name}`,
    target: "process",
    async start(context) {
      const nodes = await choose(context);
      await all(nodes, (node) => node.pause());
      return () => all(nodes, (node) => node.resume());
    },
  };
}

function network(
  name: string,
  start: (lab: NetLab, context: FaultContext) => Promise<void>,
): Fault {
  return {
    name,
    target: "network",
    async start(context) {
      const { lab } = context;
      await start(lab, context);
      return async () => {
        await lab.heal();
        await lab.controlProxies({ type: "heal" });
      };
    },
  };
}

function idsOf(nodes: readonly ClusterNode[]): number[] {
  return nodes.map(({ id }) => id);
}

function addressOf(lab: NetLab, { id }: ClusterNode): string {
  return lab.ips[id - 1] ?? "";
}

export const FAULTS: readonly Fault[] = [
  kill("the leader", leader),
  kill("one node", anyNode),
  kill("a minority", minority),
  kill("a majority", majority),
  kill("all nodes", allNodes),
  stop("one node", anyNode),
  stop("the leader", leader),
  pause("the leader", leader),
  pause("one node", anyNode),
  pause("a majority", majority),
  pause("all nodes", allNodes),
  network("isolate the leader", async (lab, context) => {
    const node = await findLeader(context);
    await lab.partition([node.id], idsOf(context.cluster.others(node)));
  }),
  network("partition the cluster", async (lab, { cluster: { nodes }, rng }) => {
    const ids = shuffled(rng, idsOf(nodes));
    const at = integerBetween(rng, 1, ids.length);
    await lab.partition(ids.slice(0, at), ids.slice(at));
  }),
  network("cut one link", async (lab, { cluster: { nodes }, rng }) => {
    const [one = 1, two = 2] = shuffled(rng, idsOf(nodes));
    await lab.partition([one], [two]);
  }),
  network("drop packets from one node", async (lab, { cluster, rng }) => {
    const from = pick(rng, cluster.nodes);
    for (const { id } of cluster.others(from)) await lab.dropLink(from.id, id);
  }),
  network("drop packets to the leader", async (lab, context) => {
    const to = await findLeader(context);
    for (const { id } of context.cluster.others(to)) await lab.dropLink(id, to.id);
  }),
  network("drop random packets", (lab, { rng }) => lab.dropPackets(0.05 + 0.3 * rng.next())),
  network("delay all packets", (lab, { rng }) => {
    const fault = { ...NO_FAULT, delayMs: 50 * rng.next(), jitterMs: 400 * rng.next() ** 2 };
    return lab.controlProxies({ type: "fault", fault });
  }),
  network("delay packets from one node", (lab, { cluster, rng }) => {
    const from = addressOf(lab, pick(rng, cluster.nodes));
    const fault = { ...NO_FAULT, delayMs: 800 * rng.next(), jitterMs: 400 * rng.next() };
    return lab.controlProxies({ type: "fault", from, fault });
  }),
  network("stall packets from the leader", async (lab, context) => {
    const from = addressOf(lab, await findLeader(context));
    await lab.controlProxies({ type: "fault", from, fault: { ...NO_FAULT, stalled: true } });
  }),
  network("close all connections", (lab) => lab.controlProxies({ type: "cut" })),
];
