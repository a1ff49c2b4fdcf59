// Writes the codes of problems into docs/problems.md. `deno task fix` runs it.

import { fromFileUrl } from "@std/path";
import { compareEffects, PROBLEM_CODES } from "../../lib/base/mod.ts";
import { replaceSection } from "./markdown.ts";

export const PROBLEMS_PAGE = "docs/problems.md";

export function updateProblemsPage(page: string): string {
  const sections = Object.entries(PROBLEM_CODES)
    .sort(([a, first], [b, second]) =>
      compareEffects(first.effect, second.effect) || (a < b ? -1 : 1)
    )
    .map(([code, { effect, meaning, remedy }]) =>
      `## \`${code}\`\n\n${meaning} Effect: \`${effect}\`. Remedy: ${remedy.replaceAll('"', "`")}.`
    );
  return replaceSection(page, "codes", sections.join("\n\n"));
}

if (import.meta.main) {
  Deno.chdir(fromFileUrl(new URL("../..", import.meta.url)));
  Deno.writeTextFileSync(PROBLEMS_PAGE, updateProblemsPage(Deno.readTextFileSync(PROBLEMS_PAGE)));
}
