/** Why a cursor may miss rows. Each warning has a key, and is undefined if it does not apply. */
import type { ProblemCode } from "../../base/mod.ts";
import type { Facts, Inspection, ReadOptions, Relation } from "./polled.ts";

const CODES = {
  order: "cursor_misses_rows",
  standby: "cursor_misses_rows",
  origin: "cursor_misses_rows",
  ahead: "cursor_misses_rows",
  behind: "cursor_doubtful",
  reuse: "cursor_doubtful",
  held: "cursor_doubtful",
  index: "index_missing",
} as const;

type Key = keyof typeof CODES;

export type Warnings = { readonly [key in Key]?: string | undefined };

export function withCodes(
  warnings: Warnings,
): { readonly key: Key; readonly code: ProblemCode; readonly text: string | undefined }[] {
  const keys = Object.keys(warnings) as Key[];
  return keys.map((key) => ({ key, code: CODES[key], text: warnings[key] }));
}

export function nameOf({ table }: ReadOptions): string {
  return table === undefined ? "the query" : `table ${table}`;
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
      ? `${column} has no index, so each read scans the table; create an index on (${
        relation.columns.join(", ")
      })`
      : undefined,
  };
}

/** Most tables never lose their last row, so only a first read gets this warning. */
export function warnOfReuse(options: ReadOptions, { columns }: Relation): string {
  return `column "${columns[0]}" of ${
    nameOf(options)
  } lacks autoincrement, so if its last row is deleted, ` +
    "the next one gets the same value and is not read; if rows are deleted, use a timestamp as the cursor";
}

function warnOfOrder(
  column: string,
  { cursor }: ReadOptions,
  { clock, columns }: Relation,
  { sequence, isRandom, isLimited }: Facts,
): string | undefined {
  if (isLimited) {
    return "the query has a limit, and the cursor applies to its result, so rows beyond the limit " +
      "are not read; remove it";
  }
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

/** What the rows show. */
export function warnByRows(
  options: ReadOptions,
  { columns }: Relation,
  { isHeld, isAhead }: Inspection,
  readAgain: string,
): Warnings {
  const column = `column "${columns[0]}" of ${nameOf(options)}`;
  return {
    held: isHeld
      ? `${column} has times in the future, whose rows are not read until then; correct them`
      : undefined,
    ahead: isAhead
      ? `the position in ${column} is ahead of the server's clock, and rows with an earlier time ` +
        `are not read; unless the column has the time of another zone, correct it and ${readAgain}`
      : undefined,
  };
}
