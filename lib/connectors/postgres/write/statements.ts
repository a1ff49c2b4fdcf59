/** The statements that write rows to their tables, with the result of writing them one by one. */
import type { TableCells } from "../../../databases/sql/write/bulk.ts";
import { valueIn } from "../../../databases/sql/write/cells.ts";
import type { Cells, RowCells } from "../../../databases/sql/dialect.ts";
import { netChanges, splitByOperation, withKey } from "../../../databases/sql/changes.ts";
import { quoteTable } from "../../../databases/sql/column_types.ts";
import {
  isPartial,
  isSame,
  type Row,
  type Run,
  splitIntoRuns,
} from "../../../databases/sql/rows.ts";
import type { TableShape } from "../../../databases/sql/table_shape.ts";
import { CopyCells } from "./copy_cells.ts";
import { canEncode, copyStatement, encodeLines, readsAsWritten } from "./copy_format.ts";
import type { CopyInput } from "../connection/database.ts";
import { type Loads, MIN_COPIED_ROWS } from "./loads.ts";
import { canReorder, mergeRuns } from "./merge_runs.ts";
import type { RowCheck } from "./skipped_rows.ts";
import type { PostgresColumn, PostgresTable } from "./table.ts";
import { deleteStatement, unappliedStatement, upsertStatement } from "./upsert.ts";
import { encodeRows, withLiterals } from "./values.ts";

export type Statement = Ordinary | CopyStatement;

export type Ordinary = {
  readonly text: string;
  readonly parameters: () => readonly string[];
  /** Set if the number of written rows can show that some were skipped. */
  readonly check?: RowCheck | undefined;
};

export type CopyStatement = {
  readonly text: string;
  readonly table: string;
  readonly count: number;
  /** Undefined if a row needs the ordinary statement. */
  readonly input: () => CopyInput | undefined;
};

/** Of one statement: the server runs it while the next one is encoded. */
const STATEMENT_ROWS = 500;
/** Cells are encoded several times as fast. */
const CELL_ROWS = 5 * STATEMENT_ROWS;

export type Plan = {
  /** By name. */
  readonly tables: ReadonlyMap<string, TableShape<PostgresColumn>>;
  readonly cells: Cells<PostgresColumn>;
  readonly deletes: boolean;
  /** The statements get no rows. */
  readonly isEmpty: boolean;
  /** Set if the rows may be copied. */
  readonly loads: Loads | undefined;
  /** See `SessionParts.condition`. */
  readonly condition?: string | undefined;
};

/** Returns the `COPY` for lines like that of `first`; undefined unless each value has a column that stores it unchanged. */
export function planLines(shape: TableShape<PostgresColumn>, first: Row): string | undefined {
  const byField = new Map(Array.from(shape.fieldsOf(first), ([column, name]) => [name, column]));
  const fields = first.shape?.fields ?? [];
  const columns = fields.flatMap((field) => {
    const column = byField.get(field.name);
    return column !== undefined && readsAsWritten(column, field) ? column : [];
  });
  // The sink refuses a row without a key, and takes JSON `null` for none.
  const hasKey = shape.key.length === 0
    ? !first.isChange || first.record.key.length === 0
    : shape.key.every((name) => columns.some((it) => it.name === name && it.baseType !== "jsonb"));
  if (!hasKey || columns.length < fields.length || fields.length !== first.names.length) {
    return undefined;
  }
  return copyStatement(first.table, columns);
}

export function planCells(
  placed: TableCells<PostgresColumn>,
  cells: RowCells<PostgresColumn>,
): CopyStatement[] {
  const { first: { table }, rows: { rowCount }, places } = placed;
  const text = copyStatement(table, [...places.keys()]);
  const encoder = new CopyCells(placed, cells);
  return Array.from({ length: Math.ceil(rowCount / CELL_ROWS) }, (_, i) => {
    const from = i * CELL_ROWS;
    const count = Math.min(CELL_ROWS, rowCount - from);
    const input = (): CopyInput | undefined => {
      const lines = encoder.encode(from, from + count);
      return lines && [lines];
    };
    return { text, table, count, input };
  });
}

export function planStatements(rows: readonly Row[], plan: Plan): Statement[] {
  const tableOf = (name: string) => plan.tables.get(name) as TableShape<PostgresColumn>;
  // There is nothing to delete in a table that `create` has not made yet.
  const keyed = !plan.deletes ? rows : rows.flatMap((row) => {
    const shape = tableOf(row.table);
    return shape.columns.length === 0 && row.op !== "upsert" ? [] : withKey(row, shape);
  });
  // Foreign keys and triggers see the order of the tables.
  const isOrdered = plan.tables.values().some((shape) => shape.columns[0]?.hasTriggers);
  const groups = isOrdered || (plan.tables.size === 1 && !plan.deletes)
    ? [keyed]
    : Array.from(Map.groupBy(keyed, ({ table }) => table), ([name, rows]) => {
      const { columns, key } = tableOf(name);
      const changes = rows.filter(({ op }) => op !== "truncate");
      const canNet = plan.deletes && key.length > 0 && canReorder(changes, columns, key);
      return canNet ? netChanges(rows) : rows;
    });
  return groups.flatMap(splitByOperation).flatMap((part) =>
    planPart(part, tableOf(part[0].table), plan)
  );
}

