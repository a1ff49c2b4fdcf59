/** Translates those expressions of MySQL that mean the same in the target. Keywords are in upper case. */
import type { Sql } from "../../../steps/capabilities/cutover/schema.ts";
import { quoteName, quoteText } from "../../../databases/cutover/plan/sql.ts";
import type { MysqlType } from "../columns/types.ts";
import { inside, namesIn, splitList, type Token, wordOf } from "./tokens.ts";

export type Scope = {
  /** By name. */
  readonly columns: ReadonlyMap<string, MysqlType>;
  /** The type of the column that gets the value. */
  readonly result?: MysqlType;
};

class Untranslatable extends Error {}

const KEYWORDS = /^(and|or|not|is|null|in|between|like|case|when|then|else|end|true|false)$/;
/** Any other, such as `/`, which rounds to four more digits, has another result. */
const OPERATORS: Readonly<Record<string, string>> = {
  ...Object.fromEntries(
    ["=", "<>", "<", "<=", ">", ">=", "+", "-", "*", "%", ","].map((it) => [it, it]),
  ),
  "!=": "<>",
  "<=>": "IS NOT DISTINCT FROM",
};
const FUNCTIONS: ReadonlyMap<string, string> = new Map(Object.entries({
  abs: "abs",
  ceiling: "ceil",
  char_length: "char_length",
  coalesce: "COALESCE",
  floor: "floor",
  ifnull: "COALESCE",
  lcase: "lower",
  length: "octet_length",
  lower: "lower",
  ltrim: "ltrim",
  md5: "md5",
  mod: "mod",
  nullif: "NULLIF",
  octet_length: "octet_length",
  replace: "replace",
  rtrim: "rtrim",
  trim: "btrim",
  ucase: "upper",
  upper: "upper",
}));
const CONDITIONS = /^(and|or|not|is|in|between|like|true|false|[<>=!]+)$/;
const NOW = /^(now|current_timestamp|localtime|localtimestamp)$/;
const UNITS = /^(second|minute|hour|day|week|month|year)$/;

/** Undefined if it has no equal. */
export function translate(tokens: readonly Token[], scope: Scope): Sql | undefined {
  const columns = new Set<string>();
  try {
    const value = new Translation(scope, columns).of(tokens);
    const text = scope.result !== undefined && isCondition(tokens) ? `(${value})::integer` : value;
    return { text, columns: [...columns], needs: [], isTranslated: true };
  } catch (error) {
    if (error instanceof Untranslatable) return undefined;
    throw error;
  }
}

/** MySQL cuts the digits off that the column lacks, and the target would round them. */
export function nowFor({ family, size = 0 }: MysqlType, digits: number = size): string {
  const now = family === "timestamp" ? "CURRENT_TIMESTAMP" : "LOCALTIMESTAMP";
  if (digits === 0) return `date_trunc('second', ${now})`;
  return digits === 3 ? `date_trunc('milliseconds', ${now})` : `${now}(${digits})`;
}

class Translation {
  constructor(private readonly scope: Scope, private readonly used: Set<string>) {}

