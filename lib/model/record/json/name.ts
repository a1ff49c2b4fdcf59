/** The names of fields, in the forms in which they are compared with bytes. */
import { quoteString, stringOf } from "./json_text.ts";

const ENCODER = new TextEncoder();
const MAX_CACHED_NAMES = 4_096;
const MAX_CACHED_CHARS = 256;
const CACHE = new Map<string, Name>();

/** A path with dots leads into the field `head`, and continues there with `rest`. */
export type Split = { readonly head: Name; readonly rest: Name };

/** The name of a field, or a path. */
export class Name {
  #bytes: Uint8Array | undefined;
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

  /** One for each dot, since a name can contain dots too. */
  get splits(): readonly Split[] {
    return this.#splits ??= Array.from(this.text.matchAll(/\./g), ({ index }) => ({
      head: new Name(this.text.slice(0, index)),
      rest: new Name(this.text.slice(index + 1)),
    }));
  }
}

/** Values by name, for a row that looks up each of its fields. */
export class NameMap<T> {
  readonly #slots: { readonly name: Name; readonly value: T }[][] = [];

  constructor(readonly byText: ReadonlyMap<string, T>) {
    for (let slot = 0; slot <= 0xff; slot++) this.#slots.push([]);
    for (const [text, value] of byText) {
      const name = new Name(text);
      this.#slots[slotOf(name.bytes, 0, name.bytes.length - 1)]?.push({ name, value });
    }
  }

  /** The range has a name in quotes, without escapes. */
  find(bytes: Uint8Array, start: number, end: number): T | undefined {
    for (const { name, value } of this.#slots[slotOf(bytes, start, end)] ?? []) {
      if (name.bytes.length - 1 === end - start && hasBytes(bytes, start, name, end - start)) {
        return value;
      }
    }
    return undefined;
  }
}

/** Whether the first `count` bytes of the prefix of `name` stand at `start`. Names differ most at their end. */
export function hasBytes(bytes: Uint8Array, start: number, name: Name, count: number): boolean {
  const wanted = name.bytes;
  for (let i = count - 1; i > 0; i--) if (bytes[start + i] !== wanted[i]) return false;
  return true;
}

function slotOf(bytes: Uint8Array, start: number, end: number): number {
  return 31 * (end - start) + 7 * (bytes[start + 1] as number) + (bytes[end - 2] as number) & 0xff;
}
