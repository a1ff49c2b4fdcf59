import { once } from "node:events";
import { readFileSync } from "node:fs";
import type { RequestListener } from "node:http";
import { createServer, type ServerOptions } from "node:https";
import type { AddressInfo } from "node:net";

export type HttpsServer = Disposable & { readonly port: number; readonly url: string };

/** `stem` is the path of the certificate and the key, without `.crt` and `.key`. */
export async function serveHttps(
  stem: string,
  listener: RequestListener,
  options: ServerOptions = {},
): Promise<HttpsServer> {
  const cert = readFileSync(`${stem}.crt`);
  const key = readFileSync(`${stem}.key`);
  const server = createServer({ cert, key, ...options }, listener).listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  return {
    port,
    url: `https://localhost:${port}`,
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  };
}
