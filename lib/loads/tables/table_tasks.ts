/** What a run does with one table: its scans, and how they change its entry. */
import type { Cursor } from "../../databases/tables/cursor.ts";
import { type Scan, type SnapshotTable, subjectOf } from "../../databases/tables/snapshot.ts";
import {
  type Change,
  describeTable,
  refuseRepeated,
  type TableFacts,
} from "../../databases/tables/table_change.ts";
import type { TableRows } from "../../databases/tables/table_rows.ts";
import { findColumns, type Method } from "../../databases/tables/table_rules.ts";
import { PermanentError, type TableLoad } from "../../steps/mod.ts";
import type { Batch } from "../group.ts";
import type { LoadResult } from "../report.ts";
import { readInOrder, readScans, toBatch } from "./table_batches.ts";

export type TableTask = {
  readonly action: LoadResult["action"];
  readonly notes: readonly string[];
  /** The entry before the first row. */
  readonly load: TableLoad;
  readonly scans: readonly Scan[];
  read(rows: TableRows): AsyncIterable<Batch>;
  /** Is called if the table has succeeded. Throws PermanentError. */
  readonly onEnded?: ((rowCount: number) => void | Promise<void>) | undefined;
};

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
    async *read(rows) {
      if (ordered) yield* readInOrder(entry.id, rows, ordered, isUnique);
      if (rest) yield* readScans(entry.id, rows, [rest]);
      yield toBatch(entry.id, [], (it) => ({ ...it, position: end, recent, ties }));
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
    load: { ...entry, position: undefined, recent: undefined },
    read: (rows) => readScans(entry.id, rows, [scan]),
  };
}
