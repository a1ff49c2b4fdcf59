import assert from "node:assert/strict";
import { jetstreamManager } from "@nats-io/jetstream";
import { connect } from "@nats-io/transport-node";
import { rows } from "../../support/jobs.ts";
import { PostingNode } from "../../support/posting_node.ts";
import { startNatsServer, TestNats } from "../../support/servers/nats.ts";
import { TestRedis } from "../../support/servers/redis.ts";
import { freePort } from "../../support/servers/server_process.ts";
import { retry, until } from "../../support/until.ts";
import { waitForIds } from "./tables.ts";

const COUNT = 12_000;
const batch = { maxRecords: 20 };

const linesOf = (from: number, to: number): string[] => rows(from, to).trim().split("\n");

for (const name of ["nats", "redis"] as const) {
  Deno.test(`${name}: each record arrives once over kill -9 and a new stream`, async () => {
    await using nats = await TestNats.start();
    await using redis = await TestRedis.start();
    const server = { nats, redis }[name];
    const stream = await nats.createStream();
    const subject = await nats.createStream();
    await server.add(stream, linesOf(1, COUNT));
    await PostingNode.run({}, async (node) => {
      const path = `${node.folder}/orders.db`;
      const source = {
        [name]: { url: server.url, stream, ...name === "redis" && { field: "data" } },
      };
      const sqlite = { path, table: "orders", create: true, exactlyOnce: true };
      await node.apply({
        table: { source, sink: { sqlite, batch } },
        copy: { source, sink: { nats: { url: nats.url, subject }, batch } },
      });
      for (const _ of [1, 2]) {
        await waitForIds(path, (await waitForIds(path, 1)).ids + 500);
        await node.node.crash();
        assert((await waitForIds(path, 1)).ids < COUNT, "the kill came after the last record");
        await node.start();
      }
      const expectAll = async (count: number): Promise<void> => {
        assert.deepEqual(await waitForIds(path, count), { rows: count, ids: count });
        await until("the copy", async () => await nats.count(subject) >= count || undefined);
        assert.deepEqual(await nats.read(subject), linesOf(1, count));
      };
      await expectAll(COUNT);
      await redis.run("DEL", stream);
      await nats.manager.streams.delete(stream);
      await nats.createStream({ name: stream });
      await server.add(stream, linesOf(COUNT + 1, COUNT + 9));
      await expectAll(COUNT + 9);
      await node.when("table", (it) => /was deleted.*any unread/.test(JSON.stringify(it)));
    });
  });
}

Deno.test("nats: a copy within a cluster of NATS outlives the leader of its stream", async () => {
  await using stack = new AsyncDisposableStack();
  const ports = [freePort(), freePort(), freePort()];
  const routes = JSON.stringify(ports.map((port) => `nats://127.0.0.1:${port}`));
  const servers = await Promise.all(ports.map(async (port, i) => {
    const cluster = `cluster { name: c, listen: "127.0.0.1:${port}", routes: ${routes} }`;
    return stack.use(await startNatsServer(`server_name: "${i}"\n${cluster}`));
  }));
  const hosts = servers.map(({ address }) => address);
  const connection = stack.adopt(await connect({ servers: hosts }), (it) => it.close());
  const manager = await jetstreamManager(connection, { checkAPI: false });
  for (const name of ["in", "out"]) {
    await retry("a stream", () => manager.streams.add({ name, subjects: [name], num_replicas: 3 }));
  }
  const client = manager.jetstream();
  const add = (lines: readonly string[]) =>
    retry(
      "the input",
      () => Promise.all(lines.map((it) => client.publish("in", it, { msgID: it }))),
    );
  const waitForOutput = (count: number) =>
    until(`${count} messages`, async () => {
      const info = await manager.streams.info("out").catch(() => undefined);
      return info !== undefined && info.state.messages >= count ? info : undefined;
    });
  await add(linesOf(1, COUNT));
  await PostingNode.run({}, async (node) => {
    const leader = servers[Number((await waitForOutput(0)).cluster?.leader)]!;
    const url = `nats://${[...new Set([leader.address, ...hosts])]}`;
    const sink = { nats: { url, subject: "out" }, batch };
    await node.apply({ copy: { source: { nats: { url, stream: "in" } }, sink } });
    assert((await waitForOutput(100)).state.messages < COUNT, "the copy has ended before the kill");
    await leader.stop();
    await add(linesOf(COUNT + 1, COUNT + 9));
    const status = await node.when("copy", ({ ledger }) => ledger.delivered >= COUNT + 9);
    assert.doesNotMatch(JSON.stringify(status), /unread|deleted before/);
    assert.equal((await waitForOutput(COUNT + 9)).state.messages, COUNT + 9);
  });
});
