/** Whether a name can be a typo of another one, or its successor after a rename. Pure. */
import { distance } from "fastest-levenshtein";
import { lettersOf, toSnakeCase } from "./names.ts";

/** Many unrelated names end with these words, such as `order_id` and `product_name`. */
const GENERIC = /^(id|name|key|type|date|time|code|value|data|url|text|number|status|state|count)$/;
/** Endings that leave the meaning of a name as it is, as in `email_address` and `phone2`. */
const FILLER = /^(s|es|address|addr|number|num|no|nr|value|text|raw|plain|hash|old|new)?\d*$/;
/** In shorter names, one other letter makes another word: `name` and `game`. */
const TYPO_CHARS = 5;
const TWO_TYPOS_CHARS = 8;

/** Whether the field `other` can have the data that `name` was meant for. */
export function isSimilarName(name: string, other: string): boolean {
  const letters = lettersOf(name);
  const otherLetters = lettersOf(other);
  if (isTypo(letters, otherLetters) || hasFiller(letters, otherLetters)) return true;
  if (GENERIC.test(letters)) return false;
  const isSpecific = !GENERIC.test(otherLetters);
  if (isSpecific && hasFiller(otherLetters, letters)) return true;
  if (letters.length >= TYPO_CHARS && otherLetters.endsWith(letters)) return true;
  const isOneWord = letters === toSnakeCase(name);
  const isEnding = otherLetters.length >= TYPO_CHARS && letters.endsWith(otherLetters);
  if (isOneWord && isSpecific && isEnding) return true;
  const words = toSnakeCase(other).split("_");
  return words.some((_, i) => hasFiller(letters, words.slice(i).join("")));
}

/** Whether two names differ only in their notation, a plural or a typo. */
export function isMisspelling(name: string, other: string): boolean {
  return isTypo(lettersOf(name), lettersOf(other));
}

export function isGenericName(name: string): boolean {
  return GENERIC.test(lettersOf(name));
}

/** Whether a pattern with `*` would match the name, apart from its notation, a plural or a typo. */
export function nearlyMatches(pattern: string, name: string): boolean {
  const core = lettersOf(pattern.replaceAll(/[*?]/g, " "));
  const words = toSnakeCase(name).split("_");
  const starts = pattern.startsWith("*") ? [...words.keys()] : [0];
  const ends = pattern.endsWith("*") ? words.map((_, i) => i + 1) : [words.length];
  return starts.some((start) => ends.some((end) => isTypo(core, words.slice(start, end).join(""))));
}

function hasFiller(letters: string, longer: string): boolean {
  return longer.startsWith(letters) && FILLER.test(longer.slice(letters.length));
}

function isTypo(a: string, b: string): boolean {
  if (a === b || a === `${b}s` || b === `${a}s`) return true;
  const length = Math.max(a.length, b.length);
  if (Math.abs(a.length - b.length) > 2) return false;
  const edits = distance(a, b);
  if (edits === 1) return length >= TYPO_CHARS;
  if (edits !== 2) return false;
  if (length >= TYPO_CHARS && a[0] === b[0] && consonantsOf(a) === consonantsOf(b)) return true;
  if (a.length === b.length) return hasSwappedLetters(a, b);
  // Two more letters at the end are another word: `address` and `address_id`.
  return length >= TWO_TYPOS_CHARS && !a.startsWith(b) && !b.startsWith(a);
}

function hasSwappedLetters(a: string, b: string): boolean {
  const at = a.split("").findIndex((unit, i) => unit !== b[i]);
  return a.length > 2 && b === a.slice(0, at) + a.charAt(at + 1) + a.charAt(at) + a.slice(at + 2);
}

function consonantsOf(letters: string): string {
  return letters.replaceAll(/[aeiouy]/g, "");
}
