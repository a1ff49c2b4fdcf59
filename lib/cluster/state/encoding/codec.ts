/**
 * Declares a stored form once, for writing and reading. The order of a declaration is the order of the
 * stored fields, so it must never change.
 */
import {
  DecodeError,
  type FieldReader,
  type Packed,
  packEnum,
  packInt64,
  packInteger,
  packIntegers,
  packList,
  packNumber,
  packSignedInteger,
  packString,
  packStringList,
  packStringMap,
  packUint64,
} from "./record_codec.ts";

/** A value takes any number of consecutive fields of a record. */
export type Codec<T> = {
  readonly pack: (value: T, fields: Packed[]) => void;
  readonly read: (fields: FieldReader) => T;
  /** Its property is left out where it reads undefined. */
  readonly isTail?: boolean;
};

export type Codecs<T> = { readonly [K in keyof Required<T>]: Codec<T[K]> };

type Typed = { readonly type: string };
export type ByType<U extends Typed> = { readonly [M in U as M["type"]]: M };
export type CommandCodecs<C extends Typed> = {
  readonly [T in keyof ByType<C>]: Codec<ByType<C>[T]>;
};

function field<T>(pack: (value: T) => Packed, read: Codec<T>["read"]): Codec<T> {
  return { pack: (value, fields) => void fields.push(pack(value)), read };
}

export const string: Codec<string> = field(packString, (it) => it.string());
/** For strings that many records share. */
export const interned: Codec<string> = field(packString, (it) => it.internedString());
export const strings: Codec<readonly string[]> = field(
  packStringList,
  (it) => it.internedStrings(),
);
export const stringMap: Codec<ReadonlyMap<string, string>> = field(
  packStringMap,
  (it) => it.stringMap(),
);
export const integer: Codec<number> = field(packInteger, (it) => it.integer());
export const signedInteger: Codec<number> = field(packSignedInteger, (it) => it.signedInteger());
export const integers: Codec<readonly number[]> = field(packIntegers, (it) => it.integers());
export const number: Codec<number> = field(packNumber, (it) => it.number());
export const uint64: Codec<bigint> = field(packUint64, (it) => it.uint64());
export const int64: Codec<bigint> = field(packInt64, (it) => it.int64());
export const boolean: Codec<boolean> = field((value) => value, (it) => it.boolean());
export const bytes: Codec<Uint8Array> = field((value) => value, (it) => it.bytes());

/** Stored by index, so `values` can only be appended to. */
export function oneOf<const T extends string>(values: readonly T[]): Codec<T> {
  return field((value) => packEnum(values, value), (it) => it.enum(values));
}

/** The properties of an object, one after another. */
export function inline<T>(codecs: Codecs<NoInfer<T>>): Codec<T> {
  const names = Object.keys(codecs) as (keyof T)[];
  const parts = names.map((name) => codecs[name] as Codec<T[keyof T]>);
  return {
    pack(value, fields) {
      for (let i = 0; i < parts.length; i++) parts[i]!.pack(value[names[i]!], fields);
    },
    read(fields) {
      const object = {} as T;
      for (let i = 0; i < parts.length; i++) {
        const value = parts[i]!.read(fields);
        if (value !== undefined || !parts[i]!.isTail) object[names[i]!] = value;
      }
      return object;
    },
  };
}

/** One field that is a record of its own. */
export function nested<T>({ pack, read }: Codec<T>): Codec<T> {
  return field(
    (value) => packList(packed({ pack }, value)),
    (fields) => {
      const record = fields.record();
      const value = read(record);
      record.expectEnd();
      return value;
    },
  );
}

export function record<T>(codecs: Codecs<NoInfer<T>>): Codec<T> {
  return nested(inline<T>(codecs));
}

