/** The text of `show create table` as a tree. */

export type Token =
  /** A `word` is in lower case; a `name` and a `string` are without their quotes. */
  | { readonly kind: "word" | "name" | "string" | "number" | "symbol"; readonly text: string }
  /** What stands in parentheses. */
  | { readonly kind: "group"; readonly text: ""; readonly tokens: readonly Token[] };

/** A comment with a version is read as if it were none. */
const TOKEN =
  /\/\*M?!\d*|\*\/|\/\*.*?\*\/|`((?:[^`]|``)*)`|'((?:[^'\\]|''|\\.)*)'|(0x[\da-f]+|(?:\d+\.?\d*|\.\d+)(?:e[-+]?\d+)?)|([a-z_][\w$]*)|(<=>|<>|!=|<=|>=|<<|>>|->>?|\|\||&&|\S)/gis;
const ESCAPES: Readonly<Record<string, string>> = {
  0: "\0",
  b: "\b",
  n: "\n",
  r: "\r",
  t: "\t",
  Z: "\x1a",
  "%": "\\%",
  _: "\\_",
};

export function tokenize(text: string): readonly Token[] {
  const open: Token[][] = [];
  let tokens: Token[] = [];
  for (const [, name, string, number, word, symbol] of text.matchAll(TOKEN)) {
    if (name !== undefined) tokens.push({ kind: "name", text: name.replaceAll("``", "`") });
    else if (string !== undefined) {
      const value = string.replaceAll(/''|\\(.)/gs, (_, char = "'") => ESCAPES[char] ?? char);
      tokens.push({ kind: "string", text: value });
    } else if (number !== undefined) tokens.push({ kind: "number", text: number });
    else if (word !== undefined) tokens.push({ kind: "word", text: word.toLowerCase() });
    else if (symbol === "(") {
      const inner: Token[] = [];
      tokens.push({ kind: "group", text: "", tokens: inner });
      open.push(tokens);
      tokens = inner;
    } else if (symbol === ")") tokens = open.pop() ?? tokens;
    else if (symbol !== undefined) tokens.push({ kind: "symbol", text: symbol });
  }
  return tokens;
}

/** The items between commas. */
export function splitList(tokens: readonly Token[]): (readonly Token[])[] {
  const items: Token[][] = tokens.length === 0 ? [] : [[]];
  for (const token of tokens) {
    if (token.kind === "symbol" && token.text === ",") items.push([]);
    else items.at(-1)?.push(token);
  }
  return items;
}

/** The index after the first occurrence of the words; 0 if there is none. */
export function after(tokens: readonly Token[], ...words: readonly string[]): number {
  const at = tokens.findIndex((_, i) => words.every((word, j) => wordOf(tokens[i + j]) === word));
  return at < 0 ? 0 : at + words.length;
}

export function wordOf(token: Token | undefined): string {
  return token?.kind === "word" ? token.text : "";
}

export function inside(token: Token | undefined): readonly Token[] {
  return token?.kind === "group" ? token.tokens : [];
}

/** All names, also those in parentheses. */
export function namesIn(tokens: readonly Token[]): string[] {
  return tokens.flatMap((it) =>
    it.kind === "group" ? namesIn(it.tokens) : it.kind === "name" ? it.text : []
  );
}

/** Writes tokens for a message. */
export function textOf(tokens: readonly Token[]): string {
  return tokens.map((it, i) => {
    if (it.kind === "group") {
      return `${tokens[i - 1]?.kind === "word" ? "" : " "}(${textOf(it.tokens)})`;
    }
    return it.kind === "string" ? ` '${it.text}'` : it.text === "," ? "," : ` ${it.text}`;
  }).join("").trim();
}
