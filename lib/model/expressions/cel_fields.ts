/** Reads a field of `record.json` without parsing the whole payload. */
import { type ASTNode, Optional } from "@marcbachmann/cel-js";
import type { Program, Scope } from "./cel_macros.ts";
import { constantOf } from "./cel_syntax.ts";
import { isMap } from "./cel_values.ts";
import { Decimal } from "./numbers/decimal.ts";
import { ABSENT } from "./record.ts";

/** `isOptional`: a step is written with `?`, which makes the result optional. */
type FieldPath = { readonly names: readonly string[]; readonly isOptional: boolean };

/** `select` evaluates the selection `node` step by step, and reports all errors. */
export function compileFieldRead(node: ASTNode, scope: Scope, select: Program): Program {
  const path = findPath(node, scope);
  if (path === undefined) return select;
  const { names, isOptional } = path;
  const read: Program = names.length === 0 ? (context) => context.celRecord.json : (context) => {
    const value = context.celRecord.findJsonField(names);
    if (value === undefined) return select(context);
    if (value === ABSENT) return isOptional ? Optional.of(undefined) : select(context);
    return isOptional ? Optional.of(value) : value;
  };
  return (context) => {
    const result = read(context);
    if (typeof result !== "object" || result instanceof Decimal) return result;
    const value: unknown = result instanceof Optional ? result.orValue(null) : result;
    if (Array.isArray(value) || isMap(value)) context.celRecord.notePath(value, names);
    return result;
  };
}

/** `test` evaluates `has(node)` step by step. */
export function compileFieldTest(node: ASTNode, scope: Scope, test: Program): Program {
  const names = findPath(node, scope)?.names ?? [];
  if (names.length === 0) return test;
  return (context) => context.celRecord.hasJsonField(names) ?? test(context);
}

/** Undefined unless `node` is `record.json`, followed only by constant names. */
function findPath(node: ASTNode, scope: Scope): FieldPath | undefined {
  if (node.op !== "." && node.op !== ".?" && node.op !== "[]" && node.op !== "[?]") {
    return undefined;
  }
  const [owner, key] = node.args;
  if (owner.op === "id") {
    const isJson = node.op === "." && owner.args === "record" && key === "json";
    return isJson && !scope.has("record") ? { names: [], isOptional: false } : undefined;
  }
  const name = typeof key === "string" ? key : constantOf(key);
  const outer = findPath(owner, scope);
  if (outer === undefined || typeof name !== "string") return undefined;
  return { names: [...outer.names, name], isOptional: outer.isOptional || node.op.includes("?") };
}
