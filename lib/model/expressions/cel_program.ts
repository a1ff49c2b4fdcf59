/**
 * Turns a checked expression into closures. The library's evaluator has no cost limit, and its
 * operators and literals cannot be corrected. Operands that determine the cost of an operation are
 * charged to `METER` before it.
 */
import { type ASTNode, Optional } from "@marcbachmann/cel-js";
import { compileFieldRead, compileFieldTest } from "./cel_fields.ts";
import { compileMacro, type Program, type Scope } from "./cel_macros.ts";
import { METER } from "./cel_meter.ts";
import { calculate, negate, type Operator } from "./cel_numbers.ts";
import { constantOf, isOptionalItem } from "./cel_syntax.ts";
import { areNumbersAsText, checkComparable } from "./cel_text_numbers.ts";
import { mixesNumbers } from "./cel_types.ts";
import {
  compare,
  DURATION,
  equals,
  findMember,
  isMap,
  keyOf,
  kindOf,
  TIMESTAMP,
  TYPES,
} from "./cel_values.ts";
import { MissingKeyError, OverloadError, toBool, toOptional } from "./evaluation_error.ts";
import { findImplementation, NAMESPACES } from "./functions/table.ts";
import { Decimal } from "./numbers/decimal.ts";
import { numberOf } from "./numbers/numeric.ts";

const CONSTANTS: ReadonlyMap<string, unknown> = new Map<string, unknown>([
  ...[...TYPES.values()].map((type) => [type.name, type] as const),
  ["google", { protobuf: { Timestamp: TYPES.get(TIMESTAMP), Duration: TYPES.get(DURATION) } }],
]);

/** Methods whose cost does not depend on their operands. */
const UNMETERED: ReadonlySet<string> = new Set(["hasValue", "value", "first", "last"]);

const ORDERS = {
  "<": (order: number) => order < 0,
  "<=": (order: number) => order <= 0,
  ">": (order: number) => order > 0,
  ">=": (order: number) => order >= 0,
} as const;

/** The parser limits the depth of the recursion. */
export function compileNode(node: ASTNode, scope: Scope): Program {
  const constant = constantOf(node);
  if (constant !== undefined) return () => constant;
  switch (node.op) {
    case "value":
      return () => node.args;
    case "id":
      return compileName(node.args, scope);
    case ".":
    case ".?": {
      const target = compileNode(node.args[0], scope);
      const name = node.args[1];
      const isOptional = node.op === ".?";
      return compileFieldRead(node, scope, (context) => select(target(context), name, isOptional));
    }
    case "[]":
    case "[?]": {
      const [target, key] = [compileNode(node.args[0], scope), compileNode(node.args[1], scope)];
      const isOptional = node.op === "[?]";
      const index: Program = (context) => select(target(context), key(context), isOptional);
      return compileFieldRead(node, scope, index);
    }
    case "list":
      return compileList(node.args, scope);
    case "map":
      return compileMap(node.args, scope);
    case "?:":
      return compileChoice(node.args, scope);
    case "!_": {
      const operand = compileNode(node.args, scope);
      return (context) => !toBool(operand(context), "the operand of !");
    }
    case "-_": {
      const operand = compileNode(node.args, scope);
      return (context) => negate(operand(context));
    }
    case "call":
      return compileCall(node.args[0], undefined, node.args[1], scope);
    case "rcall":
      return compileCall(...node.args, scope);
    case "||":
    case "&&":
      return compileLogic(node.op, ...node.args, scope);
    case "==":
    case "!=":
      return compileEquality(node.op === "==", ...node.args, scope);
    case "in":
      return compileSearch(...node.args, scope);
    case "<":
    case "<=":
    case ">":
    case ">=":
      return compileOrder(node.op, ...node.args, scope);
    case "+":
    case "-":
    case "*":
    case "/":
    case "%":
      return compileArithmetic(node.op, ...node.args, scope);
    default: {
      const rest: never = node;
      return rest;
    }
  }
}

function compileName(name: string, scope: Scope): Program {
  const variable = scope.get(name);
  if (variable !== undefined) return () => variable.value;
  if (name === "record") return (context) => context.celRecord;
  const constant = CONSTANTS.get(name);
  return () => {
    if (constant === undefined) throw new RangeError(`${name} is not a value`);
    return constant;
  };
}

