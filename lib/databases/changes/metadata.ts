import type { LoggedTable } from "./ports.ts";
import type { ChangeOp } from "../../model/record/mod.ts";

export type Details = {
  readonly lsn: string;
  readonly commitTime?: string;
  readonly old?: string;
  /** The columns that an update leaves out, as a JSON list. */
  readonly unchanged?: string;
};

/** The metadata of a change. A `Map` for each would be larger than most rows. */
export class ChangeMetadata implements ReadonlyMap<string, string> {
  constructor(
    private readonly op: ChangeOp,
    private readonly table: LoggedTable,
    private readonly details: Details,
  ) {}

  forEach(visit: (value: string, name: string, map: this) => void): void {
    const { lsn, commitTime, old, unchanged } = this.details;
    visit(this.op, "op", this);
    visit(this.table.schema, "schema", this);
    visit(this.table.name, "table", this);
    visit(lsn, "lsn", this);
    if (commitTime !== undefined) visit(commitTime, "commit_time", this);
    if (old !== undefined) visit(old, "old", this);
    if (unchanged !== undefined) visit(unchanged, "unchanged", this);
  }

  get size(): number {
    return this.#map.size;
  }

  get(name: string): string | undefined {
    if (name === "op") return this.op;
    if (name === "table") return this.table.name;
    if (name === "schema") return this.table.schema;
    if (name === "unchanged") return this.details.unchanged;
    let found: string | undefined;
    this.forEach((value, key) => found = key === name ? value : found);
    return found;
  }

  has(name: string): boolean {
    return this.get(name) !== undefined;
  }

  keys(): MapIterator<string> {
    return this.#map.keys();
  }

  values(): MapIterator<string> {
    return this.#map.values();
  }

  entries(): MapIterator<[string, string]> {
    return this.#map.entries();
  }

  [Symbol.iterator](): MapIterator<[string, string]> {
    return this.entries();
  }

  get #map(): Map<string, string> {
    const map = new Map<string, string>();
    this.forEach((value, name) => map.set(name, value));
    return map;
  }
}
