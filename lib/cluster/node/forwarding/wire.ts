/**
 * Parts of the messages between members. Unlike stored records, they have names for enums, and a reader
 * ignores the fields that a newer version appends.
 */
import { decode, encode } from "@msgpack/msgpack";
import { ConveyorError, type ErrorCode } from "../../../base/mod.ts";
import { codec as c, DecodeError, FieldReader } from "../../state/mod.ts";

export const string: c.Codec<string> = {
  pack: (value, fields) => void fields.push(value),
  read: (fields) => fields.string(),
};

/** One field that is an array. */
export function array<T>({ pack, read }: c.Codec<T>): c.Codec<T> {
  return {
    pack: (value, fields) => void fields.push(c.packed({ pack }, value)),
    read: (fields) => read(fields.record()),
  };
}

export function tuple<T>(codecs: c.Codecs<NoInfer<T>>): c.Codec<T> {
  return array(c.inline<T>(codecs));
}

export function list<T>(item: c.Codec<T>): c.Codec<readonly T[]> {
  return array(c.rest(item));
}

/** [[key, ...value], ...] */
export function entries<V>(value: c.Codec<V>): c.Codec<ReadonlyMap<string, V>> {
  return c.converted(
    list(tuple<{ key: string; value: V }>({ key: string, value })),
    (map: ReadonlyMap<string, V>) => Array.from(map, ([key, value]) => ({ key, value })),
    (all): ReadonlyMap<string, V> => new Map(all.map(({ key, value }) => [key, value])),
  );
}

/** Null on the wire for a property that is left out. */
export function optional<T>(codec: c.Codec<T>): c.Codec<T | undefined> {
  return { ...c.nullable(codec), isTail: true };
}

export function name<const T extends string>(names: readonly T[]): c.Codec<T> {
  return c.converted(
    string,
    (it: T) => it,
    (it) => names.find((known) => known === it) ?? c.invalid(`unknown name ${it}`),
  );
}

/** [type, ...properties] */
export function union<U extends { readonly type: string }>(
  cases: Parameters<typeof c.byType<U>>[0],
): c.Codec<U> {
  return array(c.union<U>(cases, name));
}

export type Message<T> = {
  readonly encode: (value: T) => Uint8Array;
  /** Throws ConveyorError. */
  readonly decode: (bytes: Uint8Array) => T;
};

/** `codec` has the fields of the outermost array. */
export function message<T>(
  codec: c.Codec<T>,
  what: string,
  code: ErrorCode = "invalid_argument",
): Message<T> {
  return {
    encode: (value) => encode(c.packed(codec, value)),
    decode(bytes) {
      try {
        return codec.read(FieldReader.decode(bytes, decode));
      } catch (error) {
        throw error instanceof DecodeError ? new ConveyorError(code, `malformed ${what}`) : error;
      }
    },
  };
}
