import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, request as forward } from "node:http";
import type { AddressInfo } from "node:net";
import { withNode } from "../support/nodes.ts";
import { openPage, testInBrowser } from "./browser.ts";

const PREFIX = "/tools/conveyor";

testInBrowser(
  "the page works below a path of a reverse proxy",
  (browser) =>
    withNode(async ({ process }) => {
      const node = `http://${(await process.event("serving")).http}`;
      const outside: string[] = [];
      const proxy = createServer((request, response) => {
        const { url = "", method, headers } = request;
        if (!url.startsWith(`${PREFIX}/`)) {
          outside.push(url);
          return void response.writeHead(404).end();
        }
        const upstream = forward(node + url.slice(PREFIX.length), { method, headers }, (answer) => {
          answer.on("error", () => {}).pipe(response.writeHead(answer.statusCode!, answer.headers));
        });
        request.pipe(upstream.on("error", () => response.destroy()));
      });
      await once(proxy.listen(0, "127.0.0.1"), "listening");
      const root = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}${PREFIX}`;
      try {
        const { page, errors } = await openPage(browser, `${root}/pipelines/missing`);
        await page.getByRole("link", { name: "Cluster", exact: true }).click();
        await page.getByRole("cell", { name: "Leader" }).waitFor();
        assert.equal(page.url(), `${root}/cluster`);
        await page.goto(`${root}/`);
        await page.getByRole("link", { name: "Edit it first" }).waitFor();
        for (const link of await page.locator("a[href^='/']").all()) {
          assert.ok((await link.getAttribute("href"))?.startsWith(`${PREFIX}/`));
        }
        assert.deepEqual([errors, outside], [[], []]);
      } finally {
        proxy.close().closeAllConnections();
      }
    }),
);
