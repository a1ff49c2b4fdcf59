import { checkServerIdentity, connect, TLSSocket } from "node:tls";
import type { Timers } from "../../../base/mod.ts";
import {
  acceptTls,
  type Certificates,
  connectTls,
  type HandshakeThrottle,
  type Reloaded,
  serverCheck,
} from "../../../base/credentials/mod.ts";
import { plainSockets, type Sockets } from "./sockets.ts";

/**
 * TLS in which both sides need a certificate of the same CA. It must be valid for `sharedName` if that
 * is set, and else for their own address.
 */
export function tlsSockets(
  certificates: Reloaded<Certificates>,
  timers: Timers,
  throttle: HandshakeThrottle,
  sharedName?: string,
): Sockets {
  return {
    sharedName,
    listen(at, accept, failed, share) {
      const secure = acceptTls({
        certificates,
        protocols: [],
        requiresCertificate: true,
        timers,
        throttle,
        onFailure: (reason, address) => failed(new Error(`${address}: TLS failed: ${reason}`)),
      }, (socket) => accept(socket.setNoDelay()));
      return plainSockets.listen(at, secure, failed, share);
    },
    dial(to, ready) {
      const onSecure = (): void => {
        socket.setNoDelay();
        ready();
      };
      const socket = sharedName === undefined
        ? connectTls(to, certificates.current, onSecure)
        : connectWithName(to, sharedName, certificates.current, onSecure);
      return socket;
    },
    isValidFor(socket, { host }) {
      if (!(socket instanceof TLSSocket)) return false;
      const peer = socket.getPeerCertificate();
      if (sharedName === undefined) return checkServerIdentity(host, peer) === undefined;
      // The common name does not count, since a client can have the name of the cluster by chance.
      const subject = { ...peer.subject, CN: "" };
      return checkServerIdentity(sharedName, { ...peer, subject }) === undefined;
    },
  };
}

function connectWithName(
  { host, port }: { readonly host: string; readonly port: number },
  servername: string,
  { cert, key, ca }: Certificates,
  onSecure: () => void,
): TLSSocket {
  const trust = ca && { ca, checkServerIdentity: serverCheck(ca) };
  return connect({ host, port, servername, cert, key, ...trust, minVersion: "TLSv1.2" }, onSecure);
}
