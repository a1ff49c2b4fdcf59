/** What a run does with one table: its scans, and how they change its entry. */
import type { StepRecord } from "../../model/record/mod.ts";
import type { TableLoad } from "../../steps/loads.ts";
import { type LoadResult, PermanentError, type TableIncrement } from "../../steps/step.ts";
import type { Cursor, Origin } from "./cursor.ts";
import { ReplayedKeys } from "./replayed_keys.ts";
import { type Scan, type SnapshotTable, subjectOf } from "./snapshot.ts";
import { type Change, refuseRepeated, type TableFacts } from "./table_change.ts";
import type { Output, TableRows } from "./table_rows.ts";
import { findColumns, type Method } from "./table_rules.ts";

export type TableTask = {
  readonly action: LoadResult["action"];
  readonly notes: readonly string[];
  /** The entry before the first row. */
  readonly load: TableLoad;
  readonly scans: readonly Scan[];
  push(rows: TableRows, output: Output): Promise<void>;
  /** Is called if the job has succeeded. Throws PermanentError. */
  readonly onEnded?: ((rowCount: number) => void | Promise<void>) | undefined;
};

export type ScanTask = Pick<TableTask, "load" | "push">;

/** The rows of these scans change no entry. */
export function scanTask(load: TableLoad, scans: readonly Scan[]): ScanTask {
  return {
    load,
    async push(rows, output) {
      for (const scan of scans) await rows.push(scan, undefined, output);
    },
  };
}

/**
 * `safe` is a position before which no transaction can still add a row. With a key, the rows beyond it are copied too, so
 * that all tables are those of one snapshot; the next run reads them again.
 */
export async function cursorTask(
  known: TableFacts,
  { last, hasDoubt, notes, error }: Change,
  safe: Cursor | undefined,
  entry: TableLoad,
): Promise<TableTask> {
  const { table, method: { key, cursor }, queries, earlier, rules } = known;
  const hasKey = key.length > 0;
  const isUnique = table.key.length > 0 ||
    (hasKey && findColumns(table, key)?.every((it) => cursor.includes(it)) === true);
  const end = safe ?? last;
  const ordered = end && { where: queries.between(last, hasDoubt, end), order: cursor };
  if (ordered && rules.form === "polled" && !hasKey && !isUnique) {
    refuseRepeated(known, await queries.findRepeated(ordered.where));
  }
  const rest = hasKey ? { where: queries.beyond(end), order: cursor } : undefined;
  const recent = end && hasKey
    ? await queries.readRecent(end)
    : end && cursor.length > 1
    ? await queries.readDoubtful(end)
    : undefined;
  const ties = end !== undefined && (recent === undefined || !hasKey)
    ? { position: end, count: await queries.countTies(end) }
    : undefined;
  return {
    action: last !== undefined ? "continued" : earlier?.rows ? "reread" : "new",
    notes,
    load: { ...entry, ...describeTable(known), position: last, recent: last && entry.recent },
    scans: [ordered ?? [], rest ?? []].flat(),
    async push(rows, output) {
      if (ordered) await rows.push(ordered, { isUnique }, output);
      if (rest) await rows.push(rest, undefined, output);
      output.addPart({
        id: output.id,
        count: 0,
        onSettled: (it) => ({ ...it, position: end, recent, ties }),
      });
    },
    onEnded(rowCount) {
      if (last !== undefined && rowCount > 0 && !hasKey) warnOfUpdates(known);
      if (error !== undefined) throw new PermanentError(error);
    },
  };
}

/** A cursor that is the key finds only new rows. */
function warnOfUpdates({ table, method: { given }, rules, status }: TableFacts): void {
  if (rules.form === "polled" || given.every(({ name }) => table.key.includes(name))) return;
  const text =
    `a row of ${subjectOf(table)} that is updated arrives again, beside its old version, ` +
    `since the target has no key; to have each row once, use ${rules.advice.options.sync} without this cursor`;
  status.report({ kind: "warning", code: "repeats_possible", key: text, text });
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

export function wholeTask(
  table: SnapshotTable,
  { kind, reason }: Exclude<Method, { kind: "cursor" }>,
  entry: TableLoad,
): TableTask {
  const scan = { where: "true", order: findColumns(table, table.key) ?? [] };
  return {
    action: kind === "replace" ? "replaced" : "reread",
    notes: [
      `${subjectOf(table)} is ${kind === "replace" ? "replaced" : "read whole"}, since ${reason}`,
    ],
    scans: [scan],
    ...scanTask({ ...entry, position: undefined, recent: undefined }, [scan]),
  };
}

/** Returns undefined if the table has no dead letters. */
export function replayTask(
  table: SnapshotTable,
  { key }: Method,
  entry: TableLoad,
  replay: NonNullable<TableIncrement["replay"]>,
): TableTask | undefined {
  const isOwn = ({ metadata }: StepRecord): boolean =>
    metadata.get("table") === table.name?.name && metadata.get("schema") === table.name?.schema;
  const letters = replay.letters.filter(isOwn);
  if (letters.length === 0 || key.length === 0) return undefined;
  const keys = new ReplayedKeys(table, key, entry.cursor, letters);
  return {
    action: "replayed",
    notes: [],
    load: { ...entry, replays: (entry.replays ?? 0) + 1 },
    scans: [keys.scan],
    push: (rows, output) => keys.push(rows, output),
    onEnded: () => replay.remove(keys.letters, keys.deleted),
  };
}
