// The buttons of a pipeline do what was confirmed, and report the answer of the node.

import assert from "node:assert/strict";
import type { Page } from "playwright-core";
import {
  applyManifest,
  applyPipelines,
  cli,
  pipelineWhen,
  post,
  range,
  Receiver,
  request,
  retryCli,
} from "../cluster/webhooks.ts";
import { type ClusterNode, withCluster, withNodes } from "../support/cluster.ts";
import { freePort } from "../support/free_port.ts";
import { checkAccessibility, checkWidths, openPage, testInBrowser } from "./browser.ts";
import { press } from "./job_node.ts";

const CHANGED = "Nothing was done, since this has changed";

async function urlOf(node: ClusterNode): Promise<string> {
  return `http://${(await node.process.event("serving")).http}`;
}

function toast(page: Page, text: string | RegExp): Promise<void> {
  return page.locator(".toast b").filter({ hasText: text }).waitFor();
}

testInBrowser(
  "a deletion is refused after an update between question and click",
  (browser) =>
    withCluster({ size: 1 }, async (cluster) => {
      await using receiver = new Receiver();
      await applyPipelines(cluster, receiver, { hooks: "{ http: {} }" });
      const node = cluster.node(1);
      const viewport = { width: 390, height: 844 };
      const url = `${await urlOf(node)}/pipelines/hooks?stage=source`;
      const { page, errors } = await openPage(browser, url, { viewport });
      await press(page, "Pause source");
      await page.getByRole("dialog").getByRole("button", { name: "Pause source" }).click();
      await toast(page, "stage source of pipeline hooks paused");
      receiver.status = 200;
      for (const n of range(1, 5)) await post(node, n);
      await press(page, "Disable…");
      await page.getByText("wait until you resume it").waitFor();
      await press(page, "Disable hooks");
      await toast(page, "5 records pending, held by a pause");
      await page.getByRole("button", { name: "Resume", exact: true }).waitFor();

      await press(page, "Delete…");
      await page.getByText("Its backlog of 5 records is kept as dead letters").waitFor();
      await retryCli(node, "enable", "pipeline", "hooks");
      for (const n of range(6, 55)) await post(node, n);
      await press(page, "Delete hooks");
      await page.getByText(CHANGED).waitFor();
      await page.getByText("it is now at version 3, enabled and paused at source").waitFor();
      assert.equal(await page.getByRole("button", { name: "Delete hooks" }).count(), 0);
      await checkAccessibility(page);
      await page.getByRole("dialog").getByRole("button", { name: "Close" }).click();
      await pipelineWhen(node, "hooks", ({ backlog }) => backlog === 55);
      assert.deepEqual(receiver.numbers("hooks"), []);

      await press(page, "Disable…");
      await press(page, "Disable hooks");
      await press(page, "Delete…");
      await press(page, "Delete hooks");
      await toast(page, "pipeline hooks deleted; 55 waiting records kept as dead letters");
      await page.getByRole("link", { name: "Dead letters 55" }).waitFor();
      assert.deepEqual(errors, []);
    }),
);

testInBrowser(
  "a double click acts once, and a sent request is not cancelled",
  (browser) =>
    withCluster({ size: 1 }, async (cluster) => {
      await using receiver = new Receiver();
      await applyPipelines(cluster, receiver, { hooks: "{ http: {} }" });
      const node = cluster.node(1);
      const { page, errors } = await openPage(browser, `${await urlOf(node)}/pipelines/hooks`);
      // With a sample in each window, the browser would have no connection left for the fourth.
      for (let i = 0; i < 3; i++) {
        const other = await page.context().newPage();
        await other.goto(page.url());
        await other.getByRole("button", { name: "Stop sampling" }).waitFor();
      }
      await page.getByRole("button", { name: "Continue sampling" }).waitFor();
      const sent: string[] = [];
      page.on("request", (it) => it.method() === "POST" && sent.push(it.url().split("/").at(-1)!));
      await press(page, "Pause");
      node.pause();
      await press(page, "Pause hooks");
      await page.getByText("Closing this does not stop it").waitFor();
      assert.equal(await page.getByRole("button", { name: "Cancel" }).count(), 0);
      await press(page, "Close");
      await toast(page, "Pause hooks: the request is sent, and the node has not answered yet");
      await page.getByText("The figures are from").waitFor();
      node.resume();
      await toast(page, "pipeline hooks paused");
      await page.getByText("has not answered yet").waitFor({ state: "hidden" });
      await page.getByText("The figures are from").waitFor({ state: "hidden" });

      // The second click comes when Pause has taken the place of Resume.
      const box = (await page.getByRole("button", { name: "Resume", exact: true }).boundingBox())!;
      await page.mouse.move(box.x + box.width - 10, box.y + 10);
      await page.mouse.down();
      await page.mouse.up();
      await toast(page, "pipeline hooks resumed");
      await page.mouse.down({ clickCount: 2 });
      await page.mouse.up({ clickCount: 2 });
      assert.equal(await page.getByRole("dialog").count(), 0);
      assert.deepEqual(sent, ["pause", "resume"]);

      await page.route("**/disable", async (route) => {
        await route.fetch();
        await route.abort();
      });
      await press(page, "Disable…");
      await press(page, "Disable hooks");
      await page.getByText("The outcome is unknown").waitFor();
      await pipelineWhen(node, "hooks", ({ state }) => state === "off");
      assert.deepEqual(errors, []);
    }),
);

