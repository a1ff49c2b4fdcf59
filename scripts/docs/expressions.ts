// Writes the tables of functions into docs/expressions.md. `deno task fix` runs it.

import { fromFileUrl } from "@std/path";
import { EXAMPLE_PAYLOAD, FUNCTION_GROUPS } from "../../lib/model/expressions/mod.ts";
import { markdownTable, replaceSection } from "./markdown.ts";

export const EXPRESSIONS_PAGE = "docs/expressions.md";

/** Returns the page with the current tables. */
export function updateExpressionsPage(page: string): string {
  const sections = Object.entries(FUNCTION_GROUPS).map(([heading, group]) => {
    const rows = Object.values(group).map(({ usage, description, example }) => [
      usage.split(/(?<=[)\]]|\?field), (?![^(]*\))/).map((one) => `\`${one}\``).join(", "),
      description,
      `\`${example[0]}\` is \`${example[1]}\``,
    ]);
    return `## ${heading}\n\n${markdownTable(["Function", "Result", "Example"], rows)}`;
  });
  const introduction = `In the examples, the payload is \`${EXAMPLE_PAYLOAD}\`.`;
  return replaceSection(page, "functions", [introduction, ...sections].join("\n\n"));
}

if (import.meta.main) {
  Deno.chdir(fromFileUrl(new URL("../..", import.meta.url)));
  Deno.writeTextFileSync(
    EXPRESSIONS_PAGE,
    updateExpressionsPage(Deno.readTextFileSync(EXPRESSIONS_PAGE)),
  );
}
