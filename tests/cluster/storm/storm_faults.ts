// What happens to nodes and sinks during the storm.

import { status as Code } from "@grpc/grpc-js";
import { integerBetween, type Rng } from "../../../lib/base/mod.ts";
import { type ClusterNode, PROTOS, type TestCluster } from "../../support/cluster.ts";
import type { NetLab } from "../../support/network/net_lab.ts";
import { retry, sleep, until } from "../../support/until.ts";
import { type FinishedCounts, readLostDisk } from "./lost_disk.ts";
import type { StormSink } from "./storm_sink.ts";
import type { StormSource } from "./storm_source.ts";

const { GetPipeline, RemoveNode } = PROTOS.admin;
const { GetSourceOffset } = PROTOS.checkpoint;

export type StormPipeline = {
  readonly id: string;
  readonly sink: StormSink;
  readonly partitions: readonly string[];
};

/** What is gone with the disk of a node. */
export type Loss = {
  readonly nodeId: number;
  /** Finished records that only this node has counted, by pipeline. */
  readonly finished: ReadonlyMap<string, FinishedCounts>;
  /** Indexes of accepted records that their source can't send again, by partition. */
  readonly records: ReadonlyMap<string, readonly number[]>;
};

export type StormContext = {
  readonly cluster: TestCluster;
  /** Undefined if this machine can't create one: nodes are not cut off then. */
  readonly lab: NetLab | undefined;
  readonly pipelines: readonly StormPipeline[];
  readonly sources: readonly StormSource[];
  readonly rng: Rng;
  /** Nodes with a fault, and the one that is lost. */
  readonly disturbed: Set<ClusterNode>;
  readonly losses: Loss[];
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
        await lab?.partition([node.id], cluster.others(node).map(({ id }) => id));
        await sleep(seconds * 1_000);
        await lab?.heal();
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

/** A node loses its disk while records wait there that no source sends again. */
export const loseDisk: StormFault = {
  name: "a node loses its disk, and another one replaces it",
  async run(context) {
    const { cluster, lab, pipelines, disturbed } = context;
    for (const { sink } of pipelines) sink.stop();
    for (const node of cluster.nodes) {
      const offsets = await waitUntilBlocked(context);
      await node.kill();
      if (await recordLoss(context, node, offsets)) {
        disturbed.add(node);
        await Deno.remove(node.dataDir, { recursive: true });
        await remove(cluster, node);
        await cluster.add(lab?.addresses[cluster.nodes.length]);
        break;
      }
      await node.restart();
    }
    for (const { sink } of pipelines) await sink.start();
  },
};

/** Returns false if the node has no records that only it has. */
async function recordLoss(
  { pipelines, sources, losses }: StormContext,
  node: ClusterNode,
  offsets: ReadonlyMap<string, number>,
): Promise<boolean> {
  const { finished, unfinished } = await readLostDisk(node, offsets);
  const records = new Map<string, readonly number[]>();
  for (const { name, acked, options: { canReplay, numbering } } of sources) {
    // Every source sends again what has no ack.
    const lost = (unfinished.get(name) ?? []).map(numbering.indexOf).filter((i) => i < acked);
    if (!canReplay && lost.length > 0) records.set(name, lost);
  }
  if (records.size === 0) return false;
  losses.push({ nodeId: node.id, finished, records });
  for (const { sink } of pipelines) {
    for (const [partition, indexes] of records) sink.setLost(partition, indexes);
  }
  return true;
}

async function remove(cluster: TestCluster, node: ClusterNode): Promise<void> {
  const [member] = cluster.running;
  await retry("the lost node is removed", async () => {
    const answer = await member?.client.tryCall(RemoveNode, { node_id: node.id, force: true });
    const isRemoved = answer?.type === "done"
      ? answer.value.success
      : answer?.type === "rejected" && answer.code === Code.NOT_FOUND;
    if (!isRemoved) throw new Error(JSON.stringify(answer));
  });
}

/**
 * Waits until records wait for the sinks, no offset moves, and every node has handed over what belongs to
 * others. Returns the committed offsets by partition.
 */
async function waitUntilBlocked(
  { cluster, pipelines, sources }: StormContext,
): Promise<ReadonlyMap<string, number>> {
  const { client } = cluster.node(1);
  let last = "";
  return await until("nothing moves while the sinks are away", async () => {
    const responses = await Promise.all(
      pipelines.map(({ id }) => client.call(GetPipeline, { pipeline_id: id })),
    );
    const ledgers = responses.map(({ status }) => status?.ledger);
    const offsets = new Map<string, number>();
    for (const source_id of new Set(sources.map(({ options }) => options.sourceId))) {
      const response = await client.call(GetSourceOffset, { source_id });
      for (const [partition, offset] of Object.entries(response.offsets)) {
        offsets.set(`${source_id}/${partition}`, Number(offset));
      }
    }
    const now = JSON.stringify([ledgers, [...offsets]]);
    const isBlocked = now === last &&
      ledgers.every((ledger) => ledger?.held.length === 0 && Number(ledger.waiting) > 0);
    last = now;
    return isBlocked ? offsets : undefined;
  }, { everyMs: 1_000, state: () => last });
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
