/** The types of the columns of a result. */
import type { FieldPacket } from "mysql2";
import { type MysqlType, parseType } from "./types.ts";

export type NamedColumn = MysqlType & { readonly name: string; readonly isNotNull: boolean };

const [NOT_NULL, UNSIGNED, BINARY_CHARSET] = [1, 32, 63];
const ENUM_OR_SET = 256 | 2_048;
const MAX_TIME_DIGITS = 6;

/** By their numbers in the protocol and the binary log. */
export const TYPE_NAMES: Readonly<Record<number, string>> = {
  ...{ 1: "tinyint", 2: "smallint", 3: "int", 8: "bigint", 9: "mediumint", 13: "year" },
  ...{ 4: "float", 5: "double", 246: "decimal", 16: "bit", 245: "json", 10: "date" },
  ...{ 7: "timestamp", 11: "time", 12: "datetime", 17: "timestamp", 18: "datetime", 19: "time" },
};

export function toColumn(field: FieldPacket): NamedColumn {
  return {
    ...parseType(typeOf(field)),
    name: field.name,
    isNotNull: (Number(field.flags) & NOT_NULL) > 0,
  };
}

function typeOf({ columnType = 0, decimals, flags, characterSet, ...rest }: FieldPacket): string {
  const { extendedFormat } = rest as { readonly extendedFormat?: string };
  if (extendedFormat === "json") return "json";
  const name = TYPE_NAMES[columnType];
  const isBytes = characterSet === BINARY_CHARSET && (Number(flags) & ENUM_OR_SET) === 0;
  if (name === undefined) return isBytes ? "longblob" : "longtext";
  if (name.endsWith("int")) return Number(flags) & UNSIGNED ? `${name} unsigned` : name;
  if (name === "bit") return "bit(64)";
  if (name === "decimal") return `decimal(65,${decimals})`;
  return name.includes("time") ? `${name}(${Math.min(decimals, MAX_TIME_DIGITS)})` : name;
}
