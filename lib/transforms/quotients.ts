/** Keeps the note `QUOTIENTS` of a shape in step with what transforms do to the payload. */
import type { Flow } from "../model/expressions/mod.ts";
import {
  hasFloatsAt,
  isQuotient,
  QUOTIENTS,
  type Shape,
  withQuotients,
} from "../model/record/mod.ts";

/** Adds the quotients and doubles of a result to `target`, which has it at `path`. The expression has read `source`. */
export function withQuotientsOf(
  target: Shape,
  path: string,
  flows: readonly Flow[] | undefined,
  source: Shape,
): Shape {
  const paths = flows?.flatMap((flow) =>
    pathsBelow(flow, source).map((rest) => [path, ...flow.to, rest].filter(Boolean).join("."))
  );
  return withQuotients(target, paths ?? []);
}

/** Returns the quotients of a flow, relative to the place where it ends. */
function pathsBelow({ kind, from }: Flow, source: Shape): string[] {
  const path = from.join(".");
  if (kind === "inexact" || isQuotient(source, path)) return [""];
  if (kind === "calculation" && hasFloatsAt(source, from)) return [""];
  const prefix = path === "" ? "" : `${path}.`;
  const inner = quotientsOf(source).filter((it) => it.startsWith(prefix));
  return inner.map((it) => kind === "copy" ? it.slice(prefix.length) : "");
}

/** Returns the paths of the quotients after `flatten`, which has turned the names `before` into `after`. */
export function flattenQuotients(
  shape: Shape,
  separator: string,
  before: readonly string[],
  after: readonly string[],
): string[] {
  const made = new Set(after).difference(new Set(before));
  return quotientsOf(shape).flatMap((path) => {
    const names = path.split(".");
    const flat = names.join(separator);
    // A list stays as it is, so the rest of the path applies to its items.
    const inLists = names.flatMap((_, i) => {
      const head = names.slice(0, i + 1).join(separator);
      return made.has(head) ? [head, ...names.slice(i + 1)].join(".") : [];
    });
    return [...inLists, ...made.values().filter((name) => name.startsWith(flat + separator))];
  });
}

function quotientsOf(shape: Shape): string[] {
  return [...shape[QUOTIENTS]?.keys() ?? []];
}
