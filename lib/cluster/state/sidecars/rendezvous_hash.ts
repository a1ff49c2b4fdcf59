/**
 * Rendezvous hashing (Thaler and Ravishankar, 1998): every key ranks all hosts by a hash of key and
 * host, and uses the first. Removing a host only moves its own keys; a new host takes an equal share
 * from all others.
 */

/** Two int32 hashes of a name. Each name is hashed once, and then combined with many others. */
export type NameHash = { readonly a: number; readonly b: number };

/** Source: two multiplicative hashes side by side, mixed as in bryc's cyrb53. */
export function hashName(name: string): NameHash {
  let [a, b] = [0xdeadbeef | 0, 0x41c6ce57];
  for (let i = 0; i < name.length; i++) {
    const unit = name.charCodeAt(i);
    a = Math.imul(a ^ unit, 0x9e3779b1);
    b = Math.imul(b ^ unit, 0x5f356495);
  }
  return { a: mix(a ^ b), b: mix(b ^ Math.imul(a, 0x9e3779b9)) };
}

/**
 * How much `sender` prefers `host` for `stage`, as a uint32. Only int32 arithmetic, because one new
 * sidecar among many causes 100,000 calls.
 */
export function hostWeight(stage: NameHash, sender: NameHash, host: NameHash): number {
  const a = mix(stage.a ^ Math.imul(sender.a, 0x9e3779b9));
  const b = mix(stage.b ^ Math.imul(sender.b, 0x85ebca6b) ^ a);
  return mix(mix(a ^ Math.imul(host.a, 0x9e3779b9)) ^ b ^ host.b) >>> 0;
}

/** murmur3's finalizer. */
function mix(word: number): number {
  let h = word;
  h = Math.imul(h ^ (h >>> 16), 0x85ebca6b);
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35);
  return h ^ (h >>> 16);
}

/** Returns the host with the highest weight; among equal weights, the one with the lowest id. */
export function chooseHost<T extends { readonly sidecarId: string; readonly hash: NameHash }>(
  stage: NameHash,
  sender: NameHash,
  hosts: Iterable<T>,
): { readonly host: T; readonly weight: number } | undefined {
  let best: T | undefined;
  let highest = -1;
  for (const host of hosts) {
    const weight = hostWeight(stage, sender, host.hash);
    if (weight < highest || (weight === highest && best!.sidecarId < host.sidecarId)) continue;
    best = host;
    highest = weight;
  }
  return best && { host: best, weight: highest };
}
