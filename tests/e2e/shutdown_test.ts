// The shutdown of a node.

import assert from "node:assert/strict";
import { status as Code } from "@grpc/grpc-js";
import { isForcedClose, PROTOS, TestNode, withNode } from "../support/nodes.ts";
import { registerRequest } from "../support/requests.ts";
import { needs } from "../support/needs/mod.ts";

const { WatchServices, Heartbeat } = PROTOS.registry;

/** Registers services until a call fails. Returns the ids of the acknowledged ones. */
async function registerUntilError(node: TestNode, prefix: string): Promise<string[]> {
  const acknowledged: string[] = [];
  for (;;) {
    const id = `${prefix}-${acknowledged.length}`;
    const isDone = await node.register(registerRequest(id)).then(() => true, () => false);
    if (!isDone) return acknowledged;
    acknowledged.push(id);
  }
}

Deno.test("SIGHUP is ignored; SIGTERM ends all streams with a status and loses no acknowledged write", () =>
  withNode(async (node, dataDir) => {
    await needs("signals");
    const watch = node.watch(WatchServices, { bookmarks: true });
    const heartbeats = node.bidi(Heartbeat);
    heartbeats.stream.write({ service_id: "a", registration_id: "r" });
    await Promise.all([watch.first(1), heartbeats.first(1)]);
    const writers = ["a", "b", "c"].map((prefix) => registerUntilError(node, prefix));
    await watch.first(20);
    node.process.signal("SIGHUP");
    await node.process.event(/^SIGHUP is ignored/);

    const { code, log } = await node.process.stop("SIGTERM");
    assert.equal(code, 0, node.process.describe());
    assert.ok(!log.some(isForcedClose), "the node waited for the streams");
    for (const { ended } of [watch, heartbeats]) {
      const { code, details } = await ended;
      assert.deepEqual([code, details], [Code.UNAVAILABLE, "the node is stopping"]);
    }
    assert.equal(log.at(-1)?.message, "stopped");
    assert.deepEqual(log.filter(({ level }) => level === "error"), []);

    const acknowledged = (await Promise.all(writers)).flat();
    assert.ok(acknowledged.length > 0);
    const restarted = await TestNode.start({ dataDir });
    const ids = new Set(await restarted.ids());
    assert.deepEqual(acknowledged.filter((id) => !ids.has(id)), []);
    await restarted.stop();
  }));
