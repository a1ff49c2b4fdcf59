/**
 * On-disk format of items: blocks with one value for all heads, and separate values for payloads.
 */
import { crc32 } from "node:zlib";
import {
  DamagedDataError,
  dataViewOf,
  type FatalError,
  STORAGE_LIMITS,
} from "../../../base/mod.ts";
import type { ItemPosition, ItemState } from "./record_store.ts";

/** Maximum number of items per block. An item's position is block id * BLOCK_ITEMS + index. */
const BLOCK_ITEMS = 1_024;

const FORMAT = 1;
/** Format (1 byte), number of items (2), number of payload values (2), checksum (4). */
const HEADER_BYTES = 9;
/** Length of the payload (4 bytes), its checksum (4), state (4), length of the head (2). */
const ITEM_OVERHEAD = 14;

/** The part of a block that is kept in memory. */
export type Block = {
  readonly id: number;
  /** Start of each item's payload within the block's payload, and the end of the last one. */
  readonly offsets: Uint32Array;
  readonly checksums: Uint32Array;
  /** Number of values that the payload is split into. */
  readonly parts: number;
  /** Checksum of the stored heads, used to recognize the block. */
  readonly headsChecksum: number;
  states: Uint32Array;
};

export function blockIdOf(position: ItemPosition): number {
  return Math.floor(position / BLOCK_ITEMS);
}

export function indexInBlock(position: ItemPosition): number {
  return position % BLOCK_ITEMS;
}

export function positionOf(block: number, index: number): ItemPosition {
  return block * BLOCK_ITEMS + index;
}

/** The checksum depends on the position, so a payload at a wrong position does not match. */
export function payloadChecksum(block: number, index: number, payload: Uint8Array): number {
  return crc32(payload, (Math.imul(block, 0x9e3779b1) ^ index) >>> 0);
}

/** A reusable buffer in which one block at a time is assembled. */
export class BlockBuffer {
  /** The value for the heads; items start after the header. */
  readonly heads = new Uint8Array(STORAGE_LIMITS.valueBytes);
  readonly payload = new Uint8Array(STORAGE_LIMITS.valueBytes);
  readonly #view = new DataView(this.heads.buffer);
  readonly #offsets = new Uint32Array(BLOCK_ITEMS + 1);
  readonly #checksums = new Uint32Array(BLOCK_ITEMS);
  readonly #states = new Uint32Array(BLOCK_ITEMS);
  #items = 0;
  #end = HEADER_BYTES;

  /** Number of items in the block. */
  get items(): number {
    return this.#items;
  }

  /** Start of the next item's payload within the block's payload. */
  get payloadBytes(): number {
    return this.#offsets[this.#items] ?? 0;
  }

  clear(): void {
    this.#items = 0;
    this.#end = HEADER_BYTES;
  }

  /** Whether the head of another item fits. */
  fits(headBytes: number): boolean {
    return this.#items < BLOCK_ITEMS && this.#end + ITEM_OVERHEAD + headBytes <= this.heads.length;
  }

  /** Adds an item and returns the offset in `heads` where the caller must write its head. */
  add(state: ItemState, payloadBytes: number, checksum: number, headBytes: number): number {
    const at = this.#end;
    this.#view.setUint32(at, payloadBytes);
    this.#view.setUint32(at + 4, checksum);
    this.#view.setUint32(at + 8, state);
    this.#view.setUint16(at + 12, headBytes);
    this.#checksums[this.#items] = checksum;
    this.#states[this.#items] = state;
    this.#offsets[this.#items + 1] = this.payloadBytes + payloadBytes;
    this.#items++;
    this.#end = at + ITEM_OVERHEAD + headBytes;
    return at + ITEM_OVERHEAD;
  }

