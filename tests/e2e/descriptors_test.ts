import assert from "node:assert/strict";
import { ROOT, sourceProgram } from "../../scripts/program.ts";
import { needs } from "../support/needs/mod.ts";
import { withNode } from "../support/nodes.ts";
import { until } from "../support/until.ts";
import { assertServes, flood, limitedTo, metric } from "./descriptors.ts";

Deno.test("a node raises a low soft limit of open files to the hard one", async () => {
  await needs("posix-shell");
  const command = sourceProgram(ROOT).command
    .map((arg) => arg === "main.ts" ? "tests/e2e/low_soft_limit.ts" : arg);
  await withNode(async (node) => {
    assert.equal(await metric(node, "process_max_fds"), 2_000);
    using _flood = await flood(node, "grpc", 400);
    await until(
      "all connections are open",
      async () => await metric(node, "process_open_fds") > 400 || undefined,
    );
    assert.equal(await metric(node, 'conveyor_port_connections_shed_total{port="grpc"}'), 0);
  }, { ...limitedTo(2_000), program: { command, cwd: ROOT } });
});

Deno.test("a node knows a low hard limit of open files, and stays below it", async () => {
  await needs("posix-shell");
  await withNode(async (node) => {
    assert.equal(await metric(node, "process_max_fds"), 256);
    {
      using _flood = await flood(node, "grpc", 300);
      const warning = await node.process.event(/^closing connections to the grpc port/);
      assert.deepEqual([warning.connections, warning.descriptors], [134, 256]);
    }
    await assertServes(node);
  }, limitedTo(256));
});