function select(target: unknown, key: unknown, isOptional: boolean): unknown {
  if (target instanceof Optional) return Optional.of(findMember(target.orValue(null), key));
  const value = findMember(target, key);
  if (isOptional) return Optional.of(value);
  if (value !== undefined) return value;
  const index = Array.isArray(target) ? numberOf(key) : undefined;
  if (index === undefined || !Array.isArray(target)) {
    if (key === "event_time" && kindOf(target) === "Record") {
      throw new RangeError("the record has no event time");
    }
    throw new MissingKeyError(String(keyOf(key) ?? kindOf(key)));
  }
  const position = Number(index);
  if (position >= 0 && position < target.length) {
    throw new RangeError(`the index ${index} is not whole`);
  }
  const limit = position < 0 ? "< 0" : `>= size ${target.length}`;
  throw new RangeError(`index out of bounds, index ${index} ${limit}`);
}

/** The program returns undefined for an optional item without a value. */
function compileItem(node: ASTNode, isOptional: boolean, scope: Scope): Program {
  const item = compileNode(node, scope);
  if (!isOptional) return item;
  return (context) => toOptional(item(context), "the value after ?").orValue(undefined);
}

function compileList(
  nodes: readonly ASTNode[],
  scope: Scope,
): Program {
  const hasOptional = nodes.some(isOptionalItem);
  const constants = nodes.map(constantOf);
  if (!hasOptional && !constants.includes(undefined)) return () => constants;
  const items = nodes.map((node) => compileItem(node, isOptionalItem(node), scope));
  return (context) => {
    const list = items.map((item) => item(context));
    return hasOptional ? list.filter((item) => item !== undefined) : list;
  };
}

function compileMap(
  nodes: readonly (readonly [ASTNode, ASTNode])[],
  scope: Scope,
): Program {
  const entries = nodes.map(([key, value]) => ({
    key: compileNode(key, scope),
    value: compileItem(value, isOptionalItem(key), scope),
  }));
  // `findMistake` refuses a literal key that is repeated, but a stored pipeline can have one.
  const mayRepeat = nodes.every(([key]) => constantOf(key) !== undefined);
  const build: Program = (context) => {
    const map = new Map<unknown, unknown>();
    for (const entry of entries) {
      const [written, value] = [entry.key(context), entry.value(context)];
      if (value === undefined) continue;
      const key = keyOf(written);
      if (key === undefined) {
        throw new RangeError(`a key must be a string, a number or a bool, got ${kindOf(written)}`);
      }
      if (!mayRepeat && map.has(key)) throw new RangeError(`the map has the key ${key} twice`);
      map.set(key, value);
    }
    return map;
  };
  if (!mayRepeat || nodes.some(([, value]) => constantOf(value) === undefined)) return build;
  let table: unknown;
  return (context) => table ??= build(context);
}

function compileChoice(
  nodes: readonly [ASTNode, ASTNode, ASTNode],
  scope: Scope,
): Program {
  const condition = compileNode(nodes[0], scope);
  const yes = compileNode(nodes[1], scope);
  const no = compileNode(nodes[2], scope);
  const choose: Program = (context) =>
    toBool(condition(context), "the condition before ?") ? yes(context) : no(context);
  if (!mixesNumbers(nodes[1], nodes[2])) return choose;
  // Otherwise a later division would be that of integers for one branch alone.
  return (context) => {
    const value = choose(context);
    const number = numberOf(value);
    return typeof number === "bigint" ? Decimal.of(number) : value;
  };
}

/** An error on one side counts only if the other side does not decide. */
function compileLogic(op: "||" | "&&", a: ASTNode, b: ASTNode, scope: Scope): Program {
  const [left, right] = [compileNode(a, scope), compileNode(b, scope)];
  const [decisive, role] = [op === "||", `an operand of ${op}`];
  return (context) => {
    try {
      if (toBool(left(context), role) === decisive) return decisive;
    } catch (error) {
      if (right(context) === decisive) return decisive;
      throw error;
    }
    return toBool(right(context), role);
  };
}

