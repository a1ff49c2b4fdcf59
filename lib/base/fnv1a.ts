/** FNV-1a with 32 bits. Stored data has its values: see `tests/contract/hashes_test.ts`. */

export const FNV_BASIS = 0x811c9dc5;
const PRIME = 0x01000193;

/** Hashes UTF-16 units, after what gave `seed`. The result is signed; `>>> 0` makes it unsigned. */
export function fnv1a(text: string, seed: number = FNV_BASIS): number {
  let hash = seed | 0;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), PRIME);
  return hash;
}

/** Returns the FNV-1a hash of bytes. */
export function fnv1aOfBytes(bytes: Uint8Array, seed: number = FNV_BASIS): number {
  let hash = seed | 0;
  for (const byte of bytes) hash = Math.imul(hash ^ byte, PRIME);
  return hash;
}
