/**
 * A second check of the other side's certificate, for the cases in which Deno has none:
 *
 * - A server resumes every session of the process, also of clients that it did not authorize.
 * - A server takes a CA certificate of version 1 as that of a client, without proof of its key.
 * - A client with a `ca` checks only the name of the issuer if a certificate has version 1 or is malformed.
 * - A client takes a certificate of version 1 without proof that the server has its key.
 * - Both sides accept a root that has expired, and a CA without the key usage `keyCertSign`.
 */
import "../runtime/patch_peer_certificate.ts";
import { Buffer } from "node:buffer";
import { constants, verify, X509Certificate } from "node:crypto";
import { checkServerIdentity, type PeerCertificate } from "node:tls";
import { TLS_LIMITS } from "../mod.ts";
import { systemClock } from "../system.ts";
import {
  isSignedWithPss,
  issuerOf,
  namesIssuer,
  readParts,
  subjectOf,
} from "./certificate_parts.ts";

/** A certificate with those that were sent behind it, as `getPeerCertificate(true)` returns it. */
export type PeerChain = {
  readonly raw: Uint8Array;
  readonly issuerCertificate?: PeerChain | undefined;
};

export const USAGES = { server: "2b06010505070301", client: "2b06010505070302" } as const;
const HASH_BITS = [256, 384, 512];
/** The object id of the curve. */
const P_521 = Buffer.from("06052b81040023", "hex");
const PEM = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

type Names = { readonly issuer: Buffer | undefined; readonly subject: Buffer };

/** Each connection compares its chain with all authorities. */
const NAMES = new WeakMap<X509Certificate, Names>();

/** A CA has signed the certificate, but may not. */
class IssuerError extends Error {}

/** The option `checkServerIdentity` of every TLS client that has a `ca`. */
export function serverCheck(
  ca: Buffer | string | readonly X509Certificate[],
): (host: string, peer: PeerCertificate) => Error | undefined {
  return (host, peer) => findChainError(peer, ca, "server") ?? findNameError(host, peer);
}

/** For an IP address, the runtime's message lacks the host names of the certificate. */
function findNameError(host: string, peer: PeerCertificate): Error | undefined {
  const error = checkServerIdentity(host, peer);
  const names = peer.subjectaltname || `CN=${peer.subject?.CN ?? ""}`;
  if (error) error.message = `${host} does not match certificate's altnames: ${names}`;
  return error;
}

/** Undefined if an authority in `ca` has signed the certificate. */
export function findChainError(
  chain: PeerChain,
  ca: Buffer | string | readonly X509Certificate[],
  side: keyof typeof USAGES,
): Error | undefined {
  return findError(side, () => {
    const authorities = Array.isArray(ca)
      ? ca
      : (`${ca}`.match(PEM) ?? []).map((pem) => new X509Certificate(pem));
    verifyChain(listCertificates(chain), authorities, side);
  });
}

/**
 * For a client that Deno has authorized in a full handshake. Deno knows more algorithms and longer
 * chains, so a chain that cannot be followed here is no error.
 */
export function findOverlookedError(
  chain: PeerChain,
  authorities: readonly X509Certificate[],
): Error | undefined {
  const error = findChainError(chain, authorities, "client");
  if (error === undefined || error.cause instanceof IssuerError) return error;
  return findError("client", () => readParts(Buffer.from(chain.raw)));
}

