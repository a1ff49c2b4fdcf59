/**
 * Deno skips the signature of the handshake if the certificate has version 1, so any server could show a
 * copy of one. TLS 1.2 sends that signature unencrypted (RFC 8422, 5.4), so it can be verified here.
 */
import { Buffer } from "node:buffer";
import { constants, type KeyObject, verify } from "node:crypto";

/** The bytes of a connection from its start. */
export type Transcript = { readonly sent: Buffer; readonly received: Buffer };

type Scheme = { readonly hash: string | null; readonly saltLength?: number };

const HANDSHAKE_RECORD = 22;
const MESSAGE = { clientHello: 1, serverHello: 2, serverKeyExchange: 12 } as const;
/** RSA, ECDSA, RSA-PSS and Ed25519, by their `SignatureScheme` (RFC 8446, 4.2.3). */
const SCHEMES: ReadonlyMap<number, Scheme> = new Map<number, Scheme>([
  [0x0401, { hash: "sha256" }],
  [0x0501, { hash: "sha384" }],
  [0x0601, { hash: "sha512" }],
  [0x0403, { hash: "sha256" }],
  [0x0503, { hash: "sha384" }],
  [0x0603, { hash: "sha512" }],
  [0x0804, { hash: "sha256", saltLength: 32 }],
  [0x0805, { hash: "sha384", saltLength: 48 }],
  [0x0806, { hash: "sha512", saltLength: 64 }],
  [0x0807, { hash: null }],
]);

/** Whether `key` has signed the key exchange of this completed TLS 1.2 handshake. */
export function hasSignedHandshake(key: KeyObject, { sent, received }: Transcript): boolean {
  try {
    const exchange = findMessage(received, MESSAGE.serverKeyExchange);
    // The curve has three bytes. The length of the point and the point follow.
    const end = 4 + exchange.readUInt8(3);
    const scheme = SCHEMES.get(exchange.readUInt16BE(end));
    if (scheme === undefined) return false;
    const signed = Buffer.concat([
      randomOf(findMessage(sent, MESSAGE.clientHello)),
      randomOf(findMessage(received, MESSAGE.serverHello)),
      exchange.subarray(0, end),
    ]);
    const { hash, saltLength } = scheme;
    const padded = saltLength ? { key, padding: constants.RSA_PKCS1_PSS_PADDING, saltLength } : key;
    return verify(hash, signed, padded, exchange.subarray(end + 4));
  } catch {
    // A message is missing or malformed.
    return false;
  }
}

function randomOf(hello: Buffer): Buffer {
  return hello.subarray(2, 34);
}

/** Returns the body of the first message of this type. Throws if the unencrypted records lack it. */
function findMessage(records: Buffer, type: number): Buffer {
  const fragments: Buffer[] = [];
  for (let at = 0; records[at] === HANDSHAKE_RECORD;) {
    const end = at + 5 + records.readUInt16BE(at + 3);
    fragments.push(records.subarray(at + 5, end));
    at = end;
  }
  const messages = Buffer.concat(fragments);
  for (let at = 0;;) {
    const end = at + 4 + messages.readUIntBE(at + 1, 3);
    if (end > messages.length) throw new RangeError("the message is incomplete");
    if (messages[at] === type) return messages.subarray(at + 4, end);
    at = end;
  }
}
