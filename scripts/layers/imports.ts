import { dirname, join } from "@std/path";
import { withSlashes } from "../files.ts";
import ts from "typescript";

export function parseSource(file: string, code: string): ts.SourceFile {
  return ts.createSourceFile(file, code, ts.ScriptTarget.Latest, true);
}

/** An import whose specifier is an expression. */
export const COMPUTED = "(computed)";

/** The specifier of any form of import, or undefined for other nodes. */
export function specifierOf(node: ts.Node): string | undefined {
  if (ts.isImportDeclaration(node) || ts.isExportDeclaration(node)) {
    const specifier = node.moduleSpecifier;
    return specifier && ts.isStringLiteral(specifier) ? specifier.text : undefined;
  }
  if (ts.isImportTypeNode(node) && ts.isLiteralTypeNode(node.argument)) {
    const { literal } = node.argument;
    return ts.isStringLiteral(literal) ? literal.text : undefined;
  }
  if (ts.isCallExpression(node) && node.expression.kind === ts.SyntaxKind.ImportKeyword) {
    const argument = node.arguments[0];
    return argument && ts.isStringLiteralLike(argument) ? argument.text : COMPUTED;
  }
  return undefined;
}

/** The path of the imported file from the repository root; undefined for packages. */
export function importedFile(file: string, specifier: string): string | undefined {
  return specifier.startsWith(".") ? withSlashes(join(dirname(file), specifier)) : undefined;
}

/** Repository files that `import` and `export … from` statements of a file name. */
export function importedFiles(source: ts.SourceFile): string[] {
  return source.statements.flatMap((statement) => {
    const specifier = specifierOf(statement);
    const target = specifier && importedFile(source.fileName, specifier);
    return target ? [target] : [];
  });
}
