/** Describes tables of a source or target, and the objects around them. */
import type {
  Column,
  Constraint,
  ForeignKey,
  Index,
  Schema,
  SchemaObject,
  Sequence,
  Sql,
  Table,
} from "../../../steps/database/cutover/plan/schema.ts";
import type { Query } from "../connection/database.ts";
import { CREATED_FOR } from "../write/table.ts";
import * as queries from "./catalog_queries.ts";

type Part = { readonly table: number; readonly partition: string | null; readonly name: string };
type Nullable<T> = { readonly [Key in keyof T]-?: Exclude<T[Key], undefined> | null };

type TableRow = Pick<Table, "schema" | "name" | "isPartitioned" | "triggers"> & {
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
  & Omit<Index, "key" | "constraint">
  & Nullable<Pick<Index, "key" | "constraint">>;
type ConstraintRow = Part & Pick<ForeignKey, "columns" | "parentColumns" | "isValidated"> & {
  readonly type: string;
  readonly body: Sql;
  readonly isNoInherit: boolean;
  readonly isEnforced: boolean;
  readonly hasPeriod: boolean;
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
type ObjectRow = Nullable<Pick<SchemaObject, "schema" | "labels">> & {
  readonly id: string;
  readonly isBuiltIn: boolean;
  readonly statement: string | null;
  readonly needs: readonly string[];
};

export type Described = Schema & {
  /** Of the tables, as an array for a parameter. */
  readonly oids: string;
  readonly leftOut: readonly string[];
};

/** Each counter is read with a lock, and a statement has a limited size. */
const COUNTERS_PER_QUERY = 200;

/**
 * `names`: of the tables in SQL, by their ids. A target needs `all` sequences: one that a cut-over has created may be
 * unused so far. The search path of the transaction is empty afterwards.
 */
export async function readSchema(
  query: Query,
  names: ReadonlyMap<string, string>,
  scope: "all" | "near" = "near",
): Promise<Described> {
  const found = await query<{ oid: number | null }>(queries.OIDS, [
    JSON.stringify([...names.values()]),
  ]);
  const ids = new Map(
    [...names.keys()].flatMap((id, i) => found[i]?.oid ? [[found[i].oid, id] as const] : []),
  );
  const oids = `{${[...ids.keys()].join()}}`;
  const [, tables, columns, indexes, constraints, sequences, objects, [collation]] = await Promise
    .all([
      query("set local search_path = ''"),
      query<TableRow>(queries.TABLES, [oids]),
      query<ColumnRow>(queries.COLUMNS, [oids]).then(byTable),
      query<IndexRow>(queries.INDEXES, [oids]).then(byTable),
      query<ConstraintRow>(queries.CONSTRAINTS, [oids]).then(byTable),
      query<SequenceRow>(queries.SEQUENCES, [oids]),
      query<ObjectRow>(queries.OBJECTS),
      query<{ name: string }>(queries.COLLATION),
    ]);
  const leftOut: string[] = [];
  const schemas = new Set(tables.map(({ schema }) => schema));
  const isWanted = ({ table, schema, isUsed }: SequenceRow) =>
    isUsed || (table === null ? scope === "all" || schemas.has(schema) : ids.has(table));
  for (const { id, table } of sequences.filter((it) => !isWanted(it))) {
    if (table === null) leftOut.push(`sequence ${id}`);
  }
  return {
    oids,
    leftOut,
    tables: tables.map(({ oid, ...table }): Table => ({
      ...table,
      id: ids.get(oid) ?? "",
      columns: (columns.get(oid) ?? []).map(toColumn),
      indexes: toIndexes(indexes.get(oid) ?? [], leftOut),
      ...toConstraints(constraints.get(oid) ?? [], ids, leftOut),
    })),
    sequences: await withCounters(query, sequences.filter(isWanted), ids),
    objects: objects.map(toObject),
    collation: collation?.name.replace(/utf-?8$/i, "UTF-8"),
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
function toIndexes(rows: readonly IndexRow[], leftOut: string[]): Index[] {
  const indexes: Index[] = [];
  for (const { table: _, partition, key, constraint, ...index } of rows) {
    if (partition !== null && index.isUnique) {
      leftOut.push(`unique index ${index.name} of partition ${partition}`);
    } else if (partition === null || !indexes.some(({ body }) => body.text === index.body.text)) {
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
  leftOut: string[],
): Pick<Table, "constraints" | "foreignKeys"> {
  const constraints: Constraint[] = [];
  const foreignKeys: ForeignKey[] = [];
  for (const row of rows) {
    const { name, type, body, isValidated, columns, parentColumns, partition } = row;
    if (partition !== null) leftOut.push(`constraint ${name} of partition ${partition}`);
    else if (!row.isEnforced || (type === "f" && row.hasPeriod)) {
      leftOut.push(
        `constraint ${name} of table ${ids.get(row.table)}: ${
          row.isEnforced ? "it has a period" : "it is not enforced"
        }`,
      );
    } else if (type === "f") {
      const parent = ids.get(row.parent) ?? row.parentName;
      const suffix = FOREIGN_KEY.exec(body.text)?.[1] ?? "";
      foreignKeys.push({ name, columns, parent, parentColumns, suffix, isValidated });
    } else {
      const suffix = type === "c" && row.isNoInherit ? " no inherit" : "";
      constraints.push({ kind: type === "c" ? "check" : "other", name, body, isValidated, suffix });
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

function toObject({ id, schema, statement, needs, labels, isBuiltIn }: ObjectRow): SchemaObject {
  const list = labels === null
    ? ""
    : ` (${labels.map((it) => `'${it.replaceAll("'", "''")}'`).join(", ")})`;
  return {
    id,
    isBuiltIn,
    schema: schema ?? undefined,
    labels: labels ?? undefined,
    definition: statement === null ? undefined : { text: statement + list, columns: [], needs },
  };
}
