/** Describes tables of a source or target, and the objects around them. */
import type {
  Column,
  Constraint,
  ForeignKey,
  Index,
  Schema,
  Sequence,
  Sql,
  Table,
  Zone,
} from "../../../steps/capabilities/cutover/schema.ts";
import type { Query } from "../connection/database.ts";
import { CREATED_FOR } from "../write/table.ts";
import * as queries from "./catalog_queries.ts";
import { readObjects, readZones } from "./read_objects.ts";

type Part = { readonly table: number; readonly name: string };
type Nullable<T> = { readonly [Key in keyof T]-?: Exclude<T[Key], undefined> | null };

type TableRow = Pick<Table, "schema" | "name" | "isPartitioned" | "isAnalyzed" | "triggers"> & {
  readonly oid: number;
};
type ColumnRow = Part & Required<Pick<Column, "type" | "isComposite" | "isNotNull">> & {
  readonly isGenerated: boolean;
  readonly collation: Sql | null;
  readonly expression: Sql | null;
  readonly comment: string | null;
};
type IndexRow =
  & Part
  & { readonly partition: string | null }
  & Omit<Index, "key" | "constraint">
  & Nullable<Pick<Index, "key" | "constraint">>;
type ConstraintRow = Part & Pick<ForeignKey, "columns" | "parentColumns" | "isValidated"> & {
  readonly type: string;
  readonly body: Sql;
  readonly isNoInherit: boolean;
  readonly parent: number;
  readonly parentName: string;
};
type SequenceRow = Pick<Sequence, "id" | "schema" | "name" | "type" | "options" | "cycles"> & {
  readonly increment: string;
  readonly table: number | null;
  readonly column: string;
  readonly identity: "always" | "by default" | null;
  readonly isReadable: boolean;
  readonly isUsed: boolean;
  readonly role: string;
};

/** Each counter is read with a lock, and a statement has a limited size. */
const COUNTERS_PER_QUERY = 200;

/**
 * `names`: of the tables in SQL, by their ids. `sessionZone`: the zone that the transaction had. Afterwards it has
 * that of other clients, and an empty search path.
 */
export async function readSchema(
  query: Query,
  names: ReadonlyMap<string, string>,
): Promise<Schema & { readonly sessionZone: Zone }> {
  const found = await query<{ oid: number | null }>(queries.OIDS, [
    JSON.stringify([...names.values()]),
  ]);
  const ids = new Map(
    [...names.keys()].flatMap((id, i) => found[i]?.oid ? [[found[i].oid, id] as const] : []),
  );
  const oids = `{${[...ids.keys()].join()}}`;
  const [, tables, columns, indexes, constraints, sequences, objects] = await Promise
    .all([
      query("set local search_path = ''"),
      query<TableRow>(queries.TABLES, [oids]),
      query<ColumnRow>(queries.COLUMNS, [oids]).then(byTable),
      query<IndexRow>(queries.INDEXES, [oids]).then(byTable),
      query<ConstraintRow>(queries.CONSTRAINTS, [oids]).then(byTable),
      query<SequenceRow>(queries.SEQUENCES, [oids]),
      readObjects(query, ids),
    ]);
  const [sessionZone, zone] = await readZones(query);
  const schemas = new Set(tables.map(({ schema }) => schema));
  const wanted = sequences.filter(({ table, isUsed }) =>
    isUsed || table === null || ids.has(table)
  );
  return {
    ...objects,
    zone,
    sessionZone,
    tables: tables.map(({ oid, ...table }): Table => ({
      ...table,
      id: ids.get(oid) ?? "",
      columns: (columns.get(oid) ?? []).map(toColumn),
      indexes: toIndexes(indexes.get(oid) ?? []),
      ...toConstraints(constraints.get(oid) ?? [], ids),
      gaps: [],
    })),
    sequences: (await withCounters(query, wanted, ids)).map((it, i) => ({
      ...it,
      isUnrelated: !wanted[i]?.isUsed && it.owner === undefined && !schemas.has(it.schema),
    })),
  };
}

