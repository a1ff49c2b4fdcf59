/** TLS on both sides of a connection. */
import { isIP, type Socket } from "node:net";
import { connect, createServer, type Server, type TlsOptions, type TLSSocket } from "node:tls";
import { TLS_LIMITS } from "../mod.ts";
import { sendOwnChainOnly } from "../runtime/patch_own_chain.ts";
import { tcpSocketOf } from "../runtime/tcp_socket.ts";
import type { Certificates } from "./certificates.ts";
import { type HandshakeOptions, PendingHandshake } from "./pending_handshake.ts";
import type { Reloaded } from "./reloaded.ts";
import { VerifiedClients } from "./verified_clients.ts";
import { findChainError, findOverlookedError, serverCheck } from "./verify_chain.ts";

const MIN_VERSION = "TLSv1.2";

/** One for all ports, like the key of Deno's session tickets. */
const verifiedClients = new VerifiedClients();

export type TlsServerOptions = HandshakeOptions & {
  readonly certificates: Reloaded<Certificates>;
  /** Application protocols, such as `h2`. */
  readonly protocols: readonly string[];
  /** Whether clients without a certificate of the CA are rejected. Without a CA none is requested. */
  readonly requiresCertificate: boolean;
};

export function tlsServerOptions(options: TlsServerOptions): TlsOptions {
  return {
    ...contextOf(options),
    ALPNProtocols: [...options.protocols],
    rejectUnauthorized: options.requiresCertificate,
    // Off: Deno's timer retains closed connections. `PendingHandshake` has its own.
    handshakeTimeout: -1,
  };
}

function contextOf({ certificates: { current: { cert, key, ca } } }: TlsServerOptions) {
  return {
    cert,
    key,
    ...(ca && { ca }),
    requestCert: ca !== undefined,
    minVersion: MIN_VERSION,
  } as const;
}

/** Uses new certificates for new connections, and closes connections without a handshake. */
export function superviseTls(server: Server, options: TlsServerOptions): void {
  options.certificates.onChange(() => server.setSecureContext(contextOf(options)));
  collectClosedConnections(server);
  limitHandshakes(server, options);
}

function limitHandshakes(server: Server, options: TlsServerOptions): void {
  const pending = new Map<Socket, PendingHandshake>();
  // The listeners so far start TLS.
  const listeners = server.listeners("connection");
  server.removeAllListeners("connection");
  server.on("connection", (socket: Socket) => {
    const startTls = () =>
      sendOwnChainOnly(server, options.certificates.current, () => {
        for (const listener of listeners) listener.call(server, socket);
      });
    pending.set(socket, new PendingHandshake(socket, startTls, options));
    socket.once("close", () => pending.delete(socket));
    // Clients finish their handshake quickly, so the oldest one is the least likely to be a client.
    for (const [oldest, handshake] of pending) {
      if (pending.size <= TLS_LIMITS.pendingHandshakes) break;
      pending.delete(oldest);
      handshake.fail(`limit of ${TLS_LIMITS.pendingHandshakes} unfinished handshakes reached`);
    }
  });
  server.prependListener("secureConnection", (socket) => {
    const handshake = pending.get(tcpSocketOf(socket));
    const error = verifyClient(socket, options);
    if (error !== undefined && options.requiresCertificate) {
      socket.destroy();
      handshake?.fail(error.message);
    } else handshake?.succeed();
    pending.delete(tcpSocketOf(socket));
  });
  server.prependListener("tlsClientError", (error, socket) => {
    const handshake = pending.get(tcpSocketOf(socket));
    // Deno does not close the connection.
    socket.destroy();
    handshake?.fail(error.message);
  });
}

/** Corrects `authorized`; `verify_chain.ts` has the reasons. */
function verifyClient(socket: TLSSocket, { certificates }: TlsServerOptions): Error | undefined {
  const { ca, authorities } = certificates.current;
  const wasAuthorized = socket.authorized;
  socket.authorized = false;
  if (ca === undefined) return undefined;
  if (!wasAuthorized) return new Error("the client has no certificate of the CA");
  const chain = socket.getPeerCertificate(true);
  if (chain?.raw === undefined) return new Error("invalid client certificate: it is malformed");
  const isResumed = socket.isSessionReused();
  const error = isResumed
    ? findChainError(chain, verifiedClients.authoritiesOf(chain.raw, authorities), "client")
    : findOverlookedError(chain, authorities);
  if (!isResumed && error === undefined) verifiedClients.add(chain.raw, authorities);
  socket.authorized = error === undefined;
  return error;
}

/**
 * Deno frees the native memory of a connection in a major garbage collection, but does not report it to
 * V8, which then sees no reason for one. A large buffer is a reason, and takes no memory as long as it is
 * not written. Unlike `gc()`, the collection is incremental, so that a client cannot stall the node.
 */
function collectClosedConnections(server: Server): void {
  let count = 0;
  server.on("connection", () => {
    if (++count % TLS_LIMITS.connectionsPerCollection !== 0) return;
    new ArrayBuffer(TLS_LIMITS.collectionTriggerBytes);
  });
}

/** Returns a function that starts TLS on an accepted connection, and passes it on once it is secure. */
export function acceptTls(
  options: TlsServerOptions,
  onSecure: (socket: TLSSocket) => void,
): (socket: Socket) => void {
  const server = createServer(tlsServerOptions(options), (socket) => {
    if (!socket.destroyed) onSecure(socket);
  });
  superviseTls(server, options);
  return (socket) => void server.emit("connection", socket);
}

/** Connects to a server whose certificate must be valid for `host`. */
export function connectTls(
  { host, port }: { readonly host: string; readonly port: number },
  { cert, key, ca }: Certificates,
  onSecure: () => void,
): TLSSocket {
  const trust = ca && { ca, checkServerIdentity: serverCheck(ca) };
  const options = { host, port, cert, key, ...trust, minVersion: MIN_VERSION } as const;
  return connect({ ...options, ...(isIP(host) === 0 && { servername: host }) }, onSecure);
}

/** The common name in the certificate of the other side, if it has one that the CA has signed. */
export function commonNameOf(socket: Socket | TLSSocket): string | undefined {
  if (!isAuthorized(socket)) return undefined;
  const certificate = socket.getPeerCertificate();
  // A closed socket has none.
  if (certificate?.raw === undefined) return undefined;
  const name = certificate.subject?.CN ?? "";
  return Array.isArray(name) ? name[0] : name;
}

/** The socket of an HTTP/2 session is a proxy, for which `in` finds nothing. */
function isAuthorized(socket: Socket): socket is TLSSocket {
  return Reflect.get(socket, "authorized") === true;
}
