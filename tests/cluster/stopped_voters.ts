// Three voters of a release that were all stopped, with unequal logs, waiting records and dead letters.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { FEATURE_VERSION } from "../../lib/cluster/state/mod.ts";
import { type ClusterNode, PROTOS, type TestCluster, withNodes } from "../support/cluster.ts";
import { GrpcClient } from "../support/grpc_client.ts";
import { pushRecords } from "../support/push_source.ts";
import { retry, until } from "../support/until.ts";
import { createPipeline } from "../support/user_pipelines.ts";
import { collectPayloads, UserService } from "../support/user_services.ts";
import { checkOut } from "./released_program.ts";
import { pipelineWhen, range, remove } from "./webhooks.ts";

const { admin, checkpoint } = PROTOS;

export type Upgrade = {
  readonly commit: string;
  /** Before 0.3.0, a record is only on the node that has accepted it. */
  readonly hasCopies: boolean;
  /** Whether the last leader never returns. */
  readonly losesLeader: boolean;
};

/** Nothing listens there, so records wait. */
const UNREACHABLE = { endpoint: { host: "127.0.0.1", port: 1, useTls: false } };
const QUICK_TAKEOVER = { CONVEYOR_RECORDS__OWNER_TIMEOUT_SECS: "4" };
const PIPELINES = ["waiting", "dead"] as const;
const RECORDS_PER_PARTITION = 20;
/** The committed offset of `counter` is the number of log entries that only two voters have. */
const LATE_COMMITS = 30;

/** Stops the nodes so that `behind` lacks committed entries, and `leader` has one that no other node has. */
export async function stopWithUnequalLogs(
  { behind, last, leader }: Readonly<Record<"behind" | "last" | "leader", ClusterNode>>,
): Promise<void> {
  const commit = (source_id: string, offset: number) => ({ source_id, partition: 0, offset });
  await behind.stop();
  for (const offset of range(1, LATE_COMMITS)) {
    await retry(
      "a commit",
      () => leader.client.call(checkpoint.CommitOffset, commit("counter", offset)),
    );
  }
  await last.kill();
  const uncommitted = commit("uncommitted", 1);
  const answer = await leader.client.tryCall(checkpoint.CommitOffset, uncommitted, {
    deadlineMs: 500,
  });
  assert.notEqual(answer.type, "done");
  await leader.kill();
}

/** Waits until the nodes have the version of this program, and the commits of `stopWithUnequalLogs`. */
export async function expectUpgraded(nodes: readonly ClusterNode[]): Promise<void> {
  for (const node of nodes) {
    await retry(`node ${node.id} is upgraded`, async () => {
      assert.equal((await node.status())?.feature_version, FEATURE_VERSION);
      const { offsets } = await node.client.call(checkpoint.GetSourceOffset, {
        source_id: "counter",
      });
      assert.equal(offsets[0], String(LATE_COMMITS));
    });
  }
}

function push(node: ClusterNode, pipeline: string, from: number, to: number): Promise<void> {
  return retry(`a push to node ${node.id}`, async () => {
    const payloadOf = ({ sequence }: { sequence: number }) => `${node.id} ${sequence}`;
    const source = `${pipeline}-source`;
    assert.ok(await pushRecords(node.client, source, node.id, [from, to], payloadOf, () => {}));
  });
}

async function countDeadLetters(node: ClusterNode): Promise<number> {
  const request = { pipeline_id: "dead", limit: 100 };
  return (await node.client.call(admin.ListDeadRecords, request)).records.length;
}

