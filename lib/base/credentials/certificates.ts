import type { Buffer } from "node:buffer";
import type { X509Certificate } from "node:crypto";
import { type Clock, type Millis, TLS_LIMITS } from "../mod.ts";
import { namesIssuer, subjectOf } from "./certificate_parts.ts";
import { formatCertificates, invalidFile, readCertificates, readKeyPair } from "./pem.ts";
import { type Reloaded, reloadFiles, type ReloadOptions } from "./reloaded.ts";
import { hasSigned, nameOf } from "./verify_chain.ts";

/** Paths of PEM files. */
export type CertificateFiles = {
  /** The certificate, followed by intermediate ones. */
  readonly cert: string;
  readonly key: string;
  /** Certificates of the authorities that sign the certificates of others. */
  readonly ca: string | undefined;
};

/** Contents of PEM files that belong together. */
export type Certificates = {
  readonly cert: Buffer;
  readonly key: Buffer;
  readonly ca: Buffer | undefined;
  readonly files: CertificateFiles;
  /** The certificates of `cert` and of `ca`. */
  readonly own: readonly [X509Certificate, ...X509Certificate[]];
  readonly authorities: readonly X509Certificate[];
  /** The part of `ca` that belongs to the node's own chain. */
  readonly issuers: Buffer;
  readonly validFrom: Millis;
  /** The earliest expiry in the chain. */
  readonly expiresAt: Millis;
  /** Names the certificate that expires then. */
  readonly expiring: string;
};

/** Throws ConveyorError if the files do not belong together, or if the certificate has expired. */
export function openCertificates(
  files: CertificateFiles,
  options: ReloadOptions & { readonly clock: Clock },
): Reloaded<Certificates> {
  const paths = [files.cert, files.key, ...(files.ca === undefined ? [] : [files.ca])];
  return reloadFiles(paths, (contents) => parse(files, contents, options.clock), options);
}

function parse(
  files: CertificateFiles,
  [certContent = "", keyContent = "", caContent = ""]: readonly (Buffer | string)[],
  clock: Clock,
): Certificates {
  const { cert, key, certificates: own } = readKeyPair(
    { path: files.cert, content: certContent },
    { path: files.key, content: keyContent },
  );
  const authorities = files.ca === undefined ? [] : readAuthorities(files.ca, caContent);
  const [leaf] = own;
  if (clock.wall() >= expiryOf(leaf)) {
    const times = `expired on ${formatTime(expiryOf(leaf))}, and this machine's clock is at`;
    const remedy = "renew it or correct the clock";
    throw invalidFile(files.cert, `${times} ${formatTime(clock.wall())}; ${remedy}`);
  }
  const chain = new Set(own);
  for (const { raw } of chain) {
    for (const other of authorities) if (namesIssuer(raw, other.raw)) chain.add(other);
  }
  const first = findFirstToExpire(leaf, [...chain]);
  const file = own.includes(first) ? files.cert : files.ca;
  return {
    ...{ cert, key, files, own, authorities },
    ca: files.ca === undefined ? undefined : formatCertificates(authorities),
    issuers: formatCertificates([...chain].slice(own.length)),
    validFrom: Date.parse(leaf.validFrom),
    expiresAt: expiryOf(first),
    expiring: first === leaf ? files.cert : `${nameOf(first)} in ${file}`,
  };
}

function readAuthorities(path: string, content: Buffer | string): X509Certificate[] {
  const authorities = readCertificates({ path, content });
  // A server sends all these names, each with two bytes of length, when it requests a certificate.
  const bytes = authorities.reduce((sum, { raw }) => sum + subjectOf(raw).length + 2, 0);
  if (bytes <= TLS_LIMITS.authorityNamesBytes) return authorities;
  throw invalidFile(
    path,
    `the names of its ${authorities.length} certificates are ${bytes} bytes; the limit is ` +
      `${TLS_LIMITS.authorityNamesBytes}; keep only the CAs of nodes, clients and services`,
  );
}

/** Of several paths to a root, as with a renewed or cross-signed CA, the one that lasts longest counts. */
function findFirstToExpire(
  leaf: X509Certificate,
  all: readonly X509Certificate[],
): X509Certificate {
  const results = new Map<X509Certificate, X509Certificate>();
  const visit = (certificate: X509Certificate): X509Certificate => {
    const known = results.get(certificate);
    if (known !== undefined) return known;
    // Ends cycles of CAs that have signed each other.
    results.set(certificate, certificate);
    if (hasSigned(certificate, certificate)) return certificate;
    const [above] = all.filter((issuer) => hasSigned(issuer, certificate)).map(visit)
      .sort((a, b) => expiryOf(b) - expiryOf(a));
    const first = above && expiryOf(above) < expiryOf(certificate) ? above : certificate;
    results.set(certificate, first);
    return first;
  };
  return visit(leaf);
}

function expiryOf({ validTo }: X509Certificate): Millis {
  return Date.parse(validTo);
}

function formatTime(time: Millis): string {
  return new Date(time).toISOString().replace(/\.\d+Z$/, "Z");
}

/** A message for operators if the chain is not valid yet, has expired or expires soon. */
export function expiryWarning(
  { validFrom, expiresAt, expiring, files }: Certificates,
  now: Millis,
): string | undefined {
  if (now < validFrom) {
    return `certificate ${files.cert} is not valid before ${
      formatTime(validFrom)
    }; check this machine's clock`;
  }
  if (expiresAt - now > TLS_LIMITS.expiryWarningMs) return undefined;
  const verb = now >= expiresAt ? "expired" : "expires";
  return `certificate ${expiring} ${verb} on ${formatTime(expiresAt)}; renew it`;
}
