/** Most positions have the tables of the one before. */
const PACKED = new WeakMap<readonly number[], Uint8Array>();

/** The differences between the sorted ids, as varints. */
export function packIds(ids: readonly number[]): Uint8Array {
  return PACKED.getOrInsertComputed(ids, pack);
}

function pack(ids: readonly number[]): Uint8Array {
  const bytes: number[] = [];
  let previous = 0;
  for (const id of ids.toSorted((a, b) => a - b)) {
    let rest = id - previous;
    for (; rest > 0x7f; rest >>>= 7) bytes.push(rest & 0x7f | 0x80);
    bytes.push(rest);
    previous = id;
  }
  return Uint8Array.from(bytes);
}

export function unpackIds(bytes: Uint8Array): number[] {
  const ids: number[] = [];
  let [id, factor] = [0, 1];
  for (const byte of bytes) {
    id += (byte & 0x7f) * factor;
    factor = byte > 0x7f ? 0x80 * factor : 1;
    if (byte <= 0x7f) ids.push(id);
  }
  return ids;
}
