import ts from "typescript";

export type Violation = {
  /** Path from the repository root. */
  readonly file: string;
  /** Starts at 1. */
  readonly line: number;
  readonly problem: string;
};

/** Applies a rule to every node of a file. */
export function findViolations(
  source: ts.SourceFile,
  problemOf: (node: ts.Node) => string | undefined,
): Violation[] {
  const violations: Violation[] = [];
  const visit = (node: ts.Node): void => {
    const problem = problemOf(node);
    if (problem !== undefined) {
      const line = source.getLineAndCharacterOfPosition(node.getStart(source)).line + 1;
      violations.push({ file: source.fileName, line, problem });
    }
    ts.forEachChild(node, visit);
  };
  visit(source);
  return violations;
}
