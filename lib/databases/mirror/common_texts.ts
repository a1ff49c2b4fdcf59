/**
 * Chooses the texts that two servers hash for a pair of columns. Equal texts must imply equal values by the rules of
 * `value_forms.ts`. The reverse need not hold: rows whose sums differ are judged by those rules.
 */
import type { FieldType } from "../../model/record/mod.ts";
import type { CommonText, TargetColumn } from "../../steps/capabilities/mirror_ports.ts";

export type TextPair = { readonly own: CommonText; readonly other: CommonText };

/** The hashes of a row and of a key are so many hexadecimal digits of a SHA-256. */
export const HASH_DIGITS = 15;
export const KEY_DIGITS = 4;

const STRING_TYPE =
  /^(\w*text|(var)?char\(\d+\)|character( varying)?(\(\d+\))?|(enum|set)\(.*\))$/s;
const PADDED_TYPE = /^char(acter)?\(/;

/** `type` and `typeName` are those of the source. Returns undefined if the values have to be read. */
export function findCommonTexts(
  type: FieldType | undefined,
  typeName: string,
  column: TargetColumn,
): TextPair | undefined {
  if (type === undefined || column.change !== undefined) return undefined;
  if (column.conversion !== undefined) return textsOfConverted(type, column);
  const other = column.type;
  switch (type.kind) {
    case "integer":
    case "decimal":
    case "boolean": {
      const isExact = other?.kind === "integer" || other?.kind === "decimal" ||
        other?.kind === "boolean";
      return isExact ? { own: type.kind, other: other.kind } : undefined;
    }
    case "string":
      return STRING_TYPE.test(typeName) ? textsOfString(typeName, column) : undefined;
    case "uuid":
      return other?.kind === "uuid" || STRING_TYPE.test(column.typeName)
        ? both("string")
        : undefined;
    case "bytes":
    case "date":
    case "time":
      return other?.kind === type.kind ? both(type.kind) : undefined;
    case "timestamp":
      if (other?.kind !== "timestamp") return undefined;
      if (!type.hasZone) return both("clock");
      if (other.hasZone) return both("instant");
      return column.hasOtherZone ? undefined : { own: "instant", other: "clock" };
    case "float":
    case "json":
    case "list":
    case "object":
      return undefined;
  }
}

/** The reader of the copy turns a converted value back in SQL. */
function textsOfConverted({ kind }: FieldType, { conversion }: TargetColumn): TextPair | undefined {
  if (kind === "bytes") return conversion?.name === "hex" ? undefined : both("bytes");
  const isExact = kind === "integer" || kind === "decimal";
  return isExact && conversion?.compares === "number" ? { own: kind, other: "decimal" } : undefined;
}

function textsOfString(typeName: string, column: TargetColumn): TextPair | undefined {
  if (column.type?.kind === "uuid") return both("uuid");
  // PostgreSQL's text of a `char(n)` lacks the padding, which a column of another type has to keep.
  const losesPadding = typeName.startsWith("character(") && !PADDED_TYPE.test(column.typeName);
  return STRING_TYPE.test(column.typeName) && !losesPadding ? both("string") : undefined;
}

function both(text: CommonText): TextPair {
  return { own: text, other: text };
}
