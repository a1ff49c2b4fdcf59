/**
 * A second check of the other side's certificate, for the cases in which Deno 2.8.3 has none:
 *
 * - A server resumes every session of the process, also of clients that it did not authorize.
 * - A server takes a CA certificate of version 1 as that of a client, without proof of its key.
 * - A client with a `ca` checks only the name of the issuer if a certificate has version 1 or is malformed.
 */
import "./patch_peer_certificate.ts";
import { Buffer } from "node:buffer";
import { constants, verify, X509Certificate } from "node:crypto";
import { checkServerIdentity, type PeerCertificate } from "node:tls";
import { TLS_LIMITS } from "../base/mod.ts";
import { systemClock } from "../base/system.ts";
import { namesIssuer, readParts } from "./certificate_parts.ts";

/** A certificate with those that were sent behind it, as `getPeerCertificate(true)` returns it. */
export type PeerChain = {
  readonly raw: Uint8Array;
  readonly issuerCertificate?: PeerChain | undefined;
};

const USAGES = { server: "2b06010505070301", client: "2b06010505070302" } as const;
const HASH_BITS = [256, 384, 512];
const PEM = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

/** The option `checkServerIdentity` of every TLS client that has a `ca`. */
export function serverCheck(
  ca: Buffer | string,
): (host: string, peer: PeerCertificate) => Error | undefined {
  return (host, peer) => findChainError(peer, ca, "server") ?? checkServerIdentity(host, peer);
}

/** Undefined if an authority in `ca` has signed the certificate. */
export function findChainError(
  chain: PeerChain,
  ca: Buffer | string,
  side: keyof typeof USAGES,
): Error | undefined {
  return findError(side, () => {
    const authorities = (`${ca}`.match(PEM) ?? []).map((pem) => new X509Certificate(pem));
    verifyChain(listCertificates(chain), authorities, side);
  });
}

/** For a client that Deno has authorized in a full handshake. */
export function findFormatError({ raw }: PeerChain): Error | undefined {
  return findError("client", () => readParts(Buffer.from(raw)));
}

function findError(side: keyof typeof USAGES, check: () => void): Error | undefined {
  try {
    check();
    return undefined;
  } catch (error) {
    return new Error(`invalid ${side} certificate: ${(error as Error).message}`);
  }
}

function verifyChain(
  [leaf, ...intermediates]: readonly X509Certificate[],
  authorities: readonly X509Certificate[],
  side: keyof typeof USAGES,
): void {
  if (leaf === undefined) throw new Error("it is missing");
  if (readParts(leaf.raw).usages?.includes(USAGES[side]) === false) {
    throw new Error(`it is not for a ${side}`);
  }
  if (!isCurrent(leaf)) throw new Error(`it is valid from ${leaf.validFrom} to ${leaf.validTo}`);
  if (authorities.some(({ raw }) => raw.equals(leaf.raw))) return;
  // From the top, so that no key is used before it is trusted: parsing a hostile one can take minutes.
  const trusted = new Set(authorities);
  for (const issuer of trusted) {
    if (hasSigned(issuer, leaf)) return;
    for (const next of intermediates) {
      if (!trusted.has(next) && hasSigned(issuer, next) && next.ca && isCurrent(next)) {
        trusted.add(next);
      }
    }
  }
  throw new Error("the CA has not signed it");
}

function listCertificates(chain: PeerChain): X509Certificate[] {
  // A root refers to itself.
  const links = new Set(chain.raw === undefined ? [] : [chain]);
  for (const { issuerCertificate: next } of links) {
    if (next !== undefined && links.size < TLS_LIMITS.chainCertificates) links.add(next);
  }
  return Array.from(links, ({ raw }) => {
    const certificate = new X509Certificate(raw);
    // The constructor prefers any PEM block within the bytes, which TLS has not used.
    if (!certificate.raw.equals(raw)) throw new Error("it contains another certificate");
    return certificate;
  });
}

/** By the time of the system, like the first check. */
function isCurrent({ validFrom, validTo }: X509Certificate): boolean {
  const now = systemClock.wall();
  return Date.parse(validFrom) <= now && now <= Date.parse(validTo);
}

function hasSigned(issuer: X509Certificate, certificate: X509Certificate): boolean {
  try {
    if (!namesIssuer(certificate.raw, issuer.raw)) return false;
    const { publicKey: key } = issuer;
    const { signedBytes, signature } = readParts(certificate.raw);
    if (key.asymmetricKeyType === "ed25519") return certificate.verify(key);
    // `X509Certificate.verify` knows only one hash for each curve and for PSS, and accepts SHA-1.
    return HASH_BITS.some((bits) => {
      const pss = { key, padding: constants.RSA_PKCS1_PSS_PADDING, saltLength: bits / 8 };
      const keys = key.asymmetricKeyType === "rsa" ? [key, pss] : [key];
      return keys.some((key) => verify(`sha${bits}`, signedBytes, key, signature));
    });
  } catch {
    // Another authority can still have signed it.
    return false;
  }
}
