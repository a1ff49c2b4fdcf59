/** The table of a sink: what the schema says about it. */
import type { DatabaseSync, StatementSync } from "node:sqlite";
import { formatValue } from "../../base/config/mod.ts";
import { STEP_ADVICE } from "../../steps/advice.ts";
import { checkLetterCase } from "../../databases/sql/column_types.ts";
import type { NameRules } from "../../databases/sql/rows.ts";
import type { Column, Table, TableOptions, TableShape } from "../../databases/sql/table_shape.ts";
import type { TableRules } from "../../steps/step.ts";

/** How SQLite converts the values of a column. `numeric` includes `integer`. */
export type Affinity = "none" | "text" | "numeric" | "real";
export type SqliteColumn = Column & {
  readonly affinity: Affinity;
  readonly isKey: boolean;
  readonly isCreated: boolean;
};
export type SqliteShape = TableShape<SqliteColumn>;

/** A created column has an empty constraint, whose name stays when the column is renamed. */
const CREATED_FOR = / constraint "field ((?:[^"]|"")*)" null/g;

type Catalog = {
  readonly tableInfo: StatementSync;
  readonly definition: StatementSync;
  readonly trigger: StatementSync;
};

/** The memory of a statement is freed only by a garbage collection, so these are prepared once. */
const CATALOGS = new WeakMap<DatabaseSync, Catalog>();

function catalogOf(database: DatabaseSync): Catalog {
  const catalog = CATALOGS.get(database) ?? {
    tableInfo: database.prepare(
      "select name, type, hidden, pk, [notnull] from pragma_table_xinfo(?)",
    ),
    definition: database.prepare(
      `select sql, case when sql like '%strict%' then (select strict from pragma_table_list(s.name)) end as strict
       from sqlite_schema s where type = 'table' and name = ? collate nocase limit 1`,
    ),
    trigger: database.prepare(
      "select 1 from sqlite_schema where type = 'trigger' and tbl_name = ? collate nocase",
    ),
  };
  CATALOGS.set(database, catalog);
  return catalog;
}

export function readTable(
  database: DatabaseSync,
  options: Pick<TableOptions, "table" | "key" | "deletes">,
): Table<SqliteColumn> {
  const { tableInfo, definition } = catalogOf(database);
  const described = tableInfo.all(options.table);
  // This reads the names of all tables.
  const [schema] = described.length === 0 ? [] : definition.all(options.table);
  const primaryKey = described.filter(({ pk }) => pk !== 0).map(({ name }) => String(name));
  const key = (options.key.length === 0 && options.deletes ? primaryKey : options.key).map(
    foldCase,
  );
  const createdFields = [...String(schema?.sql).matchAll(CREATED_FOR)]
    .map(([, field = ""]) => field.replaceAll('""', '"'));
  const columns = described.map((column) => ({
    name: String(column.name),
    type: String(column.type).toLowerCase(),
    isNotNull: column.notnull === 1,
    isGenerated: Number(column.hidden) > 1,
    isKey: key.includes(foldCase(String(column.name))),
    isCreated: createdFields.includes(String(column.name)),
    affinity: affinityOf(String(column.type), schema?.strict === 1),
  }));
  const uniqueKeys = options.deletes ? readUniqueKeys(database, options.table) : [];
  return { columns, createdFields, primaryKey, uniqueKeys };
}

export function hasTriggers(database: DatabaseSync, table: string): boolean {
  return catalogOf(database).trigger.get(table) !== undefined;
}

function readUniqueKeys(database: DatabaseSync, table: string): string[][] {
  return database.prepare(
    `select (select json_group_array(coalesce(name, '')) from pragma_index_info(i.name)) as names
    from pragma_index_list(?) i where "unique" and not partial and origin <> 'pk'`,
  ).all(table).map(({ names }) => JSON.parse(String(names)));
}

/** See `Session.listCreated`. */
export function listCreated(database: DatabaseSync): string[] {
  const select =
    `select name from sqlite_schema where type = 'table' and instr(sql, ' constraint "field ') > 0`;
  return database.prepare(select).all().map(({ name }) => String(name))
    .filter((table) =>
      readTable(database, { table, key: [], deletes: false }).columns[0]?.isCreated
    );
}

/** See `Session.readRules`. */
export function readRules(database: DatabaseSync, table: string): TableRules | undefined {
  const all = (select: string) => database.prepare(select).all(table);
  const [kind] = all("select type from pragma_table_list(?)");
  if (kind?.type !== "table") return undefined;
  const columns = all("select name, type, pk, [notnull], dflt_value from pragma_table_info(?)");
  const key = columns.filter(({ pk }) => pk !== 0);
  const indexes = all(
    `select (select json_group_array(coalesce(name, '')) from pragma_index_info(i.name))
    as names from pragma_index_list(?) i where "unique"`,
  );
  const isRowId = key.length === 1 && /^integer$/i.test(String(key[0]?.type));
  const required = columns.filter((it) =>
    it.notnull === 1 && it.dflt_value === null && !(isRowId && it.pk !== 0)
  );
  return {
    uniqueKeys: [
      ...key.length > 0 ? [key.map(({ name }) => String(name))] : [],
      ...indexes.map(({ names }): string[] => JSON.parse(String(names))),
    ],
    requiredColumns: hasTriggers(database, table) ? [] : required.map(({ name }) => String(name)),
  };
}

/** The rules of https://sqlite.org/datatype3.html, in their order. */
function affinityOf(type: string, isStrict: boolean): Affinity {
  if (/int/i.test(type)) return "numeric";
  if (/char|clob|text/i.test(type)) return "text";
  if (/blob|^$/i.test(type) || (isStrict && /^any$/i.test(type))) return "none";
  return /real|floa|doub/i.test(type) ? "real" : "numeric";
}

/** SQLite ignores the case of ASCII letters only. */
export function foldCase(name: string): string {
  return /[A-Z]/.test(name) ? name.replaceAll(/[A-Z]+/g, (text) => text.toLowerCase()) : name;
}

export const NAME_RULES: NameRules = {
  value: { refuse: (value) => value.includes("\0") ? "has a null character" : undefined },
  checkTable: (table, _isMirrored, advice = STEP_ADVICE) =>
    /^(sqlite|pragma)_/i.test(table)
      ? `${formatValue(table)} cannot be a table: SQLite reserves the name; ${advice.changeTable}`
      : undefined,
  checkNames,
};

/** Why the fields of a record cannot be columns; undefined if they can. */
function checkNames(names: readonly string[]): string | undefined {
  if (names.some((name) => name.includes("\0") || !name.isWellFormed())) {
    return "the name of a field contains a null character or is not valid Unicode";
  }
  return checkLetterCase(names, foldCase, "SQLite");
}
