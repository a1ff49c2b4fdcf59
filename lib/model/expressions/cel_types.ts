/** Type checks of expressions, by the library. It only declares functions and operators here. */
import { type ASTNode, Environment } from "@marcbachmann/cel-js";
import { PIPELINE_LIMITS } from "../../base/mod.ts";
import { countVariables } from "./cel_macros.ts";
import { isOptionalItem, nodesIn } from "./cel_syntax.ts";
import { TIMESTAMP } from "./cel_values.ts";
import { declareFunctions } from "./functions/table.ts";
import { CelRecord, RECORD_FIELDS } from "./record.ts";

/** The parts of the library's type checker that its declarations omit. */
type Type = { readonly kind: string; readonly name: string; readonly valueType?: Type };
type Checker = { check(node: ASTNode, scope: Scope): Type; getType(name: string): Type };
type Scope = { forkWithVariable(name: string, type: Type): Scope };
type Checked = {
  check(checker: Checker, node: ASTNode, scope: Scope): Type;
  readonly checkedType?: Type;
};

/** Macros that the library lacks: receiver, name, numbers of arguments, result. */
const MACROS = [
  ["list", "sortBy", [2], "list"],
  ["optional", "optMap", [2], "optional<dyn>"],
  ["optional", "optFlatMap", [2], "optional<dyn>"],
  ["list", "all", [3], "bool"],
  ["list", "exists", [3], "bool"],
  ["list", "exists_one", [3], "bool"],
  ["list", "existsOne", [2, 3], "bool"],
  ["list", "transformList", [3, 4], "list"],
  ["list", "transformMap", [3, 4], "map"],
  ["list", "transformMapEntry", [3, 4], "map"],
  ["list", "transformKeys", [2], "dyn"],
] as const;

const NUMBERS: readonly unknown[] = ["int", "uint", "double"];
const WITHOUT_FRACTIONS: readonly unknown[] = ["int", "uint", "bool", "string", "bytes", TIMESTAMP];

/** Returns the declarations, without the syntax of `parse` and `widenTypes`. */
export function createEnvironment(): Environment {
  const limits = {
    maxAstNodes: PIPELINE_LIMITS.expressionNodes,
    maxDepth: PIPELINE_LIMITS.expressionDepth,
    maxListElements: PIPELINE_LIMITS.expressionNodes,
    maxMapEntries: PIPELINE_LIMITS.expressionNodes,
  };
  const environment = new Environment({
    limits,
    homogeneousAggregateLiterals: false,
    enableOptionalTypes: true,
  })
    .registerType("Record", { ctor: CelRecord, fields: RECORD_FIELDS })
    .registerVariable("record", "Record");
  for (const signature of listOperators()) {
    environment.registerOperator(signature, () => undefined);
  }
  environment.registerVariable("optional_type", "type");
  declareFunctions(environment);
  declareMacros(environment);
  return environment;
}

function listOperators(): string[] {
  const mixed = ["+", "-", "*", "/", "%"].flatMap((op) => [
    ...[`uint ${op} int: int`, `int ${op} uint: int`],
    ...["int", "uint"].flatMap((it) => [`${it} ${op} double: dyn`, `double ${op} ${it}: dyn`]),
  ]);
  const ofBytes = ["<", "<=", ">", ">="].map((op) => `bytes ${op} bytes: bool`);
  return ["uint == int: bool", "double % double: double", ...mixed, ...ofBytes];
}

function declareMacros(environment: Environment): void {
  for (const [receiverType, name, counts, result] of MACROS) {
    for (const count of counts) {
      const declare = ({ receiver, args }: { receiver: ASTNode; args: readonly ASTNode[] }) => ({
        evaluate: () => undefined,
        typeCheck(checker: Checker, _: unknown, scope: Scope): Type {
          const type = checker.check(receiver, scope);
          const takesMaps = receiverType === "list" && name !== "sortBy";
          if (!["dyn", receiverType, takesMaps && "map"].includes(type.kind)) {
            throw new RangeError(`${name}() is a method of ${receiverType}, not of ${type.name}`);
          }
          const variableCount = countVariables(name, count);
          const inner = args.slice(0, variableCount).reduce((outer, variable) => {
            if (variable.op === "id") {
              return outer.forkWithVariable(variable.args, checker.getType("dyn"));
            }
            throw new RangeError(`${name}() needs the name of a variable first`);
          }, scope);
          for (const body of args.slice(variableCount)) checker.check(body, inner);
          return checker.getType(result);
        },
      });
      const parameters = Array(count).fill("ast").join(", ");
      environment.registerFunction(`${receiverType}.${name}(${parameters}): ${result}`, declare);
    }
  }
}

