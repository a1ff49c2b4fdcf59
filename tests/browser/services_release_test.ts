// The page Services shows all groups and services, and its actions name what it has shown.

import assert from "node:assert/strict";
import type { Page } from "playwright-core";
import { withCluster } from "../support/cluster.ts";
import { GrpcClient } from "../support/grpc_client.ts";
import { PROTOS, runProgram } from "../support/nodes.ts";
import { registerRequest } from "../support/requests.ts";
import { until } from "../support/until.ts";
import { checkAccessibility, checkWidths, openPage, testInBrowser } from "./browser.ts";
import { type JobNode, press, withJobNode } from "./job_node.ts";

const { checkpoint: { CommitGroupOffset, CommitOffset, SaveCheckpoint }, registry } = PROTOS;
const LONG = "z".repeat(200);

const CASES: Readonly<Record<string, (page: Page, node: JobNode) => Promise<void>>> = {
  "a reset names the offset that was shown": async (page, { node, call }) => {
    await node.call(CommitOffset, { source_id: "shop", offset: 200 });
    await press(page, "Reset the offset of shop/0");
    await page.getByLabel("Offset, now 200").fill(`${2n ** 64n}`);
    await press(page, "Reset offset");
    await page.getByText(/must be at most 18446744073709551615/).waitFor();
    await page.getByLabel("Offset, now 200").fill("100");
    await page.getByText("--to 100 --partition 0 --if-offset 200").waitFor();
    await node.call(CommitOffset, { source_id: "shop", offset: 300 });
    await press(page, "Reset offset");
    await page.getByText("offset 200 was expected, but it is 300 now").waitFor();
    const { offsets } = await call("GET /api/offsets", { source_id: "shop" });
    assert.equal(offsets[0]?.offset, "300");
    assert.equal(await page.getByRole("columnheader", { name: "Committed at" }).count(), 0);
  },

  "a built-in source does what a reset says, or refuses": async (page, { dir, call }) => {
    await Deno.writeTextFile(`${dir}/in.jsonl`, '{"id":1}\n{"id":2}\n');
    const sources = { file: `{ file: ${dir}/in.jsonl }`, count: "{ generate: { count: 5 } }" };
    const manifest = Object.entries(sources).map(([name, source]) =>
      `{ apiVersion: conveyor.etl/v1, kind: Pipeline, metadata: { name: ${name} }, ` +
      `spec: { source: ${source}, sink: { file: ${dir}/${name}.jsonl } } }`
    ).join("\n---\n");
    await call("POST /api/manifests/apply", { manifest });
    const hasLines = (name: string, count: number) =>
      until(`${name} has ${count} lines`, async () => {
        const text = await Deno.readTextFile(`${dir}/${name}.jsonl`).catch(() => "");
        return text.split("\n").length === count + 1 || undefined;
      });
    await page.getByRole("row", { name: /^file\/source\/0 \d{9}/ }).waitFor();
    await press(page, "Reset the offset of file/source/0");
    const field = page.getByLabel(/Offset, now/);
    await field.fill(`${BigInt(await field.inputValue()) - 3n}`);
    await press(page, "Reset offset");
    await page.getByText(/not reset: a file source cannot continue after .* reset it to 0/)
      .waitFor();
    await hasLines("file", 2);
    await field.fill("0");
    await press(page, "Reset offset");
    await hasLines("file", 4);

    await page.getByRole("row", { name: /^count\/source\/0 5 / }).waitFor();
    await press(page, "Reset the offset of count/source/0");
    await field.fill("3");
    await press(page, "Reset offset");
    await page.getByText('partition 0 of source "count/source" reset from 5 to 3').waitFor();
    await hasLines("count", 7);
  },

  "a checkpoint that was not shown is not deleted": async (page, { node, call }) => {
    const saved = { service_id: LONG, checkpoint_id: LONG };
    await node.call(SaveCheckpoint, saved);
    await press(page, `Delete the checkpoint of ${LONG}`);
    await node.call(SaveCheckpoint, saved);
    await press(page, "Delete checkpoint");
    await page.getByText("the service has saved another checkpoint").waitFor();
    assert.equal((await call("GET /api/checkpoints", {})).checkpoints.length, 1);
  },

  "a group without members has lag in all partitions": async (page, { node }) => {
    await node.call(CommitOffset, { source_id: "sales", partition: 0, offset: 1_000 });
    await node.call(CommitOffset, { source_id: "sales", partition: 1, offset: 5_000 });
    await node.call(CommitGroupOffset, { group_id: "billing", source_id: "sales", offset: 800 });
    await node.call(CommitGroupOffset, { group_id: LONG, source_id: LONG, offset: 1 });
    await page.getByRole("row", { name: /^billing None.* 5,200$/ }).getByRole("link").click();
    await page.getByRole("row", { name: /^sales\/1 0 5,000/ }).waitFor();
    await checkAccessibility(page);
    await checkWidths(page, "group");
    const overflows = "(it) => it.scrollWidth > it.clientWidth";
    assert.ok(!await page.evaluate(`[...document.querySelectorAll(".panel")].some(${overflows})`));
    await page.setViewportSize({ width: 390, height: 844 });
    await press(page, "Reset the offset of sales/0 in billing");
    await page.getByLabel("Offset, now 800").fill("500");
    await press(page, "Reset offset");
    await page.getByText('in group "billing" reset from 800 to 500').waitFor();
    const cli = (...args: string[]) => runProgram([...args, "--server", node.address]);
    assert.match((await cli("get", "groups", "billing")).stdout, /0 +500 +500 +0\n.*1 +0 +5000 +0/);
    await node.register(registerRequest("reader"));
    await node.call(registry.JoinGroup, { group_id: "billing", service_id: "reader" });
    const { stderr } = await cli("offsets", "reset", "sales", "--to=0", "--group=billing");
    assert.match(stderr, /^group "billing" has members/);
  },

  "long lists have pages, and the count covers all": async (page, { node }) => {
    const register = (name: string, seconds: number) =>
      node.register({
        identity: { service_id: name, name, service_type: "SERVICE_TYPE_SINK" },
        endpoint: { host: "127.0.0.1", port: 1 },
        heartbeat_interval: { seconds },
      });
    for (let i = 100; i < 203; i++) {
      await register(`s${i}`, 500);
      const group_id = `g${i}`;
      if (i % 2) await node.call(registry.JoinGroup, { group_id, service_id: `s${i}` });
      else await node.call(CommitGroupOffset, { group_id, source_id: "sales", offset: 1 });
    }
    const groups = page.getByRole("region", { name: "Groups" });
    await groups.getByRole("link", { name: "g198" }).waitFor();
    await groups.getByRole("button", { name: "Next page" }).click();
    await groups.getByText("This is the last page.").waitFor();
    const rest = ["g199", "g200", "g201", "g202", LONG];
    assert.deepEqual(await groups.getByRole("link").allTextContents(), rest);

    await register("silent", 1);
    await page.getByText("1 of 105 instances is unhealthy").waitFor();
    await page.getByRole("link", { name: "silent" }).click();
    await page.getByText("no heartbeat: the lease has expired").waitFor();

    for (const [width, height] of [[390, 844], [1_280, 720]] as const) {
      await page.setViewportSize({ width, height });
      await press(page, "Close");
      await page.getByRole("link", { name: "s101" }).click();
      const heading = await page.getByRole("heading", { name: "Instances of s101" }).boundingBox();
      assert.ok(heading && heading.y > 0 && heading.y < height, JSON.stringify(heading));
    }
    await checkWidths(page, "services");
  },
};

