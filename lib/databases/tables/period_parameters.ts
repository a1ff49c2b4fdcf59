/**
 * Binds `:start` and `:end` in the SQL of a user. `COPY` and views take no parameters, so each becomes a literal that
 * is made from the time alone.
 */
import type { Boundaries, Boundary } from "../../steps/options/period.ts";
import { type Config, PermanentError } from "../../steps/step.ts";
import { type Syntax, type Token, tokensOf } from "./statement.ts";

/** The other side of a comparison with a parameter. */
export type Operand = { readonly sql: string; readonly words: readonly string[] };

/** Returns the SQL for a parameter. `operand` is undefined if the parameter is not one whole side of a comparison. */
export type WriteBoundary = (boundary: Boundary, operand: Operand | undefined) => string;

/** `at` is the position of its colon among the tokens. */
type Parameter = { readonly name: keyof Boundaries; readonly at: number };

const COMPARISON = /^[<>=!]$/;
/** The words at which an operand ends. */
const DELIMITER =
  /^(and|or|not|where|on|having|when|then|else|end|case|select|from|as|between|is|order|group|limit|union|except|intersect|window|join|left|right|inner|cross|for|[,;<>=!])$/;

/** For the trait `findPeriodSql`. */
export function findPeriodIn(
  option: string,
  syntax: Syntax,
): (config: Config) => string | undefined {
  return (config) => {
    const sql = config.get(option) ?? "";
    if (!/:(start|end)/.test(sql)) return undefined;
    try {
      return findParameters(tokensOf(sql, syntax)).length > 0 ? option : undefined;
    } catch {
      // The step reports a comment without an end.
      return undefined;
    }
  };
}

/** Throws PermanentError if the SQL has a parameter, and there is no period. */
export function bindPeriod(
  sql: string,
  period: Boundaries | undefined,
  syntax: Syntax,
  write: WriteBoundary,
): string {
  const tokens = tokensOf(sql, syntax);
  let bound = "";
  let end = 0;
  for (const { name, at } of findParameters(tokens)) {
    if (period === undefined) {
      throw new PermanentError(
        `:${name} has no value; write the SQL into a \`kind: Job\` with a schedule`,
      );
    }
    bound += sql.slice(end, startOf(tokens[at] as Token));
    bound += write(period[name], findOperand(sql, tokens, at));
    end = (tokens[at + 1] as Token).end;
  }
  return bound + sql.slice(end);
}

function findParameters(tokens: readonly Token[]): Parameter[] {
  return tokens.flatMap((token, at) => {
    const before = tokens[at - 1];
    const after = tokens[at + 1];
    if (token.text !== ":" || (after?.text !== "start" && after?.text !== "end")) return [];
    // A cast such as `x::start`, or a slice such as `list[1:start]`.
    const isJoined = before?.end === startOf(token) && /[:\w]$/.test(before.text);
    return isJoined || startOf(after) !== token.end ? [] : { name: after.text, at };
  });
}

function findOperand(sql: string, tokens: readonly Token[], at: number): Operand | undefined {
  const words = tokens.map(({ text }) => text.toLowerCase());
  const [first, last] = findOperandRange(words, at) ?? [0, -1];
  if (first > last || words.slice(first, last + 1).includes(":")) return undefined;
  return {
    sql: sql.slice(startOf(tokens[first] as Token), (tokens[last] as Token).end),
    words: words.slice(first, last + 1),
  };
}

/** Returns the positions of the first and the last token. */
function findOperandRange(words: readonly string[], at: number): [number, number] | undefined {
  if (findEdge(words, at, -1) !== at || findEdge(words, at, 1) !== at + 1) return undefined;
  const operator = findOperatorBefore(words, at);
  if (operator !== undefined) return [findEdge(words, operator - 1, -1), operator - 1];
  let first = at + 2;
  while (COMPARISON.test(words[first] ?? "")) first++;
  return first > at + 2 ? [first, findEdge(words, first, 1)] : undefined;
}

/** Returns the position of the first token of `>=`, `not between` or the like. */
function findOperatorBefore(words: readonly string[], at: number): number | undefined {
  let position = words[at - 1] === "and" ? findEdge(words, at - 2, -1) - 1 : at - 1;
  if (words[position] === "between") return words[position - 1] === "not" ? position - 1 : position;
  if (!COMPARISON.test(words[at - 1] ?? "")) return undefined;
  while (COMPARISON.test(words[position - 1] ?? "")) position--;
  return position;
}

/** Returns the position of the last token of an operand in the direction of `step`. */
function findEdge(words: readonly string[], from: number, step: 1 | -1): number {
  const [opening, closing] = step === 1 ? ["(", ")"] : [")", "("];
  let depth = 0;
  let position = from;
  for (let word; (word = words[position]) !== undefined; position += step) {
    if (word === opening) depth++;
    else if (word === closing) depth--;
    const isName = words[position - 1] === "." || words[position - 1] === ":";
    if (depth < 0 || (depth === 0 && !isName && DELIMITER.test(word))) break;
  }
  return position - step;
}

function startOf({ text, end }: Token): number {
  return end - text.length;
}