/** Why others with the same CA would refuse the node's own certificates; undefined if they would not. */
export function findOwnChainProblem(
  own: readonly [X509Certificate, ...X509Certificate[]],
  authorities: readonly X509Certificate[],
): string | undefined {
  try {
    verifySignatures(own, authorities);
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}

/** Throws unless the certificate has version 3. */
export function hasUsage({ raw }: X509Certificate, side: keyof typeof USAGES): boolean {
  return readParts(raw).usages?.includes(USAGES[side]) !== false;
}

export function nameOf({ subject }: X509Certificate): string {
  return JSON.stringify((subject ?? "").replaceAll("\n", ", "));
}

function findError(side: keyof typeof USAGES, check: () => void): Error | undefined {
  try {
    check();
    return undefined;
  } catch (error) {
    return new Error(`invalid ${side} certificate: ${(error as Error).message}`, { cause: error });
  }
}

/** Returns the issuers, from that of the certificate up to one of `authorities`. Throws if there is no such path. */
export function verifyChain(
  [leaf, ...intermediates]: readonly X509Certificate[],
  authorities: readonly X509Certificate[],
  side: keyof typeof USAGES,
): readonly X509Certificate[] {
  if (leaf === undefined) throw new Error("it is missing");
  if (readParts(leaf.raw).usages?.includes(USAGES[side]) === false) {
    throw new Error(`it is not for a ${side}: its extended key usage lacks ${side}Auth`);
  }
  if (!isCurrent(leaf)) throw new Error(`it is valid from ${leaf.validFrom} to ${leaf.validTo}`);
  return verifySignatures([leaf, ...intermediates], authorities);
}

function verifySignatures(
  [leaf, ...intermediates]: readonly [X509Certificate, ...X509Certificate[]],
  authorities: readonly X509Certificate[],
): readonly X509Certificate[] {
  if (authorities.some(({ raw }) => raw.equals(leaf.raw))) return [];
  // From the top, so that no key is used before it is trusted: parsing a hostile one can take minutes.
  const trusted = new Map(authorities.map((it) => [it, [it]]));
  let refusal: IssuerError | undefined;
  for (const [issuer, path] of trusted) {
    const signed = [leaf, ...intermediates].filter((next) =>
      (next === leaf || !trusted.has(next)) && hasSigned(issuer, next)
    );
    const problem = signed.length === 0 ? undefined : findIssuerProblem(issuer);
    if (problem !== undefined) refusal = new IssuerError(`its CA ${nameOf(issuer)} ${problem}`);
    else if (signed.includes(leaf)) return path;
    else {for (const next of signed) {
        if (next.ca && isCurrent(next)) trusted.set(next, [next, ...path]);
      }}
  }
  const unverified = [leaf, ...intermediates].filter((it) => !trusted.has(it));
  throw refusal ?? new Error(explainUnsigned(unverified, [...trusted.keys()]));
}

/** An unsupported signature fails like that of another CA with the same name. */
function explainUnsigned(
  certificates: readonly X509Certificate[],
  issuers: readonly X509Certificate[],
): string {
  for (const { raw } of certificates) {
    const issuer = issuers.find((it) => namesIssuer(raw, it.raw));
    if (issuer === undefined) continue;
    const unsupported = isSignedWithPss(raw)
      ? "an RSA-PSS key, or a salt of another length than the hash"
      : issuer.raw.includes(P_521) && "P-521 with SHA-256";
    if (unsupported) {
      return `the CA has not signed it, or has used ${unsupported}, which is not supported`;
    }
  }
  return "the CA has not signed it";
}

function findIssuerProblem(issuer: X509Certificate): string | undefined {
  if (!isCurrent(issuer)) return `is valid from ${issuer.validFrom} to ${issuer.validTo}`;
  try {
    return readParts(issuer.raw).maySign ? undefined : "lacks the key usage keyCertSign";
  } catch {
    // A root can have version 1, which has no key usage.
    return undefined;
  }
}

export function listCertificates(chain: PeerChain): X509Certificate[] {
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

function namesOf(certificate: X509Certificate): Names {
  return NAMES.getOrInsertComputed(
    certificate,
    () => ({ issuer: issuerOf(certificate.raw), subject: subjectOf(certificate.raw) }),
  );
}

export function hasSigned(
  issuer: X509Certificate,
  certificate: X509Certificate,
): boolean {
  try {
    if (!namesOf(certificate).issuer?.equals(namesOf(issuer).subject)) return false;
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
