import { TOKEN_LIMITS } from "../mod.ts";

/** Whether `pattern` is a name in which `*` stands for any characters. */
export function isNamePattern(pattern: string): boolean {
  return pattern !== "" && pattern.isWellFormed() && !/[\s,]/.test(pattern) &&
    pattern.length <= TOKEN_LIMITS.patternLength;
}

/** Takes O(length of the name) per part between two `*`, whatever the pattern is. */
export function matchesPattern(pattern: string, name: string): boolean {
  const [first = "", ...rest] = pattern.split("*");
  const last = rest.pop();
  if (last === undefined) return name === pattern;
  if (!name.startsWith(first) || name.length < first.length + last.length) return false;
  const end = name.length - last.length;
  let at = first.length;
  for (const part of rest) {
    const found = name.indexOf(part, at);
    if (found < 0 || found + part.length > end) return false;
    at = found + part.length;
  }
  return name.endsWith(last);
}
