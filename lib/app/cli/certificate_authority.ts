/** Certificates for trying out TLS and for small installations. */
import "reflect-metadata";
import { isIP } from "node:net";
import {
  AuthorityKeyIdentifierExtension,
  BasicConstraintsExtension,
  ExtendedKeyUsage,
  ExtendedKeyUsageExtension,
  type Extension,
  KeyUsageFlags,
  KeyUsagesExtension,
  PemConverter,
  SubjectAlternativeNameExtension,
  SubjectKeyIdentifierExtension,
  X509Certificate,
  X509CertificateGenerator,
} from "@peculiar/x509";
import type { Millis } from "../../base/mod.ts";

/** In PEM format. */
export type KeyPair = { readonly cert: string; readonly key: string };

const DAY_MS = 24 * 3_600_000;
/** For clocks that are behind, also by a time zone. */
const BACKDATE_MS = DAY_MS;
const CURVE = { name: "ECDSA", namedCurve: "P-256" } as const;
const SIGNATURE = { ...CURVE, hash: "SHA-256" } as const;

/** Names under which every node can be reached on its own machine. */
const LOCAL_NAMES = ["localhost", "127.0.0.1", "::1"];

export class CertificateAuthority {
  private constructor(
    readonly pem: KeyPair,
    private readonly certificate: X509Certificate,
    private readonly key: CryptoKey,
  ) {}

  static async create(now: Millis, days: number): Promise<CertificateAuthority> {
    const keys = await generateKeys();
    const certificate = await X509CertificateGenerator.createSelfSigned({
      name: "CN=conveyor CA",
      ...validity(now, days),
      signingAlgorithm: SIGNATURE,
      keys,
      extensions: [
        new BasicConstraintsExtension(true, 0, true),
        new KeyUsagesExtension(KeyUsageFlags.keyCertSign | KeyUsageFlags.cRLSign, true),
        await SubjectKeyIdentifierExtension.create(keys.publicKey),
      ],
    });
    const pem = { cert: toPem(certificate), key: await exportKey(keys.privateKey) };
    return new CertificateAuthority(pem, certificate, keys.privateKey);
  }

  /** Throws if `pem` is not a certificate and its key, as `create` makes them. */
  static async load(pem: KeyPair): Promise<CertificateAuthority> {
    const [der] = PemConverter.decode(pem.key);
    const key = await crypto.subtle.importKey("pkcs8", der!, CURVE, false, ["sign"]);
    return new CertificateAuthority(pem, new X509Certificate(pem.cert), key);
  }

  /** A certificate of a node, which is server and client. `host` is a name or an IP address. */
  issueNode(host: string, now: Millis, days: number): Promise<KeyPair> {
    const names = [...new Set([host, ...LOCAL_NAMES])];
    return this.#issue(host, now, days, [
      new ExtendedKeyUsageExtension([ExtendedKeyUsage.serverAuth, ExtendedKeyUsage.clientAuth]),
      new SubjectAlternativeNameExtension(names.map((value) => {
        return { type: isIP(value) === 0 ? "dns" : "ip", value } as const;
      })),
    ]);
  }

  issueClient(name: string, now: Millis, days: number): Promise<KeyPair> {
    return this.#issue(name, now, days, [
      new ExtendedKeyUsageExtension([ExtendedKeyUsage.clientAuth]),
    ]);
  }

  async #issue(
    commonName: string,
    now: Millis,
    days: number,
    extensions: readonly Extension[],
  ): Promise<KeyPair> {
    const keys = await generateKeys();
    const certificate = await X509CertificateGenerator.create({
      subject: [{ CN: [commonName] }],
      issuer: this.certificate.subject,
      ...validity(now, days),
      signingAlgorithm: SIGNATURE,
      signingKey: this.key,
      publicKey: keys.publicKey,
      extensions: [
        new BasicConstraintsExtension(false, undefined, true),
        new KeyUsagesExtension(KeyUsageFlags.digitalSignature, true),
        // Strict clients, such as Python 3.13, require it.
        await AuthorityKeyIdentifierExtension.create(this.certificate.publicKey),
        ...extensions,
      ],
    });
    return { cert: toPem(certificate), key: await exportKey(keys.privateKey) };
  }
}

function generateKeys(): Promise<CryptoKeyPair> {
  return crypto.subtle.generateKey(CURVE, true, ["sign", "verify"]);
}

async function exportKey(key: CryptoKey): Promise<string> {
  const der = await crypto.subtle.exportKey("pkcs8", key);
  return `${PemConverter.encode(der, "PRIVATE KEY")}\n`;
}

function toPem(certificate: X509Certificate): string {
  return `${certificate.toString("pem")}\n`;
}

function validity(now: Millis, days: number) {
  return { notBefore: new Date(now - BACKDATE_MS), notAfter: new Date(now + days * DAY_MS) };
}
