/** Converts JSON to the values of BSON, with the types that the source knows or that Extended JSON names. */
import { Binary, Decimal128, Double } from "mongodb";
import { formatValue } from "../../base/config/mod.ts";
import {
  type Field,
  type FieldType,
  itemsOf,
  membersOf,
  NESTED_TIMES,
  RecordError,
  type Shape,
} from "../../model/record/mod.ts";
import {
  floatText,
  hasQuotients,
  isExactFloat,
  isQuotientAt,
  isSameNumber,
  parseBytes,
  parseInteger,
  parseTime,
  parseUuid,
  textOf,
  withNearestFloats,
} from "../../model/values/mod.ts";
import type { ValueCounts } from "../../steps/value_counts.ts";
import { refuseArrayBounds } from "../../steps/literals.ts";
import { shortValue } from "../../steps/short_value.ts";
import { findWrapper, NOT_FINITE, unwrap } from "./extended_json.ts";
import { MONGODB_LIMITS } from "./limits.ts";

export type Fields = Map<string, unknown>;

type Members = NonNullable<ReturnType<typeof membersOf>>;

const INTEGER = /^(?:0|-?[1-9]\d*)$/;
const BELOW_MILLISECONDS = /(?<=\.\d{3})\d+/;
const DATE = { kind: "timestamp", hasZone: true, precision: 3 } as const;
const IN_UTC = { acceptsDates: true, assumesUtc: true } as const;

const TYPES = new WeakMap<readonly Field[], ReadonlyMap<string, FieldType>>();

/** Converts records to documents. The methods throw RecordError or InvalidJsonError. */
export class Documents {
  /** The top-level field that is being converted. */
  #name = "";

  constructor(private readonly key: readonly string[], private readonly strings: ValueCounts) {}

  /** A nested time stays a string: a replayed dead letter would lack its type, and so mix two types in a field. */
  fromPayload(json: string, shape: Shape | undefined): Fields {
    refuseArrayBounds(shape, "MongoDB");
    const document = this.toDocument(withDoubleQuotients(json, shape), shape?.fields);
    for (const path of shape?.[NESTED_TIMES]?.keys() ?? []) {
      if (!hasStringAt(document, path.split("."))) continue;
      this.#name = path;
      this.#noteString("since parse types only top-level fields; move it there before parse");
    }
    return document;
  }

  toDocument(json: string, fields: readonly Field[] | undefined): Fields {
    const members = membersOf(json);
    if (members === undefined) throw new RecordError("the payload is not a JSON object");
    return this.#fromMembers(members, fields, 1);
  }

  #fromMembers(members: Members, fields: readonly Field[] | undefined, depth: number): Fields {
    const types = fields && typesOf(fields);
    const document: Fields = new Map();
    for (const { key, text, valueAt } of members) {
      if (depth === 1) {
        this.#name = key;
        if (key[0] === "$") throw this.#refuse("starts with $, as an operator does; rename it");
      }
      if (key.includes("\0") || !key.isWellFormed()) {
        throw this.#refuse("has a name with a null character or invalid Unicode");
      }
      document.set(key, this.#toValue(text.slice(valueAt), types?.get(key), depth));
    }
    return document;
  }

  #toValue(json: string, type: FieldType | undefined, depth: number): unknown {
    if (depth > MONGODB_LIMITS.depth) {
      throw this.#refuse(`has more than ${MONGODB_LIMITS.depth} levels`);
    }
    switch (json[0]) {
      case '"': {
        const text = textOf(json);
        if (text === undefined) throw this.#refuse("is not valid Unicode");
        return type === undefined ? text : this.#fromString(text, type) ?? this.#keep(text, type);
      }
      case "{":
        return this.#fromObject(json, type, depth);
      case "[": {
        // An array of PostgreSQL has the same type in each dimension.
        const items = type?.kind === "list" ? type.items : type;
        return itemsOf(json)?.map(({ text }) => this.#toValue(text, items, depth + 1));
      }
      case "t":
        return true;
      case "f":
        return false;
      case "n":
        return null;
      default:
        return this.#fromNumber(json, type);
    }
  }

