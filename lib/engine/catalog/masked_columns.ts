import { hash } from "node:crypto";
import type { Exposure } from "../../steps/mod.ts";
import { describeLost, type NeededField } from "./lost_fields.ts";

const HASH_CHARS = 6;
/** Each position has them all. */
const MAX_COLUMNS = 2_000;

/** The tables of a source that have had a masked field. The positions keep them across restarts and moves. */
export class MaskedColumns {
  readonly #hashes = new Set<string>();
  #text = "";
  /** Whether a position has had columns. */
  isRestored = false;

  /** The form that a position stores. */
  get text(): string {
    return this.#text;
  }

  restore(text: string): void {
    this.isRestored ||= text !== "";
    for (let at = 0; at < text.length; at += HASH_CHARS) {
      this.#add(text.slice(at, at + HASH_CHARS));
    }
  }

  /** Notes the fields that are present. Returns an exposure for each that a table has lost. */
  update(needed: readonly NeededField[]): Exposure[] {
    return needed.flatMap((field) => {
      const { table: { metadata }, path, isPresent } = field;
      const name = JSON.stringify([metadata.get("schema"), metadata.get("table"), path]);
      const id = hash("sha256", name, "base64url").slice(0, HASH_CHARS);
      if (isPresent) this.#add(id);
      const isLost = !isPresent && this.#hashes.has(id);
      return isLost ? { text: describeLost(field, "earlier rows had") } : [];
    });
  }

  #add(id: string): void {
    if (this.#hashes.has(id)) return;
    this.#hashes.add(id);
    this.#text = (this.#text + id).slice(-MAX_COLUMNS * HASH_CHARS);
  }
}
