/** Why a cursor misses rows, or may. Each warning has a key, and is undefined if it does not apply. */
import { DecisionError, type Reporter } from "../../steps/step.ts";
import type { KnownTable } from "./change_rules.ts";
import type { Cursor } from "./cursor.ts";
import type { Inspection } from "./cursor_queries.ts";
import { type Facts, type Order, subjectOf, type TableRules } from "./snapshot.ts";
import { isTime } from "./table_rules.ts";

const CODES = {
  order: "cursor_doubtful",
  origin: "cursor_misses_rows",
  ahead: "cursor_misses_rows",
  overlap: "option_doubtful",
  behind: "cursor_doubtful",
  reuse: "cursor_doubtful",
  held: "cursor_doubtful",
  index: "index_missing",
} as const;

type Key = keyof typeof CODES;

export type Warnings = { readonly [key in Key]?: string | undefined };

type Known = KnownTable & { readonly facts: Facts; readonly rules: TableRules };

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
    order: readsAgain && isUnstated(known, clock)
      ? `${column} does not come from a sequence, so a new row with a lower value would not be ` +
        `read; if its values always rise, name it in ${known.rules.advice.options.cursor}`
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

/** Whether the cursor is a key that neither the user nor the catalog says rises. */
function isUnstated({ method, facts }: Known, clock: Order["clock"]): boolean {
  return method.given.length === 0 && facts.sequence === null && clock === undefined;
}

/** Checks the cursor of a source that continues. Throws DecisionError if it would miss rows. */
export function checkCatalog(known: Known, order: Order): void {
  const text = whyRowsAreMissed(known, order);
  if (text !== undefined) throw new DecisionError(text);
}

function whyRowsAreMissed(known: Known, { clock, whyUnsorted }: Order): string | undefined {
  const { method, facts: { sequence, isRandom, isLimited, isStandby }, rules } = known;
  const { options } = rules.advice;
  const column = describeCursor(known);
  if (isLimited) {
    return "the query has a limit, and the cursor applies to its result, so rows beyond the limit " +
      "would not be read; remove it";
  }
  if (sequence !== null && sequence.cache > 1) {
    return `sequence ${sequence.name} has cache ${sequence.cache}, so ${column} gets values out of ` +
      `order and rows would not be read; run \`alter sequence ${sequence.name} cache 1\``;
  }
  const isUnordered = isUnstated(known, clock) && !method.cursor[0]?.isNumber;
  if (isRandom || sequence?.rises === false || isUnordered) {
    return `${column} does not rise, so new rows with a lower value would not be read; set ` +
      `${options.cursor} to a column that rises with every row, such as a timestamp`;
  }
  if (isStandby && !(rules.overlapMs > 0 && clock !== undefined)) {
    return "the server is a standby, which does not know the open transactions, so rows that are " +
      "committed out of order would not be read; connect to the primary, or use a time as the " +
      `cursor, a key in the sink, and an ${options.overlap} longer than any transaction`;
  }
  return whyUnsorted;
}

/** Rows are ordered by the first time, so a change of a second one would go unnoticed. Throws DecisionError. */
export function checkTimes({ table, method: { given, key }, rules }: Known, values: Cursor): void {
  const inKeys = new Set(key.map((name) => name.toLowerCase()));
  const [first, ...others] = given.map(({ name }) => name);
  const second = others.find((name, i) =>
    isTime(values[i + 1] ?? "") && !inKeys.has(name.toLowerCase())
  );
  if (second === undefined || !isTime(values[0] ?? "")) return;
  const { cursor, query } = rules.advice.options;
  throw new DecisionError(
    `${
      subjectOf(table)
    } would be read in the order of "${first}", so a row in which only "${second}" ` +
      `changes would be missed; give ${cursor} one of them, or select greatest(${first}, ${second}) with ${query}`,
  );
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
