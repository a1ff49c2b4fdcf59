import { quoteName, quoteTable } from "../../../databases/sql/column_types.ts";
import { type Alteration, cannotAlter, type NewColumn } from "../../../databases/sql/dialect.ts";
import type { Table } from "../../../databases/sql/table_shape.ts";
import { type Query, quoteText, ROLL_BACK_ATTEMPT } from "../connection/database.ts";
import { sqlState } from "../connection/errors.ts";
import { CREATED_FOR, type PostgresColumn, type PostgresTable } from "./table.ts";

/** A value or row does not fit. */
const MISFIT = /^2[23]/;

export function statementOf(
  name: string,
  table: Table<PostgresColumn>,
  alteration: Alteration,
): string {
  const alter = `alter table ${quoteTable(name)}`;
  const define = ({ name, type }: NewColumn) => `${quoteName(name)} ${type}`;
  const keyOf = (key: readonly string[]) =>
    key.length > 0 ? [`primary key (${key.map(quoteName).join(", ")})`] : [];
  switch (alteration.kind) {
    case "create": {
      const parts = [...alteration.columns.map(define), ...keyOf(alteration.key)];
      return `create table ${quoteTable(name)} (${parts.join(", ")})`;
    }
    case "renameTable": {
      const [[from = "", oldSchema], [to = "", schema]] = [name, alteration.to]
        .map((it) => it.split(".").map(quoteTable).reverse()) as [string[], string[]];
      const moved = schema === undefined ? from : `${schema}.${from}`;
      return [
        ...schema === oldSchema ? [] : [`${alter} set schema ${schema}`],
        ...from === to ? [] : [`alter table ${moved} rename to ${to}`],
      ].join("; ");
    }
    case "add":
      return `${alter} ${alteration.columns.map((it) => `add column ${define(it)}`).join(", ")}`;
    case "rename":
      return `${alter} rename column ${quoteName(alteration.name)} to ${quoteName(alteration.to)}`;
    case "retype": {
      const [column, { type }] = [quoteName(alteration.name), alteration];
      return `${alter} alter column ${column} type ${type} using ${
        valueOf(table, alteration)
      }::${type}`;
    }
    case "clear":
      return `delete from ${quoteTable(name)}`;
    case "allowNull":
      return `${alter} alter column ${quoteName(alteration.name)} drop not null`;
    case "drop":
      return `${alter} drop column ${quoteName(alteration.name)}`;
    case "rekey": {
      const { constraint } = table as PostgresTable;
      const drop = constraint === null ? [] : [`drop constraint ${quoteName(constraint)}`];
      return `${alter} ${[...drop, ...keyOf(alteration.key).map((it) => `add ${it}`)].join(", ")}`;
    }
    default: {
      const rest: never = alteration;
      return rest;
    }
  }
}

/** The text of a value for its new type. A time that becomes text gets the notation of records. */
function valueOf(
  { columns }: Table<PostgresColumn>,
  { name, type, widenedFor }: Extract<Alteration, { kind: "retype" }>,
): string {
  const column = quoteName(name);
  const { baseType = "" } = columns.find((it) => it.name === name) ?? {};
  if (widenedFor === undefined || type !== "text" || !baseType.startsWith("timestamp")) {
    return `${column}::text`;
  }
  return `regexp_replace(to_json(${column}) #>> '{}', '[+]00:00$', 'Z')`;
}

export async function alter(
  query: Query,
  name: string,
  table: PostgresTable,
  alteration: Alteration,
  mayClear: boolean,
): Promise<void> {
  const [target, statement] = [quoteTable(name), statementOf(name, table, alteration)];
  const comment = (field: string) =>
    `comment on column ${target}.${quoteName(field)} is ${quoteText(CREATED_FOR + field)}`;
  if (alteration.kind === "create" || alteration.kind === "add") {
    return void await query(
      [statement, ...alteration.columns.map((it) => comment(it.name))].join(";"),
    );
  }
  const column = table.columns.find((it) => "name" in alteration && it.name === alteration.name);
  try {
    if (alteration.kind === "retype") {
      // A default can keep the column from changing its type.
      const alter = `alter table ${target} alter column ${quoteName(alteration.name)}`;
      if (await attempt(query, mayClear ? /^(2[23]|42804)/ : /^42804/, () => query(statement))) {
        return;
      }
      await query(`${alter} drop default`);
      if (await attempt(query, mayClear ? MISFIT : /^$/, () => query(statement))) return;
      const clear = column?.isPrimaryKey ? `delete from ${target}` : `${alter} drop not null`;
      await query(`${clear}; ${alter} type ${alteration.type} using null`);
    } else if (alteration.kind === "rekey" && mayClear) {
      if (await attempt(query, MISFIT, () => query(statement))) return;
      await query(`delete from ${target}; ${statement}`);
    } else await query(statement);
    if (alteration.kind === "rename" && column?.comment?.startsWith(CREATED_FOR)) {
      await query(comment(alteration.to));
    }
  } catch (error) {
    if (!/^(2[23B]|42|0A)/.test(sqlState(error) ?? "")) throw error;
    throw cannotAlter(name, statement, error);
  }
}

/** Returns false, and takes `task` back, if it fails with one of the `states`. */
export async function attempt(
  query: Query,
  states: RegExp,
  task: () => Promise<unknown>,
): Promise<boolean> {
  await query("savepoint attempt");
  try {
    await task();
    await query("release attempt");
    return true;
  } catch (error) {
    if (!states.test(sqlState(error) ?? "-")) throw error;
    await query(ROLL_BACK_ATTEMPT);
    return false;
  }
}
