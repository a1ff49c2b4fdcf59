/** Finds the parts of a result that are always copies of the payload, and so keep their types. */
import type { ASTNode } from "@marcbachmann/cel-js";
import { constantOf } from "./cel_syntax.ts";
import { numberOf } from "./numbers/numeric.ts";

/** Names and indexes below `record.json`. */
export type PayloadPath = readonly (string | number)[];

/** What a result always is a copy of. */
export type Projection =
  | { readonly kind: "path"; readonly path: PayloadPath }
  | { readonly kind: "map"; readonly fields: ReadonlyMap<string, Projection> };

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
