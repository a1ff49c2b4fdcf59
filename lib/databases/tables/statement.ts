/** What a source must know of a user's query before the database sees it. */
import { PermanentError } from "../../steps/step.ts";

/** Sources of regular expressions for what can hide a semicolon or a keyword. */
export type Syntax = {
  readonly comment: string;
  readonly quoted: string;
  readonly nestsComments?: boolean;
};

export type Statement = {
  /** Without a final semicolon, and without comments after its last token. */
  readonly text: string;
  /** It ends with `order by`. */
  readonly isOrdered: boolean;
  /** Whether the statement ends with `limit` or `fetch first`. */
  readonly isLimited: boolean;
};

export type Token = { readonly text: string; readonly end: number };

const READS = ["select", "with", "values", "table"];
const WORD = String.raw`[\w$\u0080-\uffff]+`;

/** Throws PermanentError unless `query` is one statement that gives rows. The database finds hidden writes. */
export function parseStatement(query: string, syntax: Syntax): Statement {
  const tokens = tokensOf(query, syntax);
  while (tokens.at(-1)?.text === ";") tokens.pop();
  const words = tokens.map(({ text }) => text.toLowerCase());
  if (words.includes(";")) {
    throw new PermanentError("the query has several statements; give one `select`");
  }
  const hasTarget = words.some((it, i) => it === "into" && !/^(\.|as)$/.test(words[i - 1] ?? ""));
  if (hasTarget || !READS.includes(words.find((it) => it !== "(") ?? "")) {
    throw new PermanentError("the query must only read; give a `select` without `into`");
  }
  return {
    text: query.slice(0, tokens.at(-1)?.end),
    isOrdered: hasClause(words, /^order by$/),
    isLimited: hasClause(words, /^(limit [\d(]|fetch (first|next)$)/),
  };
}

/** The second `name` becomes `name_2`, or gets the next number that no column has. */
export function numberRepeated(names: readonly string[]): string[] {
  const taken = new Set(names);
  return names.map((name, i) => {
    if (names.indexOf(name) === i) return name;
    let number = 2;
    while (taken.has(`${name}_${number}`)) number++;
    taken.add(`${name}_${number}`);
    return `${name}_${number}`;
  });
}

/** Whether two words outside of subqueries match `start`. */
function hasClause(words: readonly string[], start: RegExp): boolean {
  let depth = 0;
  let outermost = Infinity;
  for (const [i, word] of words.entries()) {
    if (word === "(") depth++;
    else if (word === ")") depth--;
    else outermost = Math.min(outermost, depth);
    if (depth === outermost && start.test(`${word} ${words[i + 1]}`)) return true;
  }
  return false;
}

/** Leaves out spaces and comments. Throws PermanentError for a comment without an end. */
export function tokensOf(query: string, { comment, quoted, nestsComments }: Syntax): Token[] {
  const next = new RegExp(String.raw`(?<skipped>\s+|${comment})|${quoted}|${WORD}|[^]`, "y");
  const tokens: Token[] = [];
  for (let match = next.exec(query); match !== null; match = next.exec(query)) {
    if (match.groups?.skipped === undefined) tokens.push({ text: match[0], end: next.lastIndex });
    else if (nestsComments && match[0].startsWith("/*")) {
      next.lastIndex = endOfComment(query, match.index);
    }
  }
  return tokens;
}

function endOfComment(query: string, start: number): number {
  let depth = 0;
  for (const { 0: mark, index } of query.slice(start).matchAll(/\/\*|\*\//g)) {
    depth += mark === "/*" ? 1 : -1;
    if (depth === 0) return start + index + mark.length;
  }
  throw new PermanentError("a comment of the query has no end; add `*/`");
}
