// The morning after: what happened to a pipeline of seven stages before the page was opened.

import assert from "node:assert/strict";
import { HttpApiClient } from "../support/http_api.ts";
import { TestNode, withTempDir } from "../support/nodes.ts";
import { until } from "../support/until.ts";
import { checkAccessibility, checkWidths, openPage, testInBrowser } from "./browser.ts";

const manifest = (url: string, rate: number) => `
apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: orders }
spec:
  source: { generate: { rate: ${rate}, template: { n: record.sequence_number % 50, email: '"a@b.c"' } } }
  steps:
    - { id: paid-only, filter: record.json.n != 1 }
    - { id: add-share, set: { share: 100 / record.json.n } }
    - { id: add-region, set: { region: '"eu"' } }
    - { id: mask-email, mask: { fields: [email] } }
    - { id: large-orders, filter: record.json.n > 2 }
  sink: { id: warehouse, http: { url: "${url}", batch: json } }
`;

testInBrowser(
  "history outlives a restart, and a damaged one stops nothing",
  (browser) =>
    withTempDir(async (dataDir) => {
      let status = 503;
      await using sink = Deno.serve(
        { hostname: "127.0.0.1", port: 0, onListen: () => {} },
        async (request) => new Response(await request.text() && "<b>down</b>", { status }),
      );
      let node = await TestNode.start({ dataDir });
      const connect = async () =>
        HttpApiClient.connect(`http://${(await node.process.event("serving")).http}`);
      try {
        let api = await connect();
        const read = () => api.call("GET /api/pipelines/{id}/history", { id: "orders" });
        const untilEvent = (wanted: string) =>
          until(wanted, async () => (await read()).events.find(({ type }) => type === wanted));
        const apply = (rate: number) =>
          api.call("POST /api/manifests/apply", {
            manifest: manifest(`http://127.0.0.1:${sink.addr.port}`, rate),
          });
        await apply(50);
        assert.equal((await untilEvent("blocked")).stage_id, "warehouse");
        status = 200;
        await untilEvent("unblocked");
        await apply(60);
        await api.call("POST /api/pipelines/{id}/disable", { id: "orders" });
        const { ledger } = await until("no record waits", async () => {
          const pipeline = await api.call("GET /api/pipelines/{id}", { id: "orders" });
          return pipeline.backlog === 0 ? pipeline : undefined;
        });
        await node.stop();

        node = await TestNode.start({ dataDir });
        api = await connect();
        const { points, events } = await read();
        assert.deepEqual(events.map(({ type }) => type).sort(), [
          ...[
            "blocked",
            "created",
            "disabled",
            "edited",
            "node_started",
            "node_stopped",
            "unblocked",
          ],
        ]);
        assert.ok(points.reduce((sum, { delivered }) => sum + delivered, 0) >= ledger.delivered);
        assert.ok(points.some(({ backlog }) => backlog > 0));

        await api.call("POST /api/pipelines/{id}/enable", { id: "orders" });
        const { page, errors } = await openPage(browser, `${api.url}/pipelines/orders`);
        const listed = page.getByRole("list", { name: "Events" });
        for (const text of ["Blocked at warehouse on node 1", "Edited", "Node 1 started"]) {
          await listed.getByText(text, { exact: true }).waitFor();
        }
        await page.getByRole("img", { name: /^[1-9]\d* dead letters/ }).waitFor();
        await page.locator(".edge").first().waitFor();
        await checkAccessibility(page);
        await checkWidths(page, "history");
        const boxes = await Promise.all(
          (await page.locator(".stage").all()).map((it) => it.boundingBox()),
        );
        assert.deepEqual(boxes.map((box) => box!.y), Array(7).fill(boxes[0]!.y), "one row");
        assert.ok(boxes.every((box) => box!.x + box!.width < 1_280 - 24));
        await page.getByRole("button", { name: "Live" }).click();
        await page.getByRole("img", { name: /\/s accepted, .*\/s finished/ }).waitFor();
        assert.deepEqual(errors, []);
        await page.close();

        await node.stop();
        for await (const { name } of Deno.readDir(`${dataDir}/history`)) {
          await Deno.writeTextFile(`${dataDir}/history/${name}`, "damaged");
        }
        node = await TestNode.start({ dataDir });
        api = await connect();
        assert.deepEqual((await read()).events.map(({ type }) => type), [
          "created",
          "node_started",
        ]);
        const after = await api.call("GET /api/pipelines/{id}", { id: "orders" });
        assert.ok(after.ledger.delivered >= ledger.delivered);
      } finally {
        await node.crash();
      }
    }),
);
