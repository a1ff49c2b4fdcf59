/** Opens a TLS connection, and verifies its server. */
import type { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { connect as connectTcp } from "node:net";
import type { Duplex } from "node:stream";
import { connect as connectTls, type SecureVersion, type TLSSocket } from "node:tls";
import {
  authoritiesOf,
  type ClientTls,
  hasVersion3,
  setTlsReading,
  toConnectionOptions,
  verifyServer,
} from "../credentials/mod.ts";
import { messageOf } from "../mod.ts";
import { hasSignedHandshake } from "./key_proof.ts";
import { RecordingStream } from "./recording_stream.ts";
import { addressOf, openTunnel } from "./tunnel.ts";

export type Route = {
  readonly host: string;
  readonly port: number;
  readonly proxy?: URL | undefined;
};

/** `certificate` is undefined if the client does not check it. */
type Secured = { readonly socket: TLSSocket; readonly certificate: X509Certificate | undefined };

/** `signal` has no effect once the connection is open. */
export async function connectVerified(
  route: Route,
  tls: ClientTls,
  signal: AbortSignal,
): Promise<TLSSocket> {
  const named = { ...tls, serverName: tls.serverName ?? route.host };
  const { socket, certificate } = await secure(await open(route, signal), named, "TLSv1.3", signal);
  if (certificate === undefined || hasVersion3(certificate.raw)) return socket;
  socket.destroy();
  return await connectWithKeyProof(route, named, signal);
}

/** For a certificate of version 1; see `key_proof.ts`. */
async function connectWithKeyProof(
  route: Route,
  tls: ClientTls & { readonly serverName: string },
  signal: AbortSignal,
): Promise<TLSSocket> {
  const stream = new RecordingStream(await open(route, signal));
  const { socket, certificate } = await secure(stream, tls, "TLSv1.2", signal).catch((error) => {
    if (!/protocol ?version/i.test(messageOf(error))) throw error;
    throw new Error("invalid server certificate: it has X.509 version 1, which needs TLS 1.2");
  });
  if (certificate && hasSignedHandshake(certificate.publicKey, stream.stopRecording())) {
    return socket;
  }
  socket.destroy();
  throw new Error("invalid server certificate: the server has not proved that it has the key");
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
  maxVersion: SecureVersion,
  signal: AbortSignal,
): Promise<Secured> {
  let socket: TLSSocket | undefined;
  try {
    const authorities = authoritiesOf(tls);
    socket = connectTls({
      ...toConnectionOptions(tls, authorities),
      socket: stream,
      host: tls.serverName,
      maxVersion,
      ALPNProtocols: ["http/1.1"],
      // `verifyServer` decides.
      rejectUnauthorized: false,
      checkServerIdentity: () => undefined,
    });
    manage(socket, stream);
    await once(socket, "secureConnect", { signal });
    // With TLS 1.3, the refusal of the client's certificate can follow the handshake at once.
    if (socket.destroyed) throw socket.errored ?? new Error("the server has closed the connection");
    if (tls.insecure) return { socket, certificate: undefined };
    return { socket, certificate: verifyServer(socket, tls.serverName, authorities.certificates) };
  } catch (error) {
    (socket ?? stream).destroy();
    throw error;
  }
}

function manage(socket: TLSSocket, stream: Duplex): void {
  // An error without a listener would end the process. A request adds its own.
  socket.on("error", (error) => socket.destroy(error));
  socket.on("close", () => stream.destroy());
  const setReading = (): void => {
    if (!(stream instanceof RecordingStream)) setTlsReading(socket, !socket.isPaused());
    else if (socket.isPaused()) stream.pause();
    else stream.resume();
  };
  socket.on("pause", setReading).on("resume", setReading);
}
