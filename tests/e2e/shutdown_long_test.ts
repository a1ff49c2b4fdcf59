// Signals at unusual moments.

import assert from "node:assert/strict";
import { NodeProcess } from "../../scripts/node_process.ts";
import { freeAddress } from "../../scripts/ports.ts";
import { eventually } from "../support/eventually.ts";
import { isForcedClose, PROTOS, TestNode, withNode, withTempDir } from "../support/nodes.ts";
import { sleep } from "../support/until.ts";

const { Register } = PROTOS.registry;

/** Opens a call that never sends its request, so that the node has to wait for it. */
async function openUnfinishedCall(node: TestNode): Promise<void> {
  const { path, requestSerialize, responseDeserialize } = Register;
  const call = node.channel.makeClientStreamRequest(
    path,
    requestSerialize,
    responseDeserialize,
    () => {},
  );
  call.on("error", () => {});
  // Calls of one connection reach the node in order.
  await node.list();
}

Deno.test("a shutdown closes connections with unfinished calls", () =>
  withNode(async (node) => {
    await openUnfinishedCall(node);
    const { code, log } = await node.process.stop("SIGINT");
    assert.equal(code, 0, node.process.describe());
    assert.ok(log.some(isForcedClose));
  }));

Deno.test("a second signal ends the process immediately", () =>
  withNode(async (node) => {
    await openUnfinishedCall(node);
    node.process.signal("SIGTERM");
    await node.process.event("stopping");
    // Ctrl-C in a task sends two signals at once. The node ignores a second one that comes so soon.
    await sleep(300);
    const { code, log } = await node.process.stop("SIGINT");
    assert.equal(code, 1);
    assert.ok(!log.some(({ message }) => message === "stopped"));
  }));

Deno.test("a signal stops a node that waits for its peers", () =>
  withTempDir(async (dataDir) => {
    const process = NodeProcess.start({ dataDir, flags: ["--peers", "127.0.0.1:1"] });
    await eventually("the node has started", () => process.log.length > 0);
    const { code } = await process.stop("SIGTERM");
    assert.equal(code, 0, process.describe());
  }));

Deno.test("a node can listen on the same port again after a shutdown", () =>
  withNode(async (node, dataDir) => {
    const { address } = node;
    await node.stop();
    const restarted = await TestNode.start({ dataDir, flags: ["--listen-addr", address] });
    assert.equal(restarted.address, address);
    await restarted.list();
    await restarted.stop();
  }, { flags: ["--listen-addr", freeAddress()] }));
