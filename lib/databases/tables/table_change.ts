/** Finds what a table with a cursor has that its target lacks. Runs the queries for change_rules.ts, and warns. */
import type { ProblemCode } from "../../base/mod.ts";
import { DecisionError, PermanentError, type Reporter } from "../../steps/step.ts";
import { unstatedSettings } from "../../steps/options/server_settings.ts";
import { reportReadAgain } from "../../steps/read_again.ts";
import type { TableLoad } from "../../steps/loads.ts";
import { compareOrigins, type Cursor, type Origin, readAgainRemedy } from "./cursor.ts";
import {
  checkCatalog,
  checkTimes,
  setWarnings,
  warnByCatalog,
  warnByRows,
} from "./cursor_warnings.ts";
import {
  type Answers,
  decideInPoll,
  decideWithKey,
  decideWithoutKey,
  type Decision,
  describeChanged,
  describeDropped,
  findChangedColumns,
  hasSameCursor,
  type KnownTable,
  type Question,
  type RowRange,
} from "./change_rules.ts";
import type { CursorQueries, Newest } from "./cursor_queries.ts";
import { type Facts, type SnapshotTable, subjectOf, type TableRules } from "./snapshot.ts";
import { subtract } from "./table_rules.ts";

export type TableFacts = KnownTable & {
  readonly table: SnapshotTable;
  readonly queries: CursorQueries;
  readonly facts: Facts;
  readonly rules: TableRules;
  readonly status: Reporter;
};

export type Change = RowRange & {
  readonly notes: readonly string[];
  /** Says which rows no run can read. The job fails after the others. */
  readonly error?: string | undefined;
};

/** Returns undefined if there is nothing to do. Throws PermanentError. */
export async function findChange(known: TableFacts): Promise<Change | undefined> {
  const { method: { key, given }, table, queries, earlier, rules, status } = known;
  const { overlapMs, advice: { options } } = rules;
  const { clock } = queries.order;
  checkSettings(known);
  const readsAgain = rules.follows || earlier?.position !== undefined;
  if (readsAgain) checkCatalog(known, queries.order);
  setWarnings(status, known, warnByCatalog(known, clock, readsAgain));
  const traits = { overlapMs, hasClock: clock !== undefined };
  const change = key.length > 0 && !rules.repeats
    ? await decide(known, (answers) => decideWithKey(known, traits, answers))
    : await findAfterPosition(known);
  const values = (change?.newest ?? earlier?.position ?? []).slice(0, given.length);
  const [value = ""] = values;
  if (readsAgain) checkTimes(known, values);
  setWarnings(status, known, {
    overlap: !rules.hasSeveralTables && overlapMs > 0 && value && subtract(value, 0) === undefined
      ? `${options.overlap} has no effect, since the cursor of ${subjectOf(table)} is no time`
      : undefined,
  });
  return change;
}

/** The rows of one target must not change their time zone. `copy` has always had the settings of the server. */
function checkSettings({ table, earlier, rules }: TableFacts): void {
  if (table.unstatedSetting === undefined || earlier?.position === undefined) return;
  if (earlier.origin?.hasServerSettings || rules.isCopy) return;
  throw unstatedSettings(subjectOf(table), table.unstatedSetting);
}

