// Thousands of TLS handshakes that are broken off, on every port: the node closes their connections,
// keeps no memory for them and serves other clients. TEST_HANDSHAKES sets their number.

import assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { usageOf } from "../../../scripts/bench/usage.ts";
import { logMeasurement } from "../../cluster/load/report.ts";
import { PROTOS } from "../../support/nodes.ts";
import { type SecureNode, withSecureNode } from "../../support/secure_node.ts";

const HANDSHAKES = Number(Deno.env.get("TEST_HANDSHAKES") ?? 60_000);
const PARALLEL = 100;
/** Garbage takes about 200 MB; without regular collections it would take 500 to 700 MB. */
const MAX_GROWTH_BYTES = 450 * 1024 * 1024;

/** What clients send before they leave. */
type Attack = { readonly bytes: Uint8Array; readonly waitsForAnswer: boolean };

/** Records the first message of a TLS client. */
async function recordClientHello(): Promise<Uint8Array> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const client = connectTls({ host: "127.0.0.1", port }).on("error", () => {});
  const [socket] = await once(server, "connection") as [Socket];
  const [hello] = await once(socket, "data") as [Uint8Array];
  for (const one of [client, socket]) one.destroy();
  server.close();
  return hello;
}

/** Resolves once the connection is closed. */
async function attack(port: number, { bytes, waitsForAnswer }: Attack): Promise<void> {
  const socket = connect(port, "127.0.0.1").on("error", () => {});
  const closed = once(socket, "close");
  socket.write(bytes, () => waitsForAnswer || socket.destroy());
  socket.once("data", () => socket.destroy());
  await closed;
}

async function attackAll(ports: readonly number[], attacks: readonly Attack[]): Promise<void> {
  let next = 0;
  const work = async () => {
    while (next < HANDSHAKES) {
      const i = next++;
      const port = ports[i % ports.length]!;
      await attack(port, attacks[Math.floor(i / ports.length) % attacks.length]!);
    }
  };
  await Promise.all(Array.from({ length: PARALLEL }, work));
}

/** The gRPC, HTTP and Raft ports of the node. */
async function portsOf({ process }: SecureNode): Promise<number[]> {
  const { grpc, http, raft } = await process.event("serving");
  return [grpc, http, raft].map((address) => Number(String(address).split(":").at(-1)));
}

Deno.test("handshakes that are broken off cost the node no memory", () =>
  withSecureNode(async (node) => {
    const ports = await portsOf(node);
    const hello = await recordClientHello();
    const attacks: readonly Attack[] = [
      { bytes: hello, waitsForAnswer: true },
      { bytes: hello.subarray(0, hello.length / 2), waitsForAnswer: false },
      { bytes: new TextEncoder().encode("GET / HTTP/1.1\r\n\r\n"), waitsForAnswer: true },
    ];
    const slow = ports.map((port) =>
      attack(port, { bytes: hello.subarray(0, 9), waitsForAnswer: true })
    );
    const { residentBytes } = usageOf(node.process.pid);
    await attackAll(ports, attacks);
    const growth = usageOf(node.process.pid).residentBytes - residentBytes;
    logMeasurement(`memory has grown by ${Math.round(growth / 1e6)} MB`);
    assert.ok(!(growth > MAX_GROWTH_BYTES), `memory has grown by ${growth} bytes`);
    await node.call(PROTOS.registry.ListServices, {});
    await Promise.all(slow);
  }));
