/** Checks of JSON that is given as a string. */
import { STEP_LIMITS, type Work } from "../../../base/mod.ts";
import { Utf8Text } from "../bytes/utf8_text.ts";
import { indexYielding, skipSpace, skipValue } from "./scan.ts";

export { quoteString } from "../../expressions/mod.ts";

const PLAIN_STRING = /^"[ !#-[\]-\uffff]*"$/;

/** The text ends within a value, or has no value where one must be. */
export class InvalidJsonError extends Error {
  override readonly name = "InvalidJsonError";
}

export function isJson(text: string | Utf8Text): boolean {
  return findError(typeof text === "string" ? Utf8Text.of(text) : text) === undefined;
}

export function* isJsonYielding(text: string): Work<boolean> {
  if (text.length <= STEP_LIMITS.unpausedParseChars) return isJson(text);
  const encoded = Utf8Text.of(text);
  const index = yield* indexYielding(encoded);
  return index !== undefined && skipSpace(encoded, index.end) === encoded.end;
}

/** The first error of a text that is not JSON, such as `unexpected "}" in line 4, column 1`. */
export function describeJsonError(text: string, firstLine = 1): string {
  const encoded = Utf8Text.of(text);
  const at = encoded.slice(encoded.start, findError(encoded) ?? encoded.end).length;
  let line = firstLine;
  let lineStart = 0;
  for (let end = text.indexOf("\n"); end >= 0 && end < at; end = text.indexOf("\n", end + 1)) {
    line++;
    lineStart = end + 1;
  }
  const found = at < text.length ? JSON.stringify(text[at]) : "end";
  return `unexpected ${found} in line ${line}, column ${at - lineStart + 1}`;
}

function findError(text: Utf8Text): number | undefined {
  const end = skipValue(text, text.start);
  if (end < 0) return ~end;
  const rest = skipSpace(text, end);
  return rest < text.end ? rest : undefined;
}

/** The first character of the value that `text` consists of. */
export function openerOf(text: string): string {
  return text.charAt(text.search(/[^ \t\r\n]/));
}

/** The value of a JSON string. One of an unchecked row can be invalid. */
export function stringOf(json: string): string {
  if (PLAIN_STRING.test(json)) return json.slice(1, -1);
  try {
    return String(JSON.parse(json));
  } catch {
    throw new InvalidJsonError("invalid JSON: a string has a control character or a wrong escape");
  }
}
