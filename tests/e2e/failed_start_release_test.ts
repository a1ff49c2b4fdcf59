// Reasons for which a node does not start: exit code 1, one error message, and unchanged data.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { type Exit, NodeProcess } from "../../scripts/node_process.ts";
import { TestNode, withNode, withTempDir } from "../support/nodes.ts";
import { registerRequest } from "../support/requests.ts";

/** Starts a node that must fail, and returns its error message. */
async function startError(dataDir: string, flags: readonly string[] = []): Promise<string> {
  await using process = NodeProcess.start({ dataDir, flags });
  const isServing = await process.event("serving").then(() => true, () => false);
  assert.ok(!isServing, `the node has started:\n${process.describe()}`);
  const exit = await process.exited;
  assert.equal(exit.code, 1, process.describe());
  const [message = "", ...others] = errorsOf(exit);
  assert.deepEqual([others, exit.errors], [[], ""], process.describe());
  return message;
}

function errorsOf({ log }: Exit): string[] {
  return log.filter(({ level }) => level === "error").map(({ message }) => message);
}

/** Returns the bytes of all files but the lock, which names the last process that had it. */
function contents(dir: string): Map<string, string> {
  const names = [...Deno.readDirSync(dir)]
    .flatMap(({ name, isFile }) => isFile && name !== "lock" ? name : []).sort();
  return new Map(names.map((name) => {
    const digits = Array.from(Deno.readFileSync(join(dir, name)), (byte) => byte.toString(16));
    return [name, digits.join("")];
  }));
}

for (const flag of ["--listen-addr", "--raft-addr", "--http-addr"]) {
  Deno.test(`a node does not start if the port of ${flag} is in use`, () =>
    withTempDir(async (dataDir) => {
      using listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
      const address = `127.0.0.1:${listener.addr.port}`;
      assert.equal(
        await startError(dataDir, [flag, address]),
        `cannot listen on ${address}: the port is in use; stop the other process, or set another ${flag}`,
      );
      // The failed start has not left a lock behind.
      const node = await TestNode.start({ dataDir });
      await node.register(registerRequest("a"));
      await node.stop();
    }));
}

Deno.test("a node does not start if it cannot write to its data directory", () =>
  withTempDir(async (dir) => {
    const file = join(dir, "file");
    await Deno.writeTextFile(file, "kept");
    for (const dataDir of [file, join(file, "data")]) {
      const message = await startError(dataDir);
      assert.ok(message.startsWith(`cannot write to data directory ${dataDir}: `), message);
    }
    assert.equal(await Deno.readTextFile(file), "kept");
  }));

Deno.test("a node does not start with the data directory of a running node", () =>
  withNode(async (node, dataDir) => {
    await node.register(registerRequest("before"));
    assert.equal(
      await startError(dataDir),
      `data directory ${dataDir} is in use by process ${node.process.pid}; stop it, or set another --data-dir`,
    );
    await node.register(registerRequest("after"));
    assert.deepEqual(await node.ids(), ["after", "before"]);
    await node.stop();
    const restarted = await TestNode.start({ dataDir });
    assert.deepEqual(await restarted.ids(), ["after", "before"]);
    await restarted.stop();
  }));

Deno.test("a node does not start with the data directory of another node id, and does not change it", () =>
  withNode(async (node, dataDir) => {
    await node.register(registerRequest("kept"));
    await node.stop();
    const before = contents(dataDir);
    const message = await startError(dataDir, ["--node-id", "2"]);
    assert.ok(message.includes("belongs to node 1, not to node 2"), message);
    assert.ok(message.includes("--node-id 1"), message);
    assert.deepEqual(contents(dataDir), before);
    const restarted = await TestNode.start({ dataDir });
    assert.deepEqual(await restarted.ids(), ["kept"]);
    await restarted.stop();
  }));
