// A node with too few file descriptors.

import assert from "node:assert/strict";
import { type Agent, get } from "node:http";
import { connect, type Socket } from "node:net";
import { registerRequest } from "../support/requests.ts";
import { runProgram, type TestNode, withNode } from "../support/nodes.ts";
import { retry } from "../support/until.ts";

export const PORTS = ["grpc", "http", "raft"] as const;
type Port = typeof PORTS[number];

export function limitedTo(descriptors: number): { commandPrefix: string[] } {
  return { commandPrefix: ["sh", "-c", `ulimit -n ${descriptors} && exec "$@"`, "sh"] };
}

export async function portOf(node: TestNode, name: Port): Promise<number> {
  return Number(String((await node.process.event("serving"))[name]).split(":")[1]);
}

/** Uses a new connection, unless `agent` keeps one. */
export async function request(
  node: TestNode,
  path: string,
  agent: Agent | false = false,
): Promise<{ status: number | undefined; text: string }> {
  const port = await portOf(node, "http");
  return await new Promise((resolve, reject) => {
    get({ host: "127.0.0.1", port, path, agent }, (response) => {
      let text = "";
      response.on("data", (chunk) => text += chunk).on("error", reject);
      response.on("end", () => resolve({ status: response.statusCode, text }));
    }).on("error", reject);
  });
}

export async function metric(node: TestNode, series: string): Promise<number> {
  const { text } = await request(node, "/metrics");
  return Number(text.split("\n").find((line) => line.startsWith(`${series} `))?.split(" ")[1]);
}

/** Resolves when the kernel has made the connection, which the node may not have accepted yet. */
export function openConnection(port: number): Promise<Socket> {
  return new Promise((resolve) => {
    const socket = connect({ host: "127.0.0.1", port }, () => resolve(socket));
    socket.on("error", () => resolve(socket));
  });
}

/** Opens connections that send nothing. */
export async function flood(node: TestNode, name: Port, count: number): Promise<Disposable> {
  const port = await portOf(node, name);
  const sockets: Socket[] = [];
  while (sockets.length < count) {
    // The node accepts during this call. A full backlog would delay each connection by seconds.
    await node.list();
    sockets.push(...await Promise.all(Array.from({ length: 20 }, () => openConnection(port))));
  }
  await node.list();
  return { [Symbol.dispose]: () => sockets.forEach((socket) => socket.destroy()) };
}

export async function assertServes(node: TestNode): Promise<void> {
  await retry("a new client is served", async () => {
    const { code, stderr } = await runProgram(["health", "--server", node.address]);
    assert.equal(code, 0, stderr);
    assert.equal((await request(node, "/livez")).status, 200);
  });
}

/** `allowed`: the connections that the gRPC port keeps. */
export function checkFloods(limit: number, allowed: number): Promise<void> {
  return withNode(async (node) => {
    await node.register(registerRequest("before"));
    for (const name of PORTS) {
      using _flood = await flood(node, name, limit + 76);
      await node.register(registerRequest(name));
      assert.equal((await request(node, "/livez")).status, 200);
      assert.equal(await metric(node, "process_max_fds"), limit);
    }
    const warning = await node.process.event(/^closing connections to the grpc port/);
    assert.deepEqual([warning.connections, warning.descriptors], [allowed, limit]);
    await assertServes(node);
    assert.ok(await metric(node, 'conveyor_port_connections_shed_total{port="grpc"}') > 76);
    assert.deepEqual(node.process.log.filter(({ level }) => level === "error"), []);
  }, limitedTo(limit));
}
