import { type Millis, OldestKeys } from "../../base/mod.ts";
import type { Answer } from "../lookup_systems/system.ts";

export type CacheLimits = {
  readonly maxKeys: number;
  readonly maxBytes: number;
  readonly ttl: Millis;
  readonly missTtl: Millis;
};

type Entry = {
  readonly answer: Answer;
  readonly expiresAt: Millis;
  readonly bytes: number;
  /** The entry has had a hit since it became the newest. */
  isUsed: boolean;
};

/** What the map and the objects of an entry take, apart from its strings. */
const ENTRY_BYTES = 200;

/** The recent answers of a system. When it is full, the oldest entry without a recent hit leaves. */
export class AnswerCache {
  readonly #entries = new Map<string, Entry>();
  readonly #oldest = new OldestKeys(this.#entries);
  #bytes = 0;

  constructor(private readonly limits: CacheLimits) {}

  get(key: string, now: Millis): Answer | undefined {
    const entry = this.#entries.get(key);
    if (entry === undefined || now >= entry.expiresAt) return undefined;
    entry.isUsed = true;
    return entry.answer;
  }

  /** The lifetime counts from `askedAt`, since the answer can be that old. */
  set(key: string, answer: Answer, askedAt: Millis): void {
    const { maxKeys, maxBytes, ttl, missTtl } = this.limits;
    this.#delete(key);
    if (answer.kind === "failed") return;
    const isFound = answer.kind === "found";
    // A string takes up to two bytes for each of its units.
    const bytes = ENTRY_BYTES + 2 * (key.length + (isFound ? answer.json.length : 0));
    if (maxKeys === 0 || bytes > maxBytes) return;
    while (this.#entries.size >= maxKeys || this.#bytes + bytes > maxBytes) this.#evict(askedAt);
    const expiresAt = askedAt + (isFound ? ttl : missTtl);
    // A key can be a slice of the text of its whole batch, which it would keep in memory.
    this.#entries.set(JSON.parse(JSON.stringify(key)), { answer, expiresAt, bytes, isUsed: false });
    this.#bytes += bytes;
  }

  #delete(key: string): void {
    const entry = this.#entries.get(key);
    if (entry === undefined) return;
    this.#entries.delete(key);
    this.#oldest.onDelete();
    this.#bytes -= entry.bytes;
  }

  #evict(now: Millis): void {
    const key = this.#oldest.take() as string;
    const entry = this.#entries.get(key) as Entry;
    this.#entries.delete(key);
    if (entry.isUsed && now < entry.expiresAt) {
      entry.isUsed = false;
      this.#entries.set(key, entry);
    } else this.#bytes -= entry.bytes;
  }
}
