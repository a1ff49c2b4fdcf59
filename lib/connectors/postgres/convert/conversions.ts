/** Decides for a column whether its values arrive as they are, are converted, or would change their meaning. */
import type { Message } from "../../../base/mod.ts";
import { shortTypeName } from "../../../model/values/mod.ts";
import type { ColumnConversion } from "../../../steps/capabilities/mirror_ports.ts";
import { quoteName, quoteTable } from "../../../databases/sql/column_types.ts";
import type { Conversions, SourceColumn, Treatment } from "../../../databases/sql/conversions.ts";
import { invalidValue } from "../../../databases/sql/rows.ts";
import { type ConversionName, type Declaration, parseDeclarations } from "./declarations.ts";
import {
  BYTES_OR_HEX,
  type Family,
  familyOf,
  JSON_OR_STRING,
  JSON_WITHOUT_NUL,
  type Kind,
  KINDS,
  TIME_DIGITS,
} from "./kinds.ts";

/** The facts of a column of the sink that matter here. */
export type TypedColumn = {
  readonly name: string;
  readonly type: string;
  readonly baseType: string;
  readonly modifier: number;
  readonly isArray: boolean;
  readonly isGenerated: boolean;
  readonly isPrimaryKey: boolean;
};

/** A pair of types whose values PostgreSQL accepts, but can misread. */
type Doubt = {
  readonly from: Family;
  readonly into: RegExp;
  readonly reason: string;
  /** The conversions that settle it; without one, `remedy` does. */
  readonly choices?: string;
  readonly remedy?: string;
};

const PLAIN: Treatment = { kind: "plain" };
const TEXT_TYPES = /^(text|varchar|bpchar|citext|name)$/;
const DIGITS_AS_BITS: Doubt = {
  from: "number",
  into: /^varbit$/,
  reason: "its decimal digits would be read as bits",
  remedy: "give the column an integer type",
};
const DOUBTS: readonly Doubt[] = [
  {
    from: "number",
    into: /^interval$/,
    reason: "a number has no unit",
    choices: "seconds, milliseconds or microseconds",
  },
  {
    from: "number",
    into: /^timestamp(tz)?$/,
    reason: "a number has no unit",
    choices: "epoch_seconds, epoch_milliseconds or epoch_microseconds",
  },
  {
    from: "number",
    into: /^time(tz)?$/,
    reason: "a number has no unit",
    remedy:
      "make the column an `interval` with a conversion, or declare none if 123456 is 12:34:56",
  },
  DIGITS_AS_BITS,
  { from: "bytes", into: /^text$/, reason: "bytes can be text or not", choices: "utf8 or hex" },
  {
    from: "bytes",
    into: /^uuid$/,
    reason: "a UUID has two orders of bytes",
    choices: "uuid or uuid_swapped",
  },
  {
    from: "bytes",
    into: /^jsonb?$/,
    reason: "bytes are no JSON",
    remedy: "make the column `text` with the conversion utf8, and change its type after the move",
  },
  {
    from: "string",
    into: /^tsvector$/,
    reason: "its words would not be normalized",
    remedy: "exclude the table and rebuild its search index, or make the column a generated one",
  },
];

export class PostgresConversions implements Conversions<TypedColumn> {
  readonly #declarations: readonly Declaration[];

  constructor(option: Readonly<Record<string, ConversionName>>) {
    this.#declarations = parseDeclarations(option);
  }

  forNewColumn(source: SourceColumn): ColumnConversion | undefined {
    const { name = "none" } = this.#declarations.find((it) =>
      it.selects(source) &&
      (it.name === "none" || takes(kindOf(it.name, source), source, it.isExact))
    ) ?? {};
    return name === "none" ? undefined : describe(name, kindOf(name, source));
  }

  treat(source: SourceColumn, column: TypedColumn, isCreated: boolean): Treatment {
    if (column.isGenerated) return PLAIN;
    for (const { key, name, isExact, selects } of this.#declarations) {
      if (!selects(source)) continue;
      if (name === "none") return PLAIN;
      const kind = kindOf(name, source);
      // The source would not find such a key again, and its row would count as deleted.
      if (column.isPrimaryKey && name === "strip_nul") continue;
      if (takes(kind, source, isExact) && fits(kind.into, column)) {
        return converted(name, kind, column);
      }
      if (takes(kind, source, isExact) && isCreated) {
        return pending(describe(name, kind), source, column);
      }
      if (!isExact) continue;
      const text = `convert has ${key}: ${name}, which makes ${kind.type} of ${
        kind.from === "bytes" ? kind.from : `a ${kind.from}`
      }, but ${describePair(source, column)}; correct the conversion, or the type of the column`;
      return { kind: "refused", message: { text }, isCertain: true };
    }
    return treatUndeclared(source, column);
  }

  findMisspelled(sources: readonly SourceColumn[]): string[] {
    const unused = this.#declarations.filter((it) => it.isExact && !sources.some(it.selects));
    const isOfTable = ({ key, selects }: Declaration): boolean =>
      sources.some((it) => selects({ ...it, name: key.slice(key.lastIndexOf(".") + 1) }));
    return unused.filter(isOfTable).map(({ key }) => key);
  }

  findUnused(sources: readonly SourceColumn[]): string[] {
    return this.#declarations.filter((it) => !sources.some(it.selects)).map(({ key }) => key);
  }
}

