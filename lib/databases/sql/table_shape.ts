import type { Message } from "../../base/mod.ts";
import type { Shape } from "../../model/record/mod.ts";
import type { Advice } from "../../steps/advice.ts";
import { inAnyCase } from "../../steps/names.ts";
import { TargetError, WriteError } from "../../steps/write_records.ts";
import { typeOfValue, type ValueType } from "./column_types.ts";
import { isSame, type Row } from "./rows.ts";

export type TableOptions = {
  readonly table: string;
  readonly key: readonly string[];
  readonly create: boolean;
  readonly deletes: boolean;
  readonly keepRow?: "first" | "last" | undefined;
};

export type Column = {
  readonly name: string;
  /** As in a column definition. */
  readonly type: string;
  readonly isNotNull: boolean;
  /** The database computes its value. */
  readonly isGenerated: boolean;
};

export type Table<C> = {
  /** Empty if there is no such table. */
  readonly columns: readonly C[];
  /** The fields for which `create` has made one of the columns, whatever its name is now. */
  readonly createdFields: readonly string[];
  readonly primaryKey: readonly string[];
  /** The columns of each other unique index that covers all rows and whole values. */
  readonly uniqueKeys?: readonly (readonly string[])[];
  /** Set if its rows do not share the fate of a transaction: why, and the remedy. */
  readonly lacksTransactions?: string | null | undefined;
};

export type ColumnRules = {
  /** The name of the dialect, which the `native` type of a field also has. */
  readonly name: string;
  readonly maxColumns: number;
  /** Names with the same result are the same column. */
  readonly normalize: (name: string) => string;
};

/** The columns of a table, and those that rows need in addition. */
export class TableShape<C extends Column> {
  readonly columns: readonly C[];
  /** Names of the columns that identify a row. */
  readonly key: readonly string[];
  /** By normalized name. */
  readonly #positions: ReadonlyMap<string, number>;
  readonly #createdNames: ReadonlySet<string>;
  /** With those that were renamed or dropped since. */
  readonly #seenNames: ReadonlySet<string>;
  #lastFields:
    | { names: readonly string[]; isMirrored: boolean; fields: ReadonlyMap<C, string> }
    | undefined;

  constructor(
    private readonly dialect: ColumnRules,
    private readonly options: TableOptions,
    readonly table: Table<C>,
    previous?: TableShape<C>,
  ) {
    const { columns, createdFields, primaryKey } = table;
    this.columns = columns;
    this.#positions = new Map(columns.map(({ name }, i) => [dialect.normalize(name), i]));
    this.key = options.key.length === 0 && options.deletes
      ? primaryKey
      : options.key.map((name) => this.find(name)?.name ?? name);
    const earlier = previous !== undefined && columns.length > 0 ? previous.#seenNames : [];
    const created = createdFields.map(dialect.normalize);
    this.#createdNames = new Set(created);
    this.#seenNames = new Set([...earlier, ...created, ...this.#positions.keys()]);
  }

  /** Whether a row whose key exists changes nothing. */
  get keepsFirst(): boolean {
    return this.options.keepRow === "first";
  }

  /** The column of that name, or else the only one that differs in its letter case. */
  find(field: string): C | undefined {
    return this.#findExact(field) ??
      this.#findExact(inAnyCase(this.columns.map(({ name }) => name), field));
  }

  #findExact(field: string): C | undefined {
    return this.columns[this.#positions.get(this.dialect.normalize(field)) ?? -1];
  }

  /** Whether `create` has made it. */
  isCreated({ name }: C): boolean {
    return this.#createdNames.has(this.dialect.normalize(name));
  }

  /** The name of the field for each column that the record has one for, in the order of the table. */
  fieldsOf({ names, shape }: Row): ReadonlyMap<C, string> {
    const isMirrored = shape?.table !== undefined && this.options.create;
    const last = this.#lastFields;
    if (last?.isMirrored === isMirrored && isSame(last.names, names)) return last.fields;
    const found = this.#match(names, shape);
    const fields = new Map(
      this.columns.filter((it) => found.has(it)).map((it) => [it, found.get(it) as string]),
    );
    this.#lastFields = { names, isMirrored, fields };
    return fields;
  }

