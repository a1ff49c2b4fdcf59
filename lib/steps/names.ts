/** The spellings of names, and patterns for them. */

/** `Order ID` and `orderID` become `order_id`. Letters of any script stay; so does a name without any. */
export function toSnakeCase(name: string): string {
  const words = name.normalize("NFKC")
    .replaceAll("%", " percent ")
    .replaceAll("#", " number ")
    .replaceAll(/(?<=\p{L})['’](?=\p{L})/gu, "")
    .replaceAll(/(?<=\p{Ll}\p{N}*)(?=\p{Lu})|(?<=[\p{Lu}\p{N}])(?=\p{Lu}\p{Ll}{2})/gu, " ")
    .replaceAll("İ", "i")
    .toLowerCase()
    .match(/[\p{L}\p{M}\p{N}]+/gu);
  return words?.join("_") ?? name;
}

/** Returns one text for `First Name`, `first_name` and `firstname`. */
export function lettersOf(name: string): string {
  return toSnakeCase(name).replaceAll("_", "");
}

/** The one of `names` that differs from `name` at most in its letter case; otherwise `name`. */
export function inAnyCase(names: readonly string[], name: string): string {
  const [found, other] = names.filter((it) => it.toLowerCase() === name.toLowerCase());
  return found === undefined || other !== undefined ? name : found;
}

/** In the pattern, `*` matches any characters. A regular expression could take exponential time. */
export function matchesPattern(pattern: string, text: string): boolean {
  const [first = "", ...others] = pattern.split("*");
  const last = others.pop();
  if (last === undefined) return text === first;
  let at = text.startsWith(first) ? first.length : Infinity;
  for (const part of others) {
    const found = text.indexOf(part, at);
    at = found < at ? Infinity : found + part.length;
  }
  return at <= text.length - last.length && text.endsWith(last);
}
