/** Calls that bind variables, or do not evaluate all their arguments. */
import { type ASTNode, Optional } from "@marcbachmann/cel-js";
import { METER } from "./cel_meter.ts";
import { nodesIn } from "./cel_syntax.ts";
import { findMember, isMap, keysOf, kindOf, type List } from "./cel_values.ts";
import { toBool, toOptional } from "./evaluation_error.ts";
import { sortByKeys } from "./functions/lists.ts";
import { joinEntries, renameKeys } from "./functions/maps.ts";
import type { EvaluationContext } from "./record.ts";
import { CostLimitError } from "./regex.ts";

export type Program = (context: EvaluationContext) => unknown;
/** Evaluations are synchronous, so each variable of an expression needs one place. */
type Variable = { value: unknown };
export type Scope = ReadonlyMap<string, Variable>;
type Compile = (node: ASTNode, scope: Scope) => Program;

type Call = {
  readonly name: string;
  readonly receiver: ASTNode | undefined;
  readonly args: readonly ASTNode[];
};

/** A comprehension over one list or map. Its variables are set by `visit`. */
type Loop = {
  readonly target: unknown;
  /** The items of a list, or the keys of a map. */
  readonly items: List;
  /** Sets the variables to item `i`, and returns whether it passes the filter, if there is one. */
  visit(i: number): boolean;
  /** Evaluates the last argument. */
  body(): unknown;
};

const test = (loop: Loop): boolean => toBool(loop.body(), "the test");

/** An error counts only if no item decides. */
function quantify(loop: Loop, decisive: boolean): boolean {
  let firstError: unknown;
  for (let i = 0; i < loop.items.length; i++) {
    try {
      if (loop.visit(i) && test(loop) === decisive) return decisive;
    } catch (error) {
      if (error instanceof CostLimitError) throw error;
      firstError ??= error;
    }
  }
  if (firstError !== undefined) throw firstError;
  return !decisive;
}

function filter(loop: Loop): List {
  return loop.items.filter((_, i) => loop.visit(i) && test(loop));
}

function transform(loop: Loop): List {
  const results: unknown[] = [];
  for (let i = 0; i < loop.items.length; i++) if (loop.visit(i)) results.push(loop.body());
  return results;
}

function transformMap(loop: Loop): Map<unknown, unknown> {
  const results = new Map<unknown, unknown>();
  for (const [i, key] of loop.items.entries()) {
    if (loop.visit(i)) results.set(Array.isArray(loop.target) ? BigInt(i) : key, loop.body());
  }
  return results;
}

function sortBy(loop: Loop): List {
  if (Array.isArray(loop.target)) return sortByKeys(loop.items, METER.chargeDeep(transform(loop)));
  throw new RangeError("sortBy() needs a list, got map");
}

const COMPREHENSIONS: ReadonlyMap<string, (loop: Loop) => unknown> = new Map(Object.entries({
  all: (loop: Loop) => quantify(loop, false),
  exists: (loop: Loop) => quantify(loop, true),
  exists_one: (loop: Loop) => filter(loop).length === 1,
  existsOne: (loop: Loop) => filter(loop).length === 1,
  filter,
  map: transform,
  transformList: transform,
  transformMap,
  transformMapEntry: (loop: Loop) => joinEntries(transform(loop)),
  sortBy,
}));

/** With two variables, the first is the position or key, and the second the value. */
export function countVariables(name: string, argumentCount: number): number {
  return argumentCount === 2 || name === "map" ? 1 : 2;
}

/** Undefined if the call is that of a function. The type check has verified the arguments. */
export function compileMacro(call: Call, scope: Scope, compile: Compile): Program | undefined {
  const { name, receiver, args: [first, second, third] } = call;
  if (first === undefined) return undefined;
  if (receiver === undefined) {
    if (name !== "has" || first.op !== ".") return undefined;
    const [target, key] = [compile(first.args[0], scope), first.args[1]];
    return (context) => {
      const value = target(context);
      return findMember(value instanceof Optional ? value.orValue(null) : value, key) !== undefined;
    };
  }
  const finish = COMPREHENSIONS.get(name);
  if (finish !== undefined) return compileLoop({ ...call, receiver }, finish, scope, compile);
  if (name === "bind" && second !== undefined && third !== undefined) {
    const [value, body] = [compile(second, scope), compileBound(first, third, scope, compile)];
    return (context) => body(context, value(context));
  }
  if (name === "transformKeys" && second !== undefined) {
    const target = compile(receiver, scope);
    const rename = compileBound(first, second, scope, compile);
    const nodeCount = [...nodesIn(second)].length;
    return (context) => renameKeys(target(context), (key) => rename(context, key), nodeCount);
  }
  const role = `the value before ${name}()`;
  if (name === "or" || name === "orValue") {
    const [target, other] = [compile(receiver, scope), compile(first, scope)];
    return (context) => {
      const optional = toOptional(target(context), role);
      if (name === "orValue") return optional.hasValue() ? optional.value() : other(context);
      return optional.hasValue() ? optional : toOptional(other(context), "the argument of or()");
    };
  }
  if ((name !== "optMap" && name !== "optFlatMap") || second === undefined) return undefined;
  const [target, body] = [compile(receiver, scope), compileBound(first, second, scope, compile)];
  return (context) => {
    const optional = toOptional(target(context), role);
    if (!optional.hasValue()) return optional;
    const result = body(context, optional.value());
    return name === "optMap"
      ? Optional.of(result)
      : toOptional(result, "the result of optFlatMap()");
  };
}

function compileBound(
  name: ASTNode,
  node: ASTNode,
  scope: Scope,
  compile: Compile,
): (context: EvaluationContext, value: unknown) => unknown {
  const variable: Variable = { value: undefined };
  const body = compile(node, new Map(scope).set(String(name.args), variable));
  return (context, value) => {
    variable.value = value;
    try {
      return body(context);
    } finally {
      variable.value = undefined;
    }
  };
}

function compileLoop(
  { name, receiver, args }: Call & { readonly receiver: ASTNode },
  finish: (loop: Loop) => unknown,
  scope: Scope,
  compile: Compile,
): Program {
  const count = countVariables(name, args.length);
  const [first, second]: [Variable, Variable] = [{ value: undefined }, { value: undefined }];
  const inner = new Map(scope).set(String(args[0]?.args), first);
  if (count === 2) inner.set(String(args[1]?.args), second);
  const [body, passes] = args.slice(count).map((node) => compile(node, inner)).reverse();
  const nodeCount = args.reduce((sum, arg) => sum + [...nodesIn(arg)].length, 1);
  const evaluateTarget = compile(receiver, scope);
  return (context) => {
    const target = METER.chargeItems(evaluateTarget(context), nodeCount);
    const items = Array.isArray(target) ? target : isMap(target) ? keysOf(target) : undefined;
    if (items === undefined) {
      throw new RangeError(`${name}() needs a list or a map, got ${kindOf(target)}`);
    }
    const visit = (i: number): boolean => {
      first.value = count === 2 && items === target ? BigInt(i) : items[i];
      if (count === 2) second.value = findMember(target, first.value);
      return passes === undefined || toBool(passes(context), "the test");
    };
    try {
      return finish({ target, items, visit, body: () => body?.(context) });
    } finally {
      first.value = second.value = undefined;
    }
  };
}