testInBrowser(
  "the list and the pipeline show every reason",
  (browser) =>
    withCluster({ size: 1 }, async (cluster) => {
      await using failing = Deno.serve(
        { hostname: "127.0.0.1", port: 0, onListen: () => {} },
        () => new Response(`<html>${"x".repeat(5_000)}</html>`, { status: 500 }),
      );
      const name = `orders-${"of-the-year-".repeat(4)}all`;
      const sink = (id: string, port: number) =>
        `{ id: ${id}, http: { url: "http://127.0.0.1:${port}/${id}" } }`;
      const head = (name: string) =>
        `apiVersion: conveyor.etl/v1\nkind: Pipeline\nmetadata: { name: ${name} }\nspec:\n  source: { http: {} }\n`;
      await applyManifest(
        cluster,
        `${head("two")}  sinks: [${sink("left", freePort())}, ${sink("right", freePort())}]
  maxBufferedRecords: 3
  whenFull: dead_letter
---
${head(name)}  sink: ${sink("broken", failing.addr.port)}`,
      );
      const node = cluster.node(1);
      for (const n of range(1, 3)) await post(node, n, { name: "two" });
      await post(node, 1, { name });
      await retryCli(node, "disable", "pipeline", "two");
      const url = await urlOf(node);
      const { page, errors } = await openPage(browser, url);
      await page.getByRole("cell", { name: /left: .*right: |right: .*left: / }).waitFor();
      await page.getByRole("cell", { name: /broken: .*500/ }).waitFor();
      await checkWidths(page, "reasons-list");
      await page.goto(`${url}/pipelines/${name}`);
      await page.locator(".notice", { hasText: /broken.*500/ }).first().waitFor();
      await checkWidths(page, "reasons-500");
      await page.goto(`${url}/pipelines/two`);
      await page.getByText("Blocked at left").first().waitFor();
      await page.getByText("Blocked at right").first().waitFor();
      await page.getByText("so its oldest records become dead letters").waitFor();
      await checkAccessibility(page);
      await checkWidths(page, "reasons-two");

      await retryCli(node, "pause", "pipeline", "two");
      await page.goto(url);
      await page.getByText("Advice (").click();
      await page.getByText('Remedy: run "resume pipeline two"').waitFor();
      assert.deepEqual(errors, []);
    }),
);

testInBrowser(
  "a pipeline of --pipelines is deleted only without its file",
  (browser) =>
    withNodes({ size: 1 }, async (cluster) => {
      await using receiver = new Receiver();
      const folder = `${cluster.dir}/manifests`;
      const file = `${folder}/hooks.yaml`;
      const manifest = `apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: hooks }
spec: { source: { http: {} }, sink: { http: { url: "${receiver.url("hooks")}" } } }`;
      await Deno.mkdir(folder);
      await Deno.writeTextFile(file, manifest.replace("sink", "snk"));
      const node = cluster.node(1);
      await node.start({ flags: ["--pipelines", folder] });
      const { page, errors } = await openPage(browser, await urlOf(node));
      await page.getByRole("heading", { name: "No pipelines yet" }).waitFor();
      await page.getByText(`cannot apply ${file}`).waitFor();
      await Deno.writeTextFile(file, manifest);
      await page.getByRole("link", { name: "hooks" }).click();
      await press(page, "Disable…");
      await press(page, "Disable hooks");
      await press(page, "Delete…");
      await press(page, "Delete hooks");
      await page.getByText(/returns from .*hooks.yaml.*remove it from that file first/).waitFor();
      assert.equal((await request(node, "/api/pipelines/hooks")).status, 200);
      await Deno.remove(file);
      assert.equal(
        (await cli(node, "delete", "pipeline", "hooks")).stdout,
        "pipeline hooks deleted\n",
      );
      assert.deepEqual(errors, []);
    }),
);
