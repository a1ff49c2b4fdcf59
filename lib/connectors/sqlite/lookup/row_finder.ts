/** Finds the rows of a batch's keys in SQLite. Each batch opens the file, so a replaced file takes effect. */
import { Buffer } from "node:buffer";
import type { DatabaseSync } from "node:sqlite";
import { STEP_LIMITS } from "../../../base/mod.ts";
import { type Field, type FieldType, quoteString } from "../../../model/record/mod.ts";
import { parseInteger } from "../../../model/values/mod.ts";
import { ANSWER_BYTES } from "../../../transforms/lookup_systems/system.ts";
import {
  findColumns,
  NO_PARAMETERS,
  type RowFinder,
  type Rows,
  rowTypeOf,
  type TableKey,
} from "../../../transforms/lookup_systems/table_finder.ts";
import type { TableOptions } from "../../../transforms/lookup_systems/table_options.ts";
import { PermanentError, type StepContext } from "../../../steps/step.ts";
import { ColumnProfile } from "../column_profile.ts";
import { isOfStatement, unavailable } from "../errors.ts";
import { beginReading, isFile, openReadOnly } from "../read_only_file.ts";
import { findTables, type SourceColumn, type SourceTable } from "../source_tables.ts";
import { type Oversized, readRows, type Stored } from "../stored_values.ts";
import { listNotations } from "./key_notations.ts";

export class SqliteRowFinder implements RowFinder {
  rowType: FieldType | undefined;
  /** The types of rows by their JSON, so that rows of the same type share one. */
  readonly #types = new Map<string, FieldType>();

  constructor(
    private readonly options: TableOptions & { readonly path: string },
    private readonly columns: readonly string[],
    private readonly context: StepContext,
  ) {}

  async find(keys: readonly TableKey[], signal: AbortSignal): Promise<ReadonlyMap<number, Rows>> {
    const { options, context } = this;
    try {
      const path = await context.files.resolve(options.path, "database");
      if (!isFile(path)) throw new PermanentError(`there is no file ${options.path}`);
      using file = await openReadOnly(path);
      await beginReading(file.database, context, signal);
      const found = this.#select(file.database, keys);
      file.checkUnchanged();
      return found;
    } catch (error) {
      const outage = unavailable(error);
      throw "errcode" in Object(error) && isOfStatement(error)
        ? new PermanentError(outage.message)
        : outage;
    }
  }

  close(): Promise<void> {
    return Promise.resolve();
  }

  #select(database: DatabaseSync, keys: readonly TableKey[]): ReadonlyMap<number, Rows> {
    const [table] = findTables(database, this.options, this.context) as [SourceTable];
    // SQLite takes a parameter without a value for null, so every key would be a miss.
    const { sourceSQL, expandedSQL } = database.prepare(table.select);
    if (sourceSQL !== expandedSQL) throw new PermanentError(NO_PARAMETERS);
    const keyColumns = findColumns(this.columns, table.columns, this.options);
    this.rowType = this.#shareType(table.columns.map(toDeclaredField));
    const select = selectRows(table, keyColumns, keys);
    const found = new Map<number, Rows>();
    for (const [at, count, ...values] of readRows(database, select, 2 + table.columns.length)) {
      found.set(
        Number(at),
        count === 1n
          ? this.#toRow(table.columns, values)
          : { kind: "several", count: Number(count) },
      );
    }
    return found;
  }

  /** Each value gets its type by itself, so a row is the same in every batch. */
  #toRow(columns: readonly SourceColumn[], values: readonly (Stored | Oversized)[]): Rows {
    const fields: Field[] = [];
    const members: string[] = [];
    for (const [i, { name, type: declared, isCreated }] of columns.entries()) {
      const value = values[i] ?? null;
      if (typeof value === "object" && value !== null && "bytes" in value) {
        return { kind: "too_large" };
      }
      const profile = new ColumnProfile(declared, isCreated);
      profile.add(value);
      const { type, toJson } = profile.reading;
      members.push(`${quoteString(name)}:${value === null ? "null" : toJson(textOf(value))}`);
      if (value !== null) fields.push({ name, type, isNullable: true });
    }
    const json = `{${members.join()}}`;
    if (json.length > ANSWER_BYTES) return { kind: "too_large" };
    return { kind: "one", json, type: this.#shareType(fields) };
  }

  #shareType(fields: readonly Field[]): FieldType {
    const id = JSON.stringify(fields);
    const type = this.#types.get(id) ?? rowTypeOf(fields);
    if (this.#types.size >= STEP_LIMITS.openTargets) this.#types.clear();
    this.#types.set(id, type);
    return type;
  }
}

/** A column without a declared type can have any value. */
function toDeclaredField({ name, type: declared, isCreated }: SourceColumn): Field {
  const { type } = new ColumnProfile(declared, isCreated).reading;
  return { name, type: declared === "" ? { kind: "json" } : type, isNullable: true };
}

/**
 * A row of the result has the index of a key, the number of its rows, and one of them. `in` uses an index, or
 * scans the table once. The join then sees only the rows that were found.
 */
function selectRows(
  { select, columns }: SourceTable,
  keyColumns: readonly SourceColumn[],
  keys: readonly TableKey[],
): string {
  const declared = keyColumns.map(({ type }) => type);
  const lists = keys.map((key) => listNotations(key.map(keepDigits), declared));
  const json = `[${lists.map((key) => `[${key.map((notations) => `[${notations}]`)}]`)}]`;
  const names = keyColumns.map((it) => `c${columns.indexOf(it)}`);
  const values = keyColumns.map(valueOf);
  return `with conveyor_source (${columns.map((_, i) => `c${i}`)}) as not materialized (${select}),
    conveyor_keys as materialized (
      select e.key, ${keyColumns.map((_, i) => `n${i}.value as v${i}`)}
      from json_each('${json.replaceAll("'", "''")}') e,
      ${keyColumns.map((_, i) => `json_each(e.value, '$[${i}]') n${i}`)}),
    conveyor_found as materialized (
      select * from conveyor_source where (${names}) in (select ${values} from conveyor_keys k))
    select k.key, count(*), f.* from conveyor_keys k cross join conveyor_found f
    on ${names.map((name, i) => `f.${name} = ${values[i]}`).join(" and ")} group by k.key`;
}

/** Returns an expression without an affinity, so that the column's own applies to the key. */
function valueOf({ type }: SourceColumn, position: number): string {
  const value = `(+k.v${position})`;
  if (!/blob|binary/.test(type)) return value;
  return `coalesce(iif(${value} glob '\\x*', unhex(substr(${value}, 3)), null), ${value})`;
}

/** SQLite would round an integer of more than 64 bits, which a text column can hold. */
function keepDigits(json: string): string {
  return /^-?\d{19,}$/.test(json) && parseInteger(json, 64, true) === undefined
    ? `"${json}"`
    : json;
}

function textOf(value: NonNullable<Stored>): string {
  return value instanceof Uint8Array ? Buffer.from(value).toString("hex") : String(value);
}
