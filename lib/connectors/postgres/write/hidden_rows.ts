/** Row level security can make a table look empty, and keep rows from a `delete`. */
import { quoteTable } from "../../../databases/sql/column_types.ts";
import { PermanentError } from "../../../steps/step.ts";
import type { Query } from "../connection/database.ts";
import { attempt } from "./alterations.ts";

/** The codes of commands in `pg_policy.polcmd`. */
const COMMANDS = { select: "r", delete: "d" } as const;

type Command = keyof typeof COMMANDS;

/** An expression: whether policies can hide a row of the table with the id `oid` from the command. */
export function hidesRows(oid: string, command: Command): string {
  const policies = `select from pg_policy where polrelid = ${oid} and polcmd in ('*', '${
    COMMANDS[command]
  }')
    and exists (select from unnest(polroles) role where case role when 0 then true else pg_has_role(role, 'usage') end)`;
  const condition = "pg_get_expr(polqual, polrelid)";
  return `(row_security_active(${oid}) and (not exists (${policies} and polpermissive and ${condition} = 'true')
    or exists (${policies} and not polpermissive and ${condition} <> 'true')))`;
}

export async function hasRows(query: Query, sqlName: string): Promise<boolean> {
  return (await query(`select from ${sqlName} limit 1`)).length > 0;
}

/** As `hasRows`, but throws PermanentError if the table can have rows that the role does not see. */
export async function hasAnyRows(query: Query, name: string): Promise<boolean> {
  if (await hasRows(query, quoteTable(name))) return true;
  const role = await findRestrictedRole(query, name, ["select"]);
  if (role === undefined || await hasNoPages(query, name)) return false;
  throw new PermanentError(
    `row level security can hide rows of table ${name} from role ${role}, so it may have data; ` +
      "use a role to which no policy applies, or append to it",
  );
}

/** Throws PermanentError unless the role sees and deletes every row. */
export async function refuseHiddenRows(query: Query, name: string): Promise<void> {
  const role = await findRestrictedRole(query, name, ["select", "delete"]);
  if (role === undefined) return;
  throw new PermanentError(
    `table ${name} cannot be replaced, since row level security can hide rows from role ${role}; ` +
      "use a role to which no policy applies, or give this role policies for select and delete with `using (true)`",
  );
}

/** The role of the session, if policies can hide rows of the table from one of the commands. */
async function findRestrictedRole(
  query: Query,
  name: string,
  commands: readonly Command[],
): Promise<string | undefined> {
  type Found = { readonly role: string; readonly isHidden: boolean; readonly isView: boolean };
  const [found] = await query<Found>(
    `select quote_ident(current_user) as role, relkind = 'v' and has_any_column_privilege(c.oid, 'select') as "isView",
      ${commands.map((it) => hidesRows("c.oid", it)).join(" or ")} as "isHidden"
    from pg_class c where c.oid = to_regclass($1)`,
    [quoteTable(name)],
  );
  if (!found?.isView) return found?.isHidden ? found.role : undefined;
  // The policies behind a view can be those of its owner. With this setting, any that applies is an error.
  const probe = `set local row_security = off; select from ${
    quoteTable(name)
  } limit 0; set local row_security = on`;
  return await attempt(query, /^42501$/, () => query(probe)) ? undefined : found.role;
}

/** A table that has never had a row is empty for every role. */
async function hasNoPages(query: Query, name: string): Promise<boolean> {
  const select = `select from pg_class where oid = to_regclass($1)
    and relkind = 'r' and not relhassubclass and pg_relation_size(oid) = 0`;
  return (await query(select, [quoteTable(name)])).length > 0;
}
