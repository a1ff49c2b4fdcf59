// The addresses of the test's network, and a proxy that records what clients send.

import { Buffer } from "node:buffer";
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { withTimeout } from "../../../support/until.ts";

export const PRIVATE_IP = "10.7.0.1";
export const PRIVATE_IPV6 = "fd07::1";
/** Both are reserved for documentation. */
export const PUBLIC_IP = "203.0.113.7";
export const PUBLIC_IPV6 = "2001:db8::7";

export const HOSTS_FILE: string = `127.0.0.1 localhost
${PRIVATE_IP} private.test both.test
${PUBLIC_IP} public.test other.test
${PUBLIC_IPV6} both.test
`;

export type Wire = Disposable & {
  readonly port: number;
  /** Returns the bytes that clients have sent since the last call, as Latin-1. Waits until they have disconnected. */
  take(): Promise<string>;
};

/** Listens on `host`, by default on every address. `serve` returns the other sockets that it opens. */
export async function listen(
  serve: (client: Socket) => readonly Socket[],
  host: string = "::",
  port: number = 0,
): Promise<Wire> {
  const sockets: Socket[] = [];
  const chunks: Buffer[] = [];
  const closings: Promise<unknown>[] = [];
  const server = createServer((client) => {
    client.on("data", (chunk: Buffer) => chunks.push(chunk));
    closings.push(new Promise((resolve) => client.on("close", resolve)));
    const pair = [client, ...serve(client)];
    for (const socket of pair) {
      socket.on("error", () => pair.forEach((it) => it.destroy()));
      sockets.push(socket);
    }
  }).listen(port, host);
  await once(server, "listening");
  return {
    port: (server.address() as AddressInfo).port,
    async take() {
      await withTimeout("the clients disconnect", Promise.all(closings.splice(0)));
      return Buffer.concat(chunks.splice(0)).toString("latin1");
    },
    [Symbol.dispose]() {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}

/** Forwards to a server on the loopback address. */
export function tap(port: number, host?: string, ownPort?: number): Promise<Wire> {
  return listen(
    (client) => {
      const upstream = connect(port, "127.0.0.1");
      client.pipe(upstream).pipe(client);
      // The end of a pipe pauses its source, which would then not see its own end.
      upstream.on("close", () => client.resume());
      return [upstream];
    },
    host,
    ownPort,
  );
}
