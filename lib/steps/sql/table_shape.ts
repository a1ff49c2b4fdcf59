import { StepUnavailableError } from "../step.ts";
import { quoteName, quoteTable, typeOfValue, type ValueType } from "./column_types.ts";
import type { Row } from "./rows.ts";

export type TableOptions = {
  readonly table: string;
  readonly key: readonly string[];
  readonly create: boolean;
};

/** What differs between databases. */
export type Dialect = {
  readonly types: Readonly<Record<ValueType, string>>;
  /** Whether `Id` and `id` are different columns. */
  readonly isCaseSensitive: boolean;
  /** Returns statements that add columns, each with its type. */
  readonly addColumns: (table: string, columns: readonly string[]) => string[];
};

/** The columns of a table, and how to add those that rows need. */
export class TableShape {
  readonly #columns: ReadonlySet<string>;
  /** With those that were renamed or dropped since. */
  readonly #seenColumns: ReadonlySet<string>;

  /** `columns` is empty if there is no such table. */
  constructor(
    private readonly dialect: Dialect,
    private readonly options: TableOptions,
    columns: readonly string[],
    previous?: TableShape,
  ) {
    this.#columns = new Set(columns.map((column) => this.#normalize(column)));
    const isSameTable = previous !== undefined && columns.length > 0;
    this.#seenColumns = isSameTable ? previous.#seenColumns.union(this.#columns) : this.#columns;
  }

  /** Members of the record that have a column. */
  columnsOf({ object }: Row): readonly string[] {
    return [...new Set(object.names)].filter((name) => this.#has(name));
  }

  /** Whether every row has only members with a column, or null. */
  hasAll(rows: readonly Row[]): boolean {
    return this.#columns.size > 0 && this.#missingColumns(rows).size === 0;
  }

  /**
   * Statements that create what `rows` need and the table lacks. Throws StepUnavailableError if the
   * step may not create it.
   */
  missingFor(rows: readonly Row[]): readonly string[] {
    const { table, key, create } = this.options;
    if (this.hasAll(rows)) return [];
    const isNew = this.#columns.size === 0;
    const missing = this.#missingColumns(rows);
    if (!create) throw missingError(table, isNew ? undefined : [...missing.keys()][0]);
    const gone = missing.keys().find((name) => this.#seenColumns.has(this.#normalize(name)));
    if (gone !== undefined) {
      throw new StepUnavailableError(
        `column "${gone}" of table ${table} was renamed or dropped; restore it, or change the ` +
          "member with `rename` or `remove`",
      );
    }
    // Rows of nothing but null do not tell the types of columns.
    if (missing.size === 0) return [];
    const columns = [...missing].map(([name, type]) => {
      return `${quoteName(name)} ${this.dialect.types[type]}`.trimEnd();
    });
    if (!isNew) return this.dialect.addColumns(quoteTable(table), columns);
    if (key.length > 0) columns.push(`primary key (${key.map(quoteName).join(", ")})`);
    return [`create table if not exists ${quoteTable(table)} (${columns.join(", ")})`];
  }

  #missingColumns(rows: readonly Row[]): Map<string, ValueType> {
    const missing = new Map<string, ValueType>();
    const added = new Set<string>();
    for (const { object } of rows) {
      for (const name of object.names) {
        if (this.#has(name) || added.has(this.#normalize(name))) continue;
        const type = typeOfValue(object.get(name) ?? "null");
        // There is nothing to store for null.
        if (type === undefined) continue;
        missing.set(name, type);
        added.add(this.#normalize(name));
      }
    }
    return missing;
  }

  #has(name: string): boolean {
    return this.#columns.has(this.#normalize(name));
  }

  #normalize(name: string): string {
    return this.dialect.isCaseSensitive ? name : name.toLowerCase();
  }
}

/** `column` is undefined if the table itself is missing. */
function missingError(table: string, column: string | undefined): StepUnavailableError {
  return new StepUnavailableError(
    column === undefined
      ? `there is no table ${table}; create it or set \`create: true\``
      : `table ${table} has no column "${column}"; add it, set \`create: true\`, or drop the member ` +
        `with \`remove: [${column}]\``,
  );
}

/** An insert with `values` that updates the rows whose key exists. */
export function upsertStatement(
  { table, key }: TableOptions,
  columns: readonly string[],
  values: string,
): string {
  const insert = `insert into ${quoteTable(table)} (${
    columns.map(quoteName).join(", ")
  }) ${values}`;
  if (key.length === 0) return insert;
  const updates = columns.filter((column) => !key.includes(column)).map(quoteName)
    .map((name) => `${name} = excluded.${name}`);
  const action = updates.length === 0 ? "nothing" : `update set ${updates.join(", ")}`;
  return `${insert} on conflict (${key.map(quoteName).join(", ")}) do ${action}`;
}