function treatUndeclared(source: SourceColumn, column: TypedColumn): Treatment {
  const { type, native } = source.field ?? {};
  if (type === undefined || (native?.dialect === "postgres" && isSame(native.name, column))) {
    return PLAIN;
  }
  const from = familyOf(type);
  if (from === "string" && source.isStored) {
    if (fits(JSON_OR_STRING.into, column)) return converted("json", JSON_OR_STRING, column);
    if (fits(BYTES_OR_HEX.into, column)) return converted("bytes", BYTES_OR_HEX, column);
  }
  // MySQL's bits arrive as a number, which has the same digits only for a single bit.
  const isBitField = from === "number" && native?.name.startsWith("bit") &&
    fits(/^bit$/, column) && column.modifier > 1;
  const doubt = isBitField
    ? DIGITS_AS_BITS
    : DOUBTS.find((it) => it.from === from && fits(it.into, column));
  // A file has a `tsvector` as its text.
  if (doubt === undefined || (from === "string" && !source.isStored)) return PLAIN;
  const key = `${source.table}.${source.name}`;
  const remedy = doubt.remedy ?? `add ${key} to the sink's convert, with ${doubt.choices}`;
  const message: Message = {
    text: `${describePair(source, column)}, and ${doubt.reason}; ${remedy}`,
    options: doubt.choices === undefined ? [] : [["convert", `${key}=CONVERSION`]],
  };
  return { kind: "refused", message, isCertain: source.isStored };
}

function kindOf(name: keyof typeof KINDS, { field }: SourceColumn): Kind {
  return name === "strip_nul" && field?.type.kind === "json" ? JSON_WITHOUT_NUL : KINDS[name];
}

function isSame(nativeName: string, { type, baseType }: TypedColumn): boolean {
  return nativeName === type || nativeName === baseType;
}

function takes(
  { from }: Kind,
  { field, isStored }: SourceColumn,
  isDeclaredByName: boolean,
): boolean {
  // Only a database is certain about its types: a file can have numbers and UUIDs as strings.
  if (field === undefined || !isStored) return true;
  const family = familyOf(field.type);
  return family === from || (family === "string" && from === "number" && isDeclaredByName);
}

function fits(into: RegExp, { baseType, isArray }: TypedColumn): boolean {
  return !isArray && into.test(TEXT_TYPES.test(baseType) ? "text" : baseType);
}

function describe(name: string, { type, toTarget, toSource, compares }: Kind): ColumnConversion {
  return { name, type, toTarget, toSource, compares };
}

function converted(name: string, kind: Kind, { baseType, modifier }: TypedColumn): Treatment {
  const isTime = /^(interval|timestamp)/.test(baseType) && modifier >= 0;
  const digits = isTime ? Math.min(modifier & 0xffff, TIME_DIGITS) : TIME_DIGITS;
  return {
    kind: "converted",
    conversion: describe(name, kind),
    givesJsonText: kind.givesJsonText === true,
    convert(json, field) {
      const result = kind.convert(json, digits);
      if (result !== undefined) return result;
      throw invalidValue(field, json, `is not ${kind.wants}, which the conversion ${name} needs`);
    },
  };
}

function pending(
  conversion: ColumnConversion,
  { target }: SourceColumn,
  column: TypedColumn,
): Treatment {
  const name = quoteName(column.name);
  const statement = `alter table ${quoteTable(target)} alter ${name} type ${conversion.type} ` +
    `using ${conversion.toTarget(name)}`;
  const text = `column "${column.name}" of table ${target} was created without the conversion ` +
    `${conversion.name}, and stays ${column.type}; run \`${statement}\`, as \`cutover --prepare\` does`;
  return { kind: "pending", conversion, message: { text } };
}

function describePair({ target, field }: SourceColumn, column: TypedColumn): string {
  const own = `column "${column.name}" of table ${target} is ${column.type}`;
  return field === undefined
    ? own
    : `${own}, the source has ${field.native?.name ?? shortTypeName(field.type)}`;
}