  #fromObject(json: string, type: FieldType | undefined, depth: number): unknown {
    const members = membersOf(json) ?? [];
    const wrapper = findWrapper(members);
    if (wrapper === undefined) {
      const fields = type?.kind === "object" ? type.fields : undefined;
      return this.#fromMembers(members, fields, depth + 1);
    }
    const result = unwrap(wrapper, json, (text) => this.#toDate(text));
    if ("value" in result) return result.value;
    throw this.#refuse(`has the invalid Extended JSON ${shortValue(json)}: ${result.error}`);
  }

  #fromNumber(json: string, type: FieldType | undefined): unknown {
    if (type?.kind === "float" && isExactFloat(json, 64)) return new Double(Number(json));
    if (type?.kind === "decimal" && type.start === undefined) return this.#toDecimal(json);
    if (!INTEGER.test(json)) {
      const float = Number(json);
      return isSameNumber(json, floatText(float, 64)) ? new Double(float) : this.#toDecimal(json);
    }
    const value = parseInteger(json, 64, true);
    if (value === undefined) return this.#toDecimal(json);
    const isLong = type?.kind === "integer" && type.bits > (type.isSigned ? 32 : 16);
    return !isLong && typeof value === "number" && value === (value | 0) ? value : BigInt(value);
  }

  #toDecimal(text: string): Decimal128 {
    try {
      return Decimal128.fromString(text);
    } catch {
      throw this.#refuse(
        `is ${
          shortValue(text)
        }, which does not fit into the 34 digits of a decimal; use round() in a set step, or make it a string`,
      );
    }
  }

  /** Returns undefined if BSON has the type, but not this value. */
  #fromString(text: string, { kind }: FieldType): unknown {
    switch (kind) {
      case "date":
      case "timestamp":
        return this.#toDate(text);
      case "bytes":
        return parseBytes(text);
      case "uuid": {
        const bytes = parseUuid(text);
        return bytes && new Binary(bytes, Binary.SUBTYPE_UUID);
      }
      case "float":
        return NOT_FINITE.test(text) ? new Double(Number(text)) : undefined;
      case "decimal":
        return this.#toDecimal(text);
      default:
        return text;
    }
  }

  #toDate(text: string): Date | undefined {
    const exact = parseTime(text, DATE, IN_UTC);
    const ms = exact ?? parseTime(text.replace(BELOW_MILLISECONDS, ""), DATE, IN_UTC);
    const date = new Date(Number(ms));
    if (Number.isNaN(date.getTime())) return undefined;
    if (exact !== undefined) return date;
    if (this.key.includes(this.#name)) {
      throw this.#refuse("is in the key, and a date has only milliseconds; make it a string");
    }
    return date;
  }

  #keep(text: string, { kind }: FieldType): string {
    this.#noteString(`since MongoDB has no ${kind} ${shortValue(text)}`);
    return text;
  }

  /** Such a value is exact, but a query for its type does not find it. */
  #noteString(details: string): void {
    const place = `stored as strings in the field ${formatValue(this.#name)}`;
    this.strings.note(place, () => `${place}, ${details}`);
  }

  #refuse(problem: string): RecordError {
    return new RecordError(`the field ${formatValue(this.#name)} ${problem}`);
  }
}

function withDoubleQuotients(json: string, shape: Shape | undefined): string {
  if (!hasQuotients(shape)) return json;
  return withNearestFloats(
    json,
    (number, path) => isQuotientAt(shape, path.join("."), number) ? 64 : undefined,
  );
}

export function hasStringAt(value: unknown, path: readonly string[]): boolean {
  if (Array.isArray(value)) return value.some((item) => hasStringAt(item, path));
  if (path.length === 0) return typeof value === "string";
  return value instanceof Map && hasStringAt(value.get(path[0]), path.slice(1));
}

function typesOf(fields: readonly Field[]): ReadonlyMap<string, FieldType> {
  let types = TYPES.get(fields);
  if (types === undefined) {
    types = new Map(fields.map(({ name, type }) => [name, type]));
    TYPES.set(fields, types);
  }
  return types;
}
