import assert from "node:assert/strict";
import { withCluster } from "../../support/cluster.ts";
import { withTempDir } from "../../support/nodes.ts";
import { until } from "../../support/until.ts";
import { applyPipelines, cli, post, Receiver } from "../webhooks.ts";
import { applySpecs, stageIncidents } from "./incidents.ts";
import { openLostTable } from "./lost_table.ts";
import { AlertReceiver, commandView, expectProblems, metricsView } from "./views.ts";

Deno.test("each incident is named with its pipeline and node, and ends after its repair", () =>
  stageIncidents(() => Promise.resolve({})));

Deno.test("alerts outlast a failing receiver and their leader, and a lone node reports itself", async () => {
  await using alerts = new AlertReceiver();
  await using sink = new Receiver();
  await withCluster({ size: 3, env: alerts.settings("1s") }, async (cluster) => {
    await until("a heartbeat", () => alerts.heartbeatCount > 0 || undefined);
    alerts.status = 500;
    await applyPipelines(cluster, sink, { hooks: "{ http: {} }" });
    await post(cluster.node(1), 1);
    await until("the receiver's failure is a problem", async () => {
      const codes = (await metricsView(cluster.node(1))()).map(({ code }) => code);
      return codes.includes("alerts_failing") && alerts.refused.includes("stage_blocked") ||
        undefined;
    });
    assert.doesNotMatch(
      (await cli(cluster.node(1), "status")).stdout + cluster.describe(),
      /hidden-path/,
    );
    sink.status = 200;
    await sink.expect("hooks", 1);

    const leader = await cluster.leader();
    await leader.stop();
    alerts.status = 200;
    await expectProblems({ receiver: alerts.view }, [`node ${leader.id}: node_absent`]);
    const states = alerts.messages.flatMap((it) => it.problems)
      .filter((it) => it.code === "stage_blocked" && it.stage === "sink").map((it) => it.state);
    assert.deepEqual([...new Set(states)], ["started", "ended"]);

    const [lone, other] = cluster.others(leader);
    await other!.kill();
    await until(
      "the last node reports itself",
      async () =>
        (await alerts.view()).find((it) => it.code === "no_majority" && it.node === lone!.id),
    );
    assert.equal((await cli(lone!, "status", "--check")).code, 1);
    await Promise.all([leader.start(), other!.start()]);
    await until("all has ended", async () =>
      // A node that was restarted announces no end of its own report.
      (await alerts.view()).every((it) => it.code === "no_majority" && it.node !== lone!.id) ||
      undefined);
  });
});

Deno.test("the loss that a step has counted stays over a restart, until it is dismissed", async () => {
  await using table = await openLostTable();
  await withCluster({ size: 1, env: table.env }, async (cluster) => {
    const node = cluster.node(1);
    const views = { command: commandView(node) };
    await applySpecs(cluster, { lossy: table.spec });
    await table.lose(node);
    await expectProblems(views, ["lossy: target_lost_rows"]);
    await node.stop();
    await node.start();
    await expectProblems(views, ["lossy: target_lost_rows"]);
    assert.equal((await cli(node, "dismiss", "lossy")).stdout, "1 notice dismissed\n");
    assert.deepEqual(await views.command(), []);
    await table.lose(node);
    await expectProblems(views, ["lossy: target_lost_rows"]);
  });
});

Deno.test("an invalid file in the directory of pipelines is a problem until it is gone", () =>
  withTempDir((dir) =>
    withCluster({ size: 1, env: { CONVEYOR_NODE__PIPELINES_DIR: dir } }, async (cluster) => {
      const views = { metrics: metricsView(cluster.node(1)) };
      await Deno.writeTextFile(`${dir}/orders.yaml`, "kind: Pipline\n");
      await expectProblems(views, ["node 1: manifest_not_applied"]);
      await Deno.remove(`${dir}/orders.yaml`);
      await expectProblems(views, []);
    })
  ));
