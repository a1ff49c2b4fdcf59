/** What `exclude` and `excludeColumns` leave out. After a typo in them, a copy would have what it must not. */
import { adviceOf } from "../../steps/advice.ts";
import { matchesPattern } from "../../steps/names.ts";
import { PermanentError, type StepContext } from "../../steps/step.ts";
import {
  findParents,
  type Inherited,
  refuseUnusedExcludes,
  type SkippedTable,
} from "../changes/selection.ts";
import type { TableOptions } from "./options.ts";
import { hasName } from "./table_rules.ts";

type Table = Inherited & {
  readonly columns: readonly { readonly name: string }[];
  readonly key: readonly string[];
  readonly deferredKey?: readonly string[];
};

type Found<T> = {
  readonly tables: readonly T[];
  /** The tables whose columns are not all known. */
  readonly skipped: readonly Pick<SkippedTable, "sqlName">[];
  /** The entries of `exclude` that match no table. */
  readonly unusedExcludes?: readonly string[];
};

/** Returns the tables without their excluded columns. Throws PermanentError. */
export function applyExclusions<T extends Table>(
  options: TableOptions,
  { tables, skipped, unusedExcludes = [] }: Found<T>,
  context: StepContext,
): T[] {
  refuseUnusedExcludes(unusedExcludes, tables, context);
  const { excludeColumns = [] } = options;
  const refuse = (problem: string): never => {
    throw new PermanentError(
      `${adviceOf(context.mode).options.excludeColumns}: ${problem}; correct it`,
    );
  };
  const unused = new Set(
    excludeColumns.filter((it) => !skipped.some(({ sqlName }) => namesTable(it, sqlName))),
  );
  const parentsOf = findParents(tables);
  const narrowed = tables.map((table) => {
    const own = excludeColumns.filter((it) =>
      [table, ...parentsOf(table)].some(({ schema, name }) => namesTable(it, `${schema}.${name}`))
    );
    const columns = table.columns.filter(({ name }) => {
      const entries = own.filter((it) => matchesPattern(partsOf(it).column, name.toLowerCase()));
      for (const entry of entries) {
        unused.delete(entry);
        if (isNeeded(options, table, name)) {
          refuse(
            `${entry} matches "${name}" of table ${table.name}, which is in its key or cursor`,
          );
        }
      }
      return entries.length === 0;
    });
    if (columns.length === 0 && table.columns.length > 0) {
      refuse(`table ${table.name} has no column left`);
    }
    return { ...table, columns };
  });
  for (const entry of unused) refuse(`${entry} matches no column of this copy`);
  return narrowed;
}

/** Whether an entry of `excludeColumns` applies to a table. Both can have a schema. */
export function namesTable(entry: string, sqlName: string): boolean {
  const name = sqlName.replaceAll('"', "").toLowerCase();
  const { table } = partsOf(entry);
  return matchesPattern(table, name.slice(name.indexOf(".") + 1)) ||
    (table.includes(".") && matchesPattern(table, name));
}

function partsOf(entry: string): { readonly table: string; readonly column: string } {
  const [, table = "", column = ""] = /^(.*)\.(.*)$/s.exec(entry.toLowerCase()) ?? [];
  return { table, column };
}

function isNeeded(
  { cursor = [], cursors = [], key = [] }: TableOptions,
  table: Table,
  column: string,
): boolean {
  const named = cursors.filter((it) => hasName({ name: table }, it.table ?? ""));
  const own = named.length > 0
    ? named
    : [{ columns: cursor }, ...cursors.filter((it) => !it.table)];
  const keys = table.key.length > 0 ? table.key : [...table.deferredKey ?? [], ...key];
  return [...keys, ...own.flatMap(({ columns }) => columns)].some((it) =>
    it.toLowerCase() === column.toLowerCase()
  );
}
