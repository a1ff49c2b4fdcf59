// Records go where the latest change says, on any node.

import assert from "node:assert/strict";
import { type ClusterNode, PROTOS, withCluster } from "../support/cluster.ts";
import { GrpcClient } from "../support/grpc_client.ts";
import { recordsOf, SourceStream } from "../support/source_stream.ts";
import { until } from "../support/until.ts";
import { createPipeline } from "../support/user_pipelines.ts";
import { collectPayloads, UserService } from "../support/user_services.ts";
import { applyPipelines, pipelineWhen, post, Receiver, request, retryCli } from "./webhooks.ts";

function connect({ addresses }: ClusterNode): GrpcClient & Disposable {
  const client = new GrpcClient(addresses.grpc);
  return Object.assign(client, { [Symbol.dispose]: () => client.close() });
}

function recordOf(sourceId: string, number: number) {
  return { records: recordsOf(sourceId, [number, number], () => new TextEncoder().encode("{}")) };
}

Deno.test("a cluster routes by its latest state", (t) =>
  withCluster({}, async (cluster) => {
    const leaderNode = await cluster.leader();
    const followerNode = cluster.others(leaderNode)[0]!;
    using leader = connect(leaderNode);
    using follower = connect(followerNode);

    await t.step("a push to a follower that lags enters the newest pipeline", async () => {
      let count = 0;
      using sink = await UserService.sink(collectPayloads(({ length }) => void (count += length)));
      const stream = new SourceStream(follower);
      for (let round = 1; round <= 5; round++) {
        followerNode.pause();
        const services = { sink };
        await createPipeline(leader, { id: `p${round}`, edges: [["shop", "sink"]], services });
        stream.send(recordOf("shop", round));
        followerNode.resume();
        await stream.waitForAcks(round);
      }
      await stream.end();
      assert.deepEqual(stream.statuses.flat(), Array(5).fill("ACCEPTED"));
      await until("each pipeline has the later records", () => count === 15 || undefined);
    });

    await t.step("a source gets credits and acks right after its registration", async () => {
      for (const name of ["till", "scale", "door"]) {
        await createPipeline(leader, { id: name, edges: [[name, "sink"]], services: {} });
        const { initial_credits } = await follower.call(PROTOS.registry.Register, {
          identity: { service_id: `${name}-1`, service_type: "SERVICE_TYPE_SOURCE", name },
          endpoint: { host: "127.0.0.1", port: 1 },
        });
        assert.ok(Number(initial_credits) > 0);
        const stream = new SourceStream(follower);
        stream.send(recordOf(`${name}-1`, 1));
        await stream.end();
        assert.deepEqual(stream.statuses, [["ACCEPTED"]]);
      }
    });

    await t.step("a pipeline that is applied again has no keys, counts or series", async () => {
      await using receiver = new Receiver();
      receiver.status = 200;
      const hooks = { hooks: "{ http: {} }" };
      await applyPipelines(cluster, receiver, hooks);
      assert.deepEqual(await post(followerNode, 1), { accepted: 1 });
      assert.deepEqual(await post(leaderNode, 1), { accepted: 1, duplicates: 1 });
      await receiver.expect("hooks", 1);
      await retryCli(leaderNode, "delete", "pipeline", "hooks", "--force");
      for (const node of cluster.nodes) {
        await until("the series are gone", async () => {
          return !(await request(node, "/metrics")).text.includes('"hooks"') || undefined;
        });
      }
      await applyPipelines(cluster, receiver, hooks);
      assert.equal((await pipelineWhen(leaderNode, "hooks", () => true)).ledger.accepted, 0);
      assert.deepEqual(await post(followerNode, 1), { accepted: 1 });
      await until("it arrives again", () => receiver.numbers("hooks").length === 2 || undefined);
    });
  }));
