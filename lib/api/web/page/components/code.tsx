import { diffLines } from "diff";
import type { JSX } from "preact";

/** Text with line numbers. */
export function CodeLines({ text }: { readonly text: string }): JSX.Element {
  return (
    <pre class="code">
      {text.replace(/\n$/, "").split("\n").map((line, i) => <span key={i}>{line}</span>)}
    </pre>
  );
}

/** Unchanged lines around a change. */
const CONTEXT = 1;

type Line = { readonly kind: "same" | "added" | "removed"; readonly text: string };

type DiffProps = {
  readonly before: string;
  readonly after: string;
  /** Whether unchanged lines are shown too. */
  readonly isWhole?: boolean;
};

/** Lines that differ, with some of those around them. */
export function Diff({ before, after, isWhole = false }: DiffProps): JSX.Element {
  const lines: Line[] = diffLines(before, after).flatMap(({ value, added, removed }) => {
    const kind = added ? "added" : removed ? "removed" : "same";
    return value.replace(/\n$/, "").split("\n").map((text): Line => ({ kind, text }));
  });
  const isShown = (_: Line, index: number) =>
    isWhole || lines.slice(Math.max(index - CONTEXT, 0), index + CONTEXT + 1)
      .some(({ kind }) => kind !== "same");
  return (
    <pre class="code diff">
      {lines.filter(isShown).map(({ kind, text }, i) =>
        kind === "same"
          ? <span key={i}>{text}</span>
          : kind === "added"
          ? <ins key={i}>{text}</ins>
          : <del key={i}>{text}</del>
      )}
    </pre>
  );
}
