/** JSON.parse names no position for most errors. */

const SPACE = /[ \t\r\n]*/y;
const SCALAR = /true|false|null|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y;
const PLAIN_CHARACTERS = /[ !#-[\]-\uffff]*/y;
const ESCAPE = /\\(?:["\\/bfnrt]|u[\da-fA-F]{4})/y;

type Expected = "value" | "key" | "colon" | "comma";

export function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** The first error of a text that is not JSON, such as `unexpected "}" in line 4, column 1`. */
export function describeJsonError(text: string, firstLine = 1): string {
  const at = findError(text);
  let [line, lineStart] = [firstLine, 0];
  for (let end = text.indexOf("\n"); end >= 0 && end < at; end = text.indexOf("\n", end + 1)) {
    [line, lineStart] = [line + 1, end + 1];
  }
  const found = at < text.length ? JSON.stringify(text[at]) : "end";
  return `unexpected ${found} in line ${line}, column ${at - lineStart + 1}`;
}

function findError(text: string): number {
  const closers: string[] = [];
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
    skip(SPACE);
    const character = text[at];
    const closer = closers.at(-1);
    if (character === undefined) return at;
    if (character === closer && (mayClose || expected === "comma")) {
      closers.pop();
      expected = "comma";
    } else if (expected === "comma") {
      if (character !== "," || closer === undefined) return at;
      expected = closer === "}" ? "key" : "value";
    } else if (expected === "colon") {
      if (character !== ":") return at;
      expected = "value";
    } else if (character === '"') {
      at++;
      do skip(PLAIN_CHARACTERS); while (skip(ESCAPE));
      if (text[at] !== '"') return at;
      expected = expected === "key" ? "colon" : "comma";
    } else if (expected === "key") {
      return at;
    } else if (character === "{" || character === "[") {
      closers.push(character === "{" ? "}" : "]");
      expected = character === "{" ? "key" : "value";
    } else {
      if (!skip(SCALAR)) return at;
      at--;
      expected = "comma";
    }
    mayClose = character === "{" || character === "[";
  }
}
