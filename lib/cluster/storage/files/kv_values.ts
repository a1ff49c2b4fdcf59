/**
 * JSON values in Deno KV. In a directory of format 1 they are JavaScript objects, which V8 serializes in a
 * format that older versions of Deno cannot read. From format 2 on they are bytes.
 */
import { Buffer } from "node:buffer";
import {
  type ChecksummedJson,
  decodeChecksummed,
  encodeChecksummed,
  FORMAT,
} from "./checksummed_json.ts";

/** Returns the current format of the data directory. */
export type DirectoryFormat = () => number;

const CHECKSUM_BYTES = 4;

export function encodeKvValue(kind: string, value: unknown, directoryFormat: number): unknown {
  const json = encodeChecksummed(kind, value);
  return directoryFormat === FORMAT ? json : toBytes(json);
}

/** Reads both encodings. See `decodeChecksummed`. */
export function decodeKvValue<T>(kind: string, stored: unknown, what: string): T {
  const isBytes = stored instanceof Uint8Array && stored.length >= CHECKSUM_BYTES;
  return decodeChecksummed<T>(kind, isBytes ? fromBytes(Buffer.from(stored)) : stored, what);
}

/** Replaces an object by its bytes, unless the store writes the key meanwhile. */
export async function convertKvValue(kv: Deno.Kv, key: Deno.KvKey): Promise<void> {
  for (;;) {
    const entry = await kv.get<ChecksummedJson | Uint8Array>(key);
    if (entry.value === null || entry.value instanceof Uint8Array) return;
    if ((await kv.atomic().check(entry).set(key, toBytes(entry.value)).commit()).ok) return;
  }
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
