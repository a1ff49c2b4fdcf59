/** The rows of a table, for comparing it with another. */
import type { DatabaseSync } from "node:sqlite";
import { bytesText, floatText } from "../../model/values/mod.ts";
import { valuesOf } from "../../databases/mirror/keys.ts";
import type {
  Key,
  KeyRange,
  RowDigest,
  RowReader,
  View,
} from "../../steps/capabilities/mirror_ports.ts";
import { quoteName } from "../../databases/sql/column_types.ts";
import { PermanentError } from "../../steps/step.ts";
import { WriteError } from "../../steps/write_records.ts";
import { foldCase, readTable, type SqliteColumn } from "./table.ts";
import { toValue, type Value } from "./values.ts";
import { keyCondition, keyValuesOf } from "./write_rows.ts";

type Read = <T>(body: (database: DatabaseSync) => T) => Promise<T>;

export class SqliteRows implements RowReader {
  readonly dialect = "sqlite";

  constructor(private readonly read: Read) {}

  columns(table: string): Promise<ReadonlyMap<string, string>> {
    return this.read((database) => {
      const { columns } = readTable(database, { table, key: [], deletes: false });
      return new Map(columns.map(({ name, type }) => [name, type]));
    });
  }

  /** Has no upper bound, since it has no `checksum`. */
  list(view: View, { after }: KeyRange, limit: number): Promise<readonly RowDigest[]> {
    return this.read((database) => {
      const key = view.key.map(quoteName).join(", ");
      const values = after === undefined ? [] : valuesOf(after).map(toStored);
      const rest = after === undefined ? "true" : `(${key}) > (${values.map(() => "?")})`;
      return select(database, view, `${rest} order by ${key} limit ${limit}`)(values);
    });
  }

  find(view: View, keys: readonly Key[]): Promise<readonly (RowDigest | undefined)[]> {
    return this.read((database) => {
      const columns = columnsOf(database, view, view.key);
      const find = select(database, view, keyCondition(columns));
      return keys.map((key) => {
        const values = convert(key, columns);
        return values && find(keyValuesOf(columns, (it) => values[columns.indexOf(it)] ?? null))[0];
      });
    });
  }
}

function select(
  database: DatabaseSync,
  { table, key, columns }: View,
  condition: string,
): (parameters: readonly Value[]) => RowDigest[] {
  const list = [...key, ...columns.map(({ name }) => name)].map((it, i) =>
    `${quoteName(it)} c${i}`
  );
  const statement = database.prepare(`select ${list} from ${quoteName(table)} where ${condition}`);
  statement.setReadBigInts(true);
  return (parameters) =>
    statement.all(...parameters).map((row) => {
      const values = Object.values(row) as Value[];
      return { key: listOf(values.slice(0, key.length)), digest: listOf(values.slice(key.length)) };
    });
}

function columnsOf(database: DatabaseSync, view: View, names: readonly string[]): SqliteColumn[] {
  const { columns } = readTable(database, { ...view, deletes: false });
  return names.map((name) => {
    const column = columns.find((it) => foldCase(it.name) === foldCase(name));
    if (column !== undefined) return column;
    throw new PermanentError(`table ${view.table} has no column "${name}"`);
  });
}

/** Undefined if the columns cannot hold the values. */
function convert(list: string, columns: readonly SqliteColumn[]): Value[] | undefined {
  try {
    return valuesOf(list).map((json, i) => toValue(json, columns[i] as SqliteColumn));
  } catch (error) {
    if (error instanceof WriteError) return undefined;
    throw error;
  }
}

function toStored(json: string): Value {
  return /^-?\d+$/.test(json) ? BigInt(json) : JSON.parse(json);
}

/** The digest of a row is always its values, since SQLite is no source of a mirror. */
function listOf(values: readonly Value[]): string {
  const json = values.map((value) => {
    if (value instanceof Uint8Array) return bytesText(value, "hex");
    if (typeof value === "number") return floatText(value, 64);
    return typeof value === "string" ? JSON.stringify(value) : String(value);
  });
  return `[${json.join()}]`;
}
