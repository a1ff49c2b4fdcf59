import { isJson, stringOf } from "../record/mod.ts";
import { parseBytes, parseUuid } from "./bytes.ts";
import { parseInteger, unscaledOf } from "./decimals.ts";
import { parseFloatOf } from "./floats.ts";
import type { Notation, ScalarType, Value } from "./notation.ts";
import { parseTime } from "./times.ts";

const QUOTE = 0x22;

/** Gets JSON other than `null`. Undefined if the type does not have this value. */
export type Parser<Type extends ScalarType = ScalarType> = (
  json: string,
) => Value<Type> | undefined;

export function parserOf<Type extends ScalarType>(type: Type, notation: Notation): Parser<Type> {
  return createParser(type, notation) as Parser<Type>;
}

/** Returns the JSON without the null characters of its strings. */
export function withoutNul(json: string): string {
  if (!json.includes("\\u0000")) return json;
  return json.replaceAll(/\\(?:u0000|.)/gs, (escape) => escape === "\\u0000" ? "" : escape);
}

/** The content of a string, or any other JSON. Undefined for half of a surrogate pair, which has no UTF-8. */
export function textOf(json: string): string | undefined {
  if (json.charCodeAt(0) !== QUOTE) return json;
  if (!json.includes("\\")) return json.slice(1, -1);
  const text = stringOf(json);
  return text.isWellFormed() ? text : undefined;
}

function createParser(type: ScalarType, notation: Notation): Parser {
  const unquoted = (json: string) => notation.acceptsStrings ? textOf(json) ?? "" : json;
  switch (type.kind) {
    case "integer":
      return (json) => parseInteger(unquoted(json), type.bits, type.isSigned);
    case "decimal":
      return (json) => unscaledOf(textOf(json) ?? "", type.scale ?? 0, type.precision);
    case "float":
      return (json) => {
        const isNotFinite = json.charCodeAt(0) === QUOTE && /^"(NaN|-?Infinity)"$/.test(json);
        return parseFloatOf(isNotFinite ? json.slice(1, -1) : unquoted(json), type.bits);
      };
    case "boolean":
      return (json) => BOOLEANS.get(json) ?? BOOLEANS.get(unquoted(json).toLowerCase());
    case "string":
      return ofString((text) => text);
    case "bytes":
      return ofString(parseBytes);
    case "uuid":
      return ofString(parseUuid);
    case "json":
      return (json) => isJson(json) ? json : undefined;
    case "date":
    case "time":
    case "timestamp": {
      const parse = ofString((text) => parseTime(text, type, notation));
      if (!notation.hasCounts) return parse;
      return (json) => json.charCodeAt(0) === QUOTE ? parse(json) : parseInteger(json, 64, true);
    }
  }
}

const BOOLEANS: ReadonlyMap<string, boolean> = new Map([["true", true], ["false", false]]);

function ofString(parse: Parser): Parser {
  return (json) => {
    const text = json.charCodeAt(0) === QUOTE ? textOf(json) : undefined;
    return text === undefined ? undefined : parse(text);
  };
}
