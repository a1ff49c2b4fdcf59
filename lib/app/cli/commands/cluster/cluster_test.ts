import assert from "node:assert/strict";
import { status as Code } from "@grpc/grpc-js";
import { run, StatusError, withServer } from "../../fixtures_test.ts";

Deno.test("cluster add prints how to start the node", () =>
  withServer(async (server, runOnServer) => {
    const { code, out } = await runOnServer("cluster", "add", "4", "10.0.0.4:50052");
    assert.equal(code, 0);
    assert.match(out, /^node 4 added; start it with an empty data directory:$/m);
    assert.match(out, /run --node-id 4 --raft-addr 10\.0\.0\.4:50052 --peers \S+,\S+$/m);
    assert.deepEqual(server.calls, ["AddNode", "GetClusterStatus"]);
  }));

Deno.test("cluster remove waits until the node has handed over its partitions", () =>
  withServer(async (server, runOnServer) => {
    server.pendingPartitions = 2;
    const { code, out, err } = await runOnServer("cluster", "remove", "3");
    assert.equal(code, 0);
    assert.match(out, /^node 3 removed; \d nodes are left, and the cluster /);
    assert.equal(err, "waiting for 2 partitions of node 3\nwaiting for 1 partition of node 3\n");
  }));

Deno.test("cluster transfer prints the new leader", () =>
  withServer(async (server, runOnServer) => {
    assert.equal((await runOnServer("cluster", "transfer", "2")).out, "node 2 leads\n");
    server.beforeCall = () => {
      throw new StatusError(Code.FAILED_PRECONDITION, "no other voter responds");
    };
    const { code, err } = await runOnServer("cluster", "transfer");
    assert.equal(code, 1);
    assert.match(err, /no other voter responds/);
  }));

Deno.test("wrong arguments of cluster are usage errors", async () => {
  const cases = [
    [["add"], /ID: is missing/],
    [["add", "4"], /ADDRESS: is missing/],
    [["remove", "four"], /ID: must be the number of a node, got "four"/],
    [["remove", "4", "10.0.0.4:50052"], /unexpected argument "10\.0\.0\.4:50052"/],
  ] as const;
  for (const [args, message] of cases) {
    const { code, err } = await run(["cluster", ...args]);
    assert.equal(code, 2);
    assert.match(err, message);
  }
});
