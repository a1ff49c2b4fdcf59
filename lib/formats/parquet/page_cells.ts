/** Makes cells of the values of a page or a dictionary. */
import { CellRows, MAX_CELL_BYTES, type RowForm } from "../../model/record/mod.ts";
import { failDamaged } from "./group_error.ts";
import { ByteArrays, type Column, type Values } from "./page_values.ts";

export const ONE_COLUMN: RowForm = { names: ["value"], shape: undefined };

/** The size of the cells that a dictionary keeps. Further entries are converted at each use. */
const KEPT_BYTES = 4 * 1024 ** 2;

export class PageCells {
  constructor(private readonly values: Values, private readonly column: Column) {}

  /** Throws GroupError or RecordError, and then adds nothing. */
  addCell(index: number, rows: CellRows): void {
    const { values, column } = this;
    if (values instanceof ByteArrays) {
      if (column.isString && values.addString(index, rows)) return;
    } else if (column.writeUsual?.(values[index], rows)) return;
    const value = values instanceof ByteArrays ? values.at(index) : values[index];
    rows.addJson(column.toJson(value ?? failDamaged("it lacks values")));
  }
}

/** Converts an entry at its first use, so that a large dictionary does not hold the thread. */
export class DictionaryCells {
  readonly #entries: PageCells;
  readonly #kept = new CellRows();
  /** For each entry, 1 more than the number of its cell in `#kept`; 0 if it has none. */
  readonly #places: Int32Array;

  constructor(values: Values, column: Column) {
    this.#entries = new PageCells(values, column);
    this.#places = new Int32Array(values.length);
    this.#kept.admit(ONE_COLUMN);
  }

  /** Throws GroupError or RecordError, and then adds nothing. */
  addCell(index: number, rows: CellRows): void {
    const place = this.#places[index] ?? failDamaged("an index is not in its dictionary");
    if (place > 0) rows.addCell(this.#kept, place - 1);
    else this.#convert(index, rows);
  }

  #convert(index: number, rows: CellRows): void {
    const kept = this.#kept;
    const start = rows.size;
    this.#entries.addCell(index, rows);
    if (kept.size + rows.size - start > KEPT_BYTES || rows.size >= MAX_CELL_BYTES) return;
    kept.startRow();
    kept.addCell(rows, rows.cellCount - 1);
    this.#places[index] = kept.cellCount;
  }
}
