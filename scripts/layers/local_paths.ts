/** Keeps the spellings of Windows out of the code of steps. */
import ts from "typescript";
import { topFolderOf } from "./place.ts";
import { STEP_FOLDERS } from "./table/steps.ts";

export const PATHS = "base/paths";

/** Functions that return a path as the system spells it, with their replacements in `PATHS`. */
const REPLACEMENTS: ReadonlyMap<string, string> = new Map([
  ["Deno.cwd", "resolve"],
  ["process.cwd", "resolve"],
  ["Deno.realPath", "readRealPath"],
  ["Deno.realPathSync", "readRealPath"],
  ["Deno.readLink", "readLink"],
  ["Deno.readLinkSync", "readLink"],
]);

export function nativePathProblem(node: ts.Node, folder: string): string | undefined {
  if (!ts.isPropertyAccessExpression(node) || !ts.isIdentifier(node.expression)) return undefined;
  const name = `${node.expression.text}.${node.name.text}`;
  const replacement = REPLACEMENTS.get(name);
  if (replacement === undefined) return undefined;
  if (![...STEP_FOLDERS, "connectors"].includes(topFolderOf(folder))) return undefined;
  return `${name} returns backslashes on Windows; use ${replacement} of ${PATHS}`;
}
