/**
 * Describes a table by its `show create table`. That needs only `select`, has the real counter, and is
 * alike in both servers; `information_schema` hides constraints from such a user, and caches counters.
 */
import type { Difference } from "../../../steps/capabilities/cutover/findings.ts";
import type {
  Constraint,
  ForeignKey,
  Gap,
  Index,
  Sequence,
  Table,
} from "../../../steps/capabilities/cutover/schema.ts";
import type { SourceTable } from "../../../steps/capabilities/cutover/ports.ts";
import { hasCollation } from "../columns/types.ts";
import { checksOf, columnsIn, type Reading, toColumn, translateOrName, typeOf } from "./columns.ts";
import { fitsInEntry, toIndex } from "./indexes.ts";
import {
  after,
  inside,
  namesIn,
  splitList,
  textOf,
  type Token,
  tokenize,
  wordOf,
} from "./tokens.ts";

export type TableOptions = {
  readonly nullsZeroDates: boolean;
  /** Rows that a foreign key changes are in the log. */
  readonly logsCascades: boolean;
  /** Returns the id of a table. */
  readonly idOf: (schema: string, name: string) => string;
  /** By column. */
  readonly collations: ReadonlyMap<string, string>;
};

export type DescribedTable = {
  readonly table: Table;
  readonly sequences: readonly Sequence[];
  readonly differences: readonly Difference[];
};

export function describeTable(
  source: SourceTable,
  statement: string,
  options: TableOptions,
): DescribedTable {
  const { sqlName: id, schema, name } = source;
  const tokens = tokenize(statement);
  const start = tokens.findIndex(({ kind }) => kind === "group");
  const items = splitList(inside(tokens[start]));
  const definitions = new Map(
    items.flatMap(([first, ...rest]) =>
      first?.kind === "name" ? [[first.text, rest] as const] : []
    ),
  );
  const key = inside(items.find(([first]) => wordOf(first) === "primary")?.[2]);
  const gaps: Gap[] = [];
  const reading: Reading = {
    name,
    columns: new Map(Array.from(definitions, ([column, rest]) => [column, typeOf(rest)])),
    nullsZeroDates: (column) => options.nullsZeroDates && !key.some(({ text }) => text === column),
    leaveOut: (part, reason) => void gaps.push({ ...part, reason }),
  };
  const columns = Array.from(definitions, ([column, rest]) => toColumn(column, rest, reading));
  const constraints = [...definitions].flatMap(([column, rest]) => checksOf(column, rest, reading));
  const indexes: Index[] = [];
  const foreignKeys: ForeignKey[] = [];
  for (const item of items.filter(([first]) => first?.kind === "word")) {
    if (after(item, "foreign", "key") > 0) {
      foreignKeys.push(toForeignKey(item, schema, reading, options));
    } else if (after(item, "check") > 0) constraints.push(...toCheck(item, reading));
    else if (
      after(item, "key") > 0 &&
      after(inside(item.find((it) => it.kind === "group")), "without") === 0
    ) {
      indexes.push(...[toIndex(item, reading) ?? []].flat());
    } else {
      const part = {
        topic: "constraints",
        what: textOf(item),
        columns: columnsIn(item, reading),
      } as const;
      reading.leaveOut(part, "it is not translated");
    }
  }
  const rest = tokens.slice(start + 1);
  const isPartitioned = after(rest, "partition", "by") > 0;
  const table = {
    id,
    schema,
    name,
    isPartitioned,
    columns,
    indexes,
    constraints,
    foreignKeys,
    triggers: [],
    gaps,
  };
  const counted = [...definitions].filter(([, it]) => after(it, "auto_increment") > 0);
  const next = after(rest, "auto_increment");
  return {
    table,
    sequences: counted.map(([column]): Sequence => ({
      id: `${id}.${column}`,
      schema,
      name: `${name}_${column}_seq`,
      owner: { table: id, column },
      identity: "by default",
      options: "",
      increment: 1n,
      cycles: false,
      counter: { value: BigInt(next === 0 ? 1 : rest[next + 1]?.text ?? 1), isUsed: false },
    })),
    differences: [
      ...describeCollations(table, reading, options.collations),
      ...describeMarks(table),
      ...describeLongIndexes(table, reading),
      ...counted.flatMap(([column]) => describeGroups(table, column)),
    ],
  };
}

