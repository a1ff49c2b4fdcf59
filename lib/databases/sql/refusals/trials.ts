/** Writes that are rolled back, to learn what a table would do with rows. */
import { WriteError } from "../../../steps/write_records.ts";
import { RepeatWrite } from "../dialect.ts";
import type { TryRows } from "./refusal_search.ts";
import { findCell } from "./refusals.ts";
import type { Row } from "../rows.ts";
import type { Refusal } from "../source_access.ts";
import type { Column } from "../table_shape.ts";
import type { Known } from "../preparation.ts";
import { RollBack, type SqlTarget } from "../target.ts";
import { splitByDefinition } from "../write/transactions.ts";
import { NarrowColumn } from "../widening.ts";

/** A trial of these rows could differ from their write. */
class NoTrial extends Error {}

/** Whether the table takes the values of `names` in the row. */
export function takesValues<C extends Column>(
  target: SqlTarget<C>,
  { row, names }: Refusal,
  signal: AbortSignal,
): Promise<boolean> {
  const { dialect } = target;
  const prepared = new Map<string, Known<C>>();
  return target.writer.transaction(signal, async (session) => {
    const tables = await target.prepare(session, [row], prepared, signal);
    await session.write(tables, [row], target.newCells());
    throw new RollBack();
  }).catch((thrown: unknown) => {
    if (thrown instanceof RollBack) return true;
    const error = dialect.toWriteError(thrown);
    const table = prepared.get(row.table)?.shape;
    if (!(error instanceof WriteError) || table === undefined) return false;
    const cell = findCell(error, row, table, dialect);
    return cell !== undefined && !names.includes(cell.name);
  });
}

/** See `SearchPorts.runTrial`. */
export async function runTrial<C extends Column>(
  target: SqlTarget<C>,
  rows: readonly Row[],
  search: (tryRows: TryRows) => Promise<void>,
  signal: AbortSignal,
): Promise<void> {
  const { dialect, progress } = target;
  if (splitByDefinition(rows).length > 1) throw new NoTrial();
  const lastWrite = progress?.lastWrite;
  await target.writer.transaction(signal, async (session) => {
    const columnCounts = new Map<string, number>();
    for (const name of new Set(rows.map(({ table }) => table))) {
      const { columns, lacksTransactions } = await session.readTable(name, undefined, false);
      if (lacksTransactions) throw new NoTrial();
      columnCounts.set(name, columns.length);
    }
    const tables = await target.prepare(session, rows, new Map(), signal);
    // A refused row must not decide the type of a new column.
    for (const [name, { columns }] of tables) {
      if (columns.length !== columnCounts.get(name)) throw new NoTrial();
    }
    await session.rehearse?.(tables, rows.slice(0, 1), target.newCells());
    const fresh = new Set((await progress?.admit(session, rows, lastWrite))?.rows ?? rows);
    const tryRows: TryRows = async (some) => {
      const unwritten = some.filter((row) => fresh.has(row));
      const [row] = unwritten;
      if (row === undefined) return undefined;
      try {
        await session.attempt((inner) => inner.write(tables, unwritten, target.newCells()));
        return undefined;
      } catch (thrown) {
        if (thrown instanceof NarrowColumn) throw thrown;
        if (thrown instanceof RepeatWrite) return await tryRows(some);
        const error = dialect.toWriteError(thrown);
        if (!(error instanceof WriteError) || error.cause === "load") throw error;
        return () => target.explain(row, tables.get(row.table), thrown, error);
      }
    };
    await search(tryRows);
    throw new RollBack();
  }).catch((error: unknown) => {
    if (!(error instanceof RollBack)) throw error;
  });
}

/** Runs the statements for `rows` without them. Throws if the table is at fault. */
export async function rehearse<C extends Column>(
  target: SqlTarget<C>,
  rows: readonly Row[],
  signal: AbortSignal,
): Promise<void> {
  const [part = []] = splitByDefinition(rows);
  await target.writer.transaction(signal, async (session) => {
    const tables = await target.prepare(session, part, new Map(), signal);
    if (session.rehearse === undefined) return;
    await session.rehearse(tables, part, target.newCells());
    // Takes back the new columns.
    throw new RollBack();
  }).catch((error: unknown) => {
    if (!(error instanceof RollBack)) throw target.dialect.toTableError(error);
  });
}
