import assert from "node:assert/strict";
import { run } from "../support/commands.ts";
import { needs } from "../support/needs/mod.ts";
import { withNode } from "../support/nodes.ts";
import { until } from "../support/until.ts";
import { checkFloods, flood, limitedTo, metric } from "./descriptors.ts";

Deno.test("a node with 1,024 descriptors serves during and after floods of its ports", () =>
  checkFloods(1_024, 640));

Deno.test("a node with 128 descriptors serves during and after floods of its ports", () =>
  checkFloods(128, 24));

Deno.test("a node counts its descriptors during a flood", () =>
  withNode(async (node) => {
    await needs("prlimit");
    assert.equal(await metric(node, "process_max_fds"), 1_500);
    using _flood = await flood(node, "grpc", 1_600);
    const warning = await node.process.event(/^closing connections to the grpc port/);
    assert.equal(warning.descriptors, 1_500);
    await until("the metric agrees with the kernel", async () => {
      const counted = await metric(node, "process_open_fds");
      const listed = (await run("ls", `/proc/${node.process.pid}/fd`)).trim().split("\n").length;
      return Math.abs(counted - listed) <= 2 || undefined;
    });
    assert.ok(await metric(node, "conveyor_disk_free_bytes") > 0);
  }, limitedTo(1_500)));
