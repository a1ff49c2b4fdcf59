/** Finds the steps in the syntax of their declarations, so the check loads none of lib/. */
import ts from "typescript";
import { connectorOf } from "./place.ts";

export type DeclaredStep = {
  readonly name: string;
  /** See `ownerOf`. */
  readonly owner: string;
};

/** The functions of lib/steps/define_step.ts. */
const ROLES: readonly string[] = ["source", "transform", "sink"];

/** The connector or transform that a file belongs to. Any other file is its own owner. */
export function ownerOf(file: string): string {
  return connectorOf(file) ?? /^lib\/(transforms\/\w+)/.exec(file)?.[1] ?? file;
}

/** Reads declarations such as `const COPY = sink({ name: "copy", … })`, and those that a function returns. */
export function findDeclaredSteps(source: ts.SourceFile): DeclaredStep[] {
  const assigned = source.statements.filter(ts.isVariableStatement)
    .flatMap(({ declarationList }) => declarationList.declarations.map((it) => it.initializer));
  const returned = source.statements.filter(ts.isFunctionDeclaration)
    .flatMap(({ body }) => body?.statements.filter(ts.isReturnStatement) ?? [])
    .map(({ expression }) => expression);
  return [...assigned, ...returned].flatMap((value) => (value && declaredName(value)) ?? [])
    .map((name) => ({ name, owner: ownerOf(source.fileName) }));
}

function declaredName(value: ts.Expression): string | undefined {
  if (!ts.isCallExpression(value) || !ROLES.includes(value.expression.getText())) return undefined;
  const [kind] = value.arguments;
  if (kind === undefined || !ts.isObjectLiteralExpression(kind)) return undefined;
  const name = kind.properties.filter(ts.isPropertyAssignment)
    .find((property) => property.name.getText() === "name")?.initializer;
  return name !== undefined && ts.isStringLiteral(name) ? name.text : undefined;
}
