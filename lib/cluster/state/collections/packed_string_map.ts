import { PackedStringReader } from "./packed_strings.ts";

/** A map of strings whose values are packed into one string. Lookups take O(keys). */
export class PackedStringMap implements ReadonlyMap<string, string> {
  /** `packedValues` holds one value for each of `names`, which must be unique. */
  constructor(private readonly names: readonly string[], private readonly packedValues: string) {}

  get size(): number {
    return this.names.length;
  }

  has(key: string): boolean {
    return this.names.includes(key);
  }

  get(key: string): string | undefined {
    const index = this.names.indexOf(key);
    if (index < 0) return undefined;
    const values = new PackedStringReader(this.packedValues);
    values.skip(index);
    return values.next();
  }

  forEach(
    callback: (value: string, key: string, map: ReadonlyMap<string, string>) => void,
    thisArg?: unknown,
  ): void {
    for (const [key, value] of this) callback.call(thisArg, value, key, this);
  }

  *entries(): Generator<[string, string], undefined> {
    const values = new PackedStringReader(this.packedValues);
    for (const key of this.names) yield [key, values.next()];
  }

  *keys(): Generator<string, undefined> {
    yield* this.names;
  }

  *values(): Generator<string, undefined> {
    for (const [, value] of this) yield value;
  }

  [Symbol.iterator](): Generator<[string, string], undefined> {
    return this.entries();
  }
}