  /** The column for each field of the shape that has one. */
  columnsFor(shape: Shape): ReadonlyMap<string, C> {
    const found = this.#match(shape.fields.map(({ name }) => name), shape);
    return new Map(found.entries().map(([column, name]) => [name, column]));
  }

  #match(names: readonly string[], shape: Shape | undefined): ReadonlyMap<C, string> {
    const found = new Map<C, string>();
    const others = names.filter((name) => {
      const column = this.#findExact(name);
      if (column !== undefined) found.set(column, name);
      return column === undefined;
    });
    // A mirror creates the columns of its source, where two names can differ only in case.
    const isMirrored = shape?.table !== undefined && this.options.create;
    const isTwin = (name: string): boolean =>
      shape?.fields.some((it) =>
        it.name !== name && it.name.toLowerCase() === name.toLowerCase()
      ) ??
        false;
    for (const name of others) {
      const column = this.find(name);
      if (column === undefined || found.has(column)) continue;
      if (!isMirrored || !(this.isCreated(column) || isTwin(name))) found.set(column, name);
    }
    return found;
  }

  /** Throws TargetError if the table lacks one. */
  keyColumns(): readonly C[] {
    return this.key.map((name) => {
      const column = this.find(name);
      if (column !== undefined) return column;
      throw new TargetError(
        lacking(`table ${this.options.table} has no column "${name}"; add it, or correct key`),
      );
    });
  }

  /** The columns for which the record has a field, in the order of the table. */
  columnsOf(row: Row): readonly C[] {
    const columns = [...this.fieldsOf(row).keys()];
    if (columns.some(({ isGenerated }) => !isGenerated)) return columns;
    throw new WriteError("the record has no values", "record");
  }

  /**
   * The columns that `rows` need and the table lacks. Throws TargetError if the step may not
   * create them.
   */
  missingFor(rows: readonly Row[], advice: Advice): ReadonlyMap<string, ValueType> {
    const { table, create } = this.options;
    const missing = this.missingColumns(rows);
    if (!create && this.columns.length === 0) {
      throw new TargetError(
        lacking(`there is no table ${table}; create it or set \`create: true\``),
        "missing",
      );
    }
    for (const name of missing.keys()) {
      if (!create) {
        throw new TargetError(
          lacking(
            `table ${table} has no column "${name}"; add it, set \`create: true\`, or ` +
              advice.changeField,
          ),
          "some",
        );
      }
      if (this.#seenNames.has(this.dialect.normalize(name))) {
        throw new TargetError(
          lacking(
            `column "${name}" of table ${table} was renamed or dropped; restore it, add it again, or ` +
              advice.changeField,
          ),
          "some",
        );
      }
    }
    const count = this.columns.length + missing.size;
    if (count <= this.dialect.maxColumns) return missing;
    throw new WriteError(
      `table ${table} would have ${count} columns; the limit is ${this.dialect.maxColumns}; ` +
        advice.dropFields,
      "record",
    );
  }

  /** Without the checks of `missingFor`. */
  missingColumns(rows: readonly Row[]): Map<string, ValueType> {
    const missing = new Map<string, ValueType>();
    const added = new Set<string>();
    let complete: readonly string[] | undefined;
    for (const row of rows) {
      const { names, op } = row;
      if (names === complete || op !== "upsert") continue;
      complete = names;
      let unplaced: ReadonlyMap<string, string> | undefined;
      for (const name of names) {
        const normalized = this.dialect.normalize(name);
        if (this.#positions.has(normalized) || added.has(normalized)) continue;
        const value = (unplaced ??= this.#findUnplaced(row)).get(name);
        if (value === undefined) continue;
        const type = typeOfValue(value);
        // There is nothing to store for null.
        if (type === undefined) {
          complete = undefined;
          continue;
        }
        missing.set(name, type);
        added.add(normalized);
      }
    }
    return missing;
  }

  /** The values of the fields that have no column, by their names. */
  #findUnplaced(row: Row): Map<string, string> {
    const { names, values } = row.object;
    const unplaced = new Map(row.names.map((name) => [name, "null"]));
    values.forEach((value, i) => unplaced.set(names[i] as string, value));
    for (const name of this.fieldsOf(row).values()) unplaced.delete(name);
    return unplaced;
  }
}

function lacking(text: string): Message {
  return { text, failureKind: "no_column" };
}
