/** Reads the existing rows of a table. */
import { linesOf, RecentPages, toLineBatch, tupleAt } from "./line_batch.ts";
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
import type { RowFormat } from "./row_format.ts";

export type Copy<T> = {
  readonly database: LoggedDatabase<T>;
  /** In a transaction. */
  readonly scanner: Scanner<T>;
  readonly run: Run;
  readonly batcher: ChangeBatcher;
  readonly table: T;
  readonly format: RowFormat;
  /** A `truncate` precedes the first row of the table. */
  readonly replaces: boolean;
  /** Of a table with a key. */
  readonly maxRows?: number;
  /** The scanner is closed, with its lock and snapshot, when the pipeline takes no rows for so long. */
  readonly patienceMs: number;
  readonly onRows: (count: number) => void;
  /** The rows are no longer wanted, and the position is another's. */
  readonly isCancelled?: () => boolean;
};

export function copyIdOf<T extends LoggedTable>(table: T, database: LoggedDatabase<T>): string {
  return `${table.oid} ${database.markOf(table)}`;
}

/** Only a key tells the rows that were read from the others. */
export const INTERRUPTED = "its read was interrupted, and it has no key";

/** Continues after the key in the position. `closed`: the scanner is. */
export async function copyTable<T extends LoggedTable>(
  copy: Copy<T>,
): Promise<"done" | "more" | "closed"> {
  const { database, scanner, run, batcher, table, format, maxRows = Infinity, patienceMs } = copy;
  await scanner.lock(table);
  if (copy.isCancelled?.()) return "more";
  // In the order of the index.
  const key = hasKey(table)
    ? table.key.map((name) => table.columns.findIndex((column) => column.name === name))
    : [];
  const [id, stored] = [copyIdOf(table, database), batcher.position.copy];
  const after = stored?.table === id ? stored.after : [];
  batcher.position = { ...batcher.position, copy: { table: id, after } };
  if (copy.replaces && after.length === 0) batcher.addTruncate(table, format);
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
      batcher.position = positionAfter(row, batcher.position);
      const [payload, shape] = [format.payloadOf(row), format.shapeOf(row)];
      batcher.add({ payload, key: format.keyOf(row), metadata, shape });
      total++;
    }
    return batcher.flush();
  };
  for await (const rows of scanner.scan(table, after, limit)) {
    if (copy.isCancelled?.()) return close(), "closed";
    const before = total;
    // A table that is read again shares the batcher with the changes.
    const isAlone = isFirstRead(batcher.position) && !batcher.isHolding;
    const lines = isAlone && rows.toLines ? linesOf(rows, format) : undefined;
    const pushed = lines === undefined ? pushRows(rows) : pushLines(lines);
    copy.onRows(total - before);
    const cancel = patienceMs < Infinity && run.context.timers.after(patienceMs, close);
    await pushed.finally(cancel || undefined);
    if (isClosed) return "closed";
  }
  await scanner.unlock();
  return total === limit ? "more" : "done";
}
