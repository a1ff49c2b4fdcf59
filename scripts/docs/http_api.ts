// Writes the table of routes into docs/http-api.md. `deno task fix` runs it.

import { fromFileUrl } from "@std/path";
import type { RouteName } from "../../lib/api/http/api/contract.ts";
import { type Route, ROUTES } from "../../lib/api/http/api/routes.ts";
import { markdownTable, replaceSection } from "./markdown.ts";

export const HTTP_API_PAGE = "docs/http-api.md";

/** Stand for the parameters of requests in commands. */
const PLACEHOLDERS = { id: "PIPELINE", pipeline_id: "PIPELINE", name: "NAME", to: "OFFSET" };

/** Returns the page with the current table. */
export function updateHttpApiPage(page: string): string {
  const rows = (Object.keys(ROUTES) as RouteName[]).map((name) => {
    const { summary, command }: Route = ROUTES[name];
    return [`\`${name}\``, summary, command === undefined ? "" : `\`${lineOf(name, command)}\``];
  });
  return replaceSection(page, "routes", markdownTable(["Request", "Effect", "Command"], rows));
}

function lineOf(name: RouteName, command: NonNullable<Route["command"]>): string {
  const source = name.includes("{source_id}") ? { source_id: "SOURCE" } : {};
  return command({ ...PLACEHOLDERS, ...source } as never).replace(
    "conveyor-etl-router ",
    "",
  );
}

if (import.meta.main) {
  Deno.chdir(fromFileUrl(new URL("../..", import.meta.url)));
  Deno.writeTextFileSync(
    HTTP_API_PAGE,
    updateHttpApiPage(Deno.readTextFileSync(HTTP_API_PAGE)),
  );
}
