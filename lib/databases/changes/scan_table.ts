/** Reads the existing rows of a table. */
import { RecentPages } from "../../model/record/mod.ts";
import { linesOf, toLineBatch, tupleAt } from "./line_batch.ts";
import { ChangeMetadata } from "./metadata.ts";
import type { ChangeBatcher } from "./change_batcher.ts";
import {
  hasKey,
  isFirstRead,
  type LoggedDatabase,
  type LoggedTable,
  type LogPosition,
  type RowLines,
  type Run,
  type Scanner,
  type Tuple,
} from "./ports.ts";
import { Prefix, ReadPrefixes } from "./read_prefixes.ts";
import type { RowFormat } from "./row_format.ts";

export type TableScan<T> = {
  readonly database: LoggedDatabase<T>;
  /** In a transaction. */
  readonly scanner: Scanner<T>;
  readonly run: Run;
  readonly batcher: ChangeBatcher;
  readonly table: T;
  readonly format: RowFormat;
  /** A `truncate` precedes the first row of the table. */
  readonly replaces: boolean;
  /** No sink would remove the rows of an interrupted read, so a table without a key notes which were pushed. */
  readonly keepsRows: boolean;
  /** Is called if the rows that were sent have changed, so that the next read starts at the beginning. */
  readonly onRestart?: () => void;
  /** Of a table with a key. */
  readonly maxRows?: number;
  /** The scanner is closed, with its lock and snapshot, when the pipeline takes no rows for so long. */
  readonly patienceMs: number;
  readonly onRows: (count: number) => void;
  /** The rows are no longer wanted, and the position is another's. */
  readonly isCancelled?: () => boolean;
};

export function scanIdOf<T extends LoggedTable>(table: T, database: LoggedDatabase<T>): string {
  return `${table.oid} ${database.markOf(table)}`;
}

/** Only a key tells the rows that were read from the others. */
export const INTERRUPTED = "its read was interrupted, and it has no key";

/** Whether the read of a table without a key can skip the rows that it has pushed. */
export function canResume<T extends LoggedTable>(
  run: Run,
  table: T,
  database: LoggedDatabase<T>,
): boolean {
  return ReadPrefixes.of(run).byTable.has(scanIdOf(table, database));
}

/** Continues after the key in the position. `closed`: the scanner is. */
export async function scanTable<T extends LoggedTable>(
  scan: TableScan<T>,
): Promise<"done" | "more" | "closed"> {
  const { database, scanner, run, batcher, table, format, maxRows = Infinity, patienceMs } = scan;
  await scanner.lock(table);
  if (scan.isCancelled?.()) return "more";
  // In the order of the index.
  const key = hasKey(table)
    ? table.key.map((name) => table.columns.findIndex((column) => column.name === name))
    : [];
  const [id, stored] = [scanIdOf(table, database), batcher.position.copy];
  const after = stored?.table === id ? stored.after : [];
  batcher.position = { ...batcher.position, copy: { table: id, after } };
  const prefixes = ReadPrefixes.of(run);
  if (!scan.keepsRows) prefixes.byTable.delete(id);
  const prefix = scan.keepsRows && key.length === 0 ? new Prefix() : undefined;
  let toSkip = prefixes.byTable.get(id);
  if (scan.replaces && after.length === 0 && toSkip === undefined) {
    batcher.addTruncate(table, format);
  }
  const metadata = new ChangeMetadata("read", table, { lsn: batcher.lsn });
  const limit = key.length > 0 ? maxRows : Infinity;
  let [total, isClosed] = [0, false];
  const close = () => {
    isClosed = true;
    scanner[Symbol.dispose]();
  };
  const positionAfter = (row: Tuple, before: LogPosition): LogPosition => ({
    ...before,
    copy: { table: id, after: key.map((i) => row[i] ?? "") },
  });
  const recent = new RecentPages();
  const pushLines = (lines: RowLines): Promise<void> => {
    const count = lines.ranges.length / 2;
    const { position } = batcher;
    const last = tupleAt(lines, count - 1);
    total += count;
    return batcher.pushBatch(positionAfter(last, position), (base, encode) =>
      toLineBatch(lines, {
        format,
        metadata,
        hasKeys: true,
        recent,
        base,
        positionAfter: (row) => encode(positionAfter(row, position)),
      }));
  };
  const pushRows = (rows: Iterable<Tuple>): Promise<void> => {
    for (const row of rows) {
      prefix?.add(row);
      batcher.position = positionAfter(row, batcher.position);
      const [payload, shape] = [format.payloadOf(row), format.shapeOf(row)];
      batcher.add({ payload, key: format.keyOf(row), metadata, shape });
      total++;
    }
    return batcher.flush();
  };
  for await (const scanned of scanner.scan(table, after, limit)) {
    if (scan.isCancelled?.()) return close(), "closed";
    let rows = scanned;
    if (prefix !== undefined && toSkip !== undefined) {
      const rest = [...scanned];
      for (const row of rest.splice(0, toSkip.count - prefix.count)) prefix.add(row);
      if (prefix.count < toSkip.count) continue;
      if (!prefix.equals(toSkip)) break;
      toSkip = undefined;
      rows = rest;
    }
    // A push that fails leaves open which rows the pipeline has.
    prefixes.byTable.delete(id);
    const before = total;
    // A table that is read again shares the batcher with the changes.
    const isAlone = isFirstRead(batcher.position) && !batcher.isHolding;
    const lines = isAlone && !prefix && rows.toLines ? linesOf(rows, format) : undefined;
    const pushed = lines === undefined ? pushRows(rows) : pushLines(lines);
    scan.onRows(total - before);
    const cancel = patienceMs < Infinity && run.context.timers.after(patienceMs, close);
    await pushed.finally(cancel || undefined);
    if (prefix?.count && !scan.isCancelled?.()) {
      prefixes.byTable.set(id, prefix);
      prefixes.lastSequence = batcher.sequence;
    }
    if (isClosed) return "closed";
  }
  prefixes.byTable.delete(id);
  if (toSkip !== undefined) {
    scan.onRestart?.();
    return close(), "closed";
  }
  await scanner.unlock();
  return total === limit ? "more" : "done";
}