/** Leaves the waiting records and dead letters of one partition on each of `owners`. */
async function fill(owners: readonly ClusterNode[], hasCopies: boolean): Promise<void> {
  using refusing = await UserService.sink(({ batch }) => ({
    batch_id: batch?.batch_id ?? "",
    status: "WRITE_STATUS_FAILED",
    results: (batch?.records ?? []).map(({ id }) => ({
      record_id: id,
      success: false,
      error: "refused",
      retryable: false,
    })),
  }));
  using client = new GrpcClient(owners[0]!.addresses.grpc);
  for (const [id, sink] of Object.entries({ waiting: UNREACHABLE, dead: refusing })) {
    await createPipeline(client, { id, edges: [[`${id}-source`, "sink"]], services: { sink } });
  }
  for (const node of owners) {
    // Before 0.6.0, a follower can accept a push before it knows the pipeline.
    await retry(
      "the pipelines are known",
      () => node.client.call(admin.GetPipeline, { pipeline_id: "dead" }),
    );
    for (const id of PIPELINES) await push(node, id, 1, RECORDS_PER_PARTITION);
  }
  await retry("the dead letters are stored", async () => {
    const { offsets } = await client.call(checkpoint.GetSourceOffset, { source_id: "dead-source" });
    assert.deepEqual(Object.values(offsets), owners.map(() => String(RECORDS_PER_PARTITION)));
  });
  if (hasCopies) await pipelineWhen(owners[0]!, "waiting", (it) => it.on_one_disk === 0);
}

/** Gives both pipelines a sink that works. Each record must arrive once, and in the order of its partition. */
async function expectRecords(via: ClusterNode, owners: readonly ClusterNode[]): Promise<void> {
  const total = owners.length * RECORDS_PER_PARTITION;
  await retry(
    "all dead letters are listed",
    async () => assert.equal(await countDeadLetters(via), total),
  );
  for (const pipeline_id of PIPELINES) {
    const arrived: string[] = [];
    using sink = await UserService.sink(collectPayloads((batch) => arrived.push(...batch)));
    const { config } = await via.client.call(admin.GetPipeline, { pipeline_id });
    const stages = config?.stages.map((stage) => ({
      ...stage,
      endpoint: stage.id === "sink" ? sink.endpoint : null,
    }));
    await via.client.call(admin.UpdatePipeline, {
      pipeline_id,
      config: { ...config, stages } as never,
    });
    if (pipeline_id === "dead") await via.client.call(admin.ReplayDeadRecords, { pipeline_id });
    await until(`the records of ${pipeline_id}`, () => arrived.length >= total || undefined, {
      state: () => `${arrived}`,
    });
    await retry(`${pipeline_id} has counted them`, async () => {
      const ledger = (await via.client.call(admin.GetPipeline, { pipeline_id })).status?.ledger;
      assert.deepEqual([ledger?.delivered, ledger?.waiting, ledger?.dead], [`${total}`, "0", "0"]);
    });
    for (const { id } of owners) {
      assert.deepEqual(
        arrived.filter((it) => it.startsWith(`${id} `)),
        range(1, RECORDS_PER_PARTITION).map((n) => `${id} ${n}`),
      );
    }
  }
}

async function upgrade(cluster: TestCluster, options: Upgrade): Promise<void> {
  const { commit, hasCopies, losesLeader } = options;
  const program = await checkOut(join(cluster.dir, "released"), commit);
  await Promise.all(cluster.nodes.map((node) => node.start({ program })));
  const leader = await cluster.leader();
  const [behind, last] = cluster.others(leader) as [ClusterNode, ClusterNode];
  const owners = hasCopies || !losesLeader ? cluster.nodes : [behind, last];
  await fill(owners, hasCopies);
  await stopWithUnequalLogs({ behind, last, leader });

  const survivors = losesLeader ? [behind, last] : cluster.nodes;
  await Promise.all(survivors.map((node) => node.start({ peers: null, env: QUICK_TAKEOVER })));
  await cluster.leader(survivors);
  if (losesLeader) await remove(behind, leader, ...hasCopies ? [] : ["--force"]);
  await expectUpgraded(survivors);
  await expectRecords(behind, owners);
}

export function testStoppedVoters(release: string, options: Upgrade): void {
  const ending = options.losesLeader ? ", although one never returns" : "";
  Deno.test(`three stopped voters of ${release} keep their records and dead letters${ending}`, () =>
    withNodes({}, (cluster) => upgrade(cluster, options)));
}
