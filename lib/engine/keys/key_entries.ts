/** An entry of a key file: the key, the time of its first record, the id of that record, and a checksum. */
import { dataViewOf, fnv1aOfBytes, type Millis } from "../../base/mod.ts";
import { KEY_BYTES, type TakeKey } from "../../steps/mod.ts";

const TIME_AT = KEY_BYTES;
const ID_AT = TIME_AT + 8;
const CHECKSUM_AT = ID_AT + 4;
export const ENTRY_BYTES = CHECKSUM_AT + 4;

/** Entries that are collected in memory. */
export class EntryWriter {
  #bytes = new Uint8Array(0);
  #view = new DataView(this.#bytes.buffer);
  #length = 0;

  add(key: Uint8Array, seenAt: Millis, id: number): void {
    const at = this.#length;
    if (at === this.#bytes.length) this.#grow();
    this.#bytes.set(key, at);
    this.#view.setFloat64(at + TIME_AT, seenAt, true);
    this.#view.setInt32(at + ID_AT, id, true);
    this.#view.setInt32(at + CHECKSUM_AT, checksumAt(this.#bytes, at), true);
    this.#length += ENTRY_BYTES;
  }

  /** Returns the entries since the last call. */
  take(): Uint8Array {
    const entries = this.#bytes.slice(0, this.#length);
    this.#length = 0;
    return entries;
  }

  #grow(): void {
    const bytes = new Uint8Array(2 * this.#bytes.length + ENTRY_BYTES);
    bytes.set(this.#bytes);
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer);
  }
}

/** Skips damaged entries, which could have turned into the key of another record. */
export function readEntries(bytes: Uint8Array, take: TakeKey): void {
  const view = dataViewOf(bytes);
  for (let at = 0; at + ENTRY_BYTES <= bytes.length; at += ENTRY_BYTES) {
    if (view.getInt32(at + CHECKSUM_AT, true) !== checksumAt(bytes, at)) continue;
    const seenAt = view.getFloat64(at + TIME_AT, true);
    take(bytes.subarray(at, at + KEY_BYTES), seenAt, view.getInt32(at + ID_AT, true));
  }
}

function checksumAt(bytes: Uint8Array, at: number): number {
  return fnv1aOfBytes(bytes.subarray(at, at + CHECKSUM_AT));
}