testInBrowser("the page Services", (browser) =>
  withJobNode(async (node) => {
    for (const [name, run] of Object.entries(CASES)) {
      const { page, errors } = await openPage(browser, `${node.url}/services`);
      await run(page, node).catch((cause) => {
        throw new Error(name, { cause });
      });
      await page.close();
      assert.deepEqual(errors, []);
    }
  }));

testInBrowser(
  "a follower shows an instance's heartbeat, health and group",
  (browser) =>
    withCluster({}, async (cluster) => {
      const client = new GrpcClient((await cluster.leader()).addresses.grpc);
      const { registration_id } = await client.call(registry.Register, registerRequest("a"));
      await client.call(registry.JoinGroup, { group_id: "readers", service_id: "a" });
      const heartbeats = client.bidi(registry.Heartbeat);
      const health = { status: "HEALTH_STATUS_UNHEALTHY", message: "disk full" } as const;
      heartbeats.stream.write({ service_id: "a", registration_id, health });
      const { http } = await (await cluster.follower()).process.event("serving");
      const { page } = await openPage(browser, `http://${http}/services?service=orders-transform`);
      await page.getByRole("row", { name: /Unhealthy disk full .*\d:\d\d:\d\d.* orders, readers/ })
        .waitFor();
      heartbeats.stream.cancel();
      client.close();
    }),
);
