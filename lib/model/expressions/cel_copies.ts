/** Finds the parts of a result that are copies of the payload. A double would not keep their digits. */
import { type ASTNode, Optional } from "@marcbachmann/cel-js";
import { compileMacro, type Program } from "./cel_macros.ts";
import { METER } from "./cel_meter.ts";
import { compileChoice, compileList, compileMap, compileNode } from "./cel_program.ts";
import { constantOf } from "./cel_syntax.ts";
import { numberOf } from "./cel_values.ts";
import { findImplementation } from "./functions/table.ts";
import { openVerbatim, Verbatim } from "./json_text.ts";
import type { EvaluationContext } from "./record.ts";

/** Names and indexes below `record.json`. */
export type PayloadPath = readonly (string | number)[];

/** Returns the text of a value of the payload; undefined if there is none. */
export type ReadText = (context: EvaluationContext, path: PayloadPath) => string | undefined;

/** What a result always is a copy of. */
export type Projection =
  | { readonly kind: "path"; readonly path: PayloadPath }
  | { readonly kind: "map"; readonly fields: ReadonlyMap<string, Projection> };

/** As `compileNode`, for an expression whose result only becomes JSON. */
export function compileCopying(root: ASTNode, readText: ReadText): Program {
  const scope = new Map();
  const compile = (node: ASTNode): Program => {
    if (node.op === "list") return compileList(node.args, scope, compile);
    if (node.op === "map") return compileMap(node.args, scope, compile);
    if (node.op === "?:") return compileChoice(node.args, scope, compile);
    const program = compileMapCall(node, compile) ?? compileNode(node, scope);
    const path = pathOf(node.op === "rcall" && node.args[0] === "orValue" ? node.args[1] : node);
    if (path === undefined) return program;
    const verbatim = (value: unknown, context: EvaluationContext): unknown => {
      if (value instanceof Optional) {
        return value.hasValue() ? Optional.of(verbatim(value.value(), context)) : value;
      }
      const hasNumbers = typeof value === "number" || (typeof value === "object" && value !== null);
      const text = hasNumbers ? readText(context, path) : undefined;
      return text === undefined || text === "null" ? value : new Verbatim(text);
    };
    return (context) => verbatim(program(context), context);
  };
  return compile(root);
}

/** `merge` and `transformKeys` move values without reading them, so their operands can be copies. */
function compileMapCall(node: ASTNode, compile: (node: ASTNode) => Program): Program | undefined {
  if (node.op !== "rcall") return undefined;
  const [name, receiver, args] = node.args;
  if (name === "transformKeys") {
    return compileMacro(
      { name, receiver, args },
      new Map(),
      (part, scope) => part === receiver ? compile(part) : compileNode(part, scope),
    );
  }
  if (name !== "merge") return undefined;
  const merge = findImplementation(name, true);
  const operands = [receiver, ...args].map(compile);
  return (context) =>
    merge(operands.map((operand) => {
      const value = METER.chargeDeep(openVerbatim(operand(context)));
      // A number is no operand of `merge`, and the error names its type.
      return value instanceof Verbatim ? Number(value.text) : value;
    }));
}

export function copyOf(node: ASTNode): Projection | undefined {
  if (node.op !== "map") {
    const path = pathOf(node);
    return path && { kind: "path", path };
  }
  const fields = new Map<string, Projection>();
  for (const [key, value] of node.args) {
    const name = constantOf(key);
    const copy = copyOf(value);
    if (typeof name === "string" && copy !== undefined) fields.set(name, copy);
  }
  return { kind: "map", fields };
}

function pathOf(node: ASTNode): PayloadPath | undefined {
  if (node.op === "." || node.op === ".?") {
    const [owner, name] = node.args;
    if (owner.op === "id") return owner.args === "record" && name === "json" ? [] : undefined;
    return pathOf(owner)?.concat(name);
  }
  if (node.op !== "[]" && node.op !== "[?]") return undefined;
  const key = constantOf(node.args[1]);
  const step = typeof key === "string" ? key : numberOf(key);
  if (step === undefined) return undefined;
  return pathOf(node.args[0])?.concat(typeof step === "string" ? step : Number(step));
}
