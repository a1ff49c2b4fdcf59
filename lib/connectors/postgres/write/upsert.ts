import { onConflict, quoteName, quoteTable } from "../../../databases/sql/column_types.ts";
import type { TableOptions } from "../../../databases/sql/table_shape.ts";
import { quoteText } from "../connection/database.ts";
import type { PostgresColumn, PostgresTable } from "./table.ts";

type Target =
  & Pick<TableOptions, "table" | "key">
  & Pick<PostgresTable, "isOnly" | "hasSpecialKey">
  & { readonly keepsFirst?: boolean; readonly condition?: string | undefined };

/** Types whose equality an index can use. */
const INDEXED = /^(int[248]|numeric|text|varchar|bpchar|uuid|date|timestamp(tz)?|bytea)$/;

/**
 * A statement that writes the JSON list `$1`, whose objects have the fields `columns`. If two of them have
 * the same key, as 1 and "1" do, it fails or returns a `Summary` with `hasRepeats`, and must be rolled back. With
 * `onlyUpdates`, it inserts no row.
 */
export function upsertStatement(
  { table, key, isOnly, hasSpecialKey, keepsFirst, condition }: Target,
  allColumns: readonly PostgresColumn[],
  columns: readonly PostgresColumn[],
  onlyUpdates: boolean,
): string {
  const target = quoteTable(table);
  const own = `${isOnly ? "only " : ""}${target}`;
  const read = columns.filter(({ name, isGenerated }) => !isGenerated || key.includes(name));
  const inserted = read.filter(({ isGenerated }) => !isGenerated);
  const updated = keepsFirst
    ? []
    : inserted.filter((it) => !key.includes(it.name) && !it.isAlwaysIdentity);
  const valueOf = (column: PostgresColumn) => valueAt(read, read.indexOf(column));
  const records = recordsOf(read);
  const insert = (from: string) =>
    `insert into ${target} (${inserted.map(({ name }) => quoteName(name)).join(", ")})
     overriding system value select ${inserted.map(valueOf).join(", ")} from ${from}
     ${onConflict(hasSpecialKey ? [] : key, updated.map(({ name }) => name))}`;
  const isPartial = allColumns.some((it) =>
    it.isNeededToInsert && !columns.some(({ name }) => name === it.name)
  );
  if (key.length === 0 || !(isPartial || onlyUpdates || hasSpecialKey)) {
    return insert(records) +
      (condition ? ` returning ${condition} is not true as "isOutside"` : "");
  }

  // An insert checks its row before it looks for the key, so existing rows need an update.
  const keyColumns = read.filter(({ name }) => key.includes(name));
  const equate = (prefix: string) => (column: PostgresColumn) =>
    `${prefix}${quoteName(column.name)} = ${valueOf(column)}`;
  const hasKey = keyColumns.map(equate("t.")).join(" and ");
  // Names with a dot cannot hide the table.
  const list = `"record.list" r`;
  const isCounted = allColumns[0]?.maySkipRows === true || condition !== undefined;
  const returning = (row: string): string =>
    isCounted ? ` returning ${condition === undefined ? "1" : row}` : "";
  const update = updated.length === 0 ? "" : `"record.updated" as (
    update ${own} t set ${updated.map(equate("")).join(", ")} from ${list} where ${hasKey}${
    returning("t.*")
  }),`;
  const isNew = onlyUpdates ? "false" : `not exists (select from ${own} t where ${hasKey})`;
  const repeats = `from ${list} group by ${keyColumns.map(valueOf).join(", ")} having count(*) > 1`;
  const results = (update === "" ? ["inserted"] : ["inserted", "updated"])
    .map((name) => `"record.${name}"`);
  const counts = results.map((it) => `(select count(*) from ${it})`);
  const outside = condition === undefined ? "" : `, ${selectOutside(table, results, condition)}`;
  const summary = isCounted
    ? `select (${
      counts.join(" + ")
    })::int as written, exists (select ${repeats}) as "hasRepeats"${outside}`
    : `select true as "hasRepeats" ${repeats}`;
  return `with "record.list" as (select * from ${records}), ${update}
    "record.inserted" as (${insert(`${list} where ${isNew} order by r.position`)}${returning("*")})
    ${summary}`;
}

/** The condition can qualify a column with the name of its table, so each result gets that name. */
function selectOutside(table: string, results: readonly string[], condition: string): string {
  const alias = quoteTable(table.slice(table.lastIndexOf(".") + 1));
  const checks = results.map((it) =>
    `exists (select from ${it} as ${alias} where ${condition} is not true)`
  );
  return `${checks.join(" or ")} as "isOutside"`;
}

/** A statement that counts the items of `$1` that a table with a key does not reflect after their write. */
export function unappliedStatement(
  { table, key, isOnly, keepsFirst }: Target,
  columns: readonly PostgresColumn[],
  write: "upsert" | "update" | "delete",
): string {
  const pairs = columns.map((column, i) => ({
    column,
    stored: `t.${quoteName(column.name)}`,
    value: valueAt(columns, i),
  }));
  const hasKey = pairs.filter(({ column }) => key.includes(column.name))
    .map(({ stored, value }) => `${stored} = ${value}`).join(" and ");
  // Not every type has an equality.
  const isSame = (keepsFirst ? [] : pairs)
    .filter(({ column: it }) => !key.includes(it.name) && !it.isGenerated && !it.isAlwaysIdentity)
    .map(({ stored, value }) => `${stored}::text is not distinct from (${value})::text`)
    .join(" and ") || "true";
  const found = `select from ${isOnly ? "only " : ""}${quoteTable(table)} t where ${hasKey}`;
  const isUnapplied = {
    upsert: `not exists (${found} and ${isSame})`,
    update: `exists (${found} and not (${isSame}))`,
    delete: `exists (${found})`,
  }[write];
  return `select count(*)::int as count from ${recordsOf(columns)} where ${isUnapplied}`;
}

