/**
 * A second check of the other side's certificate, for two cases in which Deno 2.8.3 has none:
 *
 * - A server resumes every session of the process, also of clients that it did not authorize.
 * - A client with a `ca` checks only the name of the issuer if a certificate has version 1 or is malformed.
 */
import type { Buffer } from "node:buffer";
import { verify, X509Certificate } from "node:crypto";
import { checkServerIdentity, type PeerCertificate } from "node:tls";
import { TLS_LIMITS } from "../base/mod.ts";
import { systemClock } from "../base/system.ts";
import { readParts } from "./certificate_parts.ts";

/** A certificate with those that were sent behind it, as `getPeerCertificate(true)` returns it. */
export type PeerChain = {
  readonly raw: Buffer;
  readonly issuerCertificate?: PeerChain | undefined;
};

const USAGES = { server: "2b06010505070301", client: "2b06010505070302" } as const;
const PEM = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

/** The option `checkServerIdentity` of every TLS client that has a `ca`. */
export function serverCheck(
  ca: Buffer | string,
): (host: string, peer: PeerCertificate) => Error | undefined {
  return (host, peer) =>
    findChainError(() => peer, ca, "server") ?? checkServerIdentity(host, peer);
}

/** Undefined if an authority in `ca` has signed the certificate. `getChain` may throw. */
export function findChainError(
  getChain: () => PeerChain,
  ca: Buffer | string,
  side: keyof typeof USAGES,
): Error | undefined {
  try {
    const authorities = (`${ca}`.match(PEM) ?? []).map((pem) => new X509Certificate(pem));
    verifyChain(listCertificates(getChain()), authorities, side);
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
  const reached = new Set([leaf]);
  for (const certificate of reached) {
    if (authorities.some((authority) => hasSigned(authority, certificate))) return;
    for (const issuer of intermediates) {
      if (reached.has(issuer) || !issuer.ca || !isCurrent(issuer)) continue;
      if (hasSigned(issuer, certificate)) reached.add(issuer);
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
  return Array.from(links, ({ raw }) => new X509Certificate(raw));
}

/** By the time of the system, like the first check. */
function isCurrent({ validFrom, validTo }: X509Certificate): boolean {
  const now = systemClock.wall();
  return Date.parse(validFrom) <= now && now <= Date.parse(validTo);
}

function hasSigned(issuer: X509Certificate, certificate: X509Certificate): boolean {
  if (issuer.subject !== certificate.issuer) return false;
  const { publicKey } = issuer;
  const { signedBytes, signature } = readParts(certificate.raw);
  try {
    if (publicKey.asymmetricKeyType !== "ec") return certificate.verify(publicKey);
    // `X509Certificate.verify` knows only one hash for each curve.
    return ["sha256", "sha384", "sha512"].some((hash) =>
      verify(hash, signedBytes, publicKey, signature)
    );
  } catch {
    // Another authority of the same name can have the right type of key.
    return false;
  }
}
