/**
 * The parts of a certificate (RFC 5280, 4.1) that Deno's `X509Certificate` does not expose.
 *
 * `@peculiar/asn1-x509` accepts trailing bytes and padded lengths, which must be refused. It also takes 0.5 ms for a
 * certificate in place of 0.015 ms, and the first connection reads the names of about 300 authorities.
 */
import { Buffer } from "node:buffer";

export type CertificateParts = {
  readonly signedBytes: Buffer;
  readonly signature: Buffer;
  /** Object ids of the extended key usages, in hexadecimal; undefined if it is valid for all. */
  readonly usages: readonly string[] | undefined;
  /** False if it has a key usage without `keyCertSign`. */
  readonly maySign: boolean;
  /** The number of CAs that may follow this one in a chain. */
  readonly maxPathLength: number;
  /** Whether the certificate has name constraints, or a critical extension that is not read here. */
  readonly hasOtherConstraints: boolean;
};

type Element = { readonly tag: number; readonly bytes: Buffer; readonly content: Buffer };

const TAG = {
  integer: 0x02,
  bitString: 0x03,
  sequence: 0x30,
  version: 0xa0,
  extensions: 0xa3,
} as const;
const VERSION_3 = Buffer.from("a003020102", "hex");
const EXTENDED_KEY_USAGE = Buffer.from("0603551d25", "hex");
const KEY_USAGE = Buffer.from("0603551d0f", "hex");
const BASIC_CONSTRAINTS = Buffer.from("0603551d13", "hex");
const NAME_CONSTRAINTS = Buffer.from("0603551d1e", "hex");
const ALTERNATIVE_NAMES = Buffer.from("0603551d11", "hex");
const RSA_PSS = Buffer.from("06092a864886f70d01010a", "hex");
const KNOWN_EXTENSIONS = [EXTENDED_KEY_USAGE, KEY_USAGE, BASIC_CONSTRAINTS, ALTERNATIVE_NAMES];
const KEY_CERT_SIGN = 0x04;

/** Throws unless the certificate has version 3 and its unsigned bytes have their only valid form. */
export function readParts(der: Buffer): CertificateParts {
  if (!hasVersion3(der)) throw new Error("it must have X.509 version 3");
  return readPartsOfAnyVersion(der);
}

export function hasVersion3(der: Buffer): boolean {
  const [signed] = childrenOf(readElements(der)[0]);
  return childrenOf(signed)[0]?.bytes.equals(VERSION_3) === true;
}

/** For a root, which can have version 1. Deno does not verify that the other side has the key of such a certificate. */
export function readPartsOfAnyVersion(der: Buffer): CertificateParts {
  const [certificate, trailing] = readElements(der);
  const [signed, algorithm, signature, extra] = childrenOf(certificate);
  const fields = fieldsOf(der);
  if (certificate?.tag !== TAG.sequence || trailing || extra) throw malformed();
  if (!signed || !algorithm || !fields[1]?.bytes.equals(algorithm.bytes)) throw malformed();
  if (signature?.tag !== TAG.bitString || signature.content[0] !== 0) throw malformed();
  const [extensions] = childrenOf(fields.find(({ tag }) => tag === TAG.extensions));
  const findExtension = (wanted: Buffer) =>
    childrenOf(extensions).map(childrenOf).find(([id]) => id?.bytes.equals(wanted));
  const usage = findExtension(EXTENDED_KEY_USAGE);
  const [keyUsage] = childrenOf(findExtension(KEY_USAGE)?.at(-1));
  const [usages] = childrenOf(usage?.at(-1));
  const [constraints] = childrenOf(findExtension(BASIC_CONSTRAINTS)?.at(-1));
  const pathLength = childrenOf(constraints).find(({ tag }) => tag === TAG.integer);
  // Only a critical extension has a flag between its id and its value.
  const hasUnknown = childrenOf(extensions).map(childrenOf).some(([id, ...rest]) =>
    rest.length > 1 && !KNOWN_EXTENSIONS.some((known) => id?.bytes.equals(known))
  );
  return {
    signedBytes: signed.bytes,
    signature: signature.content.subarray(1),
    usages: usage && childrenOf(usages).map(({ content }) => content.toString("hex")),
    maySign: keyUsage === undefined || ((keyUsage.content[1] ?? 0) & KEY_CERT_SIGN) !== 0,
    maxPathLength: pathLength?.content.length === 1 ? pathLength.content.readUInt8() : Infinity,
    hasOtherConstraints: hasUnknown || findExtension(NAME_CONSTRAINTS) !== undefined,
  };
}

export function isSignedWithPss(der: Buffer): boolean {
  return childrenOf(fieldsOf(der)[1])[0]?.bytes.equals(RSA_PSS) === true;
}

/** Compares the encoded names, of certificates of any version. */
export function namesIssuer(certificate: Buffer, issuer: Buffer): boolean {
  return issuerOf(certificate)?.equals(subjectOf(issuer)) === true;
}

export function issuerOf(certificate: Buffer): Buffer | undefined {
  return fieldsOf(certificate)[2]?.bytes;
}

export function subjectOf(certificate: Buffer): Buffer {
  return fieldsOf(certificate)[4]?.bytes ?? Buffer.alloc(0);
}

/** Throws if there is none. */
export function firstElementOf(der: Buffer): Buffer {
  const [first] = readElements(der);
  if (first === undefined) throw malformed();
  return first.bytes;
}

function fieldsOf(certificate: Buffer): Element[] {
  const [signed] = childrenOf(readElements(certificate)[0]);
  return childrenOf(signed).filter(({ tag }) => tag !== TAG.version);
}

function childrenOf(element: Element | undefined): Element[] {
  return element === undefined ? [] : readElements(element.content);
}

function readElements(der: Buffer): Element[] {
  const elements: Element[] = [];
  for (let at = 0; at < der.length;) {
    const first = der.readUInt8(at + 1);
    const lengthBytes = first < 0x80 ? 0 : first - 0x80;
    const length = first < 0x80 ? first : der.readUIntBE(at + 2, lengthBytes);
    const isShortest = lengthBytes === 0 || (length >= 0x80 && der[at + 2] !== 0);
    const end = at + 2 + lengthBytes + length;
    if (!isShortest || end > der.length) throw malformed();
    elements.push({
      tag: der.readUInt8(at),
      bytes: der.subarray(at, end),
      content: der.subarray(end - length, end),
    });
    at = end;
  }
  return elements;
}

function malformed(): Error {
  return new Error("it is not valid DER");
}
