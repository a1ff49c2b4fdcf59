import { KIB, MIB } from "../../../base/mod.ts";
import { Name } from "./name.ts";

/** An index of the names costs about as much as so many searches. */
export const MAX_SEARCHES = 16;
/** The limits of the cache and of one layout in it, with the estimated memory of a name. */
const CACHE_BYTES = 8 * MIB;
const LAYOUT_BYTES = 256 * KIB;
const NAME_BYTES = 384;

/** The names of an object in their order; immutable. A name can be repeated. */
export class Layout {
  readonly names: readonly string[];
  /** Each name as it is written, up to its value. */
  readonly prefixes: readonly string[];
  readonly keys: readonly Name[];
  #separators: readonly string[] | undefined;
  #indexes: Map<string, number> | undefined;
  #searchCount = 0;

  /** `isShared`: many records have this instance, so a result for it is worth keeping. */
  constructor(names: readonly (string | Name)[], readonly isShared: boolean = true) {
    this.keys = names.map((name) => typeof name === "string" ? new Name(name) : name);
    this.names = this.keys.map(({ text }) => text);
    this.prefixes = this.keys.map(({ prefix }) => prefix);
  }

  get hasRepeats(): boolean {
    return this.#indexNames().size < this.names.length;
  }

  /** Returns the text between the previous value, or the opening brace, and this value. */
  separatorAt(index: number): string {
    this.#separators ??= this.prefixes.map((prefix, i) => i === 0 ? prefix : `,${prefix}`);
    return this.#separators[index] as string;
  }

  /** Returns the last field with this name. */
  indexOf(name: string): number | undefined {
    if (++this.#searchCount > MAX_SEARCHES) return this.#indexNames().get(name);
    const index = this.names.lastIndexOf(name);
    return index < 0 ? undefined : index;
  }

  /** Puts `start` before each name. Undefined unless the result can be shared. */
  nestedIn(start: string): Layout | undefined {
    const known = this.isShared ? nestings.get(this)?.get(start) : undefined;
    if (known !== undefined || !this.isShared || !admit(this.keys, start.length)) return known;
    const layout = new Layout(this.names.map((name) => start + name));
    nestings.set(this, (nestings.get(this) ?? new Map()).set(start, layout));
    return layout;
  }

  #indexNames(): ReadonlyMap<string, number> {
    return this.#indexes ??= new Map(this.names.map((name, i) => [name, i]));
  }
}

/** The names of a row, which need not be decoded to find their layout. */
export interface WrittenNames {
  hashNames(): number;
  hasLayout(layout: Layout): boolean;
  listNames(): Name[];
}

/** The cache of the process, which changes no result. It starts again when it is full. */
const byHash = new Map<number, Layout>();
const nestings = new Map<Layout, Map<string, Layout>>();
let cachedBytes = 0;
let last = new Layout([]);
/** A layout is shared from its second use on, so names that never repeat do not fill the cache. */
const seenHashes = new Int32Array(4_096);

export function findLayout(row: WrittenNames): Layout {
  if (row.hasLayout(last)) return last;
  const hash = row.hashNames() >>> 2;
  const known = byHash.get(hash);
  if (known !== undefined && row.hasLayout(known)) return last = known;
  const names = row.listNames();
  const isRepeated = seenHashes[hash % seenHashes.length] === hash;
  seenHashes[hash % seenHashes.length] = hash;
  if (!isRepeated || !admit(names, 0)) return new Layout(names, false);
  byHash.set(hash, last = new Layout(names));
  return last;
}

function admit(names: readonly Name[], addedChars: number): boolean {
  const bytes = names.reduce(
    (sum, { prefix }) => sum + NAME_BYTES + 4 * (prefix.length + addedChars),
    NAME_BYTES,
  );
  if (bytes > LAYOUT_BYTES) return false;
  if ((cachedBytes += bytes) > CACHE_BYTES) {
    byHash.clear();
    nestings.clear();
    cachedBytes = bytes;
  }
  return true;
}