/** A literal is not charged: the length of the expression bounds it. */
function compileMetered(node: ASTNode, scope: Scope): Program {
  const program = compileNode(node, scope);
  return node.op === "value" ? program : (context) => METER.chargeDeep(program(context));
}

/** The length of a literal also bounds the cost of a comparison with it. */
function compileCompared(a: ASTNode, b: ASTNode, scope: Scope): [Program, Program] {
  const compile = a.op === "value" || b.op === "value" ? compileNode : compileMetered;
  return [compile(a, scope), compile(b, scope)];
}

function compileEquality(expected: boolean, a: ASTNode, b: ASTNode, scope: Scope): Program {
  const [left, right] = compileCompared(a, b, scope);
  return (context) => {
    const x = left(context);
    const y = right(context);
    if (equals(x, y)) return expected;
    if (typeof x !== typeof y) checkComparable(x, [y]);
    return !expected;
  };
}

function compileSearch(a: ASTNode, b: ASTNode, scope: Scope): Program {
  const [left, right] = [compileMetered(a, scope), compileNode(b, scope)];
  return (context) => {
    const wanted = left(context);
    const among = METER.chargeSearch(right(context));
    if (isMap(among)) return findMember(among, wanted) !== undefined;
    if (!Array.isArray(among)) {
      throw new OverloadError(`no such overload: ${kindOf(wanted)} in ${kindOf(among)}`);
    }
    if (among.some((item) => equals(wanted, item))) return true;
    checkComparable(wanted, among);
    return false;
  };
}

function compileOrder(op: keyof typeof ORDERS, a: ASTNode, b: ASTNode, scope: Scope): Program {
  const holds = ORDERS[op];
  return combine(a, b, compileCompared(a, b, scope), (x, y) => {
    const order = compare(x, y);
    if (order !== undefined) return holds(order);
    throw new OverloadError(`no such overload: ${kindOf(x)} ${op} ${kindOf(y)}`);
  });
}

function compileArithmetic(op: Operator, a: ASTNode, b: ASTNode, scope: Scope): Program {
  if (op !== "+") {
    const [left, right] = [compileNode(a, scope), compileNode(b, scope)];
    return (context) => calculate(op, left(context), right(context));
  }
  // In `a + b + c`, the parts of the first sum are charged already.
  const left = a.op === "+" || a.op === "-" ? compileNode(a, scope) : compileMetered(a, scope);
  return combine(a, b, [left, compileMetered(b, scope)], (x, y) => calculate("+", x, y));
}

/** For operators that also take text. Warns if two fields are numbers as text. */
function combine(
  a: ASTNode,
  b: ASTNode,
  [left, right]: readonly [Program, Program],
  operate: (x: unknown, y: unknown) => unknown,
): Program {
  const areFields = [a, b].every(({ op }) => op === "." || op === "[]");
  if (!areFields) return (context) => operate(left(context), right(context));
  return (context) => {
    const x = left(context);
    const y = right(context);
    if (areNumbersAsText(x, y)) METER.hasUsedText = true;
    return operate(x, y);
  };
}

function compileCall(
  name: string,
  receiver: ASTNode | undefined,
  args: readonly ASTNode[],
  scope: Scope,
): Program {
  const macro = compileMacro({ name, receiver, args }, scope, compileNode);
  if (macro !== undefined) {
    return name === "has" && args[0] ? compileFieldTest(args[0], scope, macro) : macro;
  }
  const isNamespace = receiver?.op === "id" && NAMESPACES.includes(receiver.args) &&
    !scope.has(receiver.args);
  const isMethod = receiver !== undefined && !isNamespace;
  const call = findImplementation(isNamespace ? `${receiver.args}.${name}` : name, isMethod);
  const operands = (isMethod ? [receiver, ...args] : args).map((node): Program => {
    if (UNMETERED.has(name)) return compileNode(node, scope);
    if (name !== "size") return compileMetered(node, scope);
    const operand = compileNode(node, scope);
    return (context) => METER.chargeFlat(operand(context));
  });
  return (context) => call(operands.map((operand) => operand(context)));
}
