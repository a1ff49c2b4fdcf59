/**
 * Deno 2.8.3 parses the chain of a server where no caller can catch an error, so a malformed one would end the
 * process. With this patch it counts as no certificate, which fails the check of the server's identity.
 */
import { type DetailedPeerCertificate, TLSSocket } from "node:tls";

const { getPeerCertificate } = TLSSocket.prototype;

TLSSocket.prototype.getPeerCertificate = function (this: TLSSocket, isDetailed?: boolean) {
  try {
    return getPeerCertificate.call(this, isDetailed) as DetailedPeerCertificate;
  } catch {
    return {} as DetailedPeerCertificate;
  }
};
