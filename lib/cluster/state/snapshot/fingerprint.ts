import type { ReplicatedState } from "../state.ts";
import { encodeSnapshot } from "./encoder.ts";

const CHUNK_BYTES = 64 * 1024;

/**
 * A 64-bit digest of the whole state, as hex: equal on replicas that have applied the same commands.
 * Not cryptographic. O(n).
 * Source: two multiplicative hashes side by side, mixed as in bryc's cyrb53.
 */
export function fingerprint(state: ReplicatedState): string {
  let [a, b] = [0xdeadbeef, 0x41c6ce57];
  for (const chunk of encodeSnapshot(state.freeze(), CHUNK_BYTES)) {
    for (const byte of chunk) {
      a = Math.imul(a ^ byte, 2654435761);
      b = Math.imul(b ^ byte, 1597334677);
    }
  }
  const high = Math.imul(a ^ (a >>> 16), 2246822507) ^ Math.imul(b ^ (b >>> 13), 3266489909);
  const low = Math.imul(b ^ (b >>> 16), 2246822507) ^ Math.imul(a ^ (a >>> 13), 3266489909);
  return toHex(high) + toHex(low);
}

function toHex(word: number): string {
  return (word >>> 0).toString(16).padStart(8, "0");
}
