/** A table of the source beside its copy. */
import type { Column, Table } from "../../../steps/capabilities/cutover/schema.ts";
import { qualify } from "./sql.ts";

/** The functions take and return expressions in the SQL of the target. */
export type Conversion = {
  /** The type of a column that the sink creates. */
  readonly type: string;
  readonly toTarget: (sql: string) => string;
  readonly toSource: (sql: string) => string;
};

/** A table of the source and its copy, as the pipeline has them. */
export type Mapping = {
  readonly source: string;
  readonly target: string;
  /** Names in the target by those in the source, for the columns that no transform changes. */
  readonly names: ReadonlyMap<string, string>;
  /** The other columns that the source delivers. */
  readonly changed: readonly string[];
  /** The conversions of the sink, by the names in the source. */
  readonly conversions: ReadonlyMap<string, Conversion>;
};

export type Pair = Pick<Mapping, "changed" | "conversions"> & {
  readonly from: Table;
  readonly to: Table;
  /** The names of `Mapping`, with generated columns, and without those that lack their type. */
  readonly names: Map<string, string>;
  /** The names in the target of the columns that the mirror fills. */
  readonly filled: ReadonlySet<string>;
  /** The user has created the copy, not the sink. */
  readonly isOwn: boolean;
  /** The names of the copy's constraints that match an object of the source. */
  readonly matched: Set<string>;
  /** The name of the copy in statements, and in messages. */
  readonly sqlName: string;
  readonly label: string;
};

/** The sink fills a `boolean` from the numbers of another dialect without a declared conversion. */
const NUMBER_AS_BOOLEAN: Conversion = {
  type: "boolean",
  toTarget: (sql) => `(${sql} <> 0)`,
  toSource: (sql) => `${sql}::integer`,
};

export function pairOf(mapping: Mapping, from: Table, to: Table, isForeign: boolean): Pair {
  const filled = new Set(mapping.names.values());
  const pair = {
    from,
    to,
    filled,
    names: new Map(mapping.names),
    changed: mapping.changed,
    conversions: new Map(mapping.conversions),
    isOwn: to.columns.some((it) => filled.has(it.name) && !it.isCreated && !it.generated),
    matched: new Set<string>(),
    sqlName: qualify(to),
    label: `table ${to.schema}.${to.name}`,
  };
  for (const { name } of isForeign ? from.columns : []) {
    const isBoolean = namesakeOf(pair, name)?.type?.text === "boolean";
    if (isBoolean && !pair.conversions.has(name)) pair.conversions.set(name, NUMBER_AS_BOOLEAN);
  }
  return pair;
}

/** The column of the target that has the values of this one. */
export function columnOf({ names, to }: Pair, name: string): Column | undefined {
  const own = names.get(name);
  return to.columns.find((it) => it.name === own);
}

/** Like `columnOf`, but also for a column that the mirror does not deliver, such as a virtual one. */
export function namesakeOf(pair: Pair, name: string): Column | undefined {
  if (pair.names.has(name)) return columnOf(pair, name);
  const others = pair.to.columns.filter((it) => !pair.filled.has(it.name));
  return others.find((it) => it.name === name) ??
    others.find((it) => it.name.toLowerCase() === name.toLowerCase());
}

/** Whether the user has chosen the type of the column, by creating or converting it. */
export function hasChosenType(pair: Pair, name: string): boolean {
  const own = namesakeOf(pair, name);
  if (pair.conversions.has(name)) return true;
  // A generated column that a cut-over has added has no mark of the sink.
  return own !== undefined && !own.isCreated && (pair.isOwn || own.generated === undefined);
}

/** Whether the copy keeps rows that foreign keys have changed in the source, until the last step repairs it. */
export function missesCascades({ from }: Pair): boolean {
  return from.foreignKeys.some((it) => it.hasUnloggedAction);
}

/** Whether such a row can have the values of a newer one in these columns. The key of its deleted parent is not reused. */
export function canClashWithOrphan({ from }: Pair, columns: readonly string[]): boolean {
  const covers = (key: readonly string[] | undefined) => key?.every((it) => columns.includes(it));
  return from.foreignKeys.some((it) => it.hasUnloggedAction && !covers(it.columns)) &&
    !from.indexes.some((it) => it.constraint === "primary key" && covers(it.key));
}

/** Whether `own`, of the target, are these columns of the source, in any order. */
export function isSameColumns(
  pair: Pair,
  columns: readonly string[],
  own: readonly string[],
): boolean {
  const wanted = new Set(columns.map((it) => namesakeOf(pair, it)?.name ?? it));
  return wanted.size > 0 && wanted.symmetricDifference(new Set(own)).size === 0;
}
