/** The certificate authorities that a TLS client accepts unless it names its own. */
import { X509Certificate } from "node:crypto";
import { env } from "node:process";
import tls from "node:tls";
import { formatCertificates } from "./pem.ts";

export type Authorities = {
  readonly pem: string;
  readonly certificates: readonly X509Certificate[];
};

/** The CA bundles of Debian, Red Hat, SUSE, and Alpine or macOS. */
const SYSTEM_FILES: readonly string[] = [
  "/etc/ssl/certs/ca-certificates.crt",
  "/etc/pki/tls/certs/ca-bundle.crt",
  "/etc/ssl/ca-bundle.pem",
  "/etc/ssl/cert.pem",
];
const PEM = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

let parsed: { readonly text: string; readonly authorities: Authorities } | undefined;

/** Returns Deno's, those of `DENO_CERT`, and those of `SSL_CERT_FILE` or else of the system. Each call reads the files. */
export function readDefaultAuthorities(): Authorities {
  const systemFiles = env.DENO_TLS_CA_STORE ? [] : SYSTEM_FILES;
  const bundles = env.SSL_CERT_FILE ? [env.SSL_CERT_FILE] : systemFiles;
  const bundle = bundles.values().map(readText).find((it) => it !== "") ?? "";
  const text = `${bundle}\n${env.DENO_CERT ? readText(env.DENO_CERT) : ""}`;
  if (parsed?.text === text) return parsed.authorities;
  const all = [...text.match(PEM) ?? [], ...tls.getCACertificates("default")].flatMap(parse);
  const unique = new Map(all.map((it) => [it.fingerprint256, it]));
  parsed = { text, authorities: toAuthorities([...unique.values()]) };
  return parsed.authorities;
}

export function toAuthorities(certificates: readonly X509Certificate[]): Authorities {
  return { pem: `${formatCertificates(certificates)}`, certificates };
}

/** Returns the value of `SSL_CERT_FILE` if no certificate can be read from it. */
export function findUnusableCertFile(): string | undefined {
  const path = env.SSL_CERT_FILE;
  return path && readText(path).match(PEM) === null ? path : undefined;
}

function readText(path: string): string {
  try {
    return Deno.readTextFileSync(path);
  } catch {
    // Public servers need no file. For others, the error of the connection names it.
    return "";
  }
}

function parse(pem: string): X509Certificate[] {
  try {
    return [new X509Certificate(pem)];
  } catch {
    // A damaged certificate is skipped, so that the rest of the bundle stays usable.
    return [];
  }
}
