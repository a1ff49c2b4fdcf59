// What happens to nodes and sinks during the storm.

import { status as Code } from "@grpc/grpc-js";
import { integerBetween, type Rng } from "../../../lib/base/mod.ts";
import { type ClusterNode, PROTOS, type TestCluster } from "../../support/cluster.ts";
import type { NetLab } from "../../support/network/net_lab.ts";
import { retry, sleep, until } from "../../support/until.ts";
import { readLostDisk } from "./lost_disk.ts";
import type { StormSink } from "./storm_sink.ts";
import type { StormSource } from "./storm_source.ts";

const { RemoveNode } = PROTOS.admin;

export type StormPipeline = {
  readonly id: string;
  readonly sink: StormSink;
  readonly partitions: readonly string[];
};

export type StormContext = {
  readonly cluster: TestCluster;
  readonly lab: NetLab;
  readonly pipelines: readonly StormPipeline[];
  readonly sources: readonly StormSource[];
  readonly rng: Rng;
  /** Nodes with a fault, and the one that is lost. */
  readonly disturbed: Set<ClusterNode>;
  /** Partitions of which the lost disk had acknowledged records that were not finished. */
  readonly endangered: string[];
};

export type StormFault = {
  readonly name: string;
  readonly run: (context: StormContext) => Promise<void>;
};

/** Picks a node that has no fault yet. */
async function disturb(
  { cluster, rng, disturbed }: StormContext,
  fault: (node: ClusterNode) => Promise<void>,
): Promise<void> {
  const nodes = cluster.nodes.filter((node) => !disturbed.has(node));
  const node = nodes[integerBetween(rng, 0, nodes.length)];
  if (node === undefined) return;
  disturbed.add(node);
  await fault(node);
  disturbed.delete(node);
}

/** SIGKILL, and a restart after some seconds. */
export function crash(seconds: number): StormFault {
  return {
    name: `a node crashes, and is back after ${format(seconds)}`,
    run: (context) =>
      disturb(context, async (node) => {
        await node.kill();
        await sleep(seconds * 1_000);
        await node.restart();
      }),
  };
}

export function freeze(seconds: number): StormFault {
  return {
    name: `a node is stopped for ${format(seconds)}`,
    run: (context) =>
      disturb(context, async (node) => {
        node.pause();
        for (const { sink } of context.pipelines) sink.onNodePaused(node.id);
        await sleep(seconds * 1_000);
        node.resume();
      }),
  };
}

/** Sources and sinks reach the node, but it has no leader. */
export function cutOff(seconds: number): StormFault {
  return {
    name: `a node is cut off from the others for ${format(seconds)}`,
    run: (context) =>
      disturb(context, async (node) => {
        const { cluster, lab } = context;
        await lab.partition([node.id], cluster.others(node).map(({ id }) => id));
        await sleep(seconds * 1_000);
        await lab.heal();
      }),
  };
}

export function sinkOutage(index: number, seconds: number): StormFault {
  return {
    name: `sink ${index} is away for ${format(seconds)}`,
    async run({ pipelines }) {
      pipelines[index]?.sink.stop();
      await sleep(seconds * 1_000);
      await pipelines[index]?.sink.start();
    },
  };
}

/** A node loses its disk while acknowledged records wait there. From now on no source repeats those. */
export const loseDisk: StormFault = {
  name: "a node loses its disk, and another one replaces it",
  async run(context) {
    const { cluster, lab, pipelines, sources, disturbed, endangered, rng } = context;
    for (const source of sources) source.stopReplaying();
    for (const { sink } of pipelines) sink.stop();
    await waitForBacklog(context);
    const first = integerBetween(rng, 0, cluster.nodes.length);
    for (const node of [...cluster.nodes.slice(first), ...cluster.nodes.slice(0, first)]) {
      await node.kill();
      endangered.push(...await findEndangered(context, node));
      if (endangered.length > 0) {
        disturbed.add(node);
        await Deno.remove(node.dataDir, { recursive: true });
        await remove(cluster, node);
        await cluster.add(lab.addresses[cluster.nodes.length]);
        break;
      }
      await node.restart();
    }
    for (const { sink } of pipelines) await sink.start();
  },
};

async function findEndangered(
  { pipelines, sources }: StormContext,
  node: ClusterNode,
): Promise<string[]> {
  const lastNumbers = await readLostDisk(node);
  return sources.filter(({ name, acked, options: { numbering } }) => {
    const last = lastNumbers.get(name);
    const end = last === undefined ? 0 : Math.min(acked, numbering.indexOf(last) + 1);
    return pipelines.some(({ sink, partitions }) =>
      partitions.includes(name) && (sink.missing(name)[0] ?? end) < end
    );
  }).map(({ name }) => name);
}

async function remove(cluster: TestCluster, node: ClusterNode): Promise<void> {
  const [member] = cluster.running;
  await retry("the lost node is removed", async () => {
    const answer = await member?.client.tryCall(RemoveNode, { node_id: node.id });
    const isRemoved = answer?.type === "done"
      ? answer.value.success
      : answer?.type === "rejected" && answer.code === Code.NOT_FOUND;
    if (!isRemoved) throw new Error(JSON.stringify(answer));
  });
}

/** Waits until every partition has acknowledged records that a sink lacks, or the pipelines are full. */
async function waitForBacklog({ pipelines, sources }: StormContext): Promise<void> {
  const hasBacklog = ({ name, acked }: StormSource) =>
    pipelines.some(({ sink, partitions }) =>
      partitions.includes(name) && (sink.missing(name)[0] ?? acked) < acked
    );
  let last = -1;
  await until("acknowledged records wait for the sinks", () => {
    const before = last;
    last = sources.reduce((sum, { acked }) => sum + acked, 0);
    return sources.every(hasBacklog) || (last === before && sources.some(hasBacklog)) || undefined;
  }, { everyMs: 200 });
}

function format(seconds: number): string {
  return `${Number(seconds.toFixed(1))} s`;
}

/** Another node takes over after 4 seconds. */
const TAKEOVER_SECONDS = 5;

/** Faults of one step strike together. `scale` shortens those that last long. */
export function stormSteps(scale: number): readonly (readonly StormFault[])[] {
  const long = Math.max(TAKEOVER_SECONDS, 60 * scale);
  return [
    [sinkOutage(0, 1), sinkOutage(1, 10 * scale), crash(3)],
    [freeze(long)],
    [cutOff(long)],
    [loseDisk],
    [sinkOutage(0, 240 * scale), crash(20 * scale), freeze(20 * scale), cutOff(long)],
    [crash(2), crash(2), crash(2)],
  ];
}
