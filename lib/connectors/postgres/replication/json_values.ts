/** Turns the text of a value into the JSON that `row_to_json` makes of it. */
import { quoteString } from "../../../model/record/mod.ts";
import { inNotation, type ToJson } from "../../../databases/changes/row_format.ts";
import type { Types } from "../read/fields.ts";
import { toUtcText } from "./utc_text.ts";

const QUOTED = String.raw`"([^"\\]*(?:\\.[^"\\]*)*)"`;
const HSTORE_PAIR = new RegExp(`${QUOTED}=>(?:NULL|${QUOTED})`, "gs");
const COMPOSITE_FIELD = /[(,](?:"([^"]*(?:""[^"]*)*)"|([^,)]*))/gs;

/** `NaN` and `Infinity` are strings. */
const number = inNotation("number", (text) => /^-?\d/.test(text) ? text : quoteString(text));
const unchanged: ToJson = (text) => text;
const timestamp = inNotation("timestamp", (text) => quoteString(text.replace(" ", "T")));
const zonedTimestamp = inNotation(
  "timestamp",
  (text) => timestamp(text.replace(/([+-]\d\d)( BC)?$/, "$1:00$2")),
);

const TIMESTAMPTZ = 1184;

/** By the ids of the built-in types, which never change. */
const BUILT_IN = new Map<number, ToJson>([
  [16, inNotation("boolean", (text) => text === "t" ? "true" : "false")],
  ...[114, 3802].map((oid) => [oid, unchanged] as const),
  ...[20, 21, 23, 700, 701, 1700].map((oid) => [oid, number] as const),
  [1114, timestamp],
  [TIMESTAMPTZ, zonedTimestamp],
]);

/** The values of a type that was dropped are strings. `toUtc`: the session is in another zone. */
export function converterOf(oid: number, types: Types, toUtc = false): ToJson {
  const [builtIn, type] = [BUILT_IN.get(oid), types.get(oid)];
  if (builtIn !== undefined && oid === TIMESTAMPTZ && toUtc) {
    return (text) => builtIn(toUtcText(text));
  }
  if (builtIn !== undefined || type === undefined) return builtIn ?? quoteString;
  if (type.base !== 0) return converterOf(type.base, types, toUtc);
  if (type.items !== 0) {
    return arrayOf(converterOf(type.items, types, toUtc), types.get(type.items)?.delimiter ?? ",");
  }
  if (type.fields !== null) {
    return compositeOf(
      type.fields.map(({ name, type }) => [name, converterOf(type, types, toUtc)]),
    );
  }
  return type.name === "hstore" ? hstore : quoteString;
}

function arrayOf(convert: ToJson, delimiter: string): ToJson {
  const hex = `\\x${delimiter.charCodeAt(0).toString(16).padStart(2, "0")}`;
  const token = new RegExp(`${QUOTED}|([^{}${hex}]+)|[^]`, "gs");
  return (text) => {
    // `int2vector` and `oidvector`.
    if (!/^[{[]/.test(text)) return `[${text.split(" ").filter(Boolean).map(convert).join()}]`;
    // Bounds such as `[0:1]=` come first.
    return text.slice(text.indexOf("{")).replaceAll(
      token,
      (all, quoted?: string, bare?: string) => {
        if (quoted !== undefined) return convert(unescape(quoted));
        if (bare !== undefined) return bare === "NULL" ? "null" : convert(bare);
        return all === "{" ? "[" : all === "}" ? "]" : ",";
      },
    );
  };
}

function compositeOf(fields: readonly (readonly [name: string, convert: ToJson])[]): ToJson {
  return (text) => {
    const values = Array.from(
      text.matchAll(COMPOSITE_FIELD),
      ([, quoted, bare]) => quoted?.replaceAll(/["\\](.)/gs, "$1") ?? (bare || null),
    );
    // The type has been altered since the change.
    if (values.length !== fields.length) return quoteString(text);
    const members = fields.map(([name, convert], i) => {
      const value = values[i] ?? null;
      return `${quoteString(name)}:${value === null ? "null" : convert(value)}`;
    });
    return `{${members.join()}}`;
  };
}

function hstore(text: string): string {
  const quote = (it: string | undefined) => it === undefined ? "null" : quoteString(unescape(it));
  const pairs = Array.from(text.matchAll(HSTORE_PAIR), ([, k, v]) => `${quote(k)}: ${quote(v)}`);
  return `{${pairs.join(", ")}}`;
}

function unescape(text: string): string {
  return text.replaceAll(/\\(.)/gs, "$1");
}
