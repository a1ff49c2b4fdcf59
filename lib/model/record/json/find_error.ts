/** JSON.parse names no position for most errors, and cannot pause. */
import { finish, STEP_LIMITS, type Work } from "../../../base/mod.ts";

const SPACE = /[ \t\r\n]*/y;
const SCALAR = /true|false|null|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y;
const PLAIN_CHARACTERS = /[ !#-[\]-\uffff]*/y;
/** Escapes with the text after each. More could overflow the stack. */
const ESCAPES = /(?:\\(?:["\\/bfnrt]|u[\da-fA-F]{4})[ !#-[\]-\uffff]*){1,1024}/y;

type Expected = "value" | "key" | "colon" | "comma";

export function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** The opposite of `isJson`, for text that is likely not JSON: a failure of JSON.parse costs a stack trace. */
export function hasJsonError(text: string): boolean {
  return !/^\s*[-\d"[{tfn]/.test(text) || finish(findError(text)) !== undefined;
}

/** The form of `isJson` that yields. A large text is not parsed, which would take many times its size in memory. */
export function* isJsonYielding(text: string): Work<boolean> {
  if (text.length <= STEP_LIMITS.unpausedParseChars) return isJson(text);
  return (yield* findError(text)) === undefined;
}

/** The first error of a text that is not JSON, such as `unexpected "}" in line 4, column 1`. */
export function describeJsonError(text: string): string {
  return finish(describeJsonErrorYielding(text));
}

export function* describeJsonErrorYielding(text: string, firstLine = 1): Work<string> {
  const at = (yield* findError(text)) ?? text.length;
  let [line, lineStart] = [firstLine, 0];
  for (let end = text.indexOf("\n"); end >= 0 && end < at; end = text.indexOf("\n", end + 1)) {
    [line, lineStart] = [line + 1, end + 1];
  }
  const found = at < text.length ? JSON.stringify(text[at]) : "end";
  return `unexpected ${found} in line ${line}, column ${at - lineStart + 1}`;
}

/** Undefined for valid JSON. */
function* findError(text: string): Work<number | undefined> {
  /** By depth. */
  const isObject = new Uint8Array(text.length + 1);
  let depth = 0;
  let yieldAt = STEP_LIMITS.unpausedChars;
  let at = 0;
  let expected: Expected = "value";
  let mayClose = false;
  const skip = (pattern: RegExp): boolean => {
    pattern.lastIndex = at;
    if (!pattern.test(text)) return false;
    at = pattern.lastIndex;
    return true;
  };
  for (;; at++) {
    if (at >= yieldAt) {
      yieldAt = at + STEP_LIMITS.unpausedChars;
      yield;
    }
    if (text.charCodeAt(at) <= 0x20) skip(SPACE);
    const character = text[at];
    const closer = depth === 0 ? undefined : isObject[depth] ? "}" : "]";
    if (character === undefined) return depth === 0 && expected === "comma" ? undefined : at;
    if (character === closer && (mayClose || expected === "comma")) {
      depth--;
      expected = "comma";
    } else if (expected === "comma") {
      if (character !== "," || closer === undefined) return at;
      expected = closer === "}" ? "key" : "value";
    } else if (expected === "colon") {
      if (character !== ":") return at;
      expected = "value";
    } else if (character === '"') {
      at++;
      do skip(PLAIN_CHARACTERS); while (text[at] === "\\" && skip(ESCAPES));
      if (text[at] !== '"') return at;
      expected = expected === "key" ? "colon" : "comma";
    } else if (expected === "key") {
      return at;
    } else if (character === "{" || character === "[") {
      isObject[++depth] = character === "{" ? 1 : 0;
      expected = character === "{" ? "key" : "value";
    } else {
      if (!skip(SCALAR)) return at;
      at--;
      expected = "comma";
    }
    mayClose = character === "{" || character === "[";
  }
}
