/** Why a cursor may miss rows. Each warning has a key, and is undefined if it does not apply. */
import type { Reporter } from "../../steps/step.ts";
import type { KnownTable } from "./change_rules.ts";
import type { Inspection } from "./cursor_queries.ts";
import { type Facts, type Order, subjectOf } from "./snapshot.ts";

const CODES = {
  order: "cursor_misses_rows",
  standby: "cursor_misses_rows",
  origin: "cursor_misses_rows",
  ahead: "cursor_misses_rows",
  times: "cursor_misses_rows",
  overlap: "option_doubtful",
  behind: "cursor_doubtful",
  reuse: "cursor_doubtful",
  held: "cursor_doubtful",
  index: "index_missing",
} as const;

type Key = keyof typeof CODES;

export type Warnings = { readonly [key in Key]?: string | undefined };

type Known = KnownTable & { readonly facts: Facts };

/** Reports the warnings of a table, and withdraws those that are undefined. */
export function setWarnings(
  status: Reporter,
  { table: { name } }: Known,
  warnings: Warnings,
): void {
  for (const [kind, text] of Object.entries(warnings)) {
    const key = `${kind} ${name?.schema}.${name?.name}`;
    status.report({ kind: "warning", code: CODES[kind as Key], key, text });
  }
}

/** What the catalog shows. `readsAgain`: whether the source looks for new rows now or has before. */
export function warnByCatalog(known: Known, clock: Order["clock"], readsAgain: boolean): Warnings {
  const { facts, method, earlier } = known;
  const column = describeCursor(known);
  const names = method.cursor.map(({ name }) => name).join(", ");
  return {
    order: readsAgain ? warnOfOrder(known, clock) : undefined,
    standby: facts.isStandby && readsAgain
      ? "the server is a standby, which does not know the open transactions, so rows that are " +
        "committed out of order are not read; connect to the primary"
      : undefined,
    index: facts.lacksIndex
      ? `${column} has no index, so each read scans the table; create an index on (${names})`
      : undefined,
    // Most tables never lose their last row, so only a first read gets this warning.
    reuse: facts.reusesValues && earlier === undefined
      ? `${column} lacks autoincrement, so if its last row is deleted, the next one gets the same ` +
        "value and is not read; if rows are deleted, use a timestamp as the cursor"
      : undefined,
  };
}

function describeCursor({ table, method }: Known): string {
  return `column "${method.cursor[0]?.name}" of ${subjectOf(table)}`;
}

function warnOfOrder(known: Known, clock: Order["clock"]): string | undefined {
  const { method: { given, cursor, key }, facts: { sequence, isRandom, isLimited } } = known;
  const column = describeCursor(known);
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
  // With a key, the last day is read again.
  if (clock === "date" && cursor.length > 1 && key.length === 0) {
    return `${column} is a date, so a row is not read if one with the same date and a higher ` +
      `"${cursor[1]?.name}" was read before; ${remedy}`;
  }
  if (given.length > 0 || sequence !== null || clock !== undefined) return undefined;
  return `${column} does not come from a sequence, so new rows with a lower value are not read; ` +
    `${remedy}, or to this column if it does`;
}

/** What the rows show. */
export function warnByRows(
  known: Known,
  { isHeld, isAhead }: Inspection,
  readAgain: string,
): Warnings {
  const column = describeCursor(known);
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
