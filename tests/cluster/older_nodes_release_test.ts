// A node of 0.7.0 or earlier beside nodes of this version.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { FEATURE_VERSION, WORKING_VERSION } from "../../lib/cluster/state/mod.ts";
import { type ClusterNode, PROTOS, withNodes } from "../support/cluster.ts";
import { retry } from "../support/until.ts";
import { checkOut, RELEASE_0_2_0, RELEASE_0_7_0 } from "./released_program.ts";
import { applyPipelines, cli, post, range, Receiver, request } from "./webhooks.ts";

const ADVICE = /stop all nodes and start them with the new version, or upgrade to 0\.8\.0 first/;
const OFFSET = { source_id: "clicks", partition: 0, offset: 1 };

async function expectRefusal({ client }: ClusterNode): Promise<void> {
  const answer = await client.tryCall(PROTOS.checkpoint.CommitOffset, OFFSET);
  assert.match(JSON.stringify(answer), ADVICE);
}

function expectVersion(node: ClusterNode, version: number): Promise<void> {
  return retry(
    `feature version ${version}`,
    async () => assert.equal((await node.status())?.feature_version, version),
  );
}

for (const [release, commit] of [["0.2.0", RELEASE_0_2_0], ["0.7.0", RELEASE_0_7_0]] as const) {
  Deno.test(`new nodes wait for a node of ${release} to stop, which then cannot return`, () =>
    withNodes({}, async (cluster) => {
      await using receiver = new Receiver();
      const program = await checkOut(join(cluster.dir, "released"), commit);
      await Promise.all(cluster.nodes.map((node) => node.start({ program })));
      await applyPipelines(cluster, receiver, { hooks: "{ http: {} }" });
      const [first, second, old] = cluster.nodes as [ClusterNode, ClusterNode, ClusterNode];
      for (const n of range(1, 5)) await retry("a post", () => post(old, n));
      for (const node of [first, second]) {
        await node.stop();
        await node.restart();
      }

      await retry("a new node refuses", () => expectRefusal(first));
      await retry("it has the problem", async () => {
        assert.match((await cli(first, "get", "problems")).stdout, /upgrade_incomplete/);
      });
      assert.match((await request(first, "/readyz")).text, /node 3 must be upgraded/);
      assert.match((await cli(first, "status")).stdout, /^Health: +unhealthy$/m);
      assert.match((await cli(old, "doctor")).stderr, /needs a stop of all nodes/);
      await retry("a new node leads, and refuses the old one", async () => {
        await old.client.call(PROTOS.admin.TransferLeadership, { node_id: first.id });
        await expectRefusal(old);
      });

      await old.stop();
      await expectVersion(first, WORKING_VERSION);
      await first.client.call(PROTOS.checkpoint.CommitOffset, OFFSET);
      old.spawn({ program, peers: null });
      assert.equal((await old.waitForExit()).code, 1);
      assert.match(old.process.describe(), /use a newer version of the program/);

      await old.restart();
      await expectVersion(first, FEATURE_VERSION);
      receiver.status = 200;
      await receiver.expect("hooks", 5);
    }));
}