  of(tokens: readonly Token[]): string {
    const parts: string[] = [];
    for (let at = 0; at < tokens.length;) {
      const [text, length] = this.#next(tokens.slice(at));
      const isOperand = [tokens[at - 1], tokens[at + length]].some(isArithmetic);
      parts.push(isOperand ? this.#widen(tokens.slice(at, at + length), text) : text);
      at += length;
    }
    return parts.join(" ").replace(/^- (?=[\d.])/, "-");
  }

  /** MySQL computes integers in 64 bits, whatever their columns have. */
  #widen(tokens: readonly Token[], text: string): string {
    const types = namesIn(tokens).map((name) => this.scope.columns.get(this.#nameOf(name)));
    const isNarrow = types.length > 0 &&
      types.every((it) => it?.family === "integer" && it.base !== "bigint");
    const isOneValue = tokens[0]?.kind === "name" || FUNCTIONS.has(wordOf(tokens[0]));
    const hasFraction = tokens.length > 1 && /\d\.|\.\d/.test(text);
    return isNarrow && isOneValue && !hasFraction ? `${text}::bigint` : text;
  }

  /** Returns the text, and the number of tokens that it has consumed. */
  #next(tokens: readonly Token[]): readonly [string, number] {
    const [token, next] = tokens as [Token, Token?];
    switch (token.kind) {
      case "group":
        return [`(${splitList(token.tokens).map((it) => this.of(it)).join(", ")})`, 1];
      case "name":
        return [this.#column(token.text), 1];
      case "string":
        return [token.text.includes("\0") ? fail() : quoteText(token.text), 1];
      case "number":
        return [/^0x/i.test(token.text) ? fail() : token.text, 1];
      case "symbol":
        return [OPERATORS[token.text] ?? fail(), 1];
      case "word":
        if (KEYWORDS.test(token.text)) return [token.text.toUpperCase(), 1];
        if (token.text === "mod" && next?.kind !== "group") return ["%", 1];
        if (/^_(utf8|utf8mb[34]|latin1|ascii)$/.test(token.text) && next?.kind === "string") {
          return [this.of([next]), 2];
        }
        if (token.text === "interval" && next?.kind === "number" && UNITS.test(wordOf(tokens[2]))) {
          return [`INTERVAL '${next.text} ${wordOf(tokens[2])}'`, 3];
        }
        return next?.kind === "group"
          ? [this.#call(token.text, splitList(inside(next))), 2]
          : [NOW.test(token.text) ? this.#call(token.text, []) : fail(), 1];
      default: {
        const rest: never = token;
        return rest;
      }
    }
  }

  #nameOf(written: string): string {
    return this.scope.columns.keys().find((it) => it.toLowerCase() === written.toLowerCase()) ??
      fail();
  }

  #column(written: string): string {
    const name = this.#nameOf(written);
    this.used.add(name);
    return quoteName(name);
  }

  #call(name: string, given: readonly (readonly Token[])[]): string {
    const { result } = this.scope;
    if (name === "nextval") {
      const id = (given[0] ?? []).map(({ text }) => text).join("");
      return `nextval('${id.replaceAll("'", "''")}'::regclass)`;
    }
    const args = given.map((it) => this.of(it));
    if (NOW.test(name)) return nowFor(result ?? fail(), Number(args[0] ?? 0));
    if (FUNCTIONS.has(name)) return `${FUNCTIONS.get(name)}(${args.join(", ")})`;
    switch (args.length === 0 ? `${name}()` : name) {
      case "curdate()":
        return "CURRENT_DATE";
      case "curtime()":
        return "LOCALTIME(0)";
      case "utc_timestamp()":
        return result?.family === "datetime"
          ? "date_trunc('second', now() AT TIME ZONE 'UTC')"
          : fail();
      case "unix_timestamp()":
        return "floor(date_part('epoch', now()))";
      case "uuid()":
        return "gen_random_uuid()";
      case "rand()":
        return "random()";
      case "json_array()":
        return "'[]'";
      case "json_object()":
        return "'{}'";
      case "concat":
        // Unlike `concat`, it is null if an argument is.
        return `(${args.map((it) => `(${it})::text`).join(" || ")})`;
      case "if":
        return `CASE WHEN ${args[0]} THEN ${args[1]} ELSE ${args[2]} END`;
      case "left":
        return /^\d+$/.test(args[1] ?? "") ? `substr(${args[0]}, 1, ${args[1]})` : fail();
      default:
        return fail();
    }
  }
}

function isArithmetic(token: Token | undefined): boolean {
  return token?.kind === "symbol" && ["+", "-", "*"].includes(token.text);
}

/** Whether the target gives it the type `boolean`, where MySQL has 0 and 1. */
function isCondition(tokens: readonly Token[]): boolean {
  const [first] = tokens;
  if (tokens.length === 1 && first?.kind === "group") return isCondition(first.tokens);
  return wordOf(first) !== "case" &&
    tokens.some((it) => (it.kind === "symbol" || it.kind === "word") && CONDITIONS.test(it.text));
}

function fail(): never {
  throw new Untranslatable();
}
