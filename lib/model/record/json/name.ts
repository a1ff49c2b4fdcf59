/** The names of fields, in the forms in which they are compared with bytes. */
import { quoteString, stringOf } from "./json_text.ts";
import { tagOf } from "./scan.ts";

const ENCODER = new TextEncoder();
const MAX_CACHED_NAMES = 4_096;
const MAX_CACHED_CHARS = 256;
/** A prime, so that each part of a tag counts. */
const SLOTS = 251;
const CACHE = new Map<string, Name>();

/** A path with dots leads into the field `head`, and continues there with `rest`. */
export type Split = { readonly head: Name; readonly rest: Name };

/** The name of a field, or a path. */
export class Name {
  #bytes: Uint8Array | undefined;
  #tag = -1;
  #splits: readonly Split[] | undefined;

  /** `prefix`: the name as it is written, up to its value. */
  constructor(readonly text: string, readonly prefix: string = `${quoteString(text)}:`) {}

  /** Returns a name that has usually been prepared before. The cache changes no result. */
  static of(text: string): Name {
    const known = CACHE.get(text);
    if (known !== undefined || text.length > MAX_CACHED_CHARS) return known ?? new Name(text);
    if (CACHE.size === MAX_CACHED_NAMES) CACHE.clear();
    // The text can be a slice of a whole batch, which it would keep in memory.
    const name = Name.parse(`${JSON.stringify(text)}:`);
    CACHE.set(name.text, name);
    return name;
  }

  static parse(prefix: string): Name {
    const end = prefix.lastIndexOf('"');
    const isPlain = !prefix.includes("\\");
    return new Name(isPlain ? prefix.slice(1, end) : stringOf(prefix.slice(0, end + 1)), prefix);
  }

  /** `prefix` in UTF-8. */
  get bytes(): Uint8Array {
    return this.#bytes ??= ENCODER.encode(this.prefix);
  }

  /** The tag that an index has for this name, if `prefix` has no space. */
  get tag(): number {
    return this.#tag >= 0 ? this.#tag : this.#tag = tagOf(this.bytes, 0, this.bytes.length - 1);
  }

  /** The path split at each of its dots, since a name can contain dots too. */
  get splits(): readonly Split[] {
    return this.#splits ??= Array.from(this.text.matchAll(/\./g), ({ index }) => ({
      head: new Name(this.text.slice(0, index)),
      rest: new Name(this.text.slice(index + 1)),
    }));
  }
}

/** Values by name, for a row that looks up each of its fields. */
export class NameMap<T> {
  readonly #slots: (readonly (readonly [Name, T])[])[];

  constructor(readonly byText: ReadonlyMap<string, T>) {
    const entries = Array.from(byText, ([text, value]) => [new Name(text), value] as const);
    const bySlot = Map.groupBy(entries, ([{ tag }]) => tag % SLOTS);
    this.#slots = Array.from({ length: SLOTS }, (_, slot) => bySlot.get(slot) ?? []);
  }

  /** The names that can have this tag, with their values. */
  candidatesFor(tag: number): readonly (readonly [Name, T])[] {
    return this.#slots[tag % SLOTS] as readonly (readonly [Name, T])[];
  }
}

/** Whether `count` bytes of the prefix of `name` stand at `start`, where a quote is. */
export function hasBytes(bytes: Uint8Array, start: number, name: Name, count: number): boolean {
  const wanted = name.bytes;
  for (let i = 1; i < count; i++) if (bytes[start + i] !== wanted[i]) return false;
  return true;
}
