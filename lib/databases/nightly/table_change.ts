/** Finds what a table with a cursor has that its target lacks. Runs the queries for change_rules.ts, and warns. */
import type { ProblemCode } from "../../base/mod.ts";
import { PermanentError, type StepContext } from "../../steps/step.ts";
import { warnByCatalog, warnOfReuse, withCodes } from "../polling/cursor_warnings.ts";
import { CursorWatch } from "../polling/cursor_watch.ts";
import type { Facts, ReadOptions, Relation } from "../polling/polled.ts";
import {
  type Answers,
  decideWithKey,
  decideWithoutKey,
  describeChanged,
  describeDropped,
  findChangedColumns,
  hasSameCursor,
  type KnownTable,
  type RowRange,
} from "./change_rules.ts";
import type { CursorQueries } from "./cursor_queries.ts";
import { type SnapshotTable, subjectOf, type TableRules } from "./snapshot.ts";
import { isCoarse, isTime, subtract } from "./table_rules.ts";

export type TableFacts = KnownTable & {
  readonly table: SnapshotTable;
  readonly queries: CursorQueries;
  readonly facts: Facts;
};

export type Change = RowRange & {
  readonly notes: readonly string[];
  /** Throws PermanentError if there are rows that no run can read. */
  readonly check?: () => void;
};

/** Returns undefined if there is nothing to do. Throws PermanentError. */
export async function findChange(
  known: TableFacts,
  rules: TableRules,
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
      "cursor_misses_rows",
      `${subjectOf(table)} is read in the order of "${names[0]}", so a row is missed if only ` +
        `"${names[1]}" changes; make greatest(${names.join(", ")}) the cursor, with --query`,
    );
  }
  const [value] = values;
  if (!rules.hasSeveralTables && rules.overlapMs > 0 && value && subtract(value, 0) === undefined) {
    warn(
      context,
      "option_doubtful",
      `--overlap has no effect, since the cursor of ${subjectOf(table)} is no time`,
    );
  }
  return change;
}

async function findWithKey(
  known: TableFacts,
  rules: TableRules,
  context: StepContext,
): Promise<Change | undefined> {
  const { table, queries } = known;
  warnOfOrder(known, context);
  const traits = { overlapMs: rules.overlapMs, hasClock: queries.order.clock !== undefined };
  const answers: Partial<Answers> = {};
  let decision = decideWithKey(known, traits, answers);
  while (decision.kind === "ask") {
    Object.assign(answers, await runQuery(known, decision.query));
    decision = decideWithKey(known, traits, answers);
  }
  if (decision.kind === "unchanged") return undefined;
  const notes = describeDropped(known);
  if (decision.kind === "continue") return { ...decision.range, notes };
  const { reason } = decision;
  if (reason !== undefined) notes.push(`${subjectOf(table)} is read again, since ${reason}`);
  const newest = await queries.findNewest(undefined, "possibly");
  return { last: undefined, newest: newest?.cursor, hasDoubt: false, notes };
}

async function runQuery(known: TableFacts, query: keyof Answers): Promise<Partial<Answers>> {
  const { queries, earlier } = known;
  const last = earlier?.position;
  switch (query) {
    case "recent":
      return { recent: (last && await queries.readRecent(last)) ?? null };
    case "doubtful":
      return { doubtful: (last && await queries.readDoubtful(last)) ?? null };
    case "newest":
      return { newest: await queries.findNewest(last, "possibly") ?? null };
    case "lateCount":
      return { lateCount: await countLateRows(known) };
    case "hasRowsBeyond":
      return { hasRowsBeyond: await queries.exists(queries.beyond(last)) };
  }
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
      status: {
        report(notice) {
          if (notice.kind !== "warning" || notice.text === undefined) return;
          warn(context, notice.code, notice.text);
        },
      },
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
      "values_missing",
      `${subjectOf(table)} has ${describeChanged(changed)}, which the rows of earlier runs lack; ` +
        "to copy them again, empty the target and add --from-start",
    );
  }
  const lateCount = last === undefined ? 0 : await countLateRows(known);
  if (lateCount > 0) {
    warn(
      context,
      "cursor_misses_rows",
      `${subjectOf(table)} has rows that got the cursor ${
        last?.[0]
      } after a run had passed it, and ` +
        `are not copied: ${lateCount}; empty the target and add --from-start, or copy into a database`,
    );
  }
  const check = (): void => watch.throwIfSkipped();
  const range = decideWithoutKey(known, last !== undefined, newest);
  if (range === undefined) return void check();
  return { ...range, notes: describeDropped(known), check };
}

/** Counts the rows that got the last value of the cursor after the last run, and sort before its position. */
async function countLateRows({ earlier, queries }: TableFacts): Promise<number> {
  const { ties, position } = earlier ?? {};
  if (ties === undefined || `${ties.position}` !== `${position}`) return 0;
  return await queries.countTies(ties.position) - ties.count;
}

/** A date needs no warning, since its last day is read again. */
function warnOfOrder(known: TableFacts, context: StepContext): void {
  const options = optionsOf(known);
  const relation = { ...relationOf(known), clock: undefined };
  const found = warnByCatalog(options, relation, known.facts, true);
  const isReused = known.facts.reusesValues && known.earlier === undefined;
  const reuse = isReused ? warnOfReuse(options, relation) : undefined;
  for (const { code, text } of withCodes({ ...found, reuse })) warn(context, code, text);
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

function warn({ status }: StepContext, code: ProblemCode, text: string | undefined): void {
  if (text !== undefined) status.report({ kind: "warning", code, key: text, text });
}
