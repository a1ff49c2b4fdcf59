import assert from "node:assert/strict";
import type { ProblemJson } from "../../../lib/base/mod.ts";
import { type ClusterNode, withCluster, withNodes } from "../../support/cluster.ts";
import { TestRedis } from "../../support/servers/redis.ts";
import { until } from "../../support/until.ts";
import { applyPipelines, pipelineWhen, post, Receiver, whenFinished } from "../webhooks.ts";
import { applySpecs } from "./incidents.ts";
import { openLostTable } from "./lost_table.ts";
import { AlertReceiver, commandView, expectProblems } from "./views.ts";

const HOUR_MS = 3_600_000;

function findProblem(node: ClusterNode, code: string): Promise<ProblemJson> {
  return until(code, async () => {
    const problems = await commandView(node)() as readonly ProblemJson[];
    return problems.find((it) => it.code === code && it.stage === "sink");
  });
}

async function expectLagSince(node: ClusterNode, postedAt: number): Promise<void> {
  await until("the lag counts from the post", async () => {
    const ageMs = Date.now() - postedAt;
    return (await pipelineWhen(node, "hooks", () => true)).lag_ms >= ageMs || undefined;
  });
}

Deno.test("a crash changes no problem", async (t) => {
  await using alerts = new AlertReceiver();
  let isDown = false;
  await using sink = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    ({ url }) =>
      Response.json({ errors: true, ok: false }, { status: isDown ? 503 : Number(url.slice(-3)) }),
  );
  await using redis = await TestRedis.start();
  await redis.run("XADD", "old", `${Date.now() - HOUR_MS}-1`, "n", "1");
  const answering = (status: number) => ({
    source: { http: {} },
    sink: { http: { url: `http://127.0.0.1:${sink.addr.port}/${status}` } },
  });
  await using table = await openLostTable();
  await withCluster(
    { size: 1, env: { ...alerts.settings("1s"), ...table.env } },
    async (cluster) => {
      const node = cluster.node(1);
      await applySpecs(cluster, {
        hooks: answering(503),
        dying: answering(400),
        lossy: table.spec,
      });
      await post(node, 1);
      const postedAt = Date.now();
      await post(node, 1, { name: "dying" });
      await expectProblems({ alerts: alerts.view }, [
        "hooks: stage_blocked",
        "dying: dead_letters",
      ]);
      const dead = await findProblem(node, "dead_letters");
      const blocked = await findProblem(node, "stage_blocked");
      const before = await table.lose(node);
      await pipelineWhen(node, "lossy", (it) => it.last_record_at !== before);
      await node.kill();
      await node.start();

      await t.step("the loss of the last committed record is listed", async () => {
        assert.ok((await commandView(node)()).some((it) => it.code === "target_lost_rows"));
      });
      await t.step("dead letters keep their time and reason", async () => {
        assert.deepEqual(await findProblem(node, "dead_letters"), dead);
      });
      await t.step("a later outage does not become their reason", async () => {
        isDown = true;
        await post(node, 2, { name: "dying" });
        await pipelineWhen(node, "dying", (it) => it.state === "blocked");
        assert.deepEqual(await findProblem(node, "dead_letters"), dead);
        isDown = false;
        await pipelineWhen(node, "dying", (it) => it.state !== "blocked");
      });
      await t.step("an announced problem keeps its start", async () => {
        assert.equal((await findProblem(node, "stage_blocked")).since, blocked.since);
      });
      await t.step("waiting records keep their age", () => expectLagSince(node, postedAt));
      await t.step("stored entries of a stream keep their time over a restart", async () => {
        const source = { redis: { url: redis.url, stream: "old" } };
        await applySpecs(cluster, { stream: { ...answering(503), source } });
        await pipelineWhen(node, "stream", (it) => it.ledger.waiting === 1);
        await node.stop();
        await node.start();
        await pipelineWhen(node, "stream", (it) => it.lag_ms >= HOUR_MS);
      });
    },
  );
});

Deno.test("a node reports that its cluster has not formed, and a takeover keeps the lag", async () => {
  await using alerts = new AlertReceiver();
  await using sink = new Receiver();
  const env = { ...alerts.settings("1s"), CONVEYOR_RECORDS__OWNER_TIMEOUT_SECS: "2" };
  await withNodes({ size: 3, env }, async (cluster) => {
    const first = cluster.node(1);
    first.spawn();
    await expectProblems({ alerts: alerts.view }, ["node 1: no_majority"]);
    await Promise.all(cluster.others(first).map((it) => it.start()));
    await expectProblems({ alerts: alerts.view }, []);

    await applyPipelines(cluster, sink, { hooks: "{ http: {} }" });
    await post(first, 1);
    const postedAt = Date.now();
    const owner = cluster.node((await findProblem(first, "stage_blocked")).node!);
    const other = cluster.others(owner)[0]!;
    await owner.kill();
    await expectLagSince(other, postedAt);
    sink.status = 200;
    await whenFinished(other, "hooks", owner);
    await pipelineWhen(other, "hooks", (it) => it.lag_ms === 0);
  });
});
