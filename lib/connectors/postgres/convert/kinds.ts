/**
 * The conversions. The sink converts a value in JavaScript, and `verify` reads it back in SQL, so an error
 * in one of them shows as a difference.
 */
import { Buffer, isUtf8 } from "node:buffer";
import { type FieldType, isJson, quoteString } from "../../../model/record/mod.ts";
import {
  bytesText,
  clockText,
  isHexText,
  parseBytes,
  parseUuid,
  textOf,
  timePrinter,
  unscaledOf,
  uuidText,
  withoutNul,
} from "../../../model/values/mod.ts";
import type { ColumnConversion } from "../../../steps/capabilities/mirror_ports.ts";
import type { ConversionName } from "./option.ts";

/** What a source or a column has. */
export type Family = "number" | "string" | "bytes" | "other";

export type Kind = Omit<ColumnConversion, "name"> & {
  readonly from: Family;
  /** Matches the names in `pg_type` of the columns that take its values; `text` covers all string types, and `enum` all enums. */
  readonly into: RegExp;
  /** What a value must be, to follow "is not". */
  readonly wants: string;
  /** Returns JSON, or undefined if the value is not as wanted. `digits`: those of the column's seconds. */
  readonly convert: (json: string, digits: number) => string | undefined;
  /** The result is a string with the text of a JSON value. */
  readonly givesJsonText?: boolean;
};

export const TIME_DIGITS = 6;
const MICROS = 1_000_000n;
/** An interval has 63 bits of microseconds. */
const COUNT_DIGITS = 18;
const UUID_BYTES = 16;
const printTimestamp = timePrinter(
  { kind: "timestamp", hasZone: true, precision: TIME_DIGITS },
  {},
);

export function familyOf({ kind }: FieldType): Family {
  if (kind === "integer" || kind === "decimal" || kind === "float") return "number";
  return kind === "string" || kind === "bytes" ? kind : "other";
}

/** `scale`: the power of ten that makes microseconds of the unit. */
function microsOf(json: string, scale: number, digits: number): bigint | undefined {
  const micros = unscaledOf(textOf(json) ?? "", scale, COUNT_DIGITS);
  const isExact = micros !== undefined && micros % 10n ** BigInt(TIME_DIGITS - digits) === 0n;
  return isExact ? micros : undefined;
}

function intervalText(micros: bigint): string {
  const size = micros < 0n ? -micros : micros;
  const fraction = `${size % MICROS}`.padStart(TIME_DIGITS, "0");
  return `"${micros < 0n ? "-" : ""}${clockText({ seconds: Number(size / MICROS), fraction })}"`;
}

function countOf(time: string, scale: number): string {
  return `trim_scale(extract(epoch from ${time})::numeric * ${10 ** (TIME_DIGITS - scale)})`;
}

function duration(unit: string, scale: number): Kind {
  return {
    from: "number",
    into: /^interval$/,
    type: "interval",
    wants: `a number of ${unit}s that the column holds exactly`,
    convert(json, digits) {
      const micros = microsOf(json, scale, digits);
      return micros === undefined ? undefined : intervalText(micros);
    },
    toTarget: (sql) => `((${sql})::float8 * interval '1 ${unit}')`,
    toSource: (sql) => countOf(sql, scale),
    compares: "number",
  };
}

function epoch(unit: string, scale: number): Kind {
  const { toTarget } = duration(unit, scale);
  return {
    from: "number",
    into: /^timestamp(tz)?$/,
    type: "timestamp with time zone",
    wants: `a number of ${unit}s since 1970 that the column holds exactly`,
    convert(json, digits) {
      const micros = microsOf(json, scale, digits);
      const time = micros === undefined ? undefined : printTimestamp(micros);
      // A later year is a count in a smaller unit.
      return time !== undefined && /^"\d{4}-/.test(time) ? time : undefined;
    },
    toTarget: (sql) => `(timestamptz 'epoch' + ${toTarget(sql)})`,
    toSource: (sql) => countOf(`${sql}::timestamptz`, scale),
    compares: "number",
  };
}

function bytesOf(json: string): Uint8Array | undefined {
  return json[0] === '"' ? parseBytes(textOf(json) ?? "!") : undefined;
}

/** A range of bytes: its start from 0, and its length. */
type Part = readonly [start: number, length: number];

/** `parts`: where the source stores each part of a UUID. `back`: the reverse. */
function uuid(parts: readonly Part[], back: readonly Part[]): Kind {
  const reorder = (sql: string, order: readonly Part[]): string =>
    order.map(([start, length]) => `substr(${sql}, ${start + 1}, ${length})`).join(" || ");
  return {
    from: "bytes",
    into: /^uuid$/,
    type: "uuid",
    wants: `${UUID_BYTES} bytes`,
    convert(json) {
      const bytes = bytesOf(json) ?? parseUuid(textOf(json) ?? "");
      if (bytes?.length !== UUID_BYTES) return undefined;
      return uuidText(Buffer.concat(parts.map(([at, length]) => bytes.subarray(at, at + length))));
    },
    toTarget: (sql) => `encode(${reorder(`(${sql})::bytea`, parts)}, 'hex')::uuid`,
    toSource: (sql) => `(${reorder(`uuid_send(${sql})`, back)})`,
  };
}

