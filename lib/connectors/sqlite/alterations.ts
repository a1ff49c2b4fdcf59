import type { DatabaseSync } from "node:sqlite";
import { quoteName } from "../../databases/sql/column_types.ts";
import type { Alteration, NewColumn } from "../../databases/sql/dialect.ts";
import type { Table } from "../../databases/sql/table_shape.ts";
import { PermanentError } from "../../steps/step.ts";
import type { SqliteColumn } from "./table.ts";

/** What a table would lose if it were created again from its columns. */
const CONSTRAINTS = /\b(check|references|unique|default|collate|as|strict|without)\b/i;
const OLD_ROWS = "temp.conveyor_old_rows";

/** SQLite cannot change the type or key of a table, so some statements create it again. */
export function statementOf(
  name: string,
  table: Table<SqliteColumn>,
  alteration: Alteration,
): string {
  return statementsOf(name, table, alteration).join("; ");
}

function statementsOf(name: string, table: Table<SqliteColumn>, alteration: Alteration): string[] {
  const alter = `alter table ${quoteName(name)}`;
  const rebuild = (
    change: (column: SqliteColumn) => Partial<SqliteColumn>,
    key = table.primaryKey,
  ) => [
    `create table ${OLD_ROWS} as select * from ${quoteName(name)}`,
    `drop table ${quoteName(name)}`,
    create(name, table.columns.map((column) => ({ ...column, ...change(column) })), key),
    `insert into ${quoteName(name)} select * from ${OLD_ROWS}`,
    `drop table ${OLD_ROWS}`,
  ];
  switch (alteration.kind) {
    case "create":
      return [create(name, alteration.columns, alteration.key)];
    case "renameTable":
      return [`${alter} rename to ${quoteName(alteration.to)}`];
    case "add":
      return alteration.columns.map((column) => `${alter} add column ${define(column)}`);
    case "rename":
      return [
        `${alter} rename column ${quoteName(alteration.name)} to ${quoteName(alteration.to)}`,
      ];
    case "retype":
      return rebuild((it) => it.name === alteration.name ? { type: alteration.type } : {});
    case "clear":
      return [`delete from ${quoteName(name)}`];
    case "allowNull":
      return rebuild((it) => it.name === alteration.name ? { isNotNull: false } : {});
    case "drop":
      return [`${alter} drop column ${quoteName(alteration.name)}`];
    case "rekey":
      return rebuild(() => ({}), alteration.key);
    default: {
      const rest: never = alteration;
      return rest;
    }
  }
}

function create(name: string, columns: readonly NewColumn[], key: readonly string[]): string {
  const primaryKey = key.length > 0 ? [`primary key (${key.map(quoteName).join(", ")})`] : [];
  return `create table ${quoteName(name)} (${[...columns.map(define), ...primaryKey].join(", ")})`;
}

/** A created column has an empty constraint, whose name stays when the column is renamed. */
function define({ name, type, isNotNull }: NewColumn & { readonly isNotNull?: boolean }): string {
  const rule = isNotNull ? "not null" : `constraint ${quoteName(`field ${name}`)} null`;
  return `${quoteName(name)} ${type} ${rule}`;
}

/** Yields between statements. */
export function* alter(
  database: DatabaseSync,
  name: string,
  table: Table<SqliteColumn>,
  alteration: Alteration,
  mayClear: boolean,
): Generator<void, void, void> {
  const statements = statementsOf(name, table, alteration);
  const isRebuilt = statements[0]?.includes(`${OLD_ROWS} as`) === true;
  const objects = isRebuilt ? objectsOf(database, name) : [];
  const newKey = alteration.kind === "rekey" ? alteration.key : [];
  for (const statement of [...statements, ...objects]) {
    if (mayClear && statement.startsWith("insert into") && isRebuilt) {
      const lacksKey = newKey.map((column) => `${quoteName(column)} is null`).join(" or ");
      if (lacksKey !== "") database.exec(`delete from ${OLD_ROWS} where ${lacksKey}`);
      try {
        database.exec(statement.replace("insert", "insert or ignore"));
      } catch (error) {
        if (!/datatype mismatch/.test((error as Error).message)) throw error;
      }
    } else database.exec(statement);
    yield;
  }
}

/** The statements for its indexes and triggers. Throws if more than those would be lost. */
function objectsOf(database: DatabaseSync, name: string): string[] {
  const objects = database.prepare(
    "select type, sql from sqlite_schema where tbl_name = ? collate nocase and sql is not null",
  ).all(name);
  const definition = String(objects.find(({ type }) => type === "table")?.sql);
  const isReferenced = database.prepare(
    `select 1 from sqlite_schema s, pragma_foreign_key_list(s.name) k where k."table" = ? collate nocase`,
  ).get(name) !== undefined;
  if (isReferenced || CONSTRAINTS.test(definition.replaceAll(/"[^"]*"/g, ""))) {
    throw new PermanentError(
      `table ${name} needs another type or key to follow its source, and SQLite cannot keep its ` +
        `constraints; change it, or run \`drop table ${quoteName(name)}\` to have it filled again`,
    );
  }
  return objects.filter(({ type }) => type !== "table").map(({ sql }) => String(sql));
}
