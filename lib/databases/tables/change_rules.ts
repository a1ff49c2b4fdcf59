/** Decides which rows of a table with a cursor are read. The caller runs the queries. */
import type { Millis } from "../../base/mod.ts";
import type { TableLoad } from "../../steps/loads.ts";
import { compareOrigins, type Cursor, type Origin } from "./cursor.ts";
import type { Newest } from "./cursor_queries.ts";
import { type SnapshotTable, subjectOf } from "./snapshot.ts";
import { compareColumns, isCoarse, isTime, type Method, subtract } from "./table_rules.ts";

export type KnownTable = {
  readonly table: Pick<SnapshotTable, "name" | "columns">;
  readonly method: Extract<Method, { kind: "cursor" }>;
  readonly facts: Origin;
  readonly earlier: TableLoad | undefined;
  readonly target: "empty" | "changed" | undefined;
  /** The columns of the target, if the entry does not say which ones were copied. */
  readonly targetColumns: readonly string[] | undefined;
};

export type CursorTraits = { readonly overlapMs: Millis; readonly hasClock: boolean };

/** The results of `CursorQueries` at the last position. A list of hashes is null if it has too many rows. */
export type Answers = {
  readonly recent: readonly string[] | null;
  readonly doubtful: readonly string[] | null;
  readonly newest: Newest | null;
  readonly lateCount: number;
  readonly hasRowsBeyond: boolean;
};

export type RowRange = {
  /** The position to read after; undefined to read all rows. */
  readonly last: Cursor | undefined;
  /** The last row by the cursor, if it is after `last`. */
  readonly newest: Cursor | undefined;
  /** Whether the rows with the last value, and those of `--overlap`, are read again. */
  readonly hasDoubt: boolean;
};

export type Question = { readonly kind: "ask"; readonly query: keyof Answers };

export type Decision =
  | { readonly kind: "unchanged" }
  | { readonly kind: "read_all"; readonly reason: string | undefined }
  | { readonly kind: "continue"; readonly range: RowRange };

const UNCHANGED: Decision = { kind: "unchanged" };

/** With a key, rows are read again whenever in doubt. A query can scan the table, so each is asked for only if it is needed. */
export function decideWithKey(
  known: KnownTable,
  { overlapMs, hasClock }: CursorTraits,
  answers: Partial<Answers>,
): Decision | Question {
  const { position: last, recent } = known.earlier ?? {};
  if (last === undefined) return unlessUnchanged(known, answers, readAll(undefined));
  const reason = whyReadAll(known);
  if (reason !== undefined) return readAll(reason);
  if (recent !== undefined && isCurrent(known)) {
    if (answers.recent === undefined) return ask("recent");
    if (answers.recent?.join() === recent.join()) return UNCHANGED;
  }
  const { newest } = answers;
  if (newest === undefined) return ask("newest");
  if (newest?.isReached === false && !hasClock) return readAll("it ends before its last position");
  const hasDoubt = hasCoarseTies(known, last) || findDoubt(known, last, overlapMs, answers);
  if (typeof hasDoubt !== "boolean") return hasDoubt;
  const refilled = hasDoubt ? whyRefilled(known, last) : undefined;
  if (refilled !== undefined) return readAll(refilled);
  const range = { last, newest: newest?.isNew ? newest.cursor : undefined, hasDoubt };
  const decision: Decision = { kind: "continue", range };
  return hasDoubt || newest?.isNew ? decision : unlessUnchanged(known, answers, decision);
}

/** Without a key, rows are read again only if the position is given up. Returns undefined if there is nothing to do. */
export function decideWithoutKey(
  known: KnownTable,
  keepsPosition: boolean,
  newest: Newest | undefined,
): RowRange | undefined {
  const position = known.earlier?.position;
  const last = keepsPosition ? position : undefined;
  const isNew = newest !== undefined && (newest.isNew || last === undefined);
  if (!isNew && last === position && isCurrent(known)) return undefined;
  return { last, newest: isNew ? newest.cursor : undefined, hasDoubt: false };
}

/**
 * Decides what a repeated read with a key reads again. It keeps its position if the last row is changed or deleted, and
 * doubts a day only if its rows differ: otherwise each poll could read the whole table.
 */
