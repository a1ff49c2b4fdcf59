// Watches from the command line, while nodes hang and crash.

import assert from "node:assert/strict";
import { PROGRAM } from "../../scripts/program.ts";
import { type ClusterNode, PROTOS, withCluster } from "../support/cluster.ts";
import { registerRequest } from "../support/requests.ts";
import { until } from "../support/until.ts";

function start(nodes: readonly ClusterNode[], ...args: string[]) {
  const [program = "", ...rest] = PROGRAM.command;
  const server = `--server=${nodes.map(({ addresses }) => addresses.grpc)}`;
  const child = new Deno.Command(program, {
    args: [...rest, ...args, server],
    cwd: PROGRAM.cwd,
    stdout: "piped",
    stderr: "piped",
  }).spawn();
  const printed = { stdout: "", stderr: "" };
  const read = async (name: keyof typeof printed) => {
    for await (const text of child[name].pipeThrough(new TextDecoderStream())) {
      printed[name] += text;
    }
  };
  const ended = Promise.all([child.status, read("stdout"), read("stderr")]);
  const lines = () => printed.stdout.split("\n").slice(0, -1).map((line) => JSON.parse(line));
  return {
    printed,
    exitCode: async () => (await ended)[0].code,
    lines: (count: number) =>
      until(`${args} prints ${count} lines`, () => lines().length >= count ? lines() : undefined, {
        state: () => JSON.stringify(printed),
      }),
    async [Symbol.asyncDispose]() {
      await child[Symbol.asyncDispose]();
      await ended;
    },
  };
}

async function add({ client }: ClusterNode, id: string) {
  await client.call(PROTOS.registry.Register, {
    ...registerRequest(id),
    heartbeat_interval: { seconds: 600 },
  });
  await client.call(PROTOS.sidecars.RegisterSidecar, {
    sidecar_id: id,
    sidecar_endpoint: `${id}:1`,
  });
}

async function remove({ client }: ClusterNode, id: string) {
  await client.call(PROTOS.registry.Deregister, { service_id: id });
  await client.call(PROTOS.sidecars.DeregisterSidecar, { sidecar_id: id });
}

Deno.test("get --watch resumes on another node, and watches end without a majority", () =>
  withCluster({ env: { CONVEYOR_SIDECARS__HEARTBEAT_INTERVAL_SECS: "600" } }, async (cluster) => {
    const leader = await cluster.leader();
    const [first, second] = cluster.others(leader) as [ClusterNode, ClusterNode];
    await add(leader, "a");
    await using services = start(
      [first, second, leader],
      "get",
      "services",
      "--watch",
      "-o",
      "json",
    );
    await using sidecars = start(
      [first, second, leader],
      "get",
      "sidecars",
      "--watch",
      "-o",
      "json",
    );
    const expectEvents = async (...expected: string[]) => {
      for (const watch of [services, sidecars]) {
        const events = (await watch.lines(expected.length)).map(({ event, service, sidecar }) =>
          `${event} ${service?.identity.service_id ?? sidecar.sidecar_id}`
        );
        assert.deepEqual(events, expected);
      }
    };
    await expectEvents("added a");

    first.pause();
    await remove(leader, "a");
    await add(leader, "b");
    await expectEvents("added a", "removed a", "added b");

    await using stream = start([second], "call", "WatchServices");
    await stream.lines(1);
    await first.kill();
    await leader.kill();
    assert.equal(await stream.exitCode(), 1);
    assert.match(stream.printed.stderr, /^UNAVAILABLE: this node has not reached a majority/);

    await first.restart();
    await remove(await cluster.leader([first, second]), "b");
    await expectEvents("added a", "removed a", "added b", "removed b");
  }));
