/** The keys of `dedupe`, outside the heap: 64 bytes each. */
import { hash } from "node:crypto";
import type { Millis } from "../base/mod.ts";
import { KEY_BYTES } from "../steps/job.ts";

/** An entry, in 32-bit words: the key, the id of its record, the next slot of its bucket, its time. */
const KEY_WORDS = KEY_BYTES / 4;
const [ID, NEXT, TIME, ENTRY_WORDS] = [KEY_WORDS, KEY_WORDS + 1, KEY_WORDS + 2, KEY_WORDS + 4];
const CHUNK_ENTRIES = 4_096;
export const BYTES_PER_KEY = 4 * ENTRY_WORDS + 8;

type Chunk = {
  readonly words: Int32Array;
  readonly times: Float64Array;
  readonly lanes: Uint32Array;
  count: number;
};

/** A hash table whose entries form a ring, oldest first. Memory is taken and freed in chunks. */
export class SeenKeys {
  /** The key that `add` uses. */
  readonly key: Uint8Array = new Uint8Array(KEY_BYTES);
  size = 0;
  /** From this size on, a new key replaces the oldest. At most `maxKeys`. */
  capacity: number;
  /** When the last key that was forgotten early would have expired. */
  isIncompleteUntil: Millis = -Infinity;
  /** The lane and time of the first record, after `add` has returned its id. */
  readonly first: { lane: number; seenAt: Millis } = { lane: 0, seenAt: 0 };
  readonly #keyWords = new Int32Array(this.key.buffer);
  /** The newest slot of each bucket. Here and in `NEXT`, slots count from 1. */
  readonly #buckets: Int32Array;
  readonly #chunks: (Chunk | undefined)[] = [];
  #oldest = 0;

  /** Without the random `seed`, keys could be chosen to fill one bucket. */
  constructor(
    private readonly withinMs: Millis,
    private readonly maxKeys: number,
    private readonly seed: number,
  ) {
    this.capacity = maxKeys;
    this.#buckets = new Int32Array(maxKeys);
  }

  /** A short key is kept as it is, and any other as its SHA-256. JSON has no zero bytes. */
  setKey(json: string): void {
    const { key } = this;
    let at = 0;
    if (json.length <= KEY_BYTES) {
      for (let code; at < json.length && (code = json.charCodeAt(at)) < 0x100;) key[at++] = code;
    }
    if (at === json.length) key.fill(0, at);
    else key.fill(0).set(hash("sha256", json, "buffer"), 1);
  }

  /** Returns the id of the first record with `key`; undefined if the key is new. `lane` names a partition. */
  add(id: number, nowMs: Millis, lane = 0, seenAt: Millis = nowMs): number | undefined {
    while (this.size > 0 && this.#expiryOf(this.#oldest) <= nowMs) this.#removeOldest();
    const bucket = this.#bucketOf(this.#keyWords, 0);
    let slot = this.#find(bucket);
    // After a jump of the clock, an expired key can be behind one that has not expired.
    if (slot >= 0 && this.#expiryOf(slot) > nowMs) {
      this.first.lane = this.#chunkOf(slot).lanes[slot % CHUNK_ENTRIES]!;
      this.first.seenAt = this.#expiryOf(slot) - this.withinMs;
      return this.#chunkOf(slot).words[atOf(slot) + ID];
    }
    if (slot < 0) slot = this.#append(bucket);
    const { words, times, lanes } = this.#chunkOf(slot);
    lanes[slot % CHUNK_ENTRIES] = lane;
    words[atOf(slot) + ID] = id;
    times[(atOf(slot) + TIME) / 2] = seenAt;
    return undefined;
  }

  /** Makes another record the first with `key`, which must be known. */
  replaceFirst(id: number, lane: number): void {
    const slot = this.#find(this.#bucketOf(this.#keyWords, 0));
    const { words, lanes } = this.#chunkOf(slot);
    lanes[slot % CHUNK_ENTRIES] = lane;
    words[atOf(slot) + ID] = id;
  }

  clear(): void {
    this.#buckets.fill(0);
    this.#chunks.length = 0;
    this.#oldest = 0;
    this.size = 0;
  }

  /** -1 if there is no such key. */
  #find(bucket: number): number {
    for (let slot = this.#buckets[bucket]! - 1; slot >= 0;) {
      const { words } = this.#chunkOf(slot);
      const at = atOf(slot);
      let same = 0;
      while (same < KEY_WORDS && words[at + same] === this.#keyWords[same]) same++;
      if (same === KEY_WORDS) return slot;
      slot = words[at + NEXT]! - 1;
    }
    return -1;
  }

  #append(bucket: number): number {
    if (this.size >= this.capacity) {
      this.isIncompleteUntil = this.#expiryOf(this.#oldest);
      this.#removeOldest();
    }
    const slot = (this.#oldest + this.size++) % this.maxKeys;
    const chunk = this.#chunks[Math.floor(slot / CHUNK_ENTRIES)] ??= createChunk(this.maxKeys);
    chunk.count++;
    chunk.words.set(this.#keyWords, atOf(slot));
    chunk.words[atOf(slot) + NEXT] = this.#buckets[bucket]!;
    this.#buckets[bucket] = slot + 1;
    return slot;
  }

  /** The oldest entry is the last of its bucket. */
  #removeOldest(): void {
    const oldest = this.#oldest;
    const chunk = this.#chunkOf(oldest);
    let links = this.#buckets;
    let at = this.#bucketOf(chunk.words, atOf(oldest));
    for (let slot; (slot = links[at]! - 1) !== oldest; at = atOf(slot) + NEXT) {
      links = this.#chunkOf(slot).words;
    }
    links[at] = 0;
    const next = this.#oldest = (oldest + 1) % this.maxKeys;
    this.size--;
    // An empty chunk that the next key would use stays.
    if (--chunk.count === 0 && atOf(next) === 0 && this.maxKeys > CHUNK_ENTRIES) {
      this.#chunks[Math.floor(oldest / CHUNK_ENTRIES)] = undefined;
    }
  }

  #bucketOf(words: Int32Array, at: number): number {
    let mixed = this.seed;
    for (let i = 0; i < KEY_WORDS; i++) {
      mixed = Math.imul(mixed ^ words[at + i]!, 0x85ebca6b);
      mixed = Math.imul(mixed ^ mixed >>> 15, 0xc2b2ae35);
      mixed ^= mixed >>> 13;
    }
    return (mixed >>> 1) % this.maxKeys;
  }

  #expiryOf(slot: number): Millis {
    return this.#chunkOf(slot).times[(atOf(slot) + TIME) / 2]! + this.withinMs;
  }

  #chunkOf(slot: number): Chunk {
    return this.#chunks[Math.floor(slot / CHUNK_ENTRIES)]!;
  }
}

function atOf(slot: number): number {
  return slot % CHUNK_ENTRIES * ENTRY_WORDS;
}

function createChunk(maxKeys: number): Chunk {
  const words = new Int32Array(Math.min(CHUNK_ENTRIES, maxKeys) * ENTRY_WORDS);
  const lanes = new Uint32Array(words.length / ENTRY_WORDS);
  return { words, times: new Float64Array(words.buffer), lanes, count: 0 };
}