async function decide(
  known: TableFacts,
  rule: (answers: Partial<Answers>) => Decision | Question,
): Promise<Change | undefined> {
  const { table, queries } = known;
  const answers: Partial<Answers> = {};
  let decision = rule(answers);
  while (decision.kind === "ask") {
    Object.assign(answers, await runQuery(known, decision.query));
    decision = rule(answers);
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

/** Reads only rows that a position can cover: those with a cursor that is neither null nor in the future. */
async function findAfterPosition(known: TableFacts): Promise<Change | undefined> {
  const { queries, earlier, method, rules } = known;
  if (earlier !== undefined && !hasSameCursor(known)) {
    throw new PermanentError(
      `the cursor columns have changed from ${earlier.cursor.join(", ") || "none"} to ` +
        `${listCursor(known)}; change them back, or ${rules.advice.startAgain}`,
    );
  }
  const newest = await queries.findNewest(earlier?.position, "certainly");
  const last = checkPosition(known, newest) ? earlier?.position : undefined;
  const range = decideWithoutKey(known, last !== undefined, newest);
  if (method.key.length > 0) {
    const next = range ?? { last, newest: undefined, hasDoubt: false };
    return await decide(known, (answers) => decideInPoll(known, next, rules.overlapMs, answers));
  }
  if (last !== undefined) await checkEarlierRows(known, last);
  const error = rules.repeats ? undefined : await inspectRows(known, last);
  if (range === undefined && error !== undefined) throw new PermanentError(error);
  return range && { ...range, notes: describeDropped(known), error };
}

/** Returns whether the position is still valid. Throws PermanentError for a position in another table. */
function checkPosition(known: TableFacts, newest: Newest | undefined): boolean {
  const { table, method, queries, earlier, facts, rules, status } = known;
  const readAgain = readAgainRemedy(rules.advice);
  const origin = earlier?.position && earlier.origin;
  const change = compareOrigins(origin, facts);
  if (change === "other") {
    throw new PermanentError(
      `the position belongs to table ${earlier?.origin?.name}, not ${facts.name}; change \`table\` back, or ${readAgain}`,
    );
  }
  const name = subjectOf(table);
  const isRewritten = change === "none" && origin !== undefined &&
    origin.files[0] !== facts.files[0];
  const isHarmless = isRewritten && method.key.length > 0;
  if ((change === "restarted" || isHarmless) && !newest?.isReached) {
    reportReadAgain(status, name, { input: name, reason: "it was truncated", isHarmless });
    return false;
  }
  if (change !== "none" && method.key.length > 0) {
    const reason = change === "restarted"
      ? "it was truncated or rewritten"
      : "it or its database has changed";
    reportReadAgain(status, name, { input: name, reason, isHarmless: true });
    return false;
  }
  const remedy = `rows before the position are not read; if they are new, ${readAgain}`;
  const cause = change === "restarted"
    ? "was truncated or rewritten, and its sequence set"
    : "or its database has changed since it was read";
  if (change !== "none") setWarnings(status, known, { origin: `${name} ${cause}; ${remedy}` });
  if (isRewritten && newest?.isReached === false) {
    setWarnings(status, known, {
      origin: `${name} was truncated or rewritten, and ends before the position; ${remedy}`,
    });
  }
  if (earlier?.position === undefined) setWarnings(status, known, { origin: undefined });
  // The last row of a query, or by time, often goes away.
  const isBehind = newest?.isReached === false && table.name !== undefined && !queries.order.clock;
  setWarnings(status, known, {
    behind: isBehind ? `${name} ends before the position; ${remedy}` : undefined,
  });
  return true;
}

/** Finds the rows that are not read, which can scan the table. Returns the error for them. */
export async function inspectRows(
  known: TableFacts,
  last: Cursor | undefined,
): Promise<string | undefined> {
  const { table, queries, rules, status } = known;
  const found = await queries.inspect(last);
  setWarnings(status, known, warnByRows(known, found, readAgainRemedy(rules.advice)));
  if (found.nullCount === 0) return undefined;
  const remedy = rules.repeats
    ? "give them a value, or leave them out with a query"
    : "give them a value, leave them out with a query, or run without --data-dir";
  return `${found.nullCount} rows of ${subjectOf(table)} with null in a cursor column ` +
    `(${listCursor(known)}) are not read; ${remedy}`;
}

/** A sink without a key would get rows twice if they were read again. Throws DecisionError if some are missing. */
async function checkEarlierRows(known: TableFacts, last: Cursor): Promise<void> {
  const { table, queries, earlier, status, rules: { advice } } = known;
  const [value] = last;
  const warn = (code: ProblemCode, problem: string): void => {
    const text = `${subjectOf(table)} has ${problem}; to copy them again, empty the target or ` +
      `give the sink a key, then ${advice.startAgain}`;
    status.report({
      kind: "warning",
      code,
      isEvent: true,
      key: `${code} ${known.facts.name}`,
      text,
    });
  };
  const changed = findChangedColumns(known);
  const hasValue = table.columns.filter(({ name }) => changed.includes(name))
    .map(({ sql }) => `${sql} is not null`).join(" or ");
  if (
    hasValue !== "" &&
    await queries.exists(`(${hasValue}) and ${queries.order.compare("<=", last)}`)
  ) {
    warn("values_missing", `${describeChanged(changed)}, which the rows of earlier runs lack`);
  }
  const lateCount = await countLateRows(known);
  if (lateCount > 0) {
    throw new DecisionError(
      `${lateCount} rows of ${subjectOf(table)} got the cursor ${value} after it was passed, and ` +
        `would not be copied; give the sink ${advice.options.key}, so that they are read again, or ` +
        `empty the target and ${advice.startAgain}`,
    );
  }
  const recent = earlier?.recent;
  // Other columns change the hashes of all rows.
  if (recent === undefined || changed.length + describeDropped(known).length > 0) return;
  const hashes = await queries.readDoubtful(last) ?? [];
  const changedCount = hashes.filter((it) => !recent.includes(it)).length - Math.max(0, lateCount);
  if (changedCount <= 0) return;
  // A cursor that is the primary key promises only new rows.
  const findsOnlyNewRows = listCursor(known) === table.key.join(", ");
  warn(
    findsOnlyNewRows ? "cursor_doubtful" : "target_differs",
    `rows that have changed but kept the cursor ${value}, so the target has their old values: ${changedCount}`,
  );
}

/** Counts the rows that got the last value of the cursor after the last run, and sort before its position. */
async function countLateRows({ earlier, queries }: TableFacts): Promise<number> {
  const { ties, position } = earlier ?? {};
  if (ties === undefined || `${ties.position}` !== `${position}`) return 0;
  return await queries.countTies(ties.position) - ties.count;
}

/** Returns what an entry says about the definition of its table. */
export function describeTable(
  { table, method, facts: { name, oid, files } }: TableFacts,
): Pick<TableLoad, "columns" | "cursor"> & { readonly origin: Origin } {
  return {
    columns: table.columns.map(({ name, type }) => [name, type]),
    cursor: method.cursor.map(({ name }) => name),
    origin: { name, oid, files, ...table.unstatedSetting && { hasServerSettings: true } },
  };
}

export function refuseRepeated(known: TableFacts, cursor: Cursor | undefined): void {
  if (cursor === undefined) return;
  throw new PermanentError(
    `several rows have the same ${listCursor(known)}: ${JSON.stringify(cursor)}; ` +
      "add a column to cursor that tells them apart",
  );
}

function listCursor({ method }: TableFacts): string {
  return method.cursor.map(({ name }) => name).join(", ");
}
