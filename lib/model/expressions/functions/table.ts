/** The functions of expressions, under the names of CEL's extensions where those have one. */
import type { ASTNode, Environment } from "@marcbachmann/cel-js";
import { UnsignedInt } from "@marcbachmann/cel-js/evaluator";
import { messageOf } from "../../../base/mod.ts";
import { kindOf } from "../cel_values.ts";
import { OverloadError } from "../evaluation_error.ts";
import type { CelFunction, FunctionGroup } from "./cel_function.ts";
import { CONVERSIONS } from "./conversions.ts";
import { ENCODERS } from "./encoders.ts";
import { LISTS } from "./lists.ts";
import { MAPS } from "./maps.ts";
import { MATH } from "./math.ts";
import { OPTIONALS } from "./optionals.ts";
import { PATTERNS } from "./patterns.ts";
import { STRINGS } from "./strings.ts";
import { TIME_PARTS, TIMES } from "./times.ts";

/** By the heading on the page. */
export const FUNCTION_GROUPS: Readonly<Record<string, FunctionGroup>> = {
  "Missing values": OPTIONALS,
  "Types": CONVERSIONS,
  "Strings": STRINGS,
  "Regular expressions": PATTERNS,
  "Numbers": MATH,
  "Lists": LISTS,
  "Maps": MAPS,
  "Times": TIMES,
  "Encodings and ids": ENCODERS,
};

/** The payload for the examples. */
export const EXAMPLE_PAYLOAD = '{"id": 7, "note": null}';

export const FUNCTIONS: ReadonlyMap<string, CelFunction> = new Map(
  Object.values(FUNCTION_GROUPS).flatMap((group) => Object.entries(group)),
);

/** The library has the first; it calls their types so. */
const NAMESPACE_TYPES: ReadonlyMap<string, string> = new Map([
  ["optional", "OptionalNamespace"],
  ...["math", "regex", "lists", "strings", "base64"].map((it) => [it, `${it}Namespace`] as const),
]);
export const NAMESPACES: readonly string[] = [...NAMESPACE_TYPES.keys()];

type Overload = {
  /** For the library. */
  readonly signature: string;
  /** With its namespace. */
  readonly name: string;
  readonly isMethod: boolean;
  /** Of the receiver and the arguments. */
  readonly kinds: readonly string[];
  readonly call: (...args: unknown[]) => unknown;
};

const OVERLOADS: readonly Overload[] = [...FUNCTIONS.values()]
  .flatMap(({ overloads = {} }) =>
    Object.entries(overloads).map(([written, call]) => {
      const [, owner = "", name = "", list = ""] = /^(?:([^(]+)\.)?(\w+)\((.*)\):/.exec(written) ??
        [];
      const namespace = NAMESPACE_TYPES.get(owner);
      const isMethod = owner !== "" && namespace === undefined;
      const types = [...isMethod ? [owner] : [], ...list.split(", ").filter(Boolean)];
      return {
        signature: namespace === undefined ? written : written.replace(owner, namespace),
        name: namespace === undefined ? name : `${owner}.${name}`,
        isMethod,
        kinds: types.map((type) => type.replace(/<.*/, "")),
        call: call as Overload["call"],
      };
    })
  );

/** The name of a call as in the table, and its arguments without the receiver. */
export function callOf(node: ASTNode): readonly [string, readonly ASTNode[]] | undefined {
  if (node.op === "call") return node.args;
  if (node.op !== "rcall") return undefined;
  const [name, receiver, args] = node.args;
  if (TIME_PARTS.includes(name)) return ["getFullYear", args];
  const isNamespace = receiver.op === "id" && NAMESPACES.includes(receiver.args);
  return [isNamespace ? `${receiver.args}.${name}` : name, args];
}

/** Declares the functions that the library lacks. */
export function declareFunctions(environment: Environment): void {
  for (const [name, type] of [...NAMESPACE_TYPES].slice(1)) {
    const Namespace = class {};
    environment.registerType(type, Namespace).registerConstant(name, type, new Namespace());
  }
  for (const { signature } of OVERLOADS) {
    try {
      environment.registerFunction(signature, () => undefined);
    } catch (error) {
      if (!messageOf(error).includes("overlaps with existing overload")) throw error;
    }
  }
}

/** The function chooses an overload by the types of the receiver and the arguments. */
export function findImplementation(name: string, isMethod: boolean): (args: unknown[]) => unknown {
  const overloads = OVERLOADS.filter((it) => it.name === name && it.isMethod === isMethod);
  return (args) => {
    for (const { kinds, call } of overloads) if (fit(kinds, args)) return call(...args);
    // The type check takes the result of `math.bitAnd` for an int.
    const signed = args.map((it) => it instanceof UnsignedInt ? it.value : it);
    for (const { kinds, call } of overloads) if (fit(kinds, signed)) return call(...signed);
    const kinds = args.map(kindOf);
    const shown = `${isMethod ? `${kinds.shift()}.` : ""}${name}(${kinds.join(", ")})`;
    throw new OverloadError(`found no matching overload for '${shown}'`);
  };
}

function fit(kinds: readonly string[], args: readonly unknown[]): boolean {
  if (kinds.length !== args.length) return false;
  for (let i = 0; i < kinds.length; i++) {
    if (kinds[i] !== "dyn" && kinds[i] !== kindOf(args[i])) return false;
  }
  return true;
}