export function decideInPoll(
  known: KnownTable,
  range: RowRange,
  overlapMs: Millis,
  answers: Partial<Answers>,
): Decision | Question {
  const { last } = range;
  if (last === undefined) return { kind: "continue", range };
  const changed = findChangedColumns(known);
  if (changed.length > 0) return readAll(`it has ${describeChanged(changed)}`);
  const hasDoubt = findDoubt(known, last, overlapMs, answers);
  return typeof hasDoubt === "boolean"
    ? { kind: "continue", range: { ...range, hasDoubt } }
    : hasDoubt;
}

function ask(query: keyof Answers): Question {
  return { kind: "ask", query };
}

function readAll(reason: string | undefined): Decision {
  return { kind: "read_all", reason };
}

function unlessUnchanged(
  known: KnownTable,
  { hasRowsBeyond }: Partial<Answers>,
  decision: Decision,
): Decision | Question {
  if (!isCurrent(known)) return decision;
  if (hasRowsBeyond === undefined) return ask("hasRowsBeyond");
  return hasRowsBeyond ? decision : UNCHANGED;
}

/** An entry without hashes had many rows with its last value, unless it is from 0.6.0. */
function hasCoarseTies({ earlier, method }: KnownTable, [value = ""]: Cursor): boolean {
  const isShared = method.cursor.length > 1 && (earlier?.columns !== undefined || isTime(value));
  return earlier?.recent === undefined && isShared && isCoarse(value);
}

/** Whether rows up to the position can be new or changed. */
function findDoubt(
  { earlier }: KnownTable,
  [value = ""]: Cursor,
  overlapMs: Millis,
  { doubtful, lateCount }: Partial<Answers>,
): boolean | Question {
  const recent = earlier?.recent;
  if (recent !== undefined) {
    if (doubtful === undefined) return ask("doubtful");
    return doubtful === null || doubtful.some((it) => !recent.includes(it));
  }
  if (overlapMs > 0 && subtract(value, 0) !== undefined) return true;
  return lateCount === undefined ? ask("lateCount") : lateCount > 0;
}

/** A table with changed rows at its position may have been emptied and filled again. */
function whyRefilled(
  { earlier, facts, method }: KnownTable,
  [value = ""]: Cursor,
): string | undefined {
  if (earlier?.origin?.files[0] !== facts.files[0]) return "it was truncated or rewritten";
  const isId = method.cursor.length === 1 && subtract(value, 0) === undefined;
  return isId ? "the row at its last position has changed" : undefined;
}

function whyReadAll(known: KnownTable): string | undefined {
  const { earlier, facts, target, table } = known;
  if (target === "empty") return "its target is missing or empty";
  if (!hasSameCursor(known)) return "it has another cursor or key";
  const changed = findChangedColumns(known);
  if (changed.length > 0) return `it has ${describeChanged(changed)}`;
  const change = compareOrigins(earlier?.origin, facts);
  if (change === "none") return undefined;
  if (change === "restarted") return "it was truncated or rewritten";
  return table.name === undefined ? "it or its database has changed" : "it was created again";
}

/** Whether the entry and the target need no update, unless there are rows. */
function isCurrent(known: KnownTable): boolean {
  const { earlier, table, target, facts } = known;
  return earlier?.columns?.length === table.columns.length && target === undefined &&
    findChangedColumns(known).length === 0 && hasSameCursor(known) &&
    compareOrigins(earlier.origin, facts) === "none";
}

export function hasSameCursor({ earlier, method }: KnownTable): boolean {
  return `${earlier?.cursor}` === `${method.cursor.map(({ name }) => name)}`;
}

export function findChangedColumns(
  { earlier, table, targetColumns }: KnownTable,
): readonly string[] {
  if (earlier?.columns !== undefined) return compareColumns(earlier.columns, table.columns).changed;
  const copied = new Set(targetColumns?.map((name) => name.toLowerCase()));
  return table.columns.map(({ name }) => name).filter((it) =>
    copied.size > 0 && !copied.has(it.toLowerCase())
  );
}

export function describeChanged(names: readonly string[]): string {
  const list = names.map((name) => JSON.stringify(name)).join(", ");
  return `the new or changed ${names.length === 1 ? "column" : "columns"} ${list}`;
}

export function describeDropped({ earlier, table }: KnownTable): string[] {
  return compareColumns(earlier?.columns ?? [], table.columns).dropped.map((name) =>
    `${subjectOf(table)} no longer has the column "${name}"; the target keeps its old values`
  );
}
