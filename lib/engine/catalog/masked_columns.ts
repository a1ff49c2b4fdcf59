import { hash } from "node:crypto";
import type { Exposure, TableColumns } from "../../steps/mod.ts";
import type { SourceTables } from "./exposures.ts";
import { describeLost, listNeededFields } from "./lost_fields.ts";
import { describeSimilar, listHiddenColumns } from "./similar_columns.ts";

const HASH_CHARS = 6;
/** Each position has them all. */
const MAX_COLUMNS = 2_000;

/** The tables of a source that have had a masked field, and the similar columns beside it. The positions keep them across restarts and moves. */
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

  /** Notes the columns that are present. Returns an exposure for each sign of a rename. */
  update(source: SourceTables): Exposure[] {
    return [...this.#findLost(source), ...this.#findSimilar(source)];
  }

  #findLost(source: SourceTables): Exposure[] {
    return listNeededFields(source).flatMap((field) => {
      const { table, path, isPresent } = field;
      const id = idOf(table, path);
      if (isPresent) this.#add(id);
      const isLost = !isPresent && this.#hashes.has(id);
      return isLost ? { text: describeLost(field, "earlier rows had") } : [];
    });
  }

  /** The similar columns that a table has when its mask is first seen are no rename. */
  #findSimilar(source: SourceTables): Exposure[] {
    return listHiddenColumns(source).flatMap((hidden) => {
      const idBeside = (column: string): string => idOf(hidden.table, hidden.name, column);
      if (!this.#hashes.has(idBeside(hidden.name))) {
        for (const column of [hidden.name, ...hidden.similar]) this.#add(idBeside(column));
      }
      return hidden.similar.filter((it) => !this.#hashes.has(idBeside(it)))
        .map((it) => describeSimilar(hidden, it, source.advice));
    });
  }

  #add(id: string): void {
    if (this.#hashes.has(id)) return;
    this.#hashes.add(id);
    this.#text = (this.#text + id).slice(-MAX_COLUMNS * HASH_CHARS);
  }
}

function idOf({ metadata }: TableColumns, ...names: readonly string[]): string {
  const text = JSON.stringify([metadata.get("schema"), metadata.get("table"), ...names]);
  return hash("sha256", text, "base64url").slice(0, HASH_CHARS);
}
