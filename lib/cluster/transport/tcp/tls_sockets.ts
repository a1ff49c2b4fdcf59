import { checkServerIdentity, TLSSocket } from "node:tls";
import type { Timers } from "../../../base/mod.ts";
import {
  acceptTls,
  type Certificates,
  connectTls,
  type HandshakeThrottle,
  type Reloaded,
} from "../../../base/credentials/mod.ts";
import { plainSockets, type Sockets } from "./sockets.ts";

/** TLS in which both sides need a certificate of the same CA, valid for their own address. */
export function tlsSockets(
  certificates: Reloaded<Certificates>,
  timers: Timers,
  throttle: HandshakeThrottle,
): Sockets {
  return {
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
      const socket = connectTls(to, certificates.current, () => {
        socket.setNoDelay();
        ready();
      });
      return socket;
    },
    isValidFor(socket, { host }) {
      return socket instanceof TLSSocket &&
        checkServerIdentity(host, socket.getPeerCertificate()) === undefined;
    },
  };
}
