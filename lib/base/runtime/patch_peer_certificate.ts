/**
 * Deno parses the chain of a server where no caller can catch an error, so a malformed one would end the
 * process. With this patch it counts as no certificate, which fails the check of the server's identity.
 *
 * Deno also parses all authorities of a client to complete that chain, which takes 30 ms with the public ones.
 * So a client gets only the bytes of the issuers that the server has sent.
 */
import { Buffer } from "node:buffer";
import { type DetailedPeerCertificate, TLSSocket } from "node:tls";

type Internals = {
  readonly _tlsOptions: { readonly isServer?: boolean };
  readonly _handle: { getPeerCertificateChain(): { readonly certificates: readonly Uint8Array[] } };
};

const { getPeerCertificate } = TLSSocket.prototype;

TLSSocket.prototype.getPeerCertificate = function (this: TLSSocket, isDetailed?: boolean) {
  try {
    const { _tlsOptions: options, _handle: handle } = this as unknown as Internals;
    if (!isDetailed || options.isServer) {
      return getPeerCertificate.call(this, isDetailed) as DetailedPeerCertificate;
    }
    const issuerCertificate = handle.getPeerCertificateChain().certificates.slice(1)
      .reduceRight<object | undefined>(
        (next, raw) => ({ raw: Buffer.from(raw), issuerCertificate: next }),
        undefined,
      );
    return {
      ...getPeerCertificate.call(this, false),
      issuerCertificate,
    } as DetailedPeerCertificate;
  } catch {
    return {} as DetailedPeerCertificate;
  }
};
