// The page goes on when the node that serves it is lost.

import assert from "node:assert/strict";
import net from "node:net";
import type { Page } from "playwright-core";
import { applyPipelines, post, Receiver, remove } from "../cluster/webhooks.ts";
import { type ClusterNode, withCluster, withNodes } from "../support/cluster.ts";
import { openPage, testInBrowser } from "./browser.ts";

testInBrowser("the page moves to the same view on the next node", async (browser) => {
  await withNodes({}, async (cluster) => {
    // Hosts of their own, as in most clusters.
    await Promise.all(cluster.nodes.map((node) => {
      return node.start({ flags: ["--http-addr", `127.0.0.${node.id}:0`] });
    }));
    await cluster.leader();
    const [lost, ...others] = cluster.nodes as [ClusterNode, ...ClusterNode[]];
    const open = async (path: string) => {
      const { http } = await lost.process.event("serving");
      const { page, errors } = await openPage(browser, `http://${http}${path}`);
      await page.getByRole("link", { name: `Node ${lost.id}`, exact: true }).waitFor();
      return { page, errors };
    };
    const letters = await open("/dead-letters?pipeline=orders");
    const editor = await open("/apply");
    const manifest = editor.page.getByRole("textbox", { name: "Manifest" });
    await manifest.fill("kind: Pipeline # not finished");
    await lost.kill();

    await letters.page.getByText(/^Node 1 doesn't respond. Continued on node [23].$/).waitFor();
    await isOnNode(letters.page, others, "/dead-letters?pipeline=orders");
    await letters.page.getByText("Its dead letters are listed and counted only from copies")
      .waitFor();

    const link = editor.page.getByRole("link", { name: /Continue on node [23]/ });
    await editor.page.getByText(/What you have typed is only on this page/).waitFor();
    assert.equal(await manifest.innerText(), "kind: Pipeline # not finished");
    await link.click();
    await isOnNode(editor.page, others, "/apply");
    assert.deepEqual([...letters.errors, ...editor.errors], []);
  });
});

async function isOnNode(page: Page, nodes: readonly ClusterNode[], path: string): Promise<void> {
  const urls = await Promise.all(
    nodes.map(async ({ process }) => `http://${(await process.event("serving")).http}${path}`),
  );
  await page.waitForURL((url) => urls.includes(url.href));
}

testInBrowser("behind a shared address, the page stays as it is", async (browser) => {
  await withCluster({}, async (cluster) => {
    await cluster.leader();
    const addresses = await Promise.all(
      cluster.nodes.map(async ({ process }) => String((await process.event("serving")).http)),
    );
    const balancer = await startBalancer(addresses);
    try {
      const { page, errors } = await openPage(browser, `http://127.0.0.1:${balancer.port}/cluster`);
      const served = page.getByRole("link", { name: /^Node \d$/ });
      await served.waitFor();
      const lost = Number((await served.innerText()).replace("Node ", ""));
      await page.evaluate(() => Object.assign(globalThis, { isSameDocument: true }));
      await cluster.node(lost).kill();
      await page.getByRole("link", { name: `Node ${lost} absent` }).waitFor();
      assert.ok(await page.evaluate(() => "isSameDocument" in globalThis), "the page was reloaded");
      assert.deepEqual(errors, []);
    } finally {
      balancer.stop();
    }
  });
});

testInBrowser("the ledger says what an absent or removed node leaves unknown", async (browser) => {
  await withCluster({ env: { CONVEYOR_RECORDS__COPIES: "1" } }, async (cluster) => {
    await using receiver = new Receiver();
    await applyPipelines(cluster, receiver, { hooks: "{ http: {} }" });
    const [owner, other] = [cluster.node(1), cluster.node(2)];
    await post(owner, 1);
    const { http } = await other.process.event("serving");
    const { page, errors } = await openPage(browser, `http://${http}/pipelines/hooks`);
    await page.getByText("1 on one disk only").waitFor();
    await owner.kill();
    await page.getByText("1 partition held by node 1").waitFor();
    await page.getByText("Not counted: what waits on node 1.").waitFor();
    await remove(other, owner, "--force");
    await page.getByText("Not counted: what was lost with a removed node.").waitFor();
    await page.goto(`http://${http}/`);
    await page.getByText("Records lost", { exact: true }).waitFor();
    assert.deepEqual(errors, []);
  });
});

/** Connects each client to the first node that accepts it. */
async function startBalancer(addresses: readonly string[]) {
  const sockets = new Set<net.Socket>();
  const connect = (client: net.Socket, [address, ...others]: readonly string[]): void => {
    if (address === undefined) return void client.destroy();
    const [host, port] = address.split(":");
    const node = net.connect({ host: host ?? "", port: Number(port) });
    let isConnected = false;
    node.once("connect", () => {
      isConnected = true;
      client.pipe(node).pipe(client);
    });
    node.once("error", () => isConnected ? client.destroy() : connect(client, others));
    node.once("close", () => isConnected && client.destroy());
    client.once("close", () => node.destroy());
  };
  const server = net.createServer((client) => {
    sockets.add(client);
    client.on("error", () => client.destroy());
    client.once("close", () => sockets.delete(client));
    connect(client, addresses);
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as net.AddressInfo;
  return {
    port,
    stop: () => {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
