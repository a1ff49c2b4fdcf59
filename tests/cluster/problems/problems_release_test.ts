import assert from "node:assert/strict";
import type { Page } from "playwright-core";
import { checkAccessibility, checkWidths, openPage, testInBrowser } from "../../browser/browser.ts";
import { withCluster } from "../../support/cluster.ts";
import { retry } from "../../support/until.ts";
import { applyPipelines, cli, range, Receiver } from "../webhooks.ts";
import { stageIncidents } from "./incidents.ts";
import { startPrometheus } from "./prometheus.ts";
import { AlertReceiver, expectProblems, fromLabels, type Shown } from "./views.ts";

async function readPage(page: Page): Promise<Shown[]> {
  const folded = page.locator(".problems > .notice details:not([open]) > summary");
  while (await folded.count() > 0) await folded.first().click();
  const notices = await page.locator(".problems > .notice").allInnerTexts();
  await checkAccessibility(page);
  await checkWidths(page, `problems-${notices.length}`);
  return notices.flatMap((text) => {
    const code = text.slice(0, text.indexOf(" (")).toLowerCase().replaceAll(" ", "_");
    const places = text.matchAll(/^(\S+)(?: at \S+)? on node (\d+)/gm);
    return Array.from(
      places,
      ([, pipeline, node]) => ({ code, pipeline: pipeline!, node: Number(node) }),
    );
  });
}

testInBrowser(
  "the page and the rules of Prometheus show each incident until its repair",
  (browser) =>
    stageIncidents(async (cluster, stack) => {
      const prometheus = stack.use(await startPrometheus(cluster.dir, cluster.nodes));
      const { http } = await cluster.node(2).process.event("serving");
      const { page } = await openPage(browser, `http://${http}/`);
      stack.defer(() => page.close());
      return {
        page: () => readPage(page),
        prometheus: async () =>
          (await prometheus.listFiring()).filter((it) => it.code).map(fromLabels),
      };
    }),
);

Deno.test("a healthy cluster in the same Prometheus hides no outage", () =>
  withCluster({ size: 1 }, (healthy) =>
    withCluster({ size: 2 }, async (cluster) => {
      await using prometheus = await startPrometheus(cluster.dir, [
        ...healthy.nodes,
        ...cluster.nodes,
      ]);
      const id = (await cluster.node(1).status())?.cluster_id;
      const expectCritical = (expected: string[]) =>
        retry(`${expected} fires`, async () => {
          const critical = (await prometheus.listFiring()).filter((it) =>
            it.severity === "critical"
          );
          assert.deepEqual(
            critical.map((it) => `${it.alertname} ${it.cluster_id === id}`).sort(),
            expected,
          );
        });
      await cluster.node(2).kill();
      await expectCritical(["ConveyorNoLeader true"]);
      await cluster.node(1).kill();
      await expectCritical(["ConveyorClusterDown true"]);
      await healthy.node(1).kill();
      await expectCritical(["ConveyorClusterDown false", "ConveyorClusterDown true"]);
    })));

Deno.test("an outage of 200 pipelines is one message, and `get pipelines` names it for each", async () => {
  await using alerts = new AlertReceiver();
  await using sink = new Receiver();
  await withCluster({ size: 1, env: alerts.settings("30s") }, async (cluster) => {
    const names = range(1, 200).map((n) => `p${n}`);
    const source = "{ generate: { rate: 1, template: { n: record.sequence_number } } }";
    sink.status = 200;
    await applyPipelines(cluster, sink, Object.fromEntries(names.map((name) => [name, source])));
    sink.status = 503;
    await expectProblems({ receiver: alerts.view }, names.map((name) => `${name}: stage_blocked`));
    assert.equal(alerts.messages.length, 1);
    const { stdout } = await cli(cluster.node(1), "get", "pipelines");
    assert.equal(stdout.match(/stage_blocked/g)?.length, 200);
  });
});
