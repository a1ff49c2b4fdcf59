/**
 * Adds and removes white space in JSON. Values stay as they are written: parsing would round large
 * numbers.
 */

const TOKENS = /"(?:[^"\\]|\\.)*"|[{}[\],:]|[^\s{}[\],:"]+/g;

export function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** One member per line. Text that isn't JSON is returned as it is. */
export function formatJson(text: string): string {
  if (!isJson(text)) return text;
  const tokens = text.match(TOKENS) ?? [];
  let depth = 0;
  let result = "";
  const breakLine = () => result += `\n${"  ".repeat(depth)}`;
  for (const [i, token] of tokens.entries()) {
    const isEmpty = /^[{[]$/.test(tokens[i - 1] ?? "") && /^[}\]]$/.test(token);
    if (/^[}\]]$/.test(token)) {
      depth--;
      if (!isEmpty) breakLine();
    }
    result += token;
    if (token === ":") result += " ";
    else if (token === ",") breakLine();
    else if (/^[{[]$/.test(token)) {
      depth++;
      if (!/^[}\]]$/.test(tokens[i + 1] ?? "")) breakLine();
    }
  }
  return result;
}

export function compactJson(text: string): string {
  return isJson(text) ? (text.match(TOKENS) ?? []).join("") : text;
}
