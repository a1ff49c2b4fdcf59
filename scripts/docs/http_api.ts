// Writes the table of routes into docs/http-api.md. `deno task fix` runs it.

import { fromFileUrl } from "@std/path";
import { ROUTES } from "../../lib/api/http/api/routes.ts";
import { markdownTable, replaceSection } from "./markdown.ts";

export const HTTP_API_PAGE = "docs/http-api.md";

/** Returns the page with the current table. */
export function updateHttpApiPage(page: string): string {
  const rows = Object.entries(ROUTES).map(([name, { summary }]) => [`\`${name}\``, summary]);
  return replaceSection(page, "routes", markdownTable(["Request", "Effect"], rows));
}

if (import.meta.main) {
  Deno.chdir(fromFileUrl(new URL("../..", import.meta.url)));
  Deno.writeTextFileSync(
    HTTP_API_PAGE,
    updateHttpApiPage(Deno.readTextFileSync(HTTP_API_PAGE)),
  );
}
