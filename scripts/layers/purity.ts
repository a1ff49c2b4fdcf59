/** Finds what a pure folder may not use, and uses of the real clock or randomness. */
import ts from "typescript";

/** Globals that pure folders may not use. */
const IMPURE_GLOBALS: ReadonlySet<string> = new Set([
  "Promise",
  "setTimeout",
  "setInterval",
  "setImmediate",
  "queueMicrotask",
  "clearTimeout",
  "clearInterval",
  "AbortSignal",
  "AbortController",
  "Date",
  "performance",
  "Temporal",
  "crypto",
  "Deno",
  "process",
  "Buffer",
  "globalThis",
  "self",
  "console",
  "fetch",
  "WebSocket",
  "Worker",
  "localStorage",
  "require",
  "eval",
]);

/** Direct use makes a test unrepeatable: all of lib/ gets clocks and generators as arguments. */
const REAL_TIME_AND_RANDOMNESS: ReadonlySet<string> = new Set([
  "Date.now",
  "performance.now",
  "Math.random",
  "crypto.getRandomValues",
  "crypto.randomUUID",
  "Temporal.Now",
]);

/** An imported name is not a global; the layer's packages decide whether it is allowed. */
export function importedNames(source: ts.SourceFile): ReadonlySet<string> {
  const names = new Set<string>();
  for (const statement of source.statements) {
    if (!ts.isImportDeclaration(statement)) continue;
    const bindings = statement.importClause?.namedBindings;
    if (bindings === undefined || !ts.isNamedImports(bindings)) continue;
    for (const { name } of bindings.elements) names.add(name.text);
  }
  return names;
}

export function impurity(
  node: ts.Node,
  folder: string,
  isPure: boolean,
  imported: ReadonlySet<string>,
): string | undefined {
  if (folder !== "base/telemetry") {
    const name = realTimeOrRandomness(node);
    if (name !== undefined) return `${name} is not repeatable in tests; pass a Clock or Rng`;
  }
  if (!isPure) return undefined;
  if (ts.isAwaitExpression(node)) return `${folder} is pure: no await`;
  if (node.kind === ts.SyntaxKind.AsyncKeyword) return `${folder} is pure: no async`;
  if (ts.isForOfStatement(node) && node.awaitModifier) return `${folder} is pure: no for await`;
  const isImpure = ts.isIdentifier(node) && IMPURE_GLOBALS.has(node.text) &&
    !imported.has(node.text) && isReference(node) && !isDateOfGivenTime(node);
  return isImpure ? `${folder} is pure: no ${node.text}` : undefined;
}

/** Functions that read the real clock or randomness, also uncalled, and `new Date()` or `Date()`. */
function realTimeOrRandomness(node: ts.Node): string | undefined {
  if (ts.isPropertyAccessExpression(node)) {
    const name = `${node.expression.getText()}.${node.name.text}`.replace(/^globalThis\./, "");
    return REAL_TIME_AND_RANDOMNESS.has(name) ? name : undefined;
  }
  const isDate = (expression: ts.Expression) =>
    ts.isIdentifier(expression) && expression.text === "Date";
  if (ts.isNewExpression(node) && isDate(node.expression) && !node.arguments?.length) {
    return "new Date()";
  }
  return ts.isCallExpression(node) && isDate(node.expression) ? "Date()" : undefined;
}

/** `new Date(time)`, `Date` as a type, or a class of `Temporal`, whose only clock is `Temporal.Now`. */
function isDateOfGivenTime(name: ts.Identifier): boolean {
  const { parent } = name;
  if (name.text === "Temporal") {
    return ts.isPropertyAccessExpression(parent) || ts.isQualifiedName(parent);
  }
  if (name.text !== "Date") return false;
  if (ts.isTypeReferenceNode(parent)) return true;
  return ts.isNewExpression(parent) && parent.expression === name && !!parent.arguments?.length;
}

/** Whether an identifier refers to a variable or type, and is not just the name of a member. */
function isReference(name: ts.Identifier): boolean {
  const { parent } = name;
  if (ts.isPropertyAccessExpression(parent)) return parent.expression === name;
  if (ts.isQualifiedName(parent)) return parent.left === name;
  const isMemberName = ts.isPropertyAssignment(parent) || ts.isPropertySignature(parent) ||
    ts.isPropertyDeclaration(parent) || ts.isMethodDeclaration(parent) ||
    ts.isMethodSignature(parent) || ts.isEnumMember(parent);
  return !(isMemberName && parent.name === name);
}
