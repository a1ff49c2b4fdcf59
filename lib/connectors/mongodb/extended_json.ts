/** Reads the type wrappers of Extended JSON. The driver's own parser rounds numbers, and lets many mistakes pass. */
import {
  Binary,
  BSON,
  BSONRegExp,
  BSONSymbol,
  Code,
  Decimal128,
  Double,
  MaxKey,
  MinKey,
  ObjectId,
  Timestamp,
} from "mongodb";
import { membersOf } from "../../model/record/mod.ts";
import { parseInteger, parseUuid, textOf } from "../../model/values/mod.ts";

/** The fields of an object, each with its value as JSON. */
type JsonFields = ReadonlyMap<string, string>;

/** Returns undefined if the string is no time. */
export type DateParser = (text: string) => Date | undefined;

type Wrapper = {
  /** Follows "must be" in an error. */
  readonly rule: string;
  /** Returns undefined if the value breaks the rule. */
  readonly read: (json: string, parseDate: DateParser) => unknown;
};

export type Unwrapped = { readonly value: unknown } | { readonly error: string };

const OBJECT_ID = /^[\da-f]{24}$/i;
const SUBTYPE = /^[\da-f]{1,2}$/i;
const NUMBER = /^-?\d+(\.\d+)?(e[+-]?\d+)?$/i;
export const NOT_FINITE = /^(NaN|-?Infinity)$/;

const MAX_LONG = 2n ** 63n - 1n;

/** The server decodes this subtype, and fails the whole command for an invalid one. */
const COMPRESSED_COLUMN = 7;

const DEPRECATED: Wrapper = {
  rule: "replaced, since its type is deprecated",
  read: () => undefined,
};

const WRAPPERS: ReadonlyMap<string, Wrapper> = new Map(Object.entries<Wrapper>({
  $oid: { rule: "a string of 24 hex digits", read: readObjectId },
  $date: {
    rule:
      "a time such as 2026-03-01T00:00:00Z, or milliseconds since 1970 that a double holds exactly",
    read: readDate,
  },
  $numberInt: { rule: "an integer of 32 bits", read: (json) => readInteger(json, 32, true) },
  $numberLong: { rule: "an integer of 64 bits", read: readLong },
  $numberDouble: { rule: "a number in the range of a double", read: readDouble },
  $numberDecimal: { rule: "a number of at most 34 digits", read: readDecimal },
  $binary: { rule: "valid data in base64, with a subType in hex other than 07", read: readBinary },
  $uuid: { rule: "a UUID with hyphens", read: readUuid },
  $timestamp: { rule: "an object with t and i, unsigned integers of 32 bits", read: readTimestamp },
  $regularExpression: { rule: "an object with a pattern, and options of ilmsux", read: readRegExp },
  $minKey: { rule: "1", read: (json) => json === "1" ? new MinKey() : undefined },
  $maxKey: { rule: "1", read: (json) => json === "1" ? new MaxKey() : undefined },
  $code: { rule: "a string", read: (json) => fromString(json, (it) => new Code(it)) },
  $symbol: { rule: "a string", read: (json) => fromString(json, (it) => new BSONSymbol(it)) },
  $undefined: DEPRECATED,
  $dbPointer: DEPRECATED,
}));

/** A date of BSON has 64 bits, far more than one of JavaScript. The driver writes what `getTime` returns. */
class DistantDate extends Date {
  constructor(private readonly ms: number) {
    super(0);
  }

  override getTime(): number {
    return this.ms;
  }
}

type Member = NonNullable<ReturnType<typeof membersOf>>[number];

/** Returns the name of the wrapper among the fields of an object. */
export function findWrapper(members: readonly Member[]): string | undefined {
  const found = members.find(({ key }) => key[0] === "$" && WRAPPERS.has(key));
  return found?.key ?? (isOldRegExp(members) ? "$regularExpression" : undefined);
}

/** Version 1 of Extended JSON has exactly these two strings. Any other object with `$regex` is a stored query. */
function isOldRegExp(members: readonly Member[]): boolean {
  const hasString = (name: string): boolean =>
    members.some(({ key, text, valueAt }) => key === name && text[valueAt] === '"');
  return members.length === 2 && hasString("$regex") && hasString("$options");
}

/** Returns the value of an object that has the wrapper `name` among its fields. */
export function unwrap(name: string, object: string, parseDate: DateParser): Unwrapped {
  const fields = withCurrentRegExp(withCurrentBinary(fieldsOf(object)));
  if (fields.size > 1) return { error: `${name} must be the only field of its object` };
  const { rule, read } = WRAPPERS.get(name) as Wrapper;
  try {
    const value = read(fields.get(name) as string, parseDate);
    if (value !== undefined) return { value };
  } catch (error) {
    if (!BSON.BSONError.isBSONError(error)) throw error;
  }
  return { error: `${name} must be ${rule}` };
}