function byTable<Row extends Part>(rows: readonly Row[]): ReadonlyMap<number, readonly Row[]> {
  return Map.groupBy(rows, ({ table }) => table);
}

function toColumn(row: ColumnRow): Column {
  const { name, type, isComposite, isNotNull, isGenerated } = row;
  const expression = row.expression === null
    ? undefined
    : { ...row.expression, columns: row.expression.columns.filter((it) => it !== name) };
  return {
    name,
    type,
    isComposite,
    isNotNull,
    collation: row.collation ?? undefined,
    default: isGenerated ? undefined : expression,
    generated: isGenerated ? expression : undefined,
    isCreated: row.comment?.startsWith(CREATED_FOR) ?? false,
  };
}

/** An index of a partition serves the whole table too, unless it is unique. */
function toIndexes(rows: readonly IndexRow[]): Index[] {
  const indexes: Index[] = [];
  for (const { table: _, partition, key, constraint, ...index } of rows) {
    const isNew = () => !indexes.some(({ body }) => body.text === index.body.text);
    if (partition === null || (!index.isUnique && isNew())) {
      indexes.push({ ...index, key: key ?? undefined, constraint: constraint ?? undefined });
    }
  }
  return indexes;
}

/** What follows the columns of the parent. */
const FOREIGN_KEY = /^(?:(?:"[^"]*"|[^")])*\)){2}(.*?)(?: NOT VALID)?$/s;

function toConstraints(
  rows: readonly ConstraintRow[],
  ids: ReadonlyMap<number, string>,
): Pick<Table, "constraints" | "foreignKeys"> {
  const constraints: Constraint[] = [];
  const foreignKeys: ForeignKey[] = [];
  for (const row of rows) {
    const { name, type, body, isValidated, columns, parentColumns } = row;
    if (type === "f") {
      const parent = ids.get(row.parent) ?? row.parentName;
      const suffix = FOREIGN_KEY.exec(body.text)?.[1] ?? "";
      foreignKeys.push({ name, columns, parent, parentColumns, suffix, isValidated });
    } else {
      const suffix = type === "c" && row.isNoInherit ? " no inherit" : "";
      const kind = type === "c" ? "check" : "other";
      const key = type === "p" || type === "u" ? columns : undefined;
      constraints.push({ kind, name, body, isValidated, suffix, key });
    }
  }
  return { constraints, foreignKeys };
}

/** The view `pg_sequences` lacks a value that was set but not used. */
async function withCounters(
  query: Query,
  rows: readonly SequenceRow[],
  ids: ReadonlyMap<number, string>,
): Promise<Sequence[]> {
  const selects = rows.flatMap(({ id, isReadable }, i) =>
    isReadable
      ? `select ${i} as at, last_value::text as value, is_called as "isUsed" from ${id}`
      : []
  );
  const counters = new Map<number, Sequence["counter"]>();
  for (let from = 0; from < selects.length; from += COUNTERS_PER_QUERY) {
    const some = await query<{ at: number; value: string; isUsed: boolean }>(
      selects.slice(from, from + COUNTERS_PER_QUERY).join(" union all "),
    );
    for (const { at, value, isUsed } of some) counters.set(at, { value: BigInt(value), isUsed });
  }
  return rows.map((row, i) => {
    const { id, schema, name, type, options, cycles, column, role } = row;
    return {
      id,
      schema,
      name,
      type,
      options,
      cycles,
      increment: BigInt(row.increment),
      owner: row.table === null ? undefined : { table: ids.get(row.table) ?? "", column },
      identity: row.identity ?? undefined,
      counter: counters.get(i) ??
        `the role may not read sequence ${id}; in the source, run \`grant select on sequence ${id} to ${role}\``,
    };
  });
}
