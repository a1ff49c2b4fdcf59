/**
 * Parses expressions. Syntax of CEL that the library lacks is replaced by a placeholder of the same
 * length, which keeps the positions in messages, and is then put into the tree.
 */
import type { ASTNode, Environment, ParseResult } from "@marcbachmann/cel-js";
import { Decimal } from "./numbers/decimal.ts";

const QUOTED = String.raw`"""(?:\\[^]|[^\\])*?"""|'''(?:\\[^]|[^\\])*?'''|` +
  String.raw`"(?:\\[^]|[^"\\])*"|'(?:\\[^]|[^'\\])*'`;
const TOKEN = new RegExp(
  String.raw`//.*|(?:[bB][rR]|[bBrR])?(?:${QUOTED})|\x60[^\x60\n]+\x60|` +
    String.raw`\d*\.?\d+(?:[eE][-+]?\d+)?\b|\w+|\S`,
  "g",
);
const ENDS_OPERAND = /[\w)\]}"'`]$/;

/** The items `?x` of lists, and the keys `?k` of maps. */
const OPTIONAL_ITEMS = new WeakSet<ASTNode>();

/** The library checks the type of such a literal by a double in its node. */
const DECIMALS = new WeakMap<ASTNode, Decimal>();
const DECIMAL = /^\d*\.?\d+(?:[eE][-+]?\d+)?$/;
/** The magnitude of the least `int`. A larger integer is a decimal. */
const MAX_INT_LITERAL = 2n ** 63n;

export function isOptionalItem(node: ASTNode): boolean {
  return OPTIONAL_ITEMS.has(node);
}

/** Throws the library's ParseError. */
export function parse(environment: Environment, expression: string): ParseResult {
  const { source, literals, names, marks } = replaceTokens(expression);
  const parsed = environment.parse(source);
  for (const node of nodesIn(parsed.ast)) {
    if (node.op === "value" && literals.has(node.start)) {
      const literal = literals.get(node.start);
      if (literal instanceof Decimal) DECIMALS.set(node, literal);
      Object.assign(node, { args: literal instanceof Decimal ? literal.valueOf() : literal });
    }
    if ((node.op === "." || node.op === ".?") && names.has(node.pos)) {
      Object.assign(node, { args: [node.args[0], names.get(node.pos)] });
    }
    const items = node.op === "list"
      ? node.args
      : node.op === "map"
      ? node.args.map(([k]) => k)
      : [];
    for (const item of items) if (marks.delete(item.start)) OPTIONAL_ITEMS.add(item);
  }
  // A mark that is left is a syntax error, which the library reports.
  return marks.size === 0 ? parsed : environment.parse(expression);
}

/** What the placeholders in `source` stand for, by position. */
type Replaced = {
  readonly source: string;
  readonly literals: ReadonlyMap<number, Decimal | Uint8Array>;
  readonly names: ReadonlyMap<number, string>;
  /** Where the expression after a `?` starts. */
  readonly marks: Set<number>;
};

function replaceTokens(expression: string): Replaced {
  const literals = new Map<number, Decimal | Uint8Array>();
  const names = new Map<number, string>();
  const marks = new Set<number>();
  let [previous, startsItem, isMarked] = ["", false, false];
  const source = expression.replaceAll(TOKEN, (token: string, at: number) => {
    if (token.startsWith("//")) return token;
    const followsOperand = previous !== "in" && ENDS_OPERAND.test(previous);
    const [followsDot, isMark] = [
      previous === "." || previous === ".?",
      startsItem && token === "?",
    ];
    startsItem = token === "," || token === "{" || (token === "[" && !followsOperand);
    previous = previous === "." && token === "?" ? ".?" : token;
    if (isMarked && token !== "(") marks.add(at);
    isMarked = isMark || (isMarked && token === "(");
    if (isMark) return " ";
    if (followsDot && /^`.+`$/.test(token)) {
      names.set(at, token.slice(1, -1));
      return "_".repeat(token.length);
    }
    const literal = followsOperand ? undefined : literalOf(token);
    if (literal === undefined) return token;
    literals.set(at, literal);
    if (literal instanceof Decimal) return "0".repeat(token.length);
    // The library still checks the escapes of bytes that are not raw.
    return /^br/i.test(token) ? `"${"_".repeat(token.length - 2)}"` : token;
  });
  return { source, literals, names, marks };
}

const ESCAPE = /(\\[xX]..|\\[0-7]{3}|\\[^])/;
const CONTROLS: Readonly<Record<string, number>> = { a: 7, b: 8, t: 9, n: 10, v: 11, f: 12, r: 13 };

/** The library rounds a decimal to a double, and cuts the characters of bytes to one byte each. */
function literalOf(token: string): Decimal | Uint8Array | undefined {
  if (DECIMAL.test(token)) {
    const isInt = /^\d+$/.test(token) && BigInt(token) <= MAX_INT_LITERAL;
    return isInt ? undefined : Decimal.ofLiteral(token);
  }
  const [, raw, , text] = /^b(r?)("""|'''|"|')([^]*)\2$/i.exec(token) ?? [];
  if (text === undefined) return undefined;
  const encoder = new TextEncoder();
  return Uint8Array.from((raw ? [text] : text.split(ESCAPE)).flatMap((part, i) => {
    if (i % 2 === 0) return [...encoder.encode(part)];
    if (part.length === 2) return CONTROLS[part.charAt(1)] ?? part.charCodeAt(1);
    return /x/i.test(part) ? parseInt(part.slice(2), 16) : parseInt(part.slice(1), 8);
  }));
}

/** The value of a literal, also of a negative number; undefined for any other node. */
export function constantOf(node: ASTNode): unknown {
  if (node.op === "value") return DECIMALS.get(node) ?? node.args;
  const value = node.op === "-_" && node.args.op === "value" ? constantOf(node.args) : undefined;
  if (value instanceof Decimal) return value.negated();
  return typeof value === "bigint" || typeof value === "number" ? -value : undefined;
}

/** All nodes, in any order. */
export function* nodesIn(root: ASTNode): Generator<ASTNode> {
  const pending: ASTNode[] = [root];
  for (let node = pending.pop(); node !== undefined; node = pending.pop()) {
    yield node;
    pending.push(...childrenOf(node));
  }
}

function childrenOf(node: ASTNode): readonly ASTNode[] {
  switch (node.op) {
    case "value":
    case "id":
      return [];
    case ".":
    case ".?":
      return [node.args[0]];
    case "!_":
    case "-_":
      return [node.args];
    case "list":
      return node.args;
    case "map":
      return node.args.flat();
    case "call":
      return node.args[1];
    case "rcall":
      return [node.args[1], ...node.args[2]];
    default:
      return node.args;
  }
}