function toCheck(item: readonly Token[], reading: Reading): Constraint[] {
  const name = item[1]?.text ?? "";
  const condition = inside(item[after(item, "check")]);
  const part = { what: `check ${name}`, name, columns: columnsIn(condition, reading) };
  const body = after(item, "not", "enforced") > 0
    ? reading.leaveOut({ ...part, topic: "unenforced constraints" }, "it is not enforced")
    : translateOrName(condition, { ...part, topic: "constraints" }, reading);
  return body === undefined ? [] : [{ kind: "check", name, body, isValidated: true }];
}

function toForeignKey(
  item: readonly Token[],
  schema: string,
  { columns }: Reading,
  { idOf, logsCascades }: TableOptions,
): ForeignKey {
  const [own, parent] = item.filter(({ kind }) => kind === "group");
  const [name = "", parentSchema = schema] = namesIn(
    item.slice(after(item, "references"), item.indexOf(parent as Token)),
  ).reverse();
  const actions = item.slice(item.indexOf(parent as Token) + 1).map(wordOf);
  return {
    name: item[1]?.text ?? "",
    columns: namesIn(inside(own)).map((it) =>
      columns.keys().find((name) => name.toLowerCase() === it.toLowerCase()) ?? it
    ),
    parent: idOf(parentSchema, name),
    parentColumns: namesIn(inside(parent)),
    suffix: actions.map((word) => ` ${word}`).join(""),
    isValidated: true,
    hasUnloggedAction: !logsCascades && actions.some((it) => it === "cascade" || it === "set"),
  };
}

function describeCollations(
  { id, indexes, constraints }: Table,
  { columns }: Reading,
  collations: ReadonlyMap<string, string>,
): Difference[] {
  const names = [...columns].flatMap(([name, type]) =>
    hasCollation(type) && collations.has(name) ? name : []
  );
  return Array.from(Map.groupBy(names, (it) => collations.get(it) ?? ""), ([collation, own]) => {
    const start = `has the collation ${collation} in ${own.join(", ")}`;
    const finding = { topic: "collations", name: `table ${id}` } as const;
    if (!collation.endsWith("_ci")) {
      return { ...finding, reason: `${start}; the target can sort them in another order` };
    }
    const unique = indexes.filter((it) =>
      it.isUnique && it.body.columns.some((name) => own.includes(name))
    );
    const also = unique.length === 0
      ? ""
      : `, also in the unique index ${unique.map((it) => it.name).join(", ")}`;
    const checks = constraints.filter((it) => it.body.columns.some((name) => own.includes(name)));
    const inChecks = checks.length === 0
      ? ""
      : `, and in the check ${checks.map((it) => it.name).join(", ")}`;
    const reason = `${start}, which ignores case; the target tells a from A${also}${inChecks}`;
    return { ...finding, reason };
  });
}

function describeMarks({ id, columns }: Table): Difference[] {
  return columns.filter((it) => it.default?.text.includes("?")).map(({ name }) => ({
    topic: "uncertain defaults",
    name: `default of column ${name} of table ${id}`,
    reason: "has a ?, which the catalog can show for an emoji; check it",
  }));
}

function describeLongIndexes({ id, indexes }: Table, { columns }: Reading): Difference[] {
  return indexes.filter(({ key, body }) =>
    key !== undefined && body.text.startsWith("btree") &&
    !fitsInEntry(key.map((it) => columns.get(it)))
  ).map(({ name }) => ({
    topic: "long indexes",
    name: `index ${name} of table ${id}`,
    reason: "makes the target refuse a row whose entry exceeds 2,704 bytes, compressed",
  }));
}

/** MyISAM counts per value of the columns before it in an index. */
function describeGroups({ id, indexes }: Table, column: string): Difference[] {
  if (indexes.some(({ body }) => body.columns[0] === column)) return [];
  return [{
    topic: "counters",
    name: `column ${column} of table ${id}`,
    reason: "counts per group; the target has one counter for all rows",
  }];
}
