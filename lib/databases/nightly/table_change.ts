/** Finds what a table with a cursor has that its target lacks. With a key, rows are read again whenever in doubt. */
import type { TableLoad } from "../../steps/loads.ts";
import { type NightRules, PermanentError, type StepContext } from "../../steps/step.ts";
import { compareOrigins, type Cursor } from "../polling/cursor.ts";
import { warnByCatalog, warnOfReuse } from "../polling/cursor_warnings.ts";
import { CursorWatch } from "../polling/cursor_watch.ts";
import type { Facts, ReadOptions, Relation } from "../polling/polled.ts";
import type { CursorQueries } from "./cursor_queries.ts";
import { type SnapshotTable, subjectOf } from "./snapshot.ts";
import { compareColumns, isCoarse, isTime, type Method, subtract } from "./table_rules.ts";

export type TableFacts = {
  readonly table: SnapshotTable;
  readonly method: Extract<Method, { kind: "cursor" }>;
  readonly queries: CursorQueries;
  readonly facts: Facts;
  readonly earlier: TableLoad | undefined;
  readonly target: "empty" | "changed" | undefined;
  /** The columns of the target, if the entry does not say which ones were copied. */
  readonly targetColumns: readonly string[] | undefined;
};

export type Change = {
  /** The position to read after; undefined to read all rows. */
  readonly last: Cursor | undefined;
  /** The last row by the cursor, if it is after `last`. */
  readonly newest: Cursor | undefined;
  /** Whether the rows with the last value, and those of `--overlap`, are read again. */
  readonly hasDoubt: boolean;
  readonly notes: readonly string[];
  /** Throws PermanentError if there are rows that no run can read. */
  readonly check?: () => void;
};

/** Returns undefined if there is nothing to do. Throws PermanentError. */
export async function findChange(
  known: TableFacts,
  rules: NightRules,
  context: StepContext,
): Promise<Change | undefined> {
  const { method: { key, given }, table } = known;
  const change = key.length > 0
    ? await findWithKey(known, rules, context)
    : await findWithoutKey(known, context);
  const values = (change?.newest ?? known.earlier?.position ?? []).slice(0, given.length);
  if (values.length > 1 && values.every(isTime) && !isCoarse(values[0] ?? "")) {
    const names = given.map(({ name }) => name);
    warn(
      context,
      `${subjectOf(table)} is read in the order of "${names[0]}", so a row is missed if only ` +
        `"${names[1]}" changes; make greatest(${names.join(", ")}) the cursor, with --query`,
    );
  }
  const [value] = values;
  if (!rules.hasSeveralTables && rules.overlapMs > 0 && value && subtract(value, 0) === undefined) {
    warn(context, `--overlap has no effect, since the cursor of ${subjectOf(table)} is no time`);
  }
  return change;
}

async function findWithKey(
  known: TableFacts,
  rules: NightRules,
  context: StepContext,
): Promise<Change | undefined> {
  const { table, queries, earlier, method } = known;
  warnOfOrder(known, context);
  const notes = describeDropped(known);
  const readAll = async (reason: string | undefined): Promise<Change> => {
    if (reason !== undefined) notes.push(`${subjectOf(table)} is read again, since ${reason}`);
    const newest = await queries.findNewest(undefined, "possibly");
    return { last: undefined, newest: newest?.cursor, hasDoubt: false, notes };
  };
  const last = earlier?.position;
  if (last === undefined) {
    return isCurrent(known) && !await queries.exists("true") ? undefined : await readAll(undefined);
  }
  const reason = whyReadAll(known);
  if (reason !== undefined) return await readAll(reason);
  const recent = earlier?.recent;
  if (recent && isCurrent(known) && `${await queries.readRecent(last)}` === `${recent}`) {
    return undefined;
  }
  const newest = await queries.findNewest(last, "possibly");
  if (newest?.isReached === false && queries.order.clock === undefined) {
    return await readAll("it ends before its last position");
  }
  const [value = ""] = last;
  // An entry without hashes had many rows with that value, unless it is from 0.6.0.
  const isShared = method.cursor.length > 1 && (earlier?.columns !== undefined || isTime(value));
  const isLikely = (isShared && isCoarse(value)) ||
    (rules.overlapMs > 0 && subtract(value, 0) !== undefined);
  const hasDoubt = recent === undefined
    ? isLikely || await countLateRows(known) > 0
    : (await queries.readDoubtful(last))?.some((it) => !recent.includes(it)) ?? true;
  // The table may have been emptied and filled again.
  const isRewritten = earlier?.origin?.files[0] !== known.facts.files[0];
  if (
    hasDoubt && (isRewritten || (method.cursor.length === 1 && subtract(value, 0) === undefined))
  ) {
    return await readAll(
      isRewritten ? "it was truncated or rewritten" : "the row at its last position has changed",
    );
  }
  const hasRows = hasDoubt || newest?.isNew || await queries.exists(queries.beyond(last));
  if (!hasRows && isCurrent(known)) return undefined;
  return { last, newest: newest?.isNew ? newest.cursor : undefined, hasDoubt, notes };
}

