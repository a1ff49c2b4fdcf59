/** Recognizes a file by its first bytes, also after a rename or a compression. The checksum of a cursor has the last word. */
import { Buffer } from "node:buffer";
import { crc32 } from "node:zlib";

/** The most that a fingerprint covers. A banner with which every file of a log starts is shorter. */
export const HEAD_BYTES = 64 * 1_024;

export type Prefix = { readonly length: number; readonly checksum: number };

export type Fingerprint = Prefix & {
  /** The first two lines, since the first one can be a header. They identify a shorter copy. */
  readonly start: Prefix;
};

const NEWLINE = 0x0a;

export function fingerprintOf(head: Uint8Array): Fingerprint {
  return { ...prefixOf(head), start: prefixOf(head.subarray(0, endOfTwoLines(head))) };
}

export function startsWith(head: Uint8Array, { length, checksum }: Prefix): boolean {
  return head.length >= length && prefixOf(head.subarray(0, length)).checksum === checksum;
}

/** NUL bytes are no evidence: a program that keeps its offset leaves them in each truncated file. */
export function isPrefix(part: Uint8Array, whole: Uint8Array): boolean {
  if (part[0] === 0 && part.at(-1) === 0) return false;
  return Buffer.compare(part, whole.subarray(0, part.length)) === 0;
}

export function endOfTwoLines(head: Uint8Array): number | undefined {
  const second = head.indexOf(NEWLINE, head.indexOf(NEWLINE) + 1);
  return second < 0 ? undefined : second + 1;
}

function prefixOf(bytes: Uint8Array): Prefix {
  return { length: bytes.length, checksum: bytes.length === 0 ? 0 : crc32(bytes) };
}
