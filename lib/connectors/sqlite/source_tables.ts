/** What the source reads of a database, by its options. */
import type { DatabaseSync } from "node:sqlite";
import {
  parentsFirst,
  refuseSkipped,
  select,
  type TableName,
} from "../../databases/changes/selection.ts";
import { quoteName } from "../../databases/sql/column_types.ts";
import type { TableOptions } from "../../databases/tables/options.ts";
import { numberRepeated, parseStatement } from "../../databases/tables/statement.ts";
import { DecisionError, PermanentError, type StepContext } from "../../steps/step.ts";
import { foldCase, readTable, type SqliteColumn } from "./table.ts";
import { applyExclusions } from "../../databases/tables/exclusions.ts";
import { SYNTAX, withPeriod } from "./syntax.ts";

export type SourceColumn = Pick<SqliteColumn, "name" | "type" | "isNotNull" | "isCreated">;

export type SourceTable = {
  /** Undefined for a query. */
  readonly name: TableName | undefined;
  readonly select: string;
  readonly columns: readonly SourceColumn[];
  readonly key: readonly string[];
  /** See `Statement.isLimited`. */
  readonly isLimited?: boolean;
  /** The counter of `autoincrement`. */
  readonly lastId?: bigint | undefined;
};

export function findTables(
  database: DatabaseSync,
  options: TableOptions,
  context: StepContext,
): SourceTable[] {
  const { table, query } = options;
  if (query !== undefined) return [describeQuery(database, withPeriod(query, options.period))];
  const all = database.prepare(
    "select name, type from pragma_table_list where schema = 'main' order by 1",
  )
    .all().map(({ name, type }) => ({ schema: "main", name: String(name), type }));
  const find = (name: string): TableName => {
    const found = all.find((it) => foldCase(it.name) === foldCase(name));
    if (found === undefined) throw new PermanentError(`there is no table ${name}`);
    return found;
  };
  const describe = (
    names: readonly TableName[],
    unusedExcludes: readonly string[],
  ): SourceTable[] => {
    const tables = names.map((it) => describeTable(database, it));
    return applyExclusions(options, { tables, skipped: [], unusedExcludes }, context).map((
      { schema, name, ...rest },
    ) => ({
      ...rest,
      name: { schema, name },
      select: `select ${rest.columns.map((it) => quoteName(it.name))} from main.${quoteName(name)}`,
    }));
  };
  if (table !== undefined) return describe([find(table)], []);
  // A virtual table, such as a search index, is read as a view is: when it is named.
  const ordinary = all.filter(({ name, type }) => type === "table" && !/^sqlite_/i.test(name));
  const { names, matched, unmatched, isExcluded, findUnusedExcludes } = select(options, ordinary, {
    ignoresCase: true,
  });
  const virtual = select(options, all.filter(({ type }) => type === "virtual"), {
    ignoresCase: true,
  });
  for (const { name } of virtual.matched.filter((it) => !isExcluded(it))) {
    if (names.some((it) => foldCase(it) === foldCase(name))) continue;
    throw new DecisionError({
      text:
        `virtual table ${name} can have the only copy of its rows, and no pattern selects it; ` +
        "name it too, or exclude it",
      options: [["tables", name], ["exclude", name]],
    });
  }
  refuseSkipped(unmatched);
  const selected = [...new Set([...names.map(find), ...matched])].filter((it) => !isExcluded(it));
  if (selected.length === 0) throw new PermanentError("exclude leaves no table; correct it");
  const folded = selected.map(({ name }) => foldCase(name));
  const references = database.prepare(`select "table" from pragma_foreign_key_list(?)`);
  const ordered = parentsFirst(selected.map((it, oid) => {
    const parents = references.all(it.name).map((row) =>
      folded.indexOf(foldCase(String(row.table)))
    );
    return { ...it, oid, parents };
  }));
  return describe(
    ordered,
    findUnusedExcludes().filter((it) => virtual.findUnusedExcludes().includes(it)),
  );
}

function describeTable(
  database: DatabaseSync,
  name: TableName,
): TableName & Omit<SourceTable, "name" | "select"> {
  const from = `select * from main.${quoteName(name.name)}`;
  // `*` leaves out the hidden columns of a virtual table.
  const shown = database.prepare(from).columns().map((it) => it.name);
  const columns = columnsOf(database, name.name).filter((it) => shown.includes(it.name));
  const key = database.prepare("select name from pragma_table_info(?) where pk > 0 order by pk")
    .all(name.name).map((it) => String(it.name));
  return { ...name, columns, key, lastId: readLastId(database, name.name) };
}

function readLastId(database: DatabaseSync, table: string): bigint | undefined {
  const hasCounters = database.prepare(
    "select 1 from sqlite_schema where name = 'sqlite_sequence'",
  );
  if (hasCounters.get() === undefined) return undefined;
  const row = database
    .prepare("select cast(cast(seq as integer) as text) as id from sqlite_sequence where name = ?")
    .get(table);
  return typeof row?.id === "string" ? BigInt(row.id) : undefined;
}

function describeQuery(database: DatabaseSync, query: string): SourceTable {
  const { text, isLimited } = parseStatement(query, SYNTAX);
  const found = database.prepare(text).columns();
  if (found.length === 0) throw new PermanentError("the query must only read; give a `select`");
  const names = numberRepeated(found.map(({ name }) => name));
  const columns = found.map(({ name, type, table, column }, i) => ({
    name: names[i] ?? name,
    type: type?.toLowerCase() ?? "",
    isNotNull: false,
    isCreated: table !== null &&
      columnsOf(database, table).some((it) => it.name === column && it.isCreated),
  }));
  return { name: undefined, select: text, columns, key: [], isLimited };
}

function columnsOf(database: DatabaseSync, table: string): readonly SqliteColumn[] {
  return readTable(database, { table, key: [], deletes: false }).columns;
}