function planPart(
  rows: readonly [Row, ...Row[]],
  shape: TableShape<PostgresColumn>,
  { cells, isEmpty, loads, condition }: Plan,
): Statement[] {
  const [{ op, table }, { key }] = [rows[0], shape];
  const { canTruncate, isOnly, hasSpecialKey, deferrableKeys } = shape.table as PostgresTable;
  const isDeferrable = deferrableKeys.some((it) => isSame(it.toSorted(), key.toSorted()));
  const target = {
    table,
    key,
    isOnly,
    hasSpecialKey: hasSpecialKey || isDeferrable,
    keepsFirst: shape.keepsFirst,
    condition,
  };
  const checkOf = ({ columns, rows }: Run<PostgresColumn>, count: number): RowCheck | undefined => {
    if (key.length === 0) {
      return op === "upsert" ? { table, count, unapplied: undefined } : undefined;
    }
    if (!shape.columns[0]?.maySkipRows) return undefined;
    const write = op === "delete" ? op : isPartial(rows[0]) ? "update" : "upsert";
    return { table, count, unapplied: unappliedStatement(target, columns, write) };
  };
  const withRows = (text: string, { columns, rows }: Run<PostgresColumn>): Statement[] =>
    Array.from({ length: isEmpty ? 1 : Math.ceil(rows.length / STATEMENT_ROWS) }, (_, i) => {
      const part = isEmpty ? [] : rows.slice(i * STATEMENT_ROWS, (i + 1) * STATEMENT_ROWS);
      const parameters = () => [encodeRows({ columns, rows: part }, (row) => cells.of(row, shape))];
      return {
        text,
        parameters,
        check: isEmpty ? undefined : checkOf({ columns, rows }, part.length),
      };
    });
  const columnsOf = (row: Row) => withLiterals(shape.columnsOf(row), row, cells.of(row, shape));
  if (op === "truncate") {
    // Readers with an older snapshot would see a truncated table as empty.
    const isRefilled = rows[0].isChange && rows[0].record.transaction === undefined;
    const command = canTruncate && !isEmpty && !isRefilled ? "truncate" : "delete from";
    const name = `${isOnly ? "only " : ""}${quoteTable(table)}`;
    const text = `${command} ${name}${isEmpty ? " where false" : ""}`;
    return [{ text, parameters: () => [] }];
  }
  if (op === "delete") {
    const parts = key.length > 0 ? [rows] : rows.map((row) => [row] as const);
    return parts.flatMap((rows) => {
      const columns = key.length > 0
        ? withLiterals(shape.keyColumns(), rows[0], cells.of(rows[0], shape))
        : columnsOf(rows[0]);
      const hasValue = (name: string) =>
        valueIn(
          rows[0].object,
          cells.of(rows[0], shape).get(shape.find(name) as PostgresColumn),
        ) !== "null";
      return withRows(deleteStatement(target, columns, hasValue), { columns, rows });
    });
  }
  const mayCopy = loads?.admit(table, shape, rows.length) === true;
  const isCopied = ({ columns, rows }: Run<PostgresColumn>): boolean =>
    mayCopy && rows.length >= MIN_COPIED_ROWS && !isPartial(rows[0]) && columns.every(canEncode);
  // The primary key finds a repeated key, at no cost.
  const alike = mayCopy ? splitIntoRuns(rows, columnsOf, false) : [];
  const runs = mayCopy && alike.every(isCopied)
    ? alike
    : mergeRuns(splitIntoRuns(rows, columnsOf), shape.columns, key);
  return runs.flatMap((run): Statement[] =>
    isCopied(run)
      ? planCopies(table, run, (row) => cells.of(row, shape))
      : withRows(upsertStatement(target, shape.columns, run.columns, isPartial(run.rows[0])), run)
  );
}

function planCopies(
  table: string,
  { columns, rows }: Run<PostgresColumn>,
  cellsOf: (row: Row) => RowCells<PostgresColumn>,
): CopyStatement[] {
  const text = copyStatement(table, columns);
  return Array.from({ length: Math.ceil(rows.length / STATEMENT_ROWS) }, (_, i) => {
    const part = rows.slice(i * STATEMENT_ROWS, (i + 1) * STATEMENT_ROWS);
    const input = (): CopyInput | undefined => {
      const lines = encodeLines({ columns, rows: part }, cellsOf);
      return lines === undefined ? undefined : [lines];
    };
    return { text, table, count: part.length, input };
  });
}
