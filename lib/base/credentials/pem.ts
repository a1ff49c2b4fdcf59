/**
 * Reads PEM files (RFC 7468) as OpenSSL does: blocks of the wanted type count, the rest is ignored.
 * Deno's parsers are stricter and disagree with each other, so they only get what this file has rewritten.
 */
import { Buffer } from "node:buffer";
import { createPrivateKey, type KeyObject, X509Certificate } from "node:crypto";
import { ConveyorError, TLS_LIMITS } from "../mod.ts";
import { firstElementOf } from "./certificate_parts.ts";

/** `path` names the file in errors. */
export type PemFile = { readonly path: string; readonly content: Buffer | string };

export type KeyPair = {
  /** The certificate of the key, followed by the others of its file. */
  readonly certificates: readonly [X509Certificate, ...X509Certificate[]];
  readonly cert: Buffer;
  readonly key: Buffer;
};

/** `der` is undefined if the block is incomplete or not Base64. */
type Block = { readonly label: string; readonly line: number; readonly der: Buffer | undefined };

const MARKER = /(?<=^[ \t\uFEFF]*|-----\uFEFF?)-----(BEGIN|END) ([A-Z0-9 ]+)-----/gm;
const CERTIFICATE = /^(TRUSTED |X509 )?CERTIFICATE$/;
const PRIVATE_KEY = /^(RSA |EC )?PRIVATE KEY$/;
const ENCRYPTED = /BEGIN ENCRYPTED PRIVATE KEY|Proc-Type: *4, *ENCRYPTED/;

/** Throws ConveyorError if the file has no certificate, or a damaged one. */
export function readCertificates({ path, content }: PemFile): X509Certificate[] {
  const blocks = readBlocks(content).filter(({ label }) => CERTIFICATE.test(label));
  if (blocks.length === 0) throw invalidFile(path, "must contain a certificate in PEM format");
  return blocks.map(({ line, der = Buffer.alloc(0) }, i) => {
    try {
      // OpenSSL's trust settings can follow the certificate.
      return new X509Certificate(firstElementOf(der));
    } catch {
      throw invalidFile(
        path,
        `certificate ${i + 1} (line ${line}) is damaged; replace or remove it`,
      );
    }
  });
}

/** Both can be the same file. Throws ConveyorError unless they belong together. */
export function readKeyPair(certFile: PemFile, keyFile: PemFile): KeyPair {
  const all = readCertificates(certFile);
  const { pem, key } = readKey(keyFile);
  const own = all.find((certificate) => hasKey(certificate, key));
  if (own === undefined) {
    throw invalidFile(keyFile.path, `does not belong to the certificate in ${certFile.path}`);
  }
  const certificates = [own, ...all.filter((other) => other !== own)] as const;
  return { certificates, cert: formatCertificates(certificates), key: Buffer.from(pem) };
}

export function formatCertificates(certificates: readonly X509Certificate[]): Buffer {
  return Buffer.from(certificates.map(({ raw }) => formatBlock("CERTIFICATE", raw)).join(""));
}

export function invalidFile(path: string, problem: string): ConveyorError {
  return new ConveyorError("invalid_argument", `${path}: ${problem}`);
}

function readKey({ path, content }: PemFile): { readonly pem: string; readonly key: KeyObject } {
  const block = readBlocks(content).find(({ label }) => PRIVATE_KEY.test(label));
  if (block?.der === undefined && ENCRYPTED.test(`${content}`)) {
    throw invalidFile(path, "the private key has a passphrase; remove it with `openssl pkey`");
  }
  if (block === undefined) throw invalidFile(path, "must contain a private key in PEM format");
  const pem = formatBlock(block.label, block.der ?? Buffer.alloc(0));
  const key = parseKey(pem);
  if (key !== undefined && isSupported(key)) return { pem, key };
  throw invalidFile(
    path,
    `the private key (line ${block.line}) is ${
      key ? "not supported" : "damaged or not supported"
    }; ` +
      `use RSA with at least ${TLS_LIMITS.rsaKeyMinBits} bits, P-256, P-384 or Ed25519`,
  );
}

function parseKey(pem: string): KeyObject | undefined {
  try {
    return createPrivateKey(pem);
  } catch {
    return undefined;
  }
}

/** With other keys every handshake fails. */
function isSupported(
  { asymmetricKeyType: type, asymmetricKeyDetails: details }: KeyObject,
): boolean {
  if (type === "ec") return /^(prime256v1|secp(384|521)r1)$/.test(details?.namedCurve ?? "");
  return type === "ed25519" || (details?.modulusLength ?? 0) >= TLS_LIMITS.rsaKeyMinBits;
}

function hasKey(certificate: X509Certificate, key: KeyObject): boolean {
  try {
    return certificate.checkPrivateKey(key);
  } catch {
    return false;
  }
}

function readBlocks(content: Buffer | string): Block[] {
  const text = `${content}`;
  const markers = [...text.matchAll(MARKER)];
  const blocks: Block[] = [];
  let [line, counted] = [1, 0];
  for (let marker = markers.shift(); marker !== undefined; marker = markers.shift()) {
    const { 0: begin, 1: kind, 2: label = "", index } = marker;
    line += text.slice(counted, index).split("\n").length - 1;
    counted = index;
    const isComplete = kind === "BEGIN" && markers[0]?.[0] === `-----END ${label}-----`;
    const body = isComplete ? text.slice(index + begin.length, markers.shift()?.index) : "";
    const isBase64 = /^[A-Za-z0-9+/]+=*$/.test(body.replace(/\s/g, ""));
    blocks.push({
      label,
      line,
      der: isBase64 ? Buffer.from(body.replace(/\s/g, ""), "base64") : undefined,
    });
  }
  return blocks;
}

function formatBlock(label: string, der: Buffer): string {
  const lines = der.toString("base64").replace(/.{1,64}/g, "$&\n");
  return `-----BEGIN ${label}-----\n${lines}-----END ${label}-----\n`;
}