/** A statement that deletes the rows with the keys in `$1`; without a key, one row that equals its item. */
export function deleteStatement(
  { table, key, isOnly }: Target,
  columns: readonly PostgresColumn[],
  hasValue: (name: string) => boolean,
): string {
  const [target, records] = [`${isOnly ? "only " : ""}${quoteTable(table)}`, recordsOf(columns)];
  const isEqual = columns.map((column, i) => {
    const stored = `t.${quoteName(column.name)}`;
    const value = valueAt(columns, i);
    if (key.length > 0) return `${stored} = ${value}`;
    // Not every type has an equality, and 1.0 equals 1.00.
    const isSame =
      `${stored}::text is not distinct from (select ${value}::text from "record.list" r)`;
    const isIndexed = INDEXED.test(column.baseType) && hasValue(column.name);
    return isIndexed ? `${stored} = (select ${value} from "record.list" r) and ${isSame}` : isSame;
  }).join(" and ");
  if (key.length > 0) return `delete from ${target} t using ${records} where ${isEqual}`;
  // A name with a dot cannot hide the table.
  return `with "record.list" as (select * from ${records}), "record.found" as (
      select t.tableoid, t.ctid from ${target} t where ${isEqual} limit 1)
    delete from ${target} where ctid = (select ctid from "record.found")
      and tableoid = (select tableoid from "record.found")`;
}

/** The items of `$1` as `r`. Numbered names cannot collide with the name of the position. */
function recordsOf(columns: readonly PostgresColumn[]): string {
  const zone = columns.find(({ needsUtc }) => needsUtc)?.serverZone;
  const typeOf = (column: PostgresColumn): string =>
    zone !== undefined && isReadLater(column) ? "json" : readAs(column).type;
  const parse = (json: string): string =>
    `rows from (json_to_recordset(${json}) as (${
      columns.map((column) => `${quoteName(column.name)} ${typeOf(column)}`).join(", ")
    })) with ordinality r (${columns.map((_, i) => `c${i}`).join(", ")}, position)`;
  if (zone === undefined) return parse("$1::json");
  // An offset becomes UTC in a column without a zone, while all else runs in the zone of the session. So the statement
  // enters UTC for its input, and returns once it has counted all converted items, which the first row waits for.
  const inUtc = "case when set_config('TimeZone', 'UTC', true) is not null then $1::json end";
  const values = columns.map((column, i) =>
    isReadLater(column) ? `r.c${i}` : `${readAs(column).value(`r.c${i}`)} as c${i}`
  );
  return `(with "record.items" as (select ${values.join(", ")}, position from ${parse(inUtc)})
    select * from "record.items"
    where (select set_config('TimeZone', ${
    quoteText(zone)
  }, count(*) >= 0) from "record.items") is not null) r`;
}

/** Whether the column can have times with a zone, which the zone of the session completes. */
function isReadLater({ baseType, isComposite }: PostgresColumn): boolean {
  return isComposite || /^(timestamptz|timetz|tstz(multi)?range)$/.test(baseType);
}

/** The value of a column in `recordsOf(columns)`. */
function valueAt(columns: readonly PostgresColumn[], index: number): string {
  const column = columns[index] as PostgresColumn;
  const { type, value } = readAs(column);
  const item = `r.c${index}`;
  if (!columns.some(({ needsUtc }) => needsUtc)) return value(item);
  if (!isReadLater(column)) return item;
  return value(
    column.isArray || column.isComposite
      ? `(select v from json_to_record(json_build_object('v', ${item})) as "record.value" (v ${type}))`
      : `(${item} #>> '{}')::${type}`,
  );
}

/** The type as which a field is read, and the expression that makes the column's value of it. */
function readAs(
  { baseType, isArray, isNotNull, isLiteral, definition }: PostgresColumn,
): { readonly type: string; readonly value: (name: string) => string } {
  if (isLiteral) return { type: "text", value: (name) => `${name}::${definition}` };
  // The types without a time zone ignore an offset in their input.
  if (baseType === "timestamp") {
    const list = isArray ? "[]" : "";
    return { type: `timestamptz${list}`, value: (name) => `${name}::${definition}` };
  }
  if (baseType === "time" && !isArray) {
    const value = (name: string) =>
      // A conversion would make 00:00 of 24:00.
      `(case extract(timezone from ${name}) when extract(timezone from now()) then ${name}
        else ${name} at time zone current_setting('TimeZone') end)::${definition}`;
    return { type: "timetz", value };
  }
  if (/^jsonb?$/.test(baseType) && isNotNull && !isArray) {
    return { type: baseType, value: (name) => `coalesce(${name}, 'null')` };
  }
  return { type: definition, value: (name) => name };
}
