import type { Buffer } from "node:buffer";
import { createPrivateKey, type KeyObject, X509Certificate } from "node:crypto";
import { type Clock, ConveyorError, type Millis, TLS_LIMITS } from "../base/mod.ts";
import { type Reloaded, reloadFiles, type ReloadOptions } from "./reloaded.ts";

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
  readonly validFrom: Millis;
  readonly expiresAt: Millis;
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
  [cert, key, ca]: readonly Buffer[],
  clock: Clock,
): Certificates {
  if (cert === undefined || key === undefined) throw new Error("expected two files");
  const certificate = parseCertificate(files.cert, cert);
  if (!certificate.checkPrivateKey(parseKey(files.key, key))) {
    throw invalid(files.key, `does not belong to the certificate in ${files.cert}`);
  }
  if (files.ca !== undefined && ca !== undefined) parseCertificate(files.ca, ca);
  const [now, expiresAt] = [clock.wall(), Date.parse(certificate.validTo)];
  if (now >= expiresAt) {
    const times = `expired on ${formatTime(expiresAt)}, and this machine's clock is at`;
    throw invalid(files.cert, `${times} ${formatTime(now)}; renew it or correct the clock`);
  }
  return { cert, key, ca, files, validFrom: Date.parse(certificate.validFrom), expiresAt };
}

function parseCertificate(path: string, pem: Buffer): X509Certificate {
  try {
    return new X509Certificate(pem);
  } catch {
    throw invalid(path, "must contain a certificate in PEM format");
  }
}

function parseKey(path: string, pem: Buffer): KeyObject {
  try {
    return createPrivateKey(pem);
  } catch {
    throw invalid(path, "must contain a private key in PEM format without a passphrase");
  }
}

function invalid(path: string, problem: string): ConveyorError {
  return new ConveyorError("invalid_argument", `${path}: ${problem}`);
}

function formatTime(time: Millis): string {
  return new Date(time).toISOString().replace(/\.\d+Z$/, "Z");
}

/** A message for operators if the certificate is not valid yet, has expired or expires soon. */
export function expiryWarning(
  { validFrom, expiresAt, files }: Certificates,
  now: Millis,
): string | undefined {
  if (now < validFrom) {
    return `certificate ${files.cert} is not valid before ${
      formatTime(validFrom)
    }; check this machine's clock`;
  }
  if (expiresAt - now > TLS_LIMITS.expiryWarningMs) return undefined;
  const verb = now >= expiresAt ? "expired" : "expires";
  return `certificate ${files.cert} ${verb} on ${formatTime(expiresAt)}; renew it`;
}
