/** Finds where the numbers of a result come from, so that a shape can note the quotients and doubles among them. */
import type { ASTNode } from "@marcbachmann/cel-js";
import { countVariables } from "./cel_macros.ts";
import { constantOf } from "./cel_syntax.ts";
import { isInteger, mayHoldFractions } from "./cel_types.ts";
import { callOf } from "./functions/table.ts";

/** Names of fields. A path goes through lists. */
type Path = readonly string[];

/**
 * | Kind          | The result at `to`                                   |
 * | ------------- | ---------------------------------------------------- |
 * | `copy`        | is the value of the payload at `from`                |
 * | `move`        | has parts of that value, at unknown paths            |
 * | `calculation` | is calculated from that value                        |
 * | `inexact`     | has a quotient or a double; `from` has no meaning    |
 */
export type Flow = {
  readonly kind: "copy" | "move" | "calculation" | "inexact";
  readonly from: Path;
  readonly to: Path;
};

type Flows = readonly Flow[];
type Scope = ReadonlyMap<string, Flows>;

const PAYLOAD: Flow = { kind: "copy", from: [], to: [] };
const INEXACT: Flow = { kind: "inexact", from: [], to: [] };
/** Nested bindings can double the flows at each level. More become one of each kind. */
const MAX_FLOWS = 2_000;

const GIVE_DOUBLES: readonly string[] = ["double", "math.sqrt"];
const OF_NUMBERS: readonly string[] = [
  "bind",
  "sum",
  "min",
  "max",
  "math.abs",
  "math.greatest",
  "math.least",
];
/** Their results have values of their operands, at the same paths. */
const KEEP_PATHS: readonly string[] = [
  ...["merge", "or", "orValue", "value", "dyn", "optional.of", "optional.ofNonZeroValue"],
  ...["first", "last", "slice", "flatten", "distinct", "reverse", "sort"],
];
/** Macros whose results have items of their receivers. */
const SELECT_ITEMS: readonly string[] = ["filter", "sortBy"];
/** Macros whose results have the values of their last arguments. */
const MAP_ITEMS: readonly string[] = ["map", "transformList", "optMap", "optFlatMap"];
const MAP_ENTRIES: readonly string[] = ["transformMap", "transformMapEntry"];

/** `node` has passed the type check. */
export function flowsOf(node: ASTNode, scope: Scope = new Map()): Flows {
  const flows = mayHoldFractions(node) || passesQuotients(node)
    ? flowsOfOperation(node, scope)
    : [];
  if (flows.length <= MAX_FLOWS) return flows;
  return [...new Set(moved(flows).map(({ kind }) => kind))].map((kind) => ({ ...PAYLOAD, kind }));
}

/** To CEL's checker, the quotient of two integers is an integer. */
function passesQuotients(node: ASTNode): boolean {
  const [name] = callOf(node) ?? [];
  return isInteger(node) && (name === undefined || OF_NUMBERS.includes(name));
}

function flowsOfOperation(node: ASTNode, scope: Scope): Flows {
  const of = (inner: ASTNode): Flows => flowsOf(inner, scope);
  switch (node.op) {
    case "id":
      return scope.get(node.args) ?? [];
    case ".":
    case ".?": {
      const [owner, name] = node.args;
      const isRecord = owner.op === "id" && owner.args === "record" && !scope.has("record");
      return isRecord && name === "json" ? [PAYLOAD] : selected(of(owner), name);
    }
    case "[]":
    case "[?]": {
      const owner = of(node.args[0]);
      const key = constantOf(node.args[1]);
      if (typeof key === "string") return selected(owner, key);
      return key === undefined ? moved(owner) : owner;
    }
    case "list":
      return node.args.flatMap(of);
    case "map":
      return node.args.flatMap(([key, value]) => {
        const name = constantOf(key);
        if (typeof name !== "string") return moved(of(value));
        return of(value).map((flow) => ({ ...flow, to: [name, ...flow.to] }));
      });
    case "?:":
      return node.args.slice(1).flatMap(of);
    case "/":
      return [INEXACT];
    case "-_":
      return calculated(of(node.args));
    case "+":
    case "-":
    case "*":
    case "%":
      return calculated(node.args.flatMap(of));
    case "call":
    case "rcall":
      return flowsOfCall(node, node.op === "rcall" ? node.args[1] : undefined, scope);
    default:
      return [];
  }
}

function flowsOfCall(node: ASTNode, receiver: ASTNode | undefined, scope: Scope): Flows {
  const [name = "", args = []] = callOf(node) ?? [];
  if (GIVE_DOUBLES.includes(name)) return [INEXACT];
  const target = receiver === undefined ? [] : flowsOf(receiver, scope);
  if (SELECT_ITEMS.includes(name)) return target;
  if (name === "transformKeys") return moved(target);
  const bodyWith = (variable: number, flows: Flows): Flows =>
    flowsOf(args.at(-1) as ASTNode, new Map(scope).set(String(args[variable]?.args), flows));
  if (name === "bind") return bodyWith(0, flowsOf(args[1] as ASTNode, scope));
  if (MAP_ITEMS.includes(name) || MAP_ENTRIES.includes(name)) {
    // The second variable can be the value of any key.
    const hasKey = countVariables(name, args.length) === 2;
    const body = hasKey ? bodyWith(1, moved(target)) : bodyWith(0, target);
    return MAP_ITEMS.includes(name) ? body : moved(body);
  }
  const operands = [...target, ...args.flatMap((it) => flowsOf(it, scope))];
  return KEEP_PATHS.includes(name) ? operands : calculated(operands);
}

function selected(flows: Flows, name: string): Flows {
  return flows.flatMap((flow) => {
    const { kind, from, to } = flow;
    if (to.length > 0) return to[0] === name ? { ...flow, to: to.slice(1) } : [];
    return kind === "copy" ? { ...flow, from: [...from, name] } : flow;
  });
}

function moved(flows: Flows): Flows {
  return flows.map(({ kind, from }) => ({ kind: kind === "copy" ? "move" : kind, from, to: [] }));
}

function calculated(flows: Flows): Flows {
  return flows.map(({ kind, from }) => (
    { kind: kind === "inexact" ? kind : "calculation", from, to: [] }
  ));
}
