import { crc32 } from "node:zlib";
import { dataViewOf, FatalError, type LogIndex } from "../../../base/mod.ts";
import type { Entry, EntryKind } from "../../raft/mod.ts";

const KINDS: readonly EntryKind[] = ["noop", "command", "membership"];
const HEADER_BYTES = 18;

export function encodedBytes(entry: Entry): number {
  return HEADER_BYTES + entry.data.length;
}

/**
 * Encodes consecutive entries, each as: term (8 bytes), kind (1), format (1), length of the data (4),
 * checksum (4), data. The checksum covers index, header and data, and includes the checksum of the
 * previous entry. So missing, reordered and changed entries are all detected.
 */
export function encodeEntries(
  entries: readonly Entry[],
  previous: number,
): { bytes: Uint8Array; checksums: number[] } {
  const bytes = new Uint8Array(entries.reduce((sum, entry) => sum + encodedBytes(entry), 0));
  const view = new DataView(bytes.buffer);
  let at = 0;
  let checksum = previous;
  const checksums = entries.map((entry) => {
    view.setUint32(at, Math.floor(entry.term / 2 ** 32));
    view.setUint32(at + 4, entry.term % 2 ** 32);
    view.setUint8(at + 8, KINDS.indexOf(entry.kind));
    view.setUint8(at + 9, 1);
    view.setUint32(at + 10, entry.data.length);
    bytes.set(entry.data, at + HEADER_BYTES);
    const end = at + encodedBytes(entry);
    checksum = checksumOf(entry.index, bytes.subarray(at, end), checksum);
    view.setUint32(at + 14, checksum);
    at = end;
    return checksum;
  });
  return { bytes, checksums };
}

/** An entry with its checksum, which that of the next entry includes. */
type DecodedEntry = { readonly entry: Entry; readonly checksum: number };

/**
 * Decodes consecutive entries, at least one. Throws FatalError at the first whose checksum does not
 * match, given that of the entry before `first`.
 */
export function* decodeEntries(
  first: LogIndex,
  bytes: Uint8Array,
  previous: number,
): Generator<DecodedEntry> {
  let [index, rest, checksum] = [first, bytes, previous];
  do {
    const decoded = decodeEntry(index, rest, checksum);
    yield decoded;
    index++;
    rest = rest.subarray(encodedBytes(decoded.entry));
    checksum = decoded.checksum;
  } while (rest.length > 0);
}

/** Decodes the entry at the start of `bytes`. */
function decodeEntry(index: LogIndex, bytes: Uint8Array, previous: number): DecodedEntry {
  const view = dataViewOf(bytes);
  const kind = bytes.length >= HEADER_BYTES ? KINDS[view.getUint8(8)] : undefined;
  if (kind === undefined || view.getUint8(9) !== 1) {
    throw new FatalError(`log entry ${index} is damaged: unknown format`);
  }
  const end = HEADER_BYTES + view.getUint32(10);
  const checksum = view.getUint32(14);
  const isIntact = end <= bytes.length &&
    checksumOf(index, bytes.subarray(0, end), previous) === checksum;
  if (!isIntact) throw new FatalError(`log entry ${index} does not match its checksum`);
  const term = view.getUint32(0) * 2 ** 32 + view.getUint32(4);
  return { entry: { index, term, kind, data: bytes.subarray(HEADER_BYTES, end) }, checksum };
}

/** Checksum input: index and header. */
const CHECKSUM_PREFIX = new Uint8Array(8 + 14);
const CHECKSUM_PREFIX_VIEW = new DataView(CHECKSUM_PREFIX.buffer);

function checksumOf(index: LogIndex, bytes: Uint8Array, previous: number): number {
  CHECKSUM_PREFIX_VIEW.setUint32(0, Math.floor(index / 2 ** 32));
  CHECKSUM_PREFIX_VIEW.setUint32(4, index % 2 ** 32);
  CHECKSUM_PREFIX.set(bytes.subarray(0, 14), 8);
  return crc32(bytes.subarray(HEADER_BYTES), crc32(CHECKSUM_PREFIX, previous));
}
