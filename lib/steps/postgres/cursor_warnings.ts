/** Why a cursor may miss rows. Each warning has a key, and is undefined if it does not apply. */
import { quoteTable } from "../sql/column_types.ts";
import { columnOf, type Cursor } from "./cursor.ts";
import { type Query, quoteText } from "./database.ts";
import type { Facts, ReadOptions, Relation } from "./relation.ts";

export type Warnings = Readonly<Record<string, string | undefined>>;

export const READ_AGAIN = "delete the source's offsets to read everything again";

/** Local times are at most this far ahead of UTC. */
const LARGEST_OFFSET = "interval '14 hours'";
const CLOCK_SKEW = "interval '1 minute'";

export function nameOf({ table }: ReadOptions): string {
  return table === undefined ? "the query" : `table ${table}`;
}

/** An SQL expression for the latest value that a time cursor can have by now. */
export function latestTime({ clock }: Relation): string {
  return clock === "instant" ? "now()" : `now() + ${LARGEST_OFFSET}`;
}

/** What the catalog shows. `readsAgain`: whether the source looks for new rows now or has before. */
export function warnByCatalog(
  options: ReadOptions,
  relation: Relation,
  facts: Facts,
  readsAgain: boolean,
): Warnings {
  const column = `column "${relation.columns[0]}" of ${nameOf(options)}`;
  return {
    order: readsAgain ? warnOfOrder(column, options, relation, facts) : undefined,
    standby: facts.isStandby && readsAgain
      ? "the server is a standby, which does not know the open transactions, so rows that are " +
        "committed out of order are not read; connect to the primary"
      : undefined,
    index: facts.lacksIndex
      ? `${column} has no index, so each batch scans the table; create an index on (${
        relation.columns.join(", ")
      })`
      : undefined,
  };
}

function warnOfOrder(
  column: string,
  { cursor }: ReadOptions,
  { clock, columns }: Relation,
  { sequence, isRandom }: Facts,
): string | undefined {
  const remedy = "set `cursor` to a column that rises with every row, such as a timestamp";
  if (sequence !== null && sequence.cache > 1) {
    return `sequence ${sequence.name} has cache ${sequence.cache}, so ${column} gets values out of ` +
      `order and rows are not read; run \`alter sequence ${sequence.name} cache 1\``;
  }
  if (isRandom || sequence?.rises === false) {
    return `${column} does not rise, so new rows with a lower value are not read; ${remedy}`;
  }
  if (clock === "date" && columns.length > 1) {
    return `${column} is a date, so a row is not read if one with the same date and a higher ` +
      `"${columns[1]}" was read before; ${remedy}`;
  }
  if (cursor.length > 0 || sequence !== null || clock !== undefined) return undefined;
  return `${column} does not come from a sequence, so new rows with a lower value are not read; ` +
    `${remedy}, or to this column if it does`;
}

/** What the rows show. This can scan the table. */
export async function inspectRows(
  query: Query,
  options: ReadOptions,
  relation: Relation,
  last: Cursor | undefined,
): Promise<{ readonly nullCount: number; readonly warnings: Warnings }> {
  const { from, columns, clock } = relation;
  const isHeld = clock !== undefined && options.follow
    ? `exists (select from ${from} where ${columnOf(columns[0])} > ${
      latestTime(relation)
    } + ${CLOCK_SKEW})`
    : "false";
  const now = clock === "instant" ? "now()" : `greatest(localtimestamp,
    now() at time zone (select reset_val from pg_settings where name = 'TimeZone'))`;
  const isAhead = clock !== undefined && last?.[0] !== undefined
    ? `${quoteText(last[0])} > ${now} + ${CLOCK_SKEW}`
    : "false";
  type Found = { readonly nulls: string; readonly held: boolean; readonly ahead: boolean };
  // Without the columns that are `not null`, the usual table needs no scan.
  const nullable = await listNullable(query, options, columns);
  const hasNull = ["false", ...nullable.map((name) => `${columnOf(name)} is null`)].join(" or ");
  const [found] = await query<Found>(
    `select (select count(*) from ${from} where ${hasNull}) as nulls, ${isHeld} as held,
       ${isAhead} as ahead`,
  );
  const column = `column "${columns[0]}" of ${nameOf(options)}`;
  return {
    nullCount: Number(found?.nulls),
    warnings: {
      held: found?.held
        ? `${column} has times in the future, whose rows are not read until then; correct them`
        : undefined,
      ahead: found?.ahead
        ? `the position in ${column} is ahead of the server's clock, and rows with an earlier time ` +
          `are not read; unless the column has the time of another zone, correct it and ${READ_AGAIN}`
        : undefined,
    },
  };
}

async function listNullable(
  query: Query,
  { table }: ReadOptions,
  columns: readonly string[],
): Promise<readonly string[]> {
  if (table === undefined) return columns;
  const required = await query<{ readonly name: string }>(
    "select attname as name from pg_attribute where attrelid = to_regclass($1) and attnotnull",
    [quoteTable(table)],
  );
  return columns.filter((column) => !required.some(({ name }) => name === column));
}
