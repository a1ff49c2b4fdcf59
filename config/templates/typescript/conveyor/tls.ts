/** Reads certificates from the files that environment variables name. */
import "./patch_http2.ts";
import { type ChannelOptions, Client, credentials, ServerCredentials } from "@grpc/grpc-js";
import { Buffer } from "node:buffer";
import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { isIP } from "node:net";
import process from "node:process";
import { checkServerIdentity, type PeerCertificate, rootCertificates } from "node:tls";
import { exitWithError, orExit } from "./failures.ts";

export type TlsFiles = Readonly<Record<"ca" | "cert" | "key", Buffer | null>>;

type Chain = { readonly raw: Uint8Array; readonly issuerCertificate?: Chain };

const PEM = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;
const MAX_CHAIN_LENGTH = 8;

/**
 * Deno skips the signature of some certificates, and resumes the sessions of clients that it has
 * refused. So the signatures are checked again.
 */
function isSignedBy(ca: Buffer, peer: Chain | undefined): boolean {
  try {
    const keys = String(ca).match(PEM)!.map((pem) => new X509Certificate(pem).publicKey);
    let link = peer!;
    for (let length = 0; length < MAX_CHAIN_LENGTH; length++) {
      const certificate = new X509Certificate(link.raw);
      // The constructor prefers any PEM block within the bytes, which TLS has not used.
      if (!certificate.raw.equals(link.raw)) return false;
      if (keys.some((key) => certificate.verify(key))) return true;
      link = link.issuerCertificate!;
      const issuer = new X509Certificate(link.raw);
      if (!issuer.ca || !certificate.verify(issuer.publicKey)) return false;
    }
  } catch {
    // A certificate is missing or malformed.
  }
  return false;
}

export function readFile(variable: string): Buffer | null {
  const path = process.env[variable];
  try {
    return path ? readFileSync(path) : null;
  } catch (error) {
    throw new Error(`${variable}: ${(error as Error).message}`);
  }
}

export function readTlsFiles(prefix: string): TlsFiles {
  const cert = readFile(`${prefix}CERT`);
  const key = readFile(`${prefix}KEY`);
  if ((cert === null) !== (key === null)) {
    throw new Error(`set both ${prefix}CERT and ${prefix}KEY`);
  }
  return { ca: readFile(`${prefix}CA`), cert, key };
}

export function hostOf(address: string): string {
  return address.replace(/:\d+$/, "").replace(/^\[|\]$/g, "");
}

export function connect(
  address: string,
  { ca, cert, key }: TlsFiles,
  options: ChannelOptions,
): Client {
  if (!ca && !cert) return new Client(address, credentials.createInsecure(), options);
  const host = hostOf(address);
  // Deno's handshake fails without explicit authorities, and with an IP address as the server's name.
  const authorities = ca ?? Buffer.from(rootCertificates.join("\n"));
  const name = isIP(host) === 0 ? {} : { "grpc.ssl_target_name_override": "address.invalid" };
  const tls = credentials.createSsl(authorities, key, cert, {
    checkServerIdentity: (_, peer) =>
      ca === null || isSignedBy(ca, peer)
        ? checkServerIdentity(host, peer)
        : new Error("the CA has not signed the certificate of the node"),
  });
  return new Client(address, tls, { ...options, ...name });
}

export type ServerTls = {
  readonly credentials: ServerCredentials;
  readonly accepts: (caller: PeerCertificate | undefined) => boolean;
};

/** Returns undefined for a service without TLS. */
export function readServerTls(): ServerTls | undefined {
  const { ca, cert, key } = orExit(() => readTlsFiles("SERVICE_TLS__"));
  if (!cert || !key) {
    return ca ? exitWithError("set both SERVICE_TLS__CERT and SERVICE_TLS__KEY") : undefined;
  }
  const pair = { cert_chain: cert, private_key: key };
  return {
    // Without a CA, grpc-js can take the public ones, all of which Deno would send to each client.
    credentials: ServerCredentials.createSsl(ca ?? Buffer.alloc(0), [pair], ca !== null),
    accepts: (caller) => ca === null || isSignedBy(ca, caller),
  };
}
