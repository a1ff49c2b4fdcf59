// Finds where a copy with cells differs from one without.

import type { CopyResult } from "./run_copy.ts";

export type Outcome = CopyResult & { readonly output: readonly string[] };

const CONTEXT_CHARACTERS = 150;

/** Returns the first difference of each part of the outcome. */
export function findDifferences(without: Outcome, withCells: Outcome): string[] {
  const parts: Record<string, (outcome: Outcome) => readonly string[]> = {
    "exit code": ({ code }) => [String(code)],
    summary: ({ summary }) => [summary.replace(/\s+/g, " ")],
    messages: ({ messages }) => messages,
    "dead letters": ({ deadLetters }) => deadLetters,
    output: ({ output }) => output,
  };
  return Object.entries(parts).flatMap(([name, linesOf]) => {
    const difference = findFirstDifference(linesOf(without), linesOf(withCells));
    return difference === undefined ? [] : [`${name}, ${difference}`];
  });
}

function findFirstDifference(
  without: readonly string[],
  withCells: readonly string[],
): string | undefined {
  const line = firstUnequalIndex(without, withCells);
  if (line === undefined) return undefined;
  const at = firstUnequalIndex(without[line] ?? "", withCells[line] ?? "") ?? 0;
  const show = (lines: readonly string[]): string => {
    const text = lines[line]?.slice(Math.max(0, at - CONTEXT_CHARACTERS), at + CONTEXT_CHARACTERS);
    return `${JSON.stringify(text ?? null)} (${lines.length} lines)`;
  };
  return `line ${line + 1}, character ${at + 1}:
  without cells: ${show(without)}
  with cells:    ${show(withCells)}`;
}

function firstUnequalIndex(a: ArrayLike<string>, b: ArrayLike<string>): number | undefined {
  for (let i = 0; i < Math.max(a.length, b.length); i++) if (a[i] !== b[i]) return i;
  return undefined;
}
