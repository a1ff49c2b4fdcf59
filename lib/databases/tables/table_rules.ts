/** Decides how a table is copied, from its columns, the flags and its last load. */
import type { Millis } from "../../base/mod.ts";
import type { TableLoad } from "../../steps/loads.ts";
import { inAnyCase } from "../../steps/names.ts";
import { type Mode, PermanentError } from "../../steps/step.ts";
import type { Order, SnapshotColumn, SnapshotTable, TableRules } from "./snapshot.ts";
import type { Cursor } from "./cursor.ts";
import { JOB_ONLY } from "./options.ts";
import type { Advice } from "../../steps/advice.ts";

type Table = Pick<SnapshotTable, "name" | "columns" | "key">;

/** `key` is empty unless all sinks update rows. */
export type Method =
  | {
    readonly kind: "cursor";
    readonly key: readonly string[];
    /** The columns of `--cursor`. */
    readonly given: readonly SnapshotColumn[];
    /** The same, followed by those of the keys. */
    readonly cursor: readonly SnapshotColumn[];
  }
  | {
    readonly kind: "update" | "replace" | "sync";
    readonly key: readonly string[];
    readonly reason: string;
  };

const DAY_MS = 86_400_000;
const TIME = /^('?)(\d{4}-\d\d-\d\d)(?:([ T])(\d\d:\d\d(?::\d\d)?))?/;
/** Seconds since 1970, or their thousandths, millionths or billionths. */
const EPOCH = /^[12]\d{9}((?:\d{3}){0,3})(\.\d+)?$/;

export function hasName({ name }: Pick<Table, "name">, given: string): boolean {
  const names = name === undefined ? [] : [name.name, `${name.schema}.${name.name}`];
  return names.some((it) => it.toLowerCase() === given.toLowerCase());
}

/** Undefined if the table lacks one. */
export function findColumns(
  { columns }: Table,
  wanted: readonly string[],
): SnapshotColumn[] | undefined {
  const names = columns.map(({ name }) => name);
  const found = wanted.flatMap((it) =>
    columns[names.indexOf(names.includes(it) ? it : inAnyCase(names, it))] ?? []
  );
  return found.length === wanted.length ? found : undefined;
}

/** Throws PermanentError if the rest of the job rules out a sync. */
export function checkSync({ syncs, canReplace, cursors }: TableRules, { kind }: Mode): void {
  if (syncs && !canReplace) {
    throw new PermanentError(
      "sync needs a table or file of its own for each table, in sinks without replace or deletes; " +
        "write ${record.metadata.table} in the manifest, not in a variable; it works neither with dedupe, nor beside another source",
    );
  }
  if (syncs && cursors.length > 0 && kind !== "continuing_job") {
    throw new PermanentError("`cursors` needs --data-dir DIR, which keeps their positions");
  }
}

/** Throws PermanentError. */
export function chooseMethod(
  table: Table,
  rules: TableRules,
  earlier: TableLoad | undefined,
): Method {
  const { updates, checks, isCopy, hasSeveralTables, canReplace, advice: { options } } = rules;
  const given = rules.syncs && !hasSeveralTables ? undefined : chooseCursor(table, rules);
  const own = keyOf(table, rules);
  const key = !updates ? [] : rules.key.length > 0 ? rules.key : own;
  const needsKey = updates && (hasSeveralTables || isCopy);
  if (given !== undefined && (key.length > 0 || !needsKey)) {
    const cursor = [...new Set([...given, ...findColumns(table, own) ?? []])];
    if (cursor.length > 0) return { kind: "cursor", key, given, cursor };
    throw new PermanentError(
      `table ${table.name?.name} has no primary key; name its cursor columns, since ${JOB_ONLY} needs none`,
    );
  }
  if (rules.syncs) return { kind: "sync", key: [], reason: "it is synced" };
  if (!hasSeveralTables) {
    throw new PermanentError(
      `there is no primary key; add ${options.key}, so that a row which has changed or is read ` +
        "again is not written twice",
    );
  }
  const reason = given === undefined ? "it has no cursor" : "it has no primary key";
  // The target can have rows that the source has deleted since.
  const keepsRows = checks === "none" || Boolean(earlier?.cursor.length);
  if (canReplace && !keepsRows) return { kind: "replace", key: [], reason };
  if (key.length > 0) return { kind: "update", key, reason };
  const restart = checks === "none" ? `remove ${options.append}` : "add --from-start";
  const remedy = canReplace
    ? restart
    : "give it a table or file of its own in each sink, without dedupe";
  throw new PermanentError(
    `${reason}; to replace its target, ${remedy}; or leave it out with ${options.exclude}`,
  );
}

/** Returns the columns that identify a row in the source. */
export function keyOf(table: Table, { otherKey }: TableRules): readonly string[] {
  if (table.key.length > 0) return table.key;
  return findColumns(table, otherKey)?.map(({ name }) => name) ?? [];
}

function chooseCursor(
  table: Table,
  { cursors, hasSeveralTables, advice }: TableRules,
): SnapshotColumn[] | undefined {
  const named = cursors.filter((it) => !hasSeveralTables || hasName(table, it.table ?? ""));
  if (named.length === 0 && hasSeveralTables) {
    return cursors.filter((it) => it.table === undefined)
      .map(({ columns }) => findColumns(table, columns)).find((it) => it !== undefined);
  }
  return requireColumns(table, named.flatMap(({ columns }) => columns), advice);
}

/** Returns the columns of a cursor. Throws PermanentError. */
export function requireColumns(
  table: Table,
  names: readonly string[],
  advice: Advice,
): SnapshotColumn[] {
  const missing = names.find((name) => findColumns(table, [name]) === undefined);
  if (missing === undefined) return findColumns(table, names) ?? [];
  throw new PermanentError(`there is no column "${missing}"; correct ${advice.options.cursor}`);
}

export function compareColumns(
  before: NonNullable<TableLoad["columns"]>,
  now: readonly SnapshotColumn[],
): { readonly changed: readonly string[]; readonly dropped: readonly string[] } {
  const types = new Map(before);
  const names = new Set(now.map(({ name }) => name));
  return {
    changed: now.filter(({ name, type }) => types.get(name) !== type).map(({ name }) => name),
    dropped: [...types.keys()].filter((name) => !names.has(name)),
  };
}

export function isTime(value: string): boolean {
  return TIME.test(value);
}

/** Whether a row can still get this value long after another one has: a day, or the number of a batch. */
export function isCoarse(value: string): boolean {
  return TIME.exec(value)?.[4] === undefined && !EPOCH.test(value);
}

/** Returns the value of a cursor that long before this one, in its notation. Undefined if it is no time. */
export function subtract(value: string, durationMs: Millis): string | undefined {
  const [, fraction] = EPOCH.exec(value) ?? [];
  if (fraction !== undefined) {
    return `${Number(value.slice(0, 10)) - Math.ceil(durationMs / 1_000)}${fraction}`;
  }
  const [found, quote, date, separator = "", time = ""] = TIME.exec(value) ?? [];
  const timeMs = Date.parse(`${date}T${time || "00:00"}Z`) - durationMs;
  if (found === undefined || Number.isNaN(timeMs)) return undefined;
  const earlier = new Date(Math.max(timeMs, Date.parse("0001-01-01"))).toISOString();
  const clock = earlier.slice(11, 11 + time.length);
  return `${quote}${earlier.slice(0, 10)}${separator}${clock}${value.slice(found.length)}`;
}

/**
 * How long other rows can still get the time in `cursor`. Its digits tell, since writers also round
 * times themselves. Ten digits are taken for seconds since 1970.
 */
export function tickOf({ clock }: Order, [first = "", ...rest]: Cursor, nowMs: Millis): Millis {
  // No row still gets a time of the day before yesterday from the clock.
  if (nowMs - Date.parse(TIME.exec(first)?.[2] ?? "") > 2 * DAY_MS) return 0;
  if (clock === undefined) return rest.length > 0 && /^[12]\d{9}$/.test(first) ? 1_000 : 0;
  if (clock === "date") return 0;
  const digits = /\.(\d+)/.exec(first)?.[1]?.length ?? 0;
  return digits > 3 ? 0 : 10 ** (3 - digits);
}