/** Corrects the rules of the library for the nodes of a tree that is not checked yet. */
export function widenTypes(ast: ASTNode): void {
  for (const node of nodesIn(ast)) {
    const { check } = node as unknown as Checked;
    const widened: Checked["check"] = (checker, _, scope) => {
      try {
        const type = check.call(node, checker, node, scope);
        const corrected = correctedType(node);
        return corrected === undefined ? type : checker.getType(corrected);
      } catch (error) {
        const type = toleratedType(node);
        if (type !== undefined) return checker.getType(type);
        // The library takes only a chain of names as the argument of `has`.
        const field = node.op === "call" && node.args[0] === "has" ? node.args[1] : [];
        if (field.length !== 1 || field[0]?.op !== ".") throw error;
        checker.check(field[0].args[0], scope);
        return checker.getType("bool");
      }
    };
    if (node.op !== "value" && node.op !== "id") Object.assign(node, { check: widened });
  }
}

function typeOf(node: ASTNode | undefined): Type | undefined {
  return (node as Checked | undefined)?.checkedType;
}

/** For nodes to which the library gives a type that is wrong, or that no operator takes. */
function correctedType(node: ASTNode): string | undefined {
  switch (node.op) {
    case "list":
      return node.args.length === 0 || node.args.some(isOptionalItem) ? "list" : undefined;
    case "map":
      return node.args.length === 0 || node.args.some(([key]) => isOptionalItem(key))
        ? "map"
        : undefined;
    case "rcall":
      return node.args[0] === "none" ? "optional<dyn>" : undefined;
    case "+":
      return typeOf(node.args[1])?.name === TIMESTAMP ? "dyn" : undefined;
    default:
      return undefined;
  }
}

/** For nodes that the library refuses, although JSON can hold their values. A wrong operand has no type. */
function toleratedType(node: ASTNode): string | undefined {
  switch (node.op) {
    case "?:":
      // The branches are checked only after a valid condition.
      return node.args.every(typeOf) ? "dyn" : undefined;
    case "rcall": {
      const [name, receiver, [other]] = node.args;
      if (typeOf(receiver)?.kind !== "optional" || typeOf(other) === undefined) return undefined;
      if (node.args[2].length !== 1) return undefined;
      if (name === "or" && typeOf(other)?.kind === "optional") return "optional<dyn>";
      return name === "orValue" ? "dyn" : undefined;
    }
    case "+":
      return node.args.every((it) => typeOf(it)?.kind === "list") ? "list" : undefined;
    case "in": {
      const [item, list] = node.args.map(typeOf);
      return list?.kind === "list" && areAlike(item, list.valueType) ? "bool" : undefined;
    }
    case "==":
    case "!=":
      return areAlike(typeOf(node.args[0]), typeOf(node.args[1])) ? "bool" : undefined;
    default:
      return undefined;
  }
}

/** Whether values of the two types can be equal. */
function areAlike(a: Type | undefined, b: Type | undefined): boolean {
  if (a === undefined || b === undefined) return false;
  if (a === b || (NUMBERS.includes(a.name) && NUMBERS.includes(b.name))) return true;
  const [x, y] = [a.valueType, b.valueType];
  return a.kind === b.kind && (x?.kind === "dyn" || y?.kind === "dyn" || areAlike(x, y));
}

/** False if the type of a checked node rules out decimals and doubles, also within its value. */
export function mayHoldFractions(node: ASTNode): boolean {
  return !WITHOUT_FRACTIONS.includes(typeOf(node)?.name);
}

export function isInteger(node: ASTNode): boolean {
  return ["int", "uint"].includes(typeOf(node)?.name ?? "");
}

/** Whether one of two checked nodes is a double and the other an integer. */
export function mixesNumbers(a: ASTNode, b: ASTNode): boolean {
  const names = [typeOf(a)?.name, typeOf(b)?.name];
  return names.includes("double") && (names.includes("int") || names.includes("uint"));
}
