/** Keeps sources and sinks from calling the job that runs them. Imports cannot, so this looks for callbacks. */
import ts from "typescript";
import { specifierOf } from "./imports.ts";

/** All that a step knows of its job. */
const MODE = "lib/steps/mode.ts";
const ABOVE_STEPS = /^lib\/(loads|app\/jobs)\//;

export function upwardCall(node: ts.Node, source: ts.SourceFile): string | undefined {
  if (source.fileName === MODE && (ts.isFunctionTypeNode(node) || ts.isMethodSignature(node))) {
    return "a mode has only facts; let the step offer a method that the job calls";
  }
  const isImplemented = ts.isHeritageClause(node) && node.token === ts.SyntaxKind.ImplementsKeyword;
  if (!isImplemented || !ABOVE_STEPS.test(source.fileName)) return undefined;
  const names = node.types.map(({ expression }) => expression.getText(source));
  const name = names.find((it) => importsFromSteps(source).includes(it));
  return name && `${name} is an interface of steps, through which they would call the job`;
}

function importsFromSteps(source: ts.SourceFile): string[] {
  return source.statements.filter(ts.isImportDeclaration).flatMap((node) => {
    const bindings = node.importClause?.namedBindings;
    const isOfSteps = /\/(steps|formats|databases)\//.test(specifierOf(node) ?? "");
    return isOfSteps && bindings && ts.isNamedImports(bindings)
      ? bindings.elements.map(({ name }) => name.text)
      : [];
  });
}