/** Version 1 of Extended JSON has the subtype in `$type`, beside the data. */
function withCurrentBinary(fields: JsonFields): JsonFields {
  const base64 = fields.get("$binary");
  const subType = fields.get("$type");
  if (base64 === undefined || subType === undefined || fields.size > 2) return fields;
  return new Map([["$binary", `{"base64":${base64},"subType":${subType}}`]]);
}

function withCurrentRegExp(fields: JsonFields): JsonFields {
  const pattern = fields.get("$regex");
  const options = fields.get("$options");
  if (pattern === undefined || options === undefined || fields.size > 2) return fields;
  return new Map([["$regularExpression", `{"pattern":${pattern},"options":${options}}`]]);
}

function fieldsOf(json: string): JsonFields {
  return new Map(membersOf(json)?.map(({ key, text, valueAt }) => [key, text.slice(valueAt)]));
}

/** Returns the values of `names`, or none unless the object has exactly these fields. */
function valuesOf(json: string, names: readonly string[]): readonly string[] {
  const fields = fieldsOf(json);
  const isExact = fields.size === names.length && names.every((name) => fields.has(name));
  return isExact ? names.map((name) => fields.get(name) as string) : [];
}

function stringIn(json: string): string | undefined {
  return json[0] === '"' ? textOf(json) : undefined;
}

function fromString<T>(json: string, convert: (text: string) => T): T | undefined {
  const text = stringIn(json);
  return text === undefined ? undefined : convert(text);
}

function readObjectId(json: string): ObjectId | undefined {
  return fromString(json, (hex) => OBJECT_ID.test(hex) ? new ObjectId(hex) : undefined);
}

function readDate(json: string, parseDate: DateParser): Date | undefined {
  if (json[0] === '"') return fromString(json, parseDate);
  const [ms = json] = valuesOf(json, ["$numberLong"]);
  const exact = readLong(ms);
  if (exact === undefined) return undefined;
  const date = new Date(Number(exact));
  if (!Number.isNaN(date.getTime())) return date;
  // The driver takes a double, and writes 2^63 as the largest value.
  const isKept = BigInt(Number(exact)) === exact || exact === MAX_LONG;
  return isKept ? new DistantDate(Number(exact)) : undefined;
}

/** Extended JSON has numbers in strings. A bare one is read too, since an expression gives that. */
function readInteger(json: string, bits: number, isSigned: boolean): number | bigint | undefined {
  const text = textOf(json) ?? "";
  return NUMBER.test(text) ? parseInteger(text, bits, isSigned) : undefined;
}

function readLong(json: string): bigint | undefined {
  const value = readInteger(json, 64, true);
  return value === undefined ? undefined : BigInt(value);
}

function readDouble(json: string): Double | undefined {
  const text = textOf(json) ?? "";
  const value = Number(text);
  const isValid = NUMBER.test(text) ? Number.isFinite(value) : NOT_FINITE.test(text);
  return isValid ? new Double(value) : undefined;
}

function readDecimal(json: string): Decimal128 {
  return Decimal128.fromString(textOf(json) ?? "");
}

function readBinary(json: string): Binary | undefined {
  const [base64, hex = ""] = valuesOf(json, ["base64", "subType"]).map(stringIn);
  const bytes = base64 === undefined ? undefined : decodeBase64(base64);
  const subType = parseInt(hex, 16);
  if (bytes === undefined || !SUBTYPE.test(hex) || subType === COMPRESSED_COLUMN) return undefined;
  const binary = new Binary(bytes, subType);
  // The driver checks a vector only when it writes one, which would fail the whole batch.
  if (subType === Binary.SUBTYPE_VECTOR) BSON.serialize({ binary });
  return binary;
}

function decodeBase64(text: string): Uint8Array | undefined {
  try {
    return Uint8Array.fromBase64(text);
  } catch {
    return undefined;
  }
}

function readUuid(json: string): Binary | undefined {
  const bytes = fromString(json, parseUuid);
  return bytes && new Binary(bytes, Binary.SUBTYPE_UUID);
}

function readTimestamp(json: string): Timestamp | undefined {
  const [t, i] = valuesOf(json, ["t", "i"]).map((it) => readInteger(it, 32, false));
  if (t === undefined || i === undefined) return undefined;
  return new Timestamp({ t: Number(t), i: Number(i) });
}

function readRegExp(json: string): BSONRegExp | undefined {
  const [pattern, options] = valuesOf(json, ["pattern", "options"]).map(stringIn);
  if (pattern === undefined || options === undefined) return undefined;
  return new BSONRegExp(pattern, options);
}
