// Without a connection or a majority, the page says what it does not know.

import assert from "node:assert/strict";
import { applyManifest, retryCli } from "../cluster/webhooks.ts";
import { type ClusterNode, withCluster, withNodes } from "../support/cluster.ts";
import { freePort } from "../support/free_port.ts";
import { retry } from "../support/until.ts";
import { checkAccessibility, checkWidths, openPage, testInBrowser } from "./browser.ts";

const TICKS = `apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: ticks }
spec:
  source: { generate: { rate: 2, template: { n: record.sequence_number } } }
  sink: { stdout: {} }`;

async function urlOf(node: ClusterNode): Promise<string> {
  return `http://${(await node.process.event("serving")).http}`;
}

testInBrowser(
  "a dead node is neither flowing nor healthy, and the charts stop",
  (browser) =>
    withCluster({ size: 1 }, async (cluster) => {
      await applyManifest(cluster, TICKS);
      const url = await urlOf(cluster.node(1));
      const list = await openPage(browser, url);
      const nodes = await openPage(browser, `${url}/cluster`);
      const chart = await openPage(browser, `${url}/pipelines/ticks?period=Live`);
      await list.page.getByText("Flowing", { exact: true }).waitFor();
      await nodes.page.getByText("Healthy", { exact: true }).waitFor();
      const end = chart.page.locator(".axis time").last();
      await end.waitFor();
      await cluster.node(1).kill();
      const killedAt = Date.now();

      await list.page.getByText("Was: Flowing").waitFor();
      await nodes.page.getByText("Was: Healthy").waitFor();
      assert.equal(await nodes.page.getByRole("cell", { name: "now", exact: true }).count(), 0);
      await chart.page.getByText("Node 1 doesn't respond").waitFor();
      const shown = await chart.page.locator(".interruption time").getAttribute("datetime");
      assert.ok(Date.parse(shown!) <= killedAt, `${shown} is after the end of the node`);
      const lastDrawn = await end.getAttribute("datetime");
      // Three more attempts to connect take longer than a step of the chart.
      for (let i = 0; i < 3; i++) await chart.page.waitForEvent("requestfailed");
      assert.equal(await end.getAttribute("datetime"), lastDrawn);
      await checkAccessibility(list.page);
      await checkWidths(list.page, "dead-node");
      assert.deepEqual([...list.errors, ...nodes.errors, ...chart.errors], []);
    }),
);

testInBrowser(
  "the page moves to nodes that start after it, and come back",
  (browser) =>
    withNodes({}, async (cluster) => {
      const ports = cluster.nodes.map(() => freePort());
      const start = (id: number) =>
        cluster.node(id).spawn({ flags: ["--http-addr", `127.0.0.${id}:${ports[id - 1]}`] });
      start(1);
      const { page, errors } = await openPage(browser, "about:blank");
      await retry(
        "node 1 serves the page",
        () => page.goto(`http://127.0.0.1:${ports[0]}/cluster`),
      );
      await page.getByText("the node is starting").waitFor();
      for (const id of [2, 3]) start(id);
      await page.getByRole("cell", { name: /^0\.\d+\.\d+/ }).nth(2).waitFor();
      await page.getByText("Node 1 knows no leader").waitFor({ state: "hidden" });

      await Promise.all([cluster.node(2).kill(), cluster.node(3).kill()]);
      await page.getByText("Node 1 knows no leader").waitFor();
      await page.getByText("without a majority, it cannot be replaced").waitFor();
      assert.doesNotMatch(await page.locator("main").innerText(), /cluster (remove|add)/);
      await checkWidths(page, "no-majority");
      await cluster.node(1).kill();
      await page.getByText("The page moves to the first node that responds").waitFor();
      for (const id of [2, 3]) start(id);
      await page.waitForURL(/127\.0\.0\.[23]:\d+\/cluster/);
      await page.getByText("Node 1 is absent").waitFor();
      assert.deepEqual(errors, []);
    }),
);

testInBrowser(
  "a node that has not started is no voter, and one that joins takes over",
  (browser) =>
    withCluster({ size: 1 }, async (cluster) => {
      const first = cluster.node(1);
      const { page, errors } = await openPage(browser, `${await urlOf(first)}/cluster`);
      await retryCli(first, "cluster", "add", "9", `127.0.0.1:${freePort()}`);
      await page.getByText("Node 9 has not started yet").waitFor();
      assert.match(await page.locator(".stats").innerText(), /1 of 1/);
      assert.doesNotMatch(await page.locator("body").innerText(), /writes stop|absent/i);

      await cluster.add();
      await cluster.add();
      await page.getByRole("cell", { name: /^0\.\d+\.\d+/ }).nth(2).waitFor();
      first.pause();
      await page.getByText(/Node 1 doesn't respond. Continued on node [23]/).waitFor();
      first.resume();
      assert.deepEqual(errors, []);
    }),
);
