/** Arguments that make a call fail for every record. */
import type { ASTNode } from "@marcbachmann/cel-js";
import { ExpressionError } from "./evaluation_error.ts";
import { messageOf, NO_BYTES, PIPELINE_LIMITS } from "../../base/mod.ts";
import { compileValue, parseExpression } from "./cel.ts";
import { constantOf, isOptionalItem, nodesIn } from "./cel_syntax.ts";
import { keyOf } from "./cel_values.ts";
import { callOf, FUNCTIONS } from "./functions/table.ts";
import { type ConditionRecord, EvaluationContext } from "./record.ts";

/** With only literals as arguments, they are tried. */
const CONVERSIONS: readonly string[] = [
  "timestamp",
  "duration",
  "base64.decode",
  "parseTime",
  "date",
  "parseDate",
];

const NO_RECORD: ConditionRecord = {
  ...{ sourceId: "", partition: 0, sequenceNumber: 0n, recordType: "", key: NO_BYTES },
  ...{ payload: NO_BYTES, payloadSize: 0, json: undefined, metadata: new Map() },
  eventTime: undefined,
};

/**
 * Describes the first such call of an expression that compiles. Compiling does not refuse them: a stored
 * pipeline can have one in a branch that it never takes.
 */
export function findMistake(expression: string): string | undefined {
  const ast = parseExpression(expression);
  for (const node of ast === undefined ? [] : nodesIn(ast)) {
    const [name = "", args = []] = callOf(node) ?? [];
    const literals = args.map(constantOf) as never[];
    const key = findRepeatedKey(node);
    if (key !== undefined) return `a map has the key ${key} twice`;
    try {
      FUNCTIONS.get(name)?.check?.(...literals);
      if (CONVERSIONS.includes(name) && args.every(({ op }) => op === "value")) {
        evaluate(`${name}(${args.map(sourceOf).join(", ")})`);
      }
      if (name === "format") tryFormat(node);
    } catch (error) {
      const message = messageOf(error);
      return error instanceof ExpressionError
        ? message
        : `${writtenName(node, name)}(): ${message}`;
    }
  }
  return undefined;
}

/** One entry of the table can describe several methods. */
function writtenName(node: ASTNode, name: string): string {
  return node.op === "rcall" && !name.includes(".") ? node.args[0] : name;
}

function findRepeatedKey(node: ASTNode): unknown {
  if (node.op !== "map") return undefined;
  const keys = node.args.flatMap(([key]) =>
    isOptionalItem(key) ? [] : keyOf(constantOf(key)) ?? []
  );
  return keys.find((key, i) => keys.indexOf(key) < i);
}

function sourceOf({ input, start, end }: ASTNode): string {
  return input.slice(start, end);
}

/** Every clause can write 0. */
function tryFormat(node: ASTNode): void {
  if (node.op !== "rcall") return;
  const [, pattern, [values]] = node.args;
  if (pattern.op !== "value" || values?.op !== "list" || values.args.some(isOptionalItem)) return;
  evaluate(`${sourceOf(pattern)}.format([${values.args.map(() => 0).join(", ")}])`);
}

function evaluate(source: string): void {
  const compiled = compileValue(source, { instructions: PIPELINE_LIMITS.patternInstructions });
  if (compiled.ok) compiled.value(new EvaluationContext(NO_RECORD, 0));
}
