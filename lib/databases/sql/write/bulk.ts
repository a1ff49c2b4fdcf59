/** Records that are written together, without a `Row` for each. */
import { CellRows, type Lines, NULL_CELL, type RecordList } from "../../../model/record/mod.ts";
import { finish } from "../../../steps/in_slices.ts";
import { isPartOfSourceName } from "../../../steps/options/job_target.ts";
import type { StepContext } from "../../../steps/step.ts";
import { type NameRules, type Row, type SinkOptions, toRows } from "../rows.ts";
import type { Column, TableShape } from "../table_shape.ts";

/** The records of a call, if they go to one table. */
export class Bulk implements Disposable {
  #cells: CellRows | undefined;

  /** `first`: the row of the first record. Lines and cells of one shape have its fields and types. */
  private constructor(
    readonly records: RecordList,
    readonly first: Row,
    private readonly hasFixedTable: boolean,
  ) {}

  /** Undefined if the records can go to several tables, or the first one is no row. */
  static find(
    records: RecordList,
    options: SinkOptions,
    rules: NameRules,
    context: StepContext,
  ): Bulk | undefined {
    const { table: template } = options;
    if (records.length === 0 || !template.expressions.every(isPartOfSourceName)) return undefined;
    const [first] = finish(toRows(records.pick([0]), options, rules, context)).rows;
    if (first === undefined || first.shape?.table?.isOutdated) return undefined;
    return new Bulk(records, first, template.fixed !== undefined);
  }

  get count(): number {
    return this.records.length;
  }

  /** Undefined unless all records are lines of `COPY` that no step has changed. */
  readLines(): Lines | undefined {
    const shape = this.first.record.bulkShape;
    return shape && this.records.lines(shape);
  }

  /** Undefined unless all records are cells. They are valid until the bulk is disposed. */
  readCells(): CellRows | undefined {
    if (this.#cells === undefined) {
      this.records.readCells(0, this.count, this.#cells = CellRows.borrow());
    }
    const isOneTable = this.hasFixedTable || !this.#cells.form.mixesTables;
    return isOneTable && this.#cells.rowCount === this.count ? this.#cells : undefined;
  }

  [Symbol.dispose](): void {
    this.#cells?.[Symbol.dispose]();
    this.#cells = undefined;
  }
}

/** The cells of a bulk, for the columns of its table. */
export type TableCells<C> = {
  readonly first: Row;
  readonly rows: CellRows;
  /** The place in a row of the cell of each column that has a field, in the order of the table. */
  readonly places: ReadonlyMap<C, number>;
};

/** Undefined unless each field has a column of its own, and each row has a key. */
export function placeCells<C extends Column>(
  first: Row,
  rows: CellRows,
  table: TableShape<C>,
): TableCells<C> | undefined {
  const { names } = rows.form;
  const places = new Map(
    Array.from(table.fieldsOf(first), ([column, name]) => [column, names.indexOf(name)]),
  );
  if (places.size < names.length || places.keys().some((it) => it.isGenerated)) return undefined;
  for (const name of table.key) {
    const place = places.get(table.find(name) as C);
    if (place === undefined) return undefined;
    for (let cell = place; cell < rows.cellCount; cell += names.length) {
      if (rows.kindAt(cell) === NULL_CELL) return undefined;
    }
  }
  return { first, rows, places };
}
