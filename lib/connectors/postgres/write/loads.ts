/** Decides for which tables `COPY` is tried. It cannot update a row, and its errors are not ours to report. */
import { quoteTable } from "../../../databases/sql/column_types.ts";
import { isSame, type Row } from "../../../databases/sql/rows.ts";
import type { TableShape } from "../../../databases/sql/table_shape.ts";
import { OpenTargets } from "../../../steps/options/open_targets.ts";
import type { Query } from "../connection/database.ts";
import { hasRows } from "./hidden_rows.ts";
import type { PostgresColumn, PostgresTable } from "./table.ts";

type Shape = TableShape<PostgresColumn>;

type Load = {
  /** For a table with a key: whether it had no rows before those of this sink. */
  wasEmpty?: boolean;
  /** Rows that take the ordinary statement after an error. It doubles with each, and shrinks with each success. */
  pauseRows: number;
  /** Those that are left of the pause. */
  pendingRows: number;
};

/** Fewer gain nothing. */
export const MIN_COPIED_ROWS = 100;
const FIRST_PAUSE_ROWS = 16_000;

/** It outlives the connections of its sink. */
export class Loads {
  readonly #loads = new OpenTargets<Load>(() => ({ pauseRows: 0, pendingRows: 0 }));

  /** Call before the rows are written. */
  async inspect(
    query: Query,
    tables: ReadonlyMap<string, Shape>,
    rows: readonly Row[],
  ): Promise<void> {
    for (const row of rows[0]?.isChange ? rows : []) {
      if (row.op === "truncate") this.#loads.get(row.table).wasEmpty = true;
    }
    const unknown = [...tables].filter(([name, shape]) =>
      shape.key.length > 0 && canCopy(shape) && this.#loads.get(name).wasEmpty === undefined
    );
    await Promise.all(unknown.map(async ([name]) => {
      const isEmpty = !await hasRows(query, quoteTable(name));
      this.#loads.get(name).wasEmpty ??= isEmpty;
    }));
  }

  isOpen(name: string, shape: Shape): boolean {
    const { wasEmpty, pendingRows } = this.#loads.get(name);
    return pendingRows <= 0 && (shape.key.length === 0 || wasEmpty === true) && canCopy(shape);
  }

  /** As `isOpen`, for rows that are otherwise written with the ordinary statement. */
  admit(name: string, shape: Shape, count: number): boolean {
    if (this.isOpen(name, shape)) return true;
    this.#loads.get(name).pendingRows -= count;
    return false;
  }

  onCopied(name: string, count: number): void {
    const load = this.#loads.get(name);
    load.pauseRows = Math.max(0, load.pauseRows - count);
  }

  onFailed(name: string): void {
    const load = this.#loads.get(name);
    // The statements behind one that has failed fail too.
    if (load.pendingRows > 0) return;
    load.pendingRows = load.pauseRows = Math.max(FIRST_PAUSE_ROWS, 2 * load.pauseRows);
  }
}

/** Only the primary key is sure to refuse a row that an upsert would merge. */
function canCopy({ columns, key, table }: Shape): boolean {
  if (!columns[0]?.takesCopy) return false;
  const { primaryKey, hasSpecialKey } = table as PostgresTable;
  return key.length === 0 || (!hasSpecialKey && isSame(key.toSorted(), primaryKey.toSorted()));
}
