// Connections that never finish a TLS handshake. As a program: handshake_flood.ts COUNT PORT...

import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";

const PARALLEL = 100;
const SLOW_PER_PORT = 100;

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
  const closed = new Promise((resolve) => socket.once("close", resolve));
  socket.write(bytes, () => waitsForAnswer || socket.destroy());
  socket.once("data", () => socket.destroy());
  await closed;
}

/** Sends broken handshakes, slow ones and garbage to local ports. Resolves when all are closed. */
export async function floodPorts(ports: readonly number[], count: number): Promise<void> {
  const hello = await recordClientHello();
  const attacks: readonly Attack[] = [
    { bytes: hello, waitsForAnswer: true },
    { bytes: hello.subarray(0, hello.length / 2), waitsForAnswer: false },
    { bytes: new TextEncoder().encode("GET / HTTP/1.1\r\n\r\n"), waitsForAnswer: true },
  ];

  const slow = { bytes: hello.subarray(0, 9), waitsForAnswer: true };
  let next = 0;
  const repeat = async (run: (i: number) => Promise<void>) => {
    while (next < count) await run(next++);
  };
  const portOf = (i: number) => ports[i % ports.length]!;
  const attackOf = (i: number) => attacks[Math.floor(i / ports.length) % attacks.length]!;
  await Promise.all([
    ...Array.from(
      { length: SLOW_PER_PORT * ports.length },
      () => repeat((i) => attack(portOf(i), slow)),
    ),
    ...Array.from({ length: PARALLEL }, () => repeat((i) => attack(portOf(i), attackOf(i)))),
  ]);
}

if (import.meta.main) await floodPorts(Deno.args.slice(1).map(Number), Number(Deno.args[0]));
