// Rolling upgrades from the sources of releases.

import assert from "node:assert/strict";
import { join } from "@std/path";
import postgres from "postgres";
import { COPIES_VERSION, FEATURE_VERSION } from "../../lib/cluster/state/mod.ts";
import { PROGRAM } from "../../scripts/program.ts";
import { type ClusterNode, withNodes } from "../support/cluster.ts";
import { runProgram } from "../support/nodes.ts";
import { retry, until } from "../support/until.ts";
import {
  applyPipelines,
  destroy,
  pipelineWhen,
  post,
  range,
  Receiver,
  remove,
  whenFinished,
} from "./webhooks.ts";
import { createDatabase } from "../support/shared_servers.ts";
import { ownerOf } from "./copies.ts";
import { checkOut, RELEASE_0_4_0 } from "./released_program.ts";

const RELEASE = "75e3a02";
const NAME = "records that released nodes have accepted get copies after the upgrade";

Deno.test(
  NAME,
  () =>
    withNodes({ env: { CONVEYOR_RECORDS__OWNER_TIMEOUT_SECS: "6" } }, async (cluster) => {
      await using receiver = new Receiver();
      const released = await checkOut(join(cluster.dir, "released"), RELEASE);
      await Promise.all(cluster.nodes.map((node) => node.start({ program: released })));
      await applyPipelines(cluster, receiver, { hooks: "{ http: {} }" });
      const [one, two, three] = cluster.nodes as [ClusterNode, ClusterNode, ClusterNode];
      let count = 0;
      const postToAll = async () => {
        for (const node of [one, two, three]) {
          for (const n of range(count + 1, count += 5)) {
            await retry("a post is accepted", () => post(node, n));
          }
        }
      };
      const featureVersion = async () => (await one.status())?.feature_version;
      await postToAll();
      const steps = [[one, PROGRAM], [two, PROGRAM], [one, released], [one, PROGRAM]] as const;
      for (const [node, program] of steps) {
        await node.stop();
        await node.start({ program, peers: null });
        await cluster.leader();
        await postToAll();
        assert.equal(await featureVersion(), 1);
      }
      await pipelineWhen(one, "hooks", (it) => it.backlog === count && it.on_one_disk === count);

      await three.stop();
      await three.start({ peers: null });
      await until("copies", async () => (await featureVersion())! >= COPIES_VERSION || undefined);
      await postToAll();
      await pipelineWhen(two, "hooks", (it) => it.backlog === count && it.on_one_disk === 0);
      await destroy(one);
      await cluster.leader([two, three]);
      receiver.status = 200;
      await receiver.expect("hooks", count);
      await remove(two, one);
      const { ledger, lost } = await whenFinished(two, "hooks");
      assert.deepEqual([ledger.accepted, ledger.delivered, lost], [count, count, []]);
    }),
);

const WITH_COPIES = "ea53e51";
const BACKLOG_NAME =
  "a backlog with copies survives the upgrade, and then the loss of record files";

Deno.test(
  BACKLOG_NAME,
  () =>
    withNodes({ env: { CONVEYOR_RECORDS__OWNER_TIMEOUT_SECS: "6" } }, async (cluster) => {
      await using receiver = new Receiver();
      const released = await checkOut(join(cluster.dir, "released"), WITH_COPIES);
      await Promise.all(cluster.nodes.map((node) => node.start({ program: released })));
      await applyPipelines(cluster, receiver, { hooks: "{ http: {} }" });
      const hasVersion = (version: number) =>
        until(`feature version ${version}`, async () => {
          return (await cluster.node(1).status())?.feature_version === version || undefined;
        });
      await hasVersion(COPIES_VERSION);
      let count = 0;
      const postAndWait = async () => {
        for (const node of cluster.nodes) {
          for (const n of range(count + 1, count += 20)) {
            await retry("a post is accepted", () => post(node, n, { note: "x".repeat(200) }));
          }
        }
        await pipelineWhen(
          cluster.node(1),
          "hooks",
          (it) => it.backlog === count && it.on_one_disk === 0 && it.held_by.length === 0,
        );
      };
      await postAndWait();
      for (const node of cluster.nodes) {
        await node.stop();
        await node.start({ peers: null });
        await postAndWait();
      }
      await hasVersion(FEATURE_VERSION);
      for (const node of cluster.nodes) {
        await node.kill();
        const { code, stderr } = await runProgram(["refill", "--data-dir", node.dataDir]);
        assert.equal(code, 0, stderr);
        await node.restart();
        await postAndWait();
      }
      receiver.status = 200;
      await receiver.expect("hooks", count);
      const { ledger, lost } = await whenFinished(cluster.node(1), "hooks");
      assert.deepEqual([ledger.accepted, ledger.delivered, lost], [count, count, []]);
    }),
);

Deno.test("what waits in memory before the upgrade outlives its input and a node after it", () =>
  withNodes({ env: { CONVEYOR_RECORDS__OWNER_TIMEOUT_SECS: "6" } }, async (cluster) => {
    await using stack = new AsyncDisposableStack();
    const receiver = stack.use(new Receiver());
    const { url } = stack.use(await createDatabase());
    const sql = stack.adopt(postgres(url), (it) => it.end());
    await sql.unsafe(
      "create table t (n int primary key); insert into t select generate_series(1, 50)",
    );
    const released = await checkOut(join(cluster.dir, "released"), RELEASE_0_4_0);
    await Promise.all(cluster.nodes.map((node) => node.start({ program: released })));
    const sources = {
      rows: `{ postgres: { url: "${url}", table: t, cursor: [n] } }`,
      made: "{ generate: { count: 50, rate: 1000, template: { n: record.sequence_number } } }",
    };
    await applyPipelines(cluster, receiver, sources);
    const [one, two, three] = cluster.nodes as [ClusterNode, ClusterNode, ClusterNode];
    const waitForAll = async () => {
      for (const name of Object.keys(sources)) {
        await pipelineWhen(
          two,
          name,
          (it) => it.backlog === 50 && it.on_one_disk === 0 && it.held_by.length === 0,
        );
      }
    };
    await waitForAll();
    const steps = [[one, PROGRAM], [two, PROGRAM], [one, released], [one, PROGRAM], [
      three,
      PROGRAM,
    ]] as const;
    for (const [node, program] of steps) {
      await node.stop();
      await node.start({ program, peers: null });
      await pipelineWhen(two, "made", (it) => it.backlog === 50);
    }
    for (const node of cluster.nodes) {
      await until(
        "the upgrade",
        async () => (await node.status())?.feature_version === FEATURE_VERSION || undefined,
      );
    }
    await waitForAll();
    await sql`delete from t`;
    const owner = await ownerOf(cluster, "rows/source");
    await destroy(owner);
    receiver.status = 200;
    for (const name of Object.keys(sources)) {
      await pipelineWhen(cluster.others(owner)[0]!, name, ({ ledger }) => ledger.delivered === 50);
      assert.deepEqual(receiver.numbers(name), range(1, 50));
    }
  }));
