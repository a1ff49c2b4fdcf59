/** Finds the names of steps outside their own code. Comments and longer strings may mention them. */
import ts from "typescript";
import { type DeclaredStep, ownerOf } from "./declared_steps.ts";
import { NAMED_STEPS, ORDINARY_WORDS } from "./table/exceptions.ts";
import { findViolations, type Violation } from "./violation.ts";

/** Expressions whose value is the name of a step. */
const STEP_NAME = /(\bbuiltin|\b(kind|step|source|transform|sink|builtIn)\??\.name)$/;

export function checkStepNames(source: ts.SourceFile, steps: readonly DeclaredStep[]): Violation[] {
  const owner = ownerOf(source.fileName);
  const names = new Set(steps.map(({ name }) => name));
  for (const step of steps) if (step.owner === owner) names.delete(step.name);
  return findViolations(source, (node) => {
    const word = wordOf(node);
    if (word === undefined || word === NAMED_STEPS[source.fileName]) return undefined;
    const isName = names.has(word) && (!ORDINARY_WORDS.includes(word) || isUsedAsStep(node, names));
    if (!isName && !isPartOfName(node)) return undefined;
    return `"${word}" names a step outside its own code; ` +
      "declare a trait in lib/steps/capabilities, or list an ordinary word in scripts/layers/table/exceptions.ts";
  });
}

/** The text of a string, or of a key in an object. */
function wordOf(node: ts.Node): string | undefined {
  return ts.isStringLiteralLike(node) || (ts.isIdentifier(node) && isKey(node))
    ? node.text
    : undefined;
}

function isKey(node: ts.Node): boolean {
  const { parent } = node;
  const isProperty = ts.isPropertyAssignment(parent) || ts.isShorthandPropertyAssignment(parent);
  return isProperty && parent.name === node;
}

function isStepName(node: ts.Node): boolean {
  return STEP_NAME.test(node.getText());
}

function isUsedAsStep(node: ts.Node, names: ReadonlySet<string>): boolean {
  const { parent } = node;
  if (ts.isBinaryExpression(parent)) return [parent.left, parent.right].some(isStepName);
  if (ts.isCaseClause(parent)) return isStepName(parent.parent.parent.expression);
  if (ts.isCallExpression(parent)) return parent.expression.getText() === "findStep";
  if (ts.isArrayLiteralExpression(parent)) {
    const call = parent.parent.parent;
    return areSteps(parent.elements, names) ||
      (ts.isCallExpression(call) && call.arguments.some(isStepName));
  }
  if (isKey(node) && ts.isObjectLiteralExpression(parent.parent)) {
    return areSteps(parent.parent.properties.map((it) => it.name ?? it), names);
  }
  return ts.isPropertyAssignment(parent) && isStepName(parent.name);
}

function areSteps(nodes: readonly ts.Node[], names: ReadonlySet<string>): boolean {
  return nodes.length > 1 && nodes.every((node) => names.has(wordOf(node) ?? ""));
}

/** As in `builtin.startsWith("my")`. */
function isPartOfName({ parent }: ts.Node): boolean {
  if (!ts.isCallExpression(parent) || !ts.isPropertyAccessExpression(parent.expression)) {
    return false;
  }
  const { expression, name } = parent.expression;
  return ["startsWith", "endsWith", "includes"].includes(name.text) && isStepName(expression);
}