  /** Returns the encoded heads and the in-memory part of the block, and clears the buffer. */
  finish(id: number, parts: number): { bytes: Uint8Array; block: Block } {
    const [items, end] = [this.#items, this.#end];
    this.clear();
    this.#view.setUint8(0, FORMAT);
    this.#view.setUint16(1, items);
    this.#view.setUint16(3, parts);
    const bytes = this.heads.slice(0, end);
    const headsChecksum = checksumOf(
      id,
      "heads",
      bytes.subarray(0, 5),
      bytes.subarray(HEADER_BYTES),
    );
    new DataView(bytes.buffer).setUint32(5, headsChecksum);
    const offsets = this.#offsets.slice(0, items + 1);
    const checksums = this.#checksums.slice(0, items);
    const states = this.#states.slice(0, items);
    return { bytes, block: { id, offsets, checksums, parts, headsChecksum, states } };
  }
}

export type DecodedHeads = { readonly block: Block; readonly heads: readonly Uint8Array[] };

/** Throws FatalError if the value is damaged or belongs to another block. */
export function decodeHeads(id: number, bytes: Uint8Array): DecodedHeads {
  const view = dataViewOf(bytes);
  const readable = bytes.length >= HEADER_BYTES && view.getUint8(0) === FORMAT;
  const expected = readable
    ? checksumOf(id, "heads", bytes.subarray(0, 5), bytes.subarray(HEADER_BYTES))
    : undefined;
  if (expected === undefined || view.getUint32(5) !== expected) throw damagedError(`block ${id}`);
  const count = view.getUint16(1);
  const offsets = new Uint32Array(count + 1);
  const checksums = new Uint32Array(count);
  const states = new Uint32Array(count);
  const heads: Uint8Array[] = [];
  let at = HEADER_BYTES;
  for (let i = 0; i < count; i++) {
    offsets[i + 1] = (offsets[i] ?? 0) + view.getUint32(at);
    checksums[i] = view.getUint32(at + 4);
    states[i] = view.getUint32(at + 8);
    const end = at + ITEM_OVERHEAD + view.getUint16(at + 12);
    heads.push(bytes.subarray(at + ITEM_OVERHEAD, end));
    at = end;
  }
  const parts = view.getUint16(3);
  return { block: { id, offsets, checksums, parts, headsChecksum: expected, states }, heads };
}

/** Encodes the states of a block after they have changed. */
export function encodeStates(id: number, states: Uint32Array): Uint8Array {
  const bytes = new Uint8Array(4 + states.length * 4);
  const view = new DataView(bytes.buffer);
  for (let i = 0; i < states.length; i++) view.setUint32(4 + i * 4, states[i] ?? 0);
  view.setUint32(0, checksumOf(id, "states", bytes.subarray(4)));
  return bytes;
}

/** Throws FatalError if the value is damaged or belongs to another block. */
export function decodeStates(id: number, bytes: Uint8Array, count: number): Uint32Array {
  const view = dataViewOf(bytes);
  const isIntact = bytes.length === 4 + count * 4 &&
    view.getUint32(0) === checksumOf(id, "states", bytes.subarray(4));
  if (!isIntact) throw damagedError(`the states of block ${id}`);
  return Uint32Array.from({ length: count }, (_, i) => view.getUint32(4 + i * 4));
}

/** Prepends a checksum of name and value. */
export function addChecksum(name: string, value: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(4 + value.length);
  bytes.set(value, 4);
  new DataView(bytes.buffer).setUint32(0, crc32(value, crc32(name)));
  return bytes;
}

/** Returns the value without its checksum. Throws FatalError if the checksum does not match. */
export function verifyChecksum(name: string, stored: unknown): Uint8Array {
  const value = withoutChecksum(name, stored);
  if (value === undefined) throw damagedError(`${JSON.stringify(name)}`);
  return value;
}

/** As `verifyChecksum`, but undefined if the checksum does not match. */
export function withoutChecksum(name: string, stored: unknown): Uint8Array | undefined {
  if (!(stored instanceof Uint8Array) || stored.length < 4) return undefined;
  const value = stored.subarray(4);
  const checksum = new DataView(stored.buffer, stored.byteOffset).getUint32(0);
  return crc32(value, crc32(name)) === checksum ? value : undefined;
}

function checksumOf(id: number, kind: string, ...parts: Uint8Array[]): number {
  return parts.reduce((checksum, part) => crc32(part, checksum), crc32(`${kind} ${id}`));
}

/** What to do about a records database that cannot be opened. */
export const REFILL_ADVICE =
  'run "refill --data-dir DIR" and start the node again; it then gets its records back from the ' +
  "other nodes of its cluster";

export function damagedError(what: string): FatalError {
  return new DamagedDataError(`the records database is damaged (${what}): ${REFILL_ADVICE}`);
}
