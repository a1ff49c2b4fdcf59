// Writes the table of permissions into docs/permissions.md. `deno task fix` runs it.

import { fromFileUrl } from "@std/path";
import { type Permission, ROLES } from "../../lib/base/auth/mod.ts";
import { markdownTable, replaceSection } from "./markdown.ts";
import { HTTP_PERMISSIONS, METHOD_PERMISSIONS } from "../../lib/api/table/mod.ts";
import { ROUTES } from "../../lib/api/http/api/routes.ts";

export const PERMISSIONS_PAGE = "docs/permissions.md";

/** The columns. `admin` may do everything. */
const COLUMNS = ROLES.filter((role) => role !== "admin");

/** Returns the page with the current table. */
export function updatePermissionsPage(page: string): string {
  const methods = Object.entries(METHOD_PERMISSIONS).flatMap(([service, permissions]) =>
    Object.entries(permissions).map(([name, permission]) =>
      rowOf(`${service.replace(/^.*\.(v\w+\.)?/, "")}.${name}`, permission)
    )
  );
  const paths = Object.entries({ ...HTTP_PERMISSIONS, ...ROUTES }).map((
    [path, permission],
  ) => rowOf(path, permission));
  const rows = [...new Map([...methods, ...paths].map((row) => [row[0], row])).values()];
  return replaceSection(
    page,
    "permissions",
    markdownTable(["Call", "anonymous", ...COLUMNS], rows),
  );
}

function rowOf(name: string, { roles }: Pick<Permission, "roles">): string[] {
  const isPublic = roles === undefined;
  return [
    `\`${name}\``,
    isPublic ? "yes" : "",
    ...COLUMNS.map((role) => isPublic || roles.includes(role) ? "yes" : ""),
  ];
}

if (import.meta.main) {
  Deno.chdir(fromFileUrl(new URL("../..", import.meta.url)));
  Deno.writeTextFileSync(
    PERMISSIONS_PAGE,
    updatePermissionsPage(Deno.readTextFileSync(PERMISSIONS_PAGE)),
  );
}
