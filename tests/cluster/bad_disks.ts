// Shared by the tests of `bad_disks_*_test.ts`.

import { join } from "@std/path";
import { WORKING_VERSION } from "../../lib/cluster/state/mod.ts";
import { isRecordFile } from "../../lib/cluster/storage/mod.ts";
import {
  type ClusterNode,
  type ClusterOptions,
  type TestCluster,
  withCluster,
} from "../support/cluster.ts";
import { retry, until } from "../support/until.ts";
import { applyPipelines, pipelineWhen, post, range, Receiver } from "./webhooks.ts";

const env = { CONVEYOR_RECORDS__OWNER_TIMEOUT_SECS: "4" };
export type Nodes = readonly [owner: ClusterNode, holder: ClusterNode, other: ClusterNode];

/** Node 1 owns the records that it gets, and node 2 holds their copies. The sink is down. */
export function withHooks(
  body: (nodes: Nodes, receiver: Receiver, cluster: TestCluster) => Promise<void>,
  options: ClusterOptions = {},
): Promise<void> {
  return withCluster({ env, ...options }, async (cluster) => {
    await using receiver = new Receiver();
    await until("all nodes compare copies", async () => {
      const statuses = await Promise.all(cluster.running.map((node) => node.status()));
      return statuses.every((it) => (it?.feature_version ?? 0) >= WORKING_VERSION) || undefined;
    });
    await applyPipelines(cluster, receiver, { hooks: "{ http: {} }" });
    await body([cluster.node(1), cluster.node(2), cluster.node(3)], receiver, cluster);
  });
}

export async function postAll(
  node: ClusterNode,
  from: number,
  to: number,
  note = "",
): Promise<void> {
  for (const n of range(from, to)) await retry("a post is accepted", () => post(node, n, { note }));
}

/** What an operator waits for before the next node may fail. */
export function whenCopied(node: ClusterNode, backlog: number, deadLetters = 0): Promise<unknown> {
  return pipelineWhen(
    node,
    "hooks",
    (it) =>
      it.backlog === backlog && it.dead_letters === deadLetters && it.on_one_disk === 0 &&
      it.held_by.length === 0,
  );
}

/** Puts all copies on the holder. After one slow answer they would go to the other node. */
export async function postToHolder([owner, , other]: Nodes, count: number): Promise<void> {
  other.pause();
  await postAll(owner, 1, count).finally(() => other.resume());
}

export async function copyRecordFiles(from: string, to: string): Promise<void> {
  await Deno.mkdir(to, { recursive: true });
  for await (const { name } of Deno.readDir(to)) {
    if (isRecordFile(name)) await Deno.remove(join(to, name));
  }
  for await (const { name } of Deno.readDir(from)) {
    if (isRecordFile(name)) await Deno.copyFile(join(from, name), join(to, name));
  }
}
