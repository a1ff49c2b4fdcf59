// Certificates that an attacker can make without the key of the CA.

import { Buffer } from "node:buffer";
import { X509Certificate } from "node:crypto";

const VERSION_3 = Buffer.from("a003020102", "hex");

/** The same certificate, in PEM format, with the version number 1. Its signature is then wrong. */
export function withVersion1(pem: string): string {
  const der = Buffer.from(new X509Certificate(pem).raw);
  der[der.indexOf(VERSION_3) + VERSION_3.length - 1] = 0;
  return `-----BEGIN CERTIFICATE-----\n${der.toString("base64")}\n-----END CERTIFICATE-----\n`;
}
