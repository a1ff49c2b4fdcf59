/** Decides for a column whether its values arrive as they are, are converted, or would change their meaning. */
import type { Message } from "../../../base/mod.ts";
import { shortTypeName } from "../../../model/values/mod.ts";
import type { ColumnConversion } from "../../../steps/capabilities/mirror_ports.ts";
import { quoteName, quoteTable } from "../../../databases/sql/column_types.ts";
import type { Conversions, SourceColumn, Treatment } from "../../../databases/sql/conversions.ts";
import { invalidValue } from "../../../databases/sql/rows.ts";
import { type Declaration, parseDeclarations } from "../../../databases/sql/declarations.ts";
import { doubtOf } from "./doubts.ts";
import {
  BYTES_OR_HEX,
  familyOf,
  JSON_OR_STRING,
  JSON_TEXT,
  JSON_WITHOUT_NUL,
  type Kind,
  KINDS,
  TIME_DIGITS,
} from "./kinds.ts";
import { isShared } from "./option.ts";
import { patternKind } from "./pattern_kind.ts";
import { type ColumnType, groupOf, isSafePair } from "./safe_pairs.ts";
import { parseTimePattern } from "./time_pattern.ts";

/** The facts of a column of the sink that matter here. */
export type TypedColumn = ColumnType & {
  readonly name: string;
  readonly type: string;
  readonly modifier: number;
  readonly isGenerated: boolean;
  readonly isPrimaryKey: boolean;
};

const PLAIN: Treatment = { kind: "plain" };

export class PostgresConversions implements Conversions<TypedColumn> {
  readonly #declarations: readonly Declaration[];

  constructor(option: Readonly<Record<string, string>>) {
    this.#declarations = parseDeclarations(option);
  }

  forNewColumn(source: SourceColumn): ColumnConversion | undefined {
    const { name = "none" } =
      this.#declarations.find((it) =>
        it.selects(source) && !isShared(it.name) &&
        (it.name === "none" || takes(kindOf(it.name, source), source, it.isExact))
      ) ?? {};
    return name === "none" ? undefined : describe(name, kindOf(name, source));
  }

  treat(source: SourceColumn, column: TypedColumn, isCreated: boolean): Treatment {
    if (column.isGenerated) return PLAIN;
    for (const { key, name, isExact, selects } of this.#declarations) {
      if (!selects(source) || isShared(name)) continue;
      if (name === "none") return PLAIN;
      const kind = kindOf(name, source);
      // The source would not find such a key again, and its row would count as deleted.
      if (column.isPrimaryKey && name === "strip_nul") continue;
      if (takes(kind, source, isExact) && fits(kind, column)) {
        return converted(name, kind, column);
      }
      if (takes(kind, source, isExact) && isCreated) {
        return pending(describe(name, kind), source, column);
      }
      if (!isExact) continue;
      const text = `convert has ${key}: ${name}, which makes ${kind.type} of ${
        kind.from === "bytes" ? kind.from : `a ${kind.from}`
      }, but ${describePair(source, column)}; correct the conversion, or the type of the column`;
      return { kind: "refused", message: { text } };
    }
    const keepsInvalid = this.#declarations
      .some((it) => it.name === "json_or_string" && it.selects(source));
    return treatUndeclared(source, column, isCreated, keepsInvalid ? JSON_OR_STRING : JSON_TEXT);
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

/** `ofJson`: the conversion of text for a JSON column. */
function treatUndeclared(
  source: SourceColumn,
  column: TypedColumn,
  isCreated: boolean,
  ofJson: Kind,
): Treatment {
  const { field, isStored } = source;
  if (field === undefined) return PLAIN;
  const { type, native } = field;
  if (native?.dialect === "postgres" && isSame(native.name, column)) return PLAIN;
  const from = familyOf(type);
  if (from === "string") {
    // The text of a file can have any notation, also that of a `tsvector`.
    if (!isStored) return PLAIN;
    if (fits(ofJson, column)) return converted("json", ofJson, column);
    if (fits(BYTES_OR_HEX, column)) return converted("bytes", BYTES_OR_HEX, column);
  }
  const group = groupOf(column);
  // MySQL's bits arrive as a number, which has the same digits only for a single bit.
  const isBitField = from === "number" && native?.name.startsWith("bit") && group === "bit" &&
    column.modifier > 1;
  if (!isBitField && isSafePair(field, group)) return PLAIN;
  const { reason, choices, isWrong, ...doubt } = doubtOf(field, group);
  const key = `${source.table}.${source.name}`;
  const remedy = doubt.remedy ?? `add ${key} to the sink's convert, with ${choices}`;
  const message: Message = {
    text: `${describePair(source, column)}, and ${reason}; ${remedy}`,
    options: choices === undefined ? [] : [["convert", `${key}=CONVERSION`]],
  };
  const shortcut = native && doubt.shortcut?.(native.name);
  if (isWrong === undefined) return { kind: "refused", message, shortcut };
  // The sink adapts its own columns to their fields.
  if (!isStored || isCreated) return PLAIN;
  return { kind: "doubtful", message, remedy, isWrong, shortcut };
}

function kindOf(name: string, { field }: SourceColumn): Kind {
  const pattern = parseTimePattern(name);
  if (pattern !== undefined) return patternKind(pattern, field ? familyOf(field.type) : "string");
  const isInJson = name === "strip_nul" && field?.type.kind === "json";
  return isInJson ? JSON_WITHOUT_NUL : KINDS[name as keyof typeof KINDS];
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

function fits({ into }: Kind, column: TypedColumn): boolean {
  const group = groupOf(column);
  return group !== "array" &&
    into.test(group === "text" || group === "enum" ? group : column.baseType);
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
      const problem = `is not ${kind.wants}, which the conversion ${name} needs`;
      const other = kind.givesJsonText ? "; json_or_string stores such text as a string" : "";
      throw invalidValue(field, json, problem + other);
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