const JSON_KIND = {
  from: "string",
  into: /^jsonb?$/,
  type: "jsonb",
} as const;

export const JSON_TEXT: Kind = {
  ...JSON_KIND,
  wants: "valid JSON",
  givesJsonText: true,
  convert(json) {
    const text = textOf(json);
    return text !== undefined && isJson(text) ? quoteString(text) : undefined;
  },
  toTarget: (sql) => `(${sql})::text::jsonb`,
  toSource: (sql) => `${sql}::text`,
  compares: "json",
};

/** Text that is no JSON becomes a string. */
export const JSON_OR_STRING: Kind = {
  ...JSON_TEXT,
  convert: (json, digits) => JSON_TEXT.convert(json, digits) ?? quoteString(json),
};

export const KINDS: Readonly<Record<Exclude<ConversionName, "none">, Kind>> = {
  seconds: duration("second", 6),
  milliseconds: duration("millisecond", 3),
  microseconds: duration("microsecond", 0),
  epoch_seconds: epoch("second", 6),
  epoch_milliseconds: epoch("millisecond", 3),
  epoch_microseconds: epoch("microsecond", 0),
  uuid: uuid([[0, 16]], [[0, 16]]),
  // MySQL's `uuid_to_bin(…, 1)` puts the third group first, and the first group third.
  uuid_swapped: uuid([[4, 4], [2, 2], [0, 2], [8, 8]], [[6, 2], [4, 2], [0, 4], [8, 8]]),
  utf8: {
    from: "bytes",
    into: /^(text|enum)$/,
    type: "text",
    wants: "text in UTF-8",
    convert(json) {
      const bytes = bytesOf(json);
      return bytes && isUtf8(bytes) ? quoteString(Buffer.from(bytes).toString()) : undefined;
    },
    toTarget: (sql) => `convert_from((${sql})::bytea, 'UTF8')`,
    toSource: (sql) => `convert_to(${sql}::text, 'UTF8')`,
  },
  hex: {
    from: "bytes",
    into: /^text$/,
    type: "text",
    wants: "bytes",
    convert(json) {
      const bytes = bytesOf(json);
      return bytes && `"${bytes.toHex()}"`;
    },
    toTarget: (sql) => `encode((${sql})::bytea, 'hex')`,
    toSource: (sql) => `(chr(92) || 'x' || ${sql}::text)`,
  },
  bytes: {
    from: "string",
    into: /^bytea$/,
    type: "bytea",
    wants: "valid Unicode",
    convert(json) {
      const text = textOf(json);
      return text === undefined ? undefined : bytesText(Buffer.from(text), "hex");
    },
    toTarget: (sql) => `convert_to((${sql})::text, 'UTF8')`,
    toSource: (sql) => `convert_from(${sql}, 'UTF8')`,
    compares: "bytes",
  },
  boolean: {
    from: "number",
    into: /^bool$/,
    type: "boolean",
    wants: "0 or 1",
    convert(json) {
      const text = textOf(json) ?? "";
      return /^(1|true)$/.test(text) ? "true" : /^(0|false)$/.test(text) ? "false" : undefined;
    },
    toTarget: (sql) => `(${sql})::text::boolean`,
    toSource: (sql) => `${sql}::int`,
    compares: "number",
  },
  json: JSON_TEXT,
  json_string: {
    ...JSON_KIND,
    wants: "a string",
    convert: (json) => json[0] === '"' ? json : undefined,
    toTarget: (sql) => `to_jsonb((${sql})::text)`,
    toSource: (sql) => `(${sql} #>> '{}')`,
  },
  strip_nul: {
    from: "string",
    into: /^text$/,
    type: "text",
    wants: "valid JSON",
    convert: withoutNul,
    toTarget: (sql) => sql,
    toSource: (sql) => sql,
    compares: "without nul",
  },
};

/** The conversion of undeclared text for a `bytea`. A sink without binary columns has stored bytes as `\x00ff`. */
export const BYTES_OR_HEX: Kind = {
  ...KINDS.bytes,
  convert: (json, digits) => isHexText(json) ? json : KINDS.bytes.convert(json, digits),
  compares: "bytes or hex",
};

/** The conversion `strip_nul` for the strings within a JSON value. */
export const JSON_WITHOUT_NUL: Kind = { ...KINDS.strip_nul, ...JSON_KIND, from: "other" };
