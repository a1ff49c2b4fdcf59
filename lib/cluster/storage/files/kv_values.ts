/** JSON values in Deno KV. They are bytes, since V8 serializes objects in a format that depends on its version. */
import { Buffer } from "node:buffer";
import { type ChecksummedJson, decodeChecksummed, encodeChecksummed } from "./checksummed_json.ts";

const CHECKSUM_BYTES = 4;

export function encodeKvValue(kind: string, value: unknown): Uint8Array {
  return toBytes(encodeChecksummed(kind, value));
}

/** Also reads an object, which a directory has until the first write after format 1. See `decodeChecksummed`. */
export function decodeKvValue<T>(kind: string, stored: unknown, what: string): T {
  const isBytes = stored instanceof Uint8Array && stored.length >= CHECKSUM_BYTES;
  return decodeChecksummed<T>(kind, isBytes ? fromBytes(Buffer.from(stored)) : stored, what);
}

/** The checksum (uint32, big endian), then the text in UTF-8. */
function toBytes({ text, checksum }: ChecksummedJson): Uint8Array {
  const bytes = new Uint8Array(CHECKSUM_BYTES + Buffer.byteLength(text));
  new DataView(bytes.buffer).setUint32(0, checksum);
  new TextEncoder().encodeInto(text, bytes.subarray(CHECKSUM_BYTES));
  return bytes;
}

function fromBytes(bytes: Buffer): ChecksummedJson {
  return { checksum: bytes.readUInt32BE(0), text: bytes.toString("utf8", CHECKSUM_BYTES) };
}
