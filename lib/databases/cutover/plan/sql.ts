/** Names and values in the statements of a plan. They are the same whatever the session or terminal. */
import { fnv1aOfBytes } from "../../../base/mod.ts";

const NAME_BYTES = 63;
/** Control characters, and those that reorder or break a line. */
const INVISIBLE = /[\p{Cc}\p{Cf}\u2028\u2029]/gu;
const TOKEN =
  /E'(?:[^'\\]|''|\\.)*'|'(?:[^']|'')*'|U&"(?:[^"]|"")*"|"(?:[^"]|"")*"|[\p{L}_][\p{L}\d_$]*/gsu;
const ENCODER = new TextEncoder();

function hexOf(char: string, digits: number): string {
  return (char.codePointAt(0) ?? 0).toString(16).padStart(digits, "0");
}

export function quoteName(name: string): string {
  const quoted = `"${name.replaceAll('"', '""')}"`;
  if (name.search(INVISIBLE) < 0) return quoted;
  return `U&${quoted.replaceAll("\\", "\\\\").replace(INVISIBLE, (it) => `\\+${hexOf(it, 6)}`)}`;
}

export function quoteNames(names: readonly string[]): string {
  return names.map(quoteName).join(", ");
}

export function qualify(
  { schema, name }: { readonly schema: string; readonly name: string },
): string {
  return `${quoteName(schema)}.${quoteName(name)}`;
}

export function quoteText(text: string): string {
  const quoted = `'${text.replaceAll("'", "''")}'`;
  if (!text.includes("\\") && text.search(INVISIBLE) < 0) return quoted;
  return `E${quoted.replaceAll("\\", "\\\\").replace(INVISIBLE, (it) => `\\U${hexOf(it, 8)}`)}`;
}

/** Quotes an argument for a POSIX shell. */
export function shellQuote(text: string): string {
  return `'${text.replaceAll("'", `'\\''`)}'`;
}

/**
 * Gives columns and sequences their names in the target. `sequences`: by their ids. `wrap` can replace the quoted
 * name of a column, which stands at `at`, with an expression.
 */
export function rewrite(
  text: string,
  columns: ReadonlyMap<string, string>,
  sequences: ReadonlyMap<string, string>,
  wrap: (column: string, quoted: string, at: number) => string | undefined = () => undefined,
): string {
  return text.replace(TOKEN, (token: string, at: number) => {
    const end = at + token.length;
    if (token.startsWith("E'")) return token;
    if (token.startsWith("'")) {
      const value = token.slice(1, -1).replaceAll("''", "'");
      return quoteText((text.startsWith("::regclass", end) && sequences.get(value)) || value);
    }
    if (token.startsWith('U&"')) {
      const [column = "", name] = [...columns].find(([it]) => quoteName(it) === token) ?? [];
      return name === undefined ? token : wrap(column, quoteName(name), at) ?? quoteName(name);
    }
    const isQuoted = token.startsWith('"');
    const name = isQuoted ? token.slice(1, -1).replaceAll('""', '"') : token;
    const isColumn = !/[(.]/.test(text.charAt(end)) && !/[:.]/.test(text.charAt(at - 1)) &&
      (isQuoted || name === name.toLowerCase());
    const renamed = (isColumn && columns.get(name)) || name;
    const wrapped = isColumn && columns.has(name) ? wrap(name, quoteName(renamed), at) : undefined;
    return wrapped ?? (isQuoted || renamed !== name ? quoteName(renamed) : token);
  });
}

/** Whether the name at `at` in the body of an index is a plain part of it, and not in an expression or condition. */
export function isPlainPart(body: string, at: number): boolean {
  const before = body.slice(0, at).replace(TOKEN, (token) => token === "WHERE" ? "((" : "x");
  return before.split("(").length - before.split(")").length === 1;
}

/** Whether two texts differ only in the quotes of their names. */
export function isSameSql(a: string, b: string): boolean {
  const quoteAll = (text: string) =>
    rewrite(text, new Map(), new Map())
      .replace(TOKEN, (token) => /['"]$/.test(token) ? token : `"${token}"`);
  return a === b || quoteAll(a) === quoteAll(b);
}

/** A name that is too long keeps its start, and gets a hash of the whole. */
export function fitName(name: string): string {
  const bytes = ENCODER.encode(name);
  if (bytes.length <= NAME_BYTES) return name;
  const hash = fnv1aOfBytes(bytes) >>> 0;
  const suffix = `_${hash.toString(16).padStart(8, "0")}`;
  const { read } = ENCODER.encodeInto(name, new Uint8Array(NAME_BYTES - suffix.length));
  return name.slice(0, read) + suffix;
}

/** The first of `name`, `name_2`, `name_3` and so on that is free. */
export function freeName(name: string, isFree: (name: string) => boolean): string {
  for (let count = 1;; count++) {
    const candidate = fitName(count === 1 ? name : `${name}_${count}`);
    if (isFree(candidate)) return candidate;
  }
}
