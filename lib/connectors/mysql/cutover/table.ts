/**
 * Describes a table by its `show create table`. That needs only `select`, has the real counter, and is
 * alike in both servers; `information_schema` hides constraints from such a user, and caches counters.
 */
import type {
  Constraint,
  ForeignKey,
  Index,
  Sequence,
  Table,
} from "../../../steps/database/cutover/plan/schema.ts";
import type { SourceTable } from "../../../steps/database/cutover/ports.ts";
import { hasCollation } from "../columns/types.ts";
import { checksOf, type Reading, toColumn, translateOrName, typeOf } from "./columns.ts";
import { fitsInEntry, toIndex } from "./indexes.ts";
import { after, inside, splitList, textOf, type Token, tokenize, wordOf } from "./tokens.ts";

export type TableOptions = {
  readonly nullsZeroDates: boolean;
  /** Returns the id of a table. */
  readonly idOf: (schema: string, name: string) => string;
  /** By column. */
  readonly collations: ReadonlyMap<string, string>;
};

export type DescribedTable = {
  readonly table: Table;
  readonly sequences: readonly Sequence[];
  readonly leftOut: readonly string[];
  readonly differences: readonly string[];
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
  const leftOut: string[] = [];
  const reading: Reading = {
    name,
    columns: new Map(Array.from(definitions, ([column, rest]) => [column, typeOf(rest)])),
    nullsZeroDates: (column) => options.nullsZeroDates && !key.some(({ text }) => text === column),
    leaveOut: (what, reason) => void leftOut.push(`${what} of table ${id}: ${reason}`),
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
    } else reading.leaveOut(textOf(item), "it is not translated");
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
    leftOut,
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
  const body = after(item, "not", "enforced") > 0
    ? reading.leaveOut(`check ${name}`, "it is not enforced")
    : translateOrName(inside(item[after(item, "check")]), `check ${name}`, reading);
  return body === undefined ? [] : [{ kind: "check", name, body, isValidated: true }];
}

function toForeignKey(
  item: readonly Token[],
  schema: string,
  { columns }: Reading,
  { idOf }: TableOptions,
): ForeignKey {
  const [own, parent] = item.filter(({ kind }) => kind === "group");
  const namesIn = (tokens: readonly Token[]) =>
    tokens.flatMap((it) => it.kind === "name" ? it.text : []);
  const [name = "", parentSchema = schema] = namesIn(item.slice(after(item, "references")))
    .reverse();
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
  };
}

function describeCollations(
  { id, indexes, constraints }: Table,
  { columns }: Reading,
  collations: ReadonlyMap<string, string>,
): string[] {
  const names = [...columns].flatMap(([name, type]) =>
    hasCollation(type) && collations.has(name) ? name : []
  );
  return Array.from(Map.groupBy(names, (it) => collations.get(it) ?? ""), ([collation, own]) => {
    const start = `table ${id} has the collation ${collation} in ${own.join(", ")}`;
    if (!collation.endsWith("_ci")) return `${start}; the target can sort them in another order`;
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
    return `${start}, which ignores case; the target tells a from A${also}${inChecks}`;
  });
}

function describeMarks({ id, columns }: Table): string[] {
  return columns.filter((it) => it.default?.text.includes("?")).map(({ name }) =>
    `check the default of column ${name} of table ${id}: the catalog can show an emoji as ?`
  );
}

function describeLongIndexes({ id, indexes }: Table, { columns }: Reading): string[] {
  return indexes.filter(({ key, body }) =>
    key !== undefined && body.text.startsWith("btree") &&
    !fitsInEntry(key.map((it) => columns.get(it)))
  ).map(({ name }) =>
    `index ${name} of table ${id}: the target refuses a row whose entry exceeds 2,704 bytes, compressed`
  );
}

/** MyISAM counts per value of the columns before it in an index. */
function describeGroups({ id, indexes }: Table, column: string): string[] {
  if (indexes.some(({ body }) => body.columns[0] === column)) return [];
  return [
    `column ${column} of table ${id} counts per group; the target has one counter for all rows`,
  ];
}
