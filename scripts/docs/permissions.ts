// Writes the permissions into docs/permissions.md. `deno task fix` runs it.

import { fromFileUrl } from "@std/path";
import { type Permission, ROLES } from "../../lib/base/auth/mod.ts";
import { replaceSection } from "./markdown.ts";
import { HTTP_PERMISSIONS, METHOD_PERMISSIONS } from "../../lib/api/table/mod.ts";
import { ROUTES } from "../../lib/api/http/api/routes.ts";

export const PERMISSIONS_PAGE = "docs/permissions.md";

type Call = { readonly name: string; readonly roles: string };

/** Returns the page with the current calls, in one section for each set of roles. */
export function updatePermissionsPage(page: string): string {
  const methods = Object.entries(METHOD_PERMISSIONS).flatMap(([service, permissions]) =>
    Object.entries(permissions).map(([name, permission]) =>
      callOf(`${service.replace(/^.*\.(v\w+\.)?/, "")}.${name}`, permission)
    )
  );
  const paths = Object.entries({ ...HTTP_PERMISSIONS, ...ROUTES }).map((
    [path, permission],
  ) => callOf(path, permission));
  const calls = new Map([...methods, ...paths].map((call) => [call.name, call]));
  const sections = [...Map.groupBy(calls.values(), ({ roles }) => roles)]
    .toSorted(([a], [b]) => a.split(",").length - b.split(",").length || (a < b ? -1 : 1))
    .map(([roles, calls]) =>
      `## ${roles}\n\n${calls.map(({ name }) => `- \`${name}\``).join("\n")}`
    );
  return replaceSection(page, "permissions", sections.join("\n\n"));
}

function callOf(name: string, { roles }: Pick<Permission, "roles">): Call {
  if (roles === undefined) return { name, roles: "anyone" };
  const others = ROLES.filter((role) => role !== "admin" && roles.includes(role));
  return { name, roles: others.join(", ") || "admin" };
}

if (import.meta.main) {
  Deno.chdir(fromFileUrl(new URL("../..", import.meta.url)));
  Deno.writeTextFileSync(
    PERMISSIONS_PAGE,
    updatePermissionsPage(Deno.readTextFileSync(PERMISSIONS_PAGE)),
  );
}