/** Items up to the end of the record. */
export function rest<T>(item: Codec<T>): Codec<readonly T[]> {
  return {
    pack(items, fields) {
      for (const value of items) item.pack(value, fields);
    },
    read(fields) {
      const items: T[] = [];
      while (fields.hasMore) items.push(item.read(fields));
      return items;
    },
  };
}

export function list<T>(item: Codec<T>): Codec<readonly T[]> {
  return nested(rest(item));
}

/** [key, ...value, key, ...] */
export function map<K, V>(key: Codec<K>, value: Codec<V>): Codec<ReadonlyMap<K, V>> {
  return nested({
    pack(entries, fields) {
      for (const entry of entries) {
        key.pack(entry[0], fields);
        value.pack(entry[1], fields);
      }
    },
    read(fields) {
      const entries = new Map<K, V>();
      while (fields.hasMore) entries.set(key.read(fields), value.read(fields));
      return entries;
    },
  });
}

/** Undefined is stored as null. */
export function nullable<T>({ pack, read }: Codec<T>): Codec<T | undefined> {
  return {
    pack: (value, fields) => value === undefined ? void fields.push(null) : pack(value, fields),
    read: (fields) => fields.skipNull() ? undefined : read(fields),
  };
}

/** At the end of a record, and only if it is set: older versions reject fields that they do not know. */
export function tail<T>({ pack, read }: Codec<T>): Codec<T | undefined> {
  return {
    pack: (value, fields) => value === undefined ? undefined : pack(value, fields),
    read: (fields) => fields.hasMore ? read(fields) : undefined,
    isTail: true,
  };
}

/** Stores another form of the value. `restore` can throw DecodeError. */
export function converted<T, S>(
  { pack, read }: Codec<S>,
  store: (value: T) => NoInfer<S>,
  restore: (stored: S) => T,
): Codec<T> {
  return {
    pack: (value, fields) => pack(store(value), fields),
    read: (fields) => restore(read(fields)),
  };
}

/** Undefined is stored as `none`. */
export function orNone<T>(codec: Codec<T>, none: T): Codec<T | undefined> {
  return converted(codec, (it) => it ?? none, (it): T | undefined => it === none ? undefined : it);
}

/** For a value that can contain itself. */
export function lazy<T>(codec: () => Codec<T>): Codec<T> {
  return {
    pack: (value, fields) => codec().pack(value, fields),
    read: (fields) => codec().read(fields),
  };
}

type Cases<U extends Typed> = {
  readonly [T in keyof ByType<U>]: Codecs<Omit<ByType<U>[T], "type">> | Codec<ByType<U>[T]>;
};

/** For each type, the codecs of its properties, or one codec for all. The type is not stored. */
export function byType<U extends Typed>(cases: Cases<U>): CommandCodecs<U> {
  const entries = Object.entries<object>(cases).map(([type, codecs]) => {
    const constant: Codec<string> = { pack() {}, read: () => type };
    return [type, "pack" in codecs ? codecs : inline<Typed>({ type: constant, ...codecs })];
  });
  return Object.fromEntries(entries);
}

/** The index of the type among `cases`, which can only be appended to, and then its properties. */
export function union<U extends Typed>(
  cases: Cases<U>,
  typeOf: (types: readonly string[]) => Codec<string> = oneOf,
): Codec<U> {
  const codecs = byType<U>(cases) as unknown as Readonly<Record<string, Codec<U>>>;
  const type = typeOf(Object.keys(cases));
  return {
    pack(value, fields) {
      type.pack(value.type, fields);
      codecs[value.type]!.pack(value, fields);
    },
    read: (fields) => codecs[type.read(fields)]!.read(fields),
  };
}

/** The fields of `value`, after those of `head`. */
export function packed<T>(
  { pack }: Pick<Codec<T>, "pack">,
  value: NoInfer<T>,
  ...head: Packed[]
): Packed[] {
  pack(value, head);
  return head;
}

/** For a `restore` that finds an impossible value. */
export function invalid(reason: string): never {
  throw new DecodeError(reason);
}
