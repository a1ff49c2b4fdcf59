/** Opens a TLS connection, and verifies its server. */
import { once } from "node:events";
import { connect as connectTcp } from "node:net";
import type { Duplex } from "node:stream";
import { connect as connectTls, type TLSSocket } from "node:tls";
import {
  authoritiesOf,
  type ClientTls,
  setTlsReading,
  toConnectionOptions,
  verifyServer,
} from "../credentials/mod.ts";
import { addressOf, openTunnel } from "./tunnel.ts";

export type Route = {
  readonly host: string;
  readonly port: number;
  readonly proxy?: URL | undefined;
};

/** `signal` has no effect once the connection is open. */
export async function connectVerified(
  route: Route,
  tls: ClientTls,
  signal: AbortSignal,
): Promise<TLSSocket> {
  const named = { ...tls, serverName: tls.serverName ?? route.host };
  return await secure(await open(route, signal), named, signal);
}

async function open({ host, port, proxy }: Route, signal: AbortSignal): Promise<Duplex> {
  const first = proxy === undefined ? { host, port } : addressOf(proxy);
  const isSecure = proxy?.protocol === "https:";
  const socket = isSecure
    ? await connectVerified(first, {}, signal)
    : connectTcp({ ...first, noDelay: true });
  socket.on("error", () => socket.destroy());
  try {
    if (!isSecure) await once(socket, "connect", { signal });
    if (proxy !== undefined) await openTunnel(socket, proxy, { host, port }, signal);
    return socket;
  } catch (error) {
    socket.destroy();
    throw error;
  }
}

async function secure(
  stream: Duplex,
  tls: ClientTls & { readonly serverName: string },
  signal: AbortSignal,
): Promise<TLSSocket> {
  let socket: TLSSocket | undefined;
  try {
    const authorities = authoritiesOf(tls);
    socket = connectTls({
      ...toConnectionOptions(tls, authorities),
      socket: stream,
      host: tls.serverName,
      ALPNProtocols: ["http/1.1"],
      // `verifyServer` decides.
      rejectUnauthorized: false,
      checkServerIdentity: () => undefined,
    });
    manage(socket, stream);
    await once(socket, "secureConnect", { signal });
    // With TLS 1.3, the refusal of the client's certificate can follow the handshake at once.
    if (socket.destroyed) throw socket.errored ?? new Error("the server has closed the connection");
    if (!tls.insecure) verifyServer(socket, tls.serverName, authorities.certificates);
    return socket;
  } catch (error) {
    (socket ?? stream).destroy();
    throw error;
  }
}

function manage(socket: TLSSocket, stream: Duplex): void {
  // An error without a listener would end the process. A request adds its own.
  socket.on("error", (error) => socket.destroy(error));
  socket.on("close", () => stream.destroy());
  const setReading = (): void => setTlsReading(socket, !socket.isPaused());
  socket.on("pause", setReading).on("resume", setReading);
}
