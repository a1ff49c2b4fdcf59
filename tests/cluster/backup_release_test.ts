// Backups of real nodes, which are then destroyed and restored.

import assert from "node:assert/strict";
import { status as Code } from "@grpc/grpc-js";
import { join } from "@std/path";
import { type ClusterNode, withCluster } from "../support/cluster.ts";
import { GrpcClient } from "../support/grpc_client.ts";
import { PROTOS } from "../support/nodes.ts";
import { registerRequest } from "../support/requests.ts";
import { retry } from "../support/until.ts";
import { createPipeline } from "../support/user_pipelines.ts";
import { collectPayloads, UserService } from "../support/user_services.ts";
import {
  ListServices,
  push,
  Register,
  runSuccessfully,
  waitForOffset,
  WatchServices,
} from "./backup.ts";

const { CreateSnapshot, RestoreSnapshot } = PROTOS.backup;
const { PausePipeline, ResumePipeline } = PROTOS.admin;
Deno.test(
  "one node of three brings the cluster back, with its waiting records, and grows to three again",
  () =>
    withCluster({}, async (cluster) => {
      const [survivor = cluster.node(1)] = cluster.nodes;
      const received: string[] = [];
      // Not reachable before the restore.
      const address = await UserService.sink(() => Promise.reject(new Error("closed")));
      address.crash();
      using client = new GrpcClient(survivor.addresses.grpc);
      const services = { sink: address };
      await retry("the pipeline is created", () =>
        createPipeline(client, { id: "p", edges: [["src", "sink"]], services }));
      await push(client, 1, 50);
      await Promise.all(cluster.nodes.map((node) =>
        node.kill()
      ));

      const counts = [];
      for (const { id, dataDir } of cluster.others(survivor)) {
        const args = ["restore", dataDir, "--data-dir", join(cluster.dir, `copies-${id}`)];
        counts.push(Number(/(\d+) waited/.exec(await runSuccessfully(args))?.[1]));
      }
      // There are none if the records came before the copies began.
      assert.ok(counts.every((count) => count === 0 || count === 50), `copies: ${counts}`);
      const kept = join(cluster.dir, "kept");
      await Deno.rename(survivor.dataDir, kept);
      const output = await runSuccessfully(["restore", kept, "--data-dir", survivor.dataDir]);
      assert.match(output, /50 waited for delivery; they are kept/);
      const sink = await UserService.sink(
        collectPayloads((some) => void received.push(...some)),
        address.endpoint.port,
      );
      try {
        await survivor.restart();
        await waitForOffset(client, 50);
        assert.deepEqual(received, Array.from({ length: 50 }, (_, i) => `${i + 1}`));
        for (const node of cluster.others(survivor)) await addEmptyNode(survivor, node);
        await survivor.kill();
        await cluster.leader(cluster.others(survivor));
        using successor = new GrpcClient(cluster.node(3).addresses.grpc);
        await push(successor, 51, 60);
        await waitForOffset(successor, 60);
      } finally {
        sink.crash();
      }
    }),
);

Deno.test(
  "a running cluster returns to a snapshot once no record waits",
  () =>
    withCluster({}, async (cluster) => {
      const received: string[] = [];
      const sink = await UserService.sink(collectPayloads((some) => void received.push(...some)));
      using client = new GrpcClient((await cluster.follower()).addresses.grpc);
      using owner = new GrpcClient((await cluster.leader()).addresses.grpc);
      const [snapshot, pipeline] = [{ snapshot_id: "before" }, { pipeline_id: "p" }];
      const register = (id: string) =>
        retry(
          `${id} is registered`,
          () =>
            client.call(Register, { ...registerRequest(id), heartbeat_interval: { seconds: 600 } }),
        );
      const checkServices = (node: ClusterNode) =>
        retry(`node ${node.id} has the restored state`, async () => {
          const { services } = await node.client.call(ListServices, {});
          assert.deepEqual(services.map(({ identity }) => identity?.service_id), ["kept"]);
        });
      try {
        await retry(
          "the pipeline is created",
          () => createPipeline(client, { id: "p", edges: [["src", "sink"]], services: { sink } }),
        );
        await register("kept");
        await push(owner, 1, 20);
        await waitForOffset(owner, 20);
        await retry("the snapshot is created", () => client.call(CreateSnapshot, snapshot));
        await register("later");
        await retry("the pipeline is paused", () => owner.call(PausePipeline, pipeline));
        await push(owner, 21, 30);
        await retry("the restore is refused", () =>
          assert.rejects(client.call(RestoreSnapshot, snapshot), {
            code: Code.FAILED_PRECONDITION,
          }));
        await retry("the pipeline is resumed", () =>
          owner.call(ResumePipeline, pipeline));
        await waitForOffset(owner, 30);

        const watch = client.watch(WatchServices, {});
        await watch.first(2);
        await retry("the snapshot is restored", () =>
          client.call(RestoreSnapshot, snapshot));
        assert.equal((await watch.ended).code, Code.OUT_OF_RANGE);
        await Promise.all(cluster.nodes.map(checkServices));
        received.length = 0;
        await push(owner, 1, 25);
        await waitForOffset(owner, 25);
        assert.deepEqual([...new Set(received)], ["21", "22", "23", "24", "25"]);
        await cluster.node(1).kill();
        await cluster.node(1).restart();
        await checkServices(cluster.node(1));
      } finally {
        sink.crash();
      }
    }),
);

/** Adds a node with a new data directory, and waits until it votes. */
async function addEmptyNode(member: ClusterNode, node: ClusterNode): Promise<void> {
  const { raft } = node.addresses;
  await Deno.remove(node.dataDir, { recursive: true });
  await runSuccessfully(["cluster", "add", `${node.id}`, raft], member.addresses.grpc);
  await node.start({ peers: [member.addresses.raft] });
  await node.process.event("caught up; this node votes now");
}
