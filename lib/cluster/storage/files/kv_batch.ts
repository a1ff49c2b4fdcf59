import { Buffer } from "node:buffer";
import { STORAGE_LIMITS } from "../../../base/mod.ts";

/** Sets a key, or deletes it if there is no value. */
export type KvMutation = {
  readonly key: readonly (string | number)[];
  readonly value?: Uint8Array | undefined;
};

/** What Deno KV limits in an atomic operation. */
type Size = { readonly count: number; readonly valueBytes: number; readonly keyBytes: number };

const EMPTY: Size = { count: 0, valueBytes: 0, keyBytes: 0 };
/** Upper estimate for a key without long strings, and for a number in a key. */
const [KEY_BYTES, NUMBER_BYTES] = [64, 9];

/**
 * Collects mutations and commits them in order, in as few atomic operations as Deno KV's limits
 * allow. A commit is on disk when it resolves, so a crash can only leave a prefix of the batch.
 * Supports only `set` and `delete`, because other mutations are not atomic.
 */
export class KvBatch {
  #atomic: Deno.AtomicOperation;
  #size = EMPTY;

  constructor(private readonly kv: Deno.Kv) {
    this.#atomic = kv.atomic();
  }

  /** Adds mutations that must be in one atomic operation; see `fitsInAtomic`. */
  async addTogether(mutations: readonly KvMutation[]): Promise<void> {
    const size = sizeOf(mutations);
    if (!fits(sum(this.#size, size))) await this.commit();
    for (const { key, value } of mutations) {
      if (value === undefined) this.#atomic.delete(key);
      else this.#atomic.set(key, value);
    }
    this.#size = sum(this.#size, size);
  }

  async addEach(mutations: readonly KvMutation[]): Promise<void> {
    for (const mutation of mutations) await this.addTogether([mutation]);
  }

  /**
   * Ensures that the next `count` calls of `set` and `delete`, with short keys and `bytes` of values,
   * are in one atomic operation.
   */
  async reserve(count: number, bytes: number): Promise<void> {
    if (!fits(sum(this.#size, withShortKeys(count, bytes)))) await this.commit();
  }

  set(key: Deno.KvKey, value: unknown, bytes: number): void {
    this.#atomic.set(key, value);
    this.#size = sum(this.#size, withShortKeys(1, bytes));
  }

  delete(key: Deno.KvKey): void {
    this.#atomic.delete(key);
    this.#size = sum(this.#size, withShortKeys(1, 0));
  }

  async commit(): Promise<void> {
    if (this.#size.count === 0) return;
    const atomic = this.#atomic;
    this.#atomic = this.kv.atomic();
    this.#size = EMPTY;
    const result = await atomic.commit();
    if (!result.ok) throw new Error("Deno KV rejected a commit without conditions");
  }
}

export function fitsInAtomic(mutations: readonly KvMutation[]): boolean {
  return fits(sizeOf(mutations));
}

/** Keys count twice in the total. */
function fits({ count, valueBytes, keyBytes }: Size): boolean {
  return count <= STORAGE_LIMITS.atomicMutations && keyBytes <= STORAGE_LIMITS.atomicKeyBytes &&
    valueBytes + 2 * keyBytes <= STORAGE_LIMITS.atomicBytes;
}

function sizeOf(mutations: readonly KvMutation[]): Size {
  let [valueBytes, keyBytes] = [0, 0];
  for (const { key, value } of mutations) {
    valueBytes += value?.length ?? 0;
    // A string has a type and a terminator.
    for (const part of key) {
      keyBytes += typeof part === "number" ? NUMBER_BYTES : Buffer.byteLength(part) + 2;
    }
  }
  return { count: mutations.length, valueBytes, keyBytes };
}

function withShortKeys(count: number, valueBytes: number): Size {
  return { count, valueBytes, keyBytes: count * KEY_BYTES };
}

function sum(a: Size, b: Size): Size {
  return {
    count: a.count + b.count,
    valueBytes: a.valueBytes + b.valueBytes,
    keyBytes: a.keyBytes + b.keyBytes,
  };
}
