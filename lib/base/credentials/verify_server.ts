/** Judges the certificate of a server as `curl --cacert` does, which accepts more than Deno. */
import type { X509Certificate } from "node:crypto";
import { isIP } from "node:net";
import { checkServerIdentity, type PeerCertificate, type TLSSocket } from "node:tls";
import { messageOf, TLS_LIMITS } from "../mod.ts";
import { hasVersion3, readPartsOfAnyVersion } from "./certificate_parts.ts";
import { listCertificates, nameOf, USAGES, verifyChain } from "./verify_chain.ts";

/** Throws if the server is not trusted. `socket.authorized` must be Deno's verdict on the chain, without the name. */
export function verifyServer(
  socket: TLSSocket,
  name: string,
  authorities: readonly X509Certificate[],
): void {
  const peer = socket.getPeerCertificate(true);
  try {
    const chain = listCertificates(peer);
    const issuers = verifyChain(chain, authorities, "server");
    const leaf = chain[0] as X509Certificate;
    const noAuthority = issuers.find(({ ca, raw }) => !ca && hasVersion3(raw));
    if (noAuthority) throw new Error(`its issuer ${nameOf(noAuthority)} is not a CA`);
    // Deno does not follow the chain of these certificates.
    const isUnusual = issuers.length === 0 || leaf.ca;
    if (isUnusual || !hasAlternativeNames(peer)) verifyConstraints(leaf, issuers);
    if (!isUnusual && !socket.authorized) {
      throw new Error(
        "its chain breaks a constraint of a CA, or has an unsupported key or extension",
      );
    }
    verifyName(peer, name);
  } catch (error) {
    throw new Error(`invalid server certificate: ${messageOf(error)}`);
  }
}

/** Refuses a constraint that it cannot evaluate. */
function verifyConstraints(leaf: X509Certificate, issuers: readonly X509Certificate[]): void {
  for (const [depth, certificate] of [leaf, ...issuers].entries()) {
    const { hasOtherConstraints, maxPathLength, usages } = readPartsOfAnyVersion(certificate.raw);
    const name = nameOf(certificate);
    if (hasOtherConstraints) {
      throw new Error(
        `${name} has constraints, so it needs CA:FALSE and a subjectAltName`,
      );
    }
    const bits = certificate.publicKey.asymmetricKeyDetails?.modulusLength ?? Infinity;
    if (bits < TLS_LIMITS.rsaKeyMinBits) {
      throw new Error(`the key of ${name} has only ${bits} bits`);
    }
    const maySign = depth - 1 <= maxPathLength &&
      usages?.includes(USAGES.server) !== false;
    if (depth > 0 && !maySign) throw new Error(`its CA ${name} may not sign it`);
  }
}

/** The common name counts only without alternative names, and then also for an IP address. */
function verifyName(peer: PeerCertificate, name: string): void {
  const usesCommonName = !hasAlternativeNames(peer);
  if (usesCommonName && isIP(name) !== 0 && peer.subject?.CN === name) return;
  const named = usesCommonName ? peer : { ...peer, subject: { ...peer.subject, CN: "" } };
  if (checkServerIdentity(name, named) === undefined) return;
  const names = usesCommonName ? `CN=${peer.subject?.CN ?? ""}` : peer.subjectaltname;
  throw new Error(`${name} does not match certificate's altnames: ${names}`);
}

function hasAlternativeNames({ subjectaltname }: PeerCertificate): boolean {
  return /(^|, )(DNS|IP Address):/.test(subjectaltname ?? "");
}
