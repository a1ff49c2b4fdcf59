import assert from "node:assert/strict";
import { Agent } from "node:http";
import { DIRECTORY_FORMAT } from "../../lib/cluster/storage/files/checksummed_json.ts";
import { run } from "../support/commands.ts";
import { needs } from "../support/needs/mod.ts";
import { withNode } from "../support/nodes.ts";
import { until } from "../support/until.ts";
import {
  assertServes,
  limitedTo,
  metric,
  openConnection,
  portOf,
  PORTS,
  request,
} from "./descriptors.ts";

Deno.test("ports that die without descriptors fail /livez, and then listen again", () =>
  withNode(async (node, dataDir) => {
    await needs("prlimit");
    // A node that cannot open its identity file ends. Raising the format is the last write of that file.
    await until("the format is raised", async () => {
      const { text } = JSON.parse(await Deno.readTextFile(`${dataDir}/identity.json`));
      return JSON.parse(text).format === DIRECTORY_FORMAT || undefined;
    });
    const setLimit = (soft: number) =>
      run("prlimit", `--pid=${node.process.pid}`, `--nofile=${soft}:`);
    const agent = new Agent({ keepAlive: true, maxSockets: 1 });
    assert.equal((await request(node, "/livez", agent)).status, 200);

    await setLimit(3);
    for (const name of PORTS) (await openConnection(await portOf(node, name))).destroy();
    const answer = await until("/livez names all ports", async () => {
      const { status, text } = await request(node, "/livez", agent);
      return JSON.parse(text).dead_ports?.length === PORTS.length ? status : undefined;
    }, { everyMs: 100 });
    assert.equal(answer, 503);
    agent.destroy();

    await setLimit(1_024);
    const portsWith = (message: string) =>
      node.process.log.filter((event) => event.message === message).map(({ port }) => port).sort();
    await until(
      "all ports accept",
      () => portsWith("a port accepts connections again").length === PORTS.length || undefined,
    );
    assert.deepEqual(portsWith("a port accepts no connections; listening again"), PORTS);
    await assertServes(node);
    assert.equal(await metric(node, 'conveyor_port_failures_total{port="raft"}'), 1);
    await node.stop();
  }, limitedTo(1_024)));