/** A file has no key, so a doubt can only be reported. */
async function findWithoutKey(
  known: TableFacts,
  context: StepContext,
): Promise<Change | undefined> {
  const { table, queries, earlier, facts } = known;
  if (earlier !== undefined && !hasSameCursor(known)) {
    throw new PermanentError(
      `the cursor columns have changed from ${earlier.cursor.join(", ") || "none"} to ` +
        `${relationOf(known).columns.join(", ")}; change them back, or add --from-start`,
    );
  }
  const position = earlier?.position;
  const watch = new CursorWatch(
    optionsOf(known),
    { relation: relationOf(known), inspect: (last) => queries.inspect(last) },
    {
      mode: context.mode,
      clock: context.clock,
      status: { report: ({ kind, text }) => warn(context, kind === "warning" ? text : undefined) },
    },
    position && { cursor: position, origin: earlier?.origin },
  );
  const newest = await queries.findNewest(position, "certainly");
  const place = newest === undefined ? "none" : newest.isReached ? "reached" : "before";
  const last = watch.checkPosition(facts, place) ? position : undefined;
  await watch.inspect(last);
  const changed = position === undefined ? [] : findChangedColumns(known);
  if (changed.length > 0) {
    warn(
      context,
      `${subjectOf(table)} has ${describeChanged(changed)}, which the rows of earlier runs lack; ` +
        "to copy them again, empty the target and add --from-start",
    );
  }
  const lateCount = last === undefined ? 0 : await countLateRows(known);
  if (lateCount > 0) {
    warn(
      context,
      `${subjectOf(table)} has rows that got the cursor ${
        last?.[0]
      } after a run had passed it, and ` +
        `are not copied: ${lateCount}; empty the target and add --from-start, or copy into a database`,
    );
  }
  const check = (): void => watch.throwIfSkipped();
  const isNew = newest !== undefined && (newest.isNew || last === undefined);
  if (!isNew && last === position && isCurrent(known)) return void check();
  return {
    last,
    newest: isNew ? newest.cursor : undefined,
    hasDoubt: false,
    notes: describeDropped(known),
    check,
  };
}

/** Counts the rows that got the last value of the cursor after the last run, and sort before its position. */
async function countLateRows({ earlier, queries }: TableFacts): Promise<number> {
  const { ties, position } = earlier ?? {};
  if (ties === undefined || `${ties.position}` !== `${position}`) return 0;
  return await queries.countTies(ties.position) - ties.count;
}

function whyReadAll(known: TableFacts): string | undefined {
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
function isCurrent(known: TableFacts): boolean {
  const { earlier, table, target, facts } = known;
  return earlier?.columns?.length === table.columns.length && target === undefined &&
    findChangedColumns(known).length === 0 && hasSameCursor(known) &&
    compareOrigins(earlier.origin, facts) === "none";
}

function hasSameCursor({ earlier, method }: TableFacts): boolean {
  return `${earlier?.cursor}` === `${method.cursor.map(({ name }) => name)}`;
}

function findChangedColumns({ earlier, table, targetColumns }: TableFacts): readonly string[] {
  if (earlier?.columns !== undefined) return compareColumns(earlier.columns, table.columns).changed;
  const copied = new Set(targetColumns?.map((name) => name.toLowerCase()));
  return table.columns.map(({ name }) => name).filter((it) =>
    copied.size > 0 && !copied.has(it.toLowerCase())
  );
}

function describeChanged(names: readonly string[]): string {
  const list = names.map((name) => JSON.stringify(name)).join(", ");
  return `the new or changed ${names.length === 1 ? "column" : "columns"} ${list}`;
}

function describeDropped({ earlier, table }: TableFacts): string[] {
  return compareColumns(earlier?.columns ?? [], table.columns).dropped.map((name) =>
    `${subjectOf(table)} no longer has the column "${name}"; the target keeps its old values`
  );
}

/** A date needs no warning, since its last day is read again. */
function warnOfOrder(known: TableFacts, context: StepContext): void {
  const options = optionsOf(known);
  const relation = { ...relationOf(known), clock: undefined };
  const { order, standby, index } = warnByCatalog(options, relation, known.facts, true);
  const isReused = known.facts.reusesValues && known.earlier === undefined;
  for (
    const text of [order, standby, index, isReused ? warnOfReuse(options, relation) : undefined]
  ) warn(context, text);
}

function optionsOf({ table, method }: TableFacts): ReadOptions {
  return {
    table: table.name?.name,
    cursor: method.given.map(({ name }) => name),
    follow: true,
    interval: 0,
  };
}

export function relationOf({ table: { from, key }, method, queries }: TableFacts): Relation {
  const columns = method.cursor.map(({ name }) => name) as [string, ...string[]];
  return { from, columns, key, included: [], clock: queries.order.clock };
}

function warn({ status }: StepContext, text: string | undefined): void {
  if (text !== undefined) status.report({ kind: "warning", key: text, text });
}
