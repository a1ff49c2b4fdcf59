/** A column of scalars in a row group. Its values wait as bytes; the library would need several objects for each. */
import type { SchemaElement } from "hyparquet";
import type { ParquetWriter } from "hyparquet-writer";
import { freeBytes } from "../../base/mod.ts";
import { type CellRows, NULL_CELL } from "../../model/record/mod.ts";
import type { ScalarType } from "../../model/values/mod.ts";
import { type ColumnChunk, type Statistics, writeChunk } from "./chunk_writer.ts";
import { findDictionary } from "./dictionary.ts";
import { PlainValues } from "./plain_values.ts";
import type { Convert } from "./scalars.ts";
import { cellReaderOf, isStringCell, type ReadCell } from "./usual_cells.ts";

/** The cells of a column: the cell `start`, and the same place in each later row, up to the cell `end`. */
export type ColumnCells = { readonly rows: CellRows; readonly start: number; readonly end: number };

/** A top-level column, for one row group after the other. */
export interface GroupColumn {
  /** For a row after the last one that was set. The rows in between are null. */
  set(row: number, json: string): void;
  /** Sets the rows from `firstRow` on, which is after the last one that was set. */
  setCells(firstRow: number, cells: ColumnCells): void;
  /** Writes the pages, and starts the next group. */
  write(writer: ParquetWriter, rowCount: number): ColumnChunk[];
  /** After the last group. */
  free?(): void;
}

type Ordered = number | bigint;

export class FlatColumn implements GroupColumn {
  readonly #values: PlainValues;
  /** Its values are the content of JSON strings. */
  readonly #isString: boolean;
  /** The number of the value in each, or -1 for null. Only the first `#rowCount` are set. */
  #rows = new Int32Array(16);
  #rowCount = 0;
  /** Of numbers. */
  #min: Ordered | undefined;
  #max: Ordered | undefined;
  #nanCount = 0;
  #hasNegativeZero = false;

  readonly #readCell: ReadCell | undefined;
  /** The bytes of a number. */
  readonly #size: number;
  /** The bounds of the integers of cells, which become `#min` and `#max` without a bigint for each. */
  #leastCell = Infinity;
  #greatestCell = -Infinity;

  constructor(
    private readonly element: SchemaElement,
    private readonly convert: Convert,
    type?: ScalarType,
  ) {
    this.#readCell = type && cellReaderOf(type);
    this.#size = element.type_length ??
      (element.type === "INT32" || element.type === "FLOAT" ? 4 : 8);
    this.#values = new PlainValues(element.type === "BYTE_ARRAY" ? 4 : 0);
    this.#isString = element.logical_type?.type === "STRING";
  }

  static supports({ type }: SchemaElement): boolean {
    return type !== undefined && type !== "BOOLEAN";
  }

  set(row: number, json: string): void {
    const values = this.#values;
    const index = values.count;
    if (!this.#isString || !values.tryString(json)) this.#add(this.convert(json));
    this.#extendTo(row + 1);
    if (values.count > index) this.#rows[row] = index;
  }

  setCells(firstRow: number, { rows, start, end }: ColumnCells): void {
    const step = rows.form.names.length;
    this.#extendTo(firstRow + Math.ceil((end - start) / step));
    let row = firstRow;
    for (let cell = start; cell < end; cell += step, row++) {
      if (rows.kindAt(cell) === NULL_CELL) continue;
      const index = this.#values.count;
      if (this.#addCell(rows, cell)) this.#rows[row] = index;
      else this.set(row, rows.jsonAt(cell));
    }
  }

  write(writer: ParquetWriter, rowCount: number): ColumnChunk[] {
    this.#adoptCellBounds();
    const { element } = this;
    const values = this.#values;
    this.#extendTo(rowCount);
    const rows = this.#rows.subarray(0, rowCount);
    // As in a nested column, where the library would take 0 and -0 for one entry.
    const dictionary = this.#hasNegativeZero
      ? undefined
      : findDictionary(values, rows, element.converted_type === "UTF8");
    const statistics = this.#statistics(dictionary?.entries);
    const chunk = writeChunk(writer, { element, values, rows, dictionary, statistics });
    if (dictionary !== undefined) freeBytes(dictionary.indexes);
    values.clear();
    this.#rowCount = 0;
    this.#min = this.#max = undefined;
    this.#nanCount = 0;
    this.#hasNegativeZero = false;
    return [chunk];
  }

  free(): void {
    this.#values.free();
  }

  /** Adds rows that are null, up to this number of rows. */
  #extendTo(count: number): void {
    if (count > this.#rows.length) {
      this.#rows = new Int32Array(this.#rows.buffer.transfer(8 * count));
    }
    for (; this.#rowCount < count; this.#rowCount++) this.#rows[this.#rowCount] = -1;
  }

  #add(value: unknown): void {
    if (typeof value === "number" || typeof value === "bigint") this.#addNumber(value);
    else if (typeof value === "string") this.#values.addText(value);
    else if (value instanceof Uint8Array) this.#values.addBytes(value);
  }

  #addNumber(value: Ordered): void {
    const values = this.#values;
    const { type } = this.element;
    const size = this.#size;
    const at = values.addFixed(size);
    const { view } = values;
    if (type === "INT64") view.setBigInt64(at, value as bigint, true);
    else if (type === "DOUBLE") view.setFloat64(at, value as number, true);
    else if (type === "INT32") view.setInt32(at, Number(value), true);
    else if (type === "FLOAT") view.setFloat32(at, value as number, true);
    else setDecimal(view, at, size, value as bigint);
    if (Number.isNaN(value)) return void this.#nanCount++;
    this.#hasNegativeZero ||= isFloat(this.element) && Object.is(value, -0);
    this.#widenBounds(value);
  }

  /** Returns false, and adds nothing, if the cell is not usual. */
  #addCell(rows: CellRows, cell: number): boolean {
    if (this.#isString) {
      if (!isStringCell(rows, cell)) return false;
      this.#values.addCell(rows, cell);
      return true;
    }
    const value = this.#readCell?.(rows, cell) ?? NaN;
    if (Number.isNaN(value)) return false;
    if (this.element.type === "DOUBLE") this.#addNumber(value);
    else this.#addInteger(value);
    return true;
  }

  /** `value` is a safe integer. */
  #addInteger(value: number): void {
    const size = this.#size;
    const at = this.#values.addFixed(size);
    const { view } = this.#values;
    const high = Math.floor(value / 2 ** 32);
    if (this.element.type === "FIXED_LEN_BYTE_ARRAY") {
      for (let i = at; i < at + size - 8; i++) view.setInt8(i, high >> 31);
      view.setInt32(at + size - 8, high);
      view.setInt32(at + size - 4, value | 0);
    } else {
      view.setInt32(at, value | 0, true);
      if (size === 8) view.setInt32(at + 4, high, true);
    }
    if (value < this.#leastCell) this.#leastCell = value;
    if (value > this.#greatestCell) this.#greatestCell = value;
  }

  #adoptCellBounds(): void {
    const { type, converted_type: meaning } = this.element;
    const isWide = type !== "INT32" || meaning === "DECIMAL";
    for (const bound of [this.#leastCell, this.#greatestCell].filter(Number.isFinite)) {
      this.#widenBounds(isWide ? BigInt(bound) : bound);
    }
    this.#leastCell = Infinity;
    this.#greatestCell = -Infinity;
  }

  #widenBounds(value: Ordered): void {
    if (this.#min === undefined || value < this.#min) this.#min = value;
    if (this.#max === undefined || value > this.#max) this.#max = value;
  }

  /** `distinct`: the values that have to be compared, if they are not all. */
  #statistics(distinct: readonly number[] | undefined): Statistics {
    const values = this.#values;
    const counts = {
      null_count: BigInt(this.#rowCount - values.count),
      ...isFloat(this.element) && { nan_count: BigInt(this.#nanCount) },
    };
    if (values.count === this.#nanCount) return counts;
    const min = this.#min;
    const max = this.#max;
    if (min !== undefined && max !== undefined) {
      // The bounds include both zeros.
      return { ...counts, min_value: min === 0 ? -0 : min, max_value: max === 0 ? 0 : max };
    }
    let least = 0;
    let greatest = 0;
    for (let i = 1; i < (distinct?.length ?? values.count); i++) {
      const index = distinct?.[i] ?? i;
      if (values.compare(index, greatest) > 0) greatest = index;
      else if (values.compare(index, least) < 0) least = index;
    }
    return { ...counts, min_value: values.valueAt(least), max_value: values.valueAt(greatest) };
  }
}

function isFloat({ type }: SchemaElement): boolean {
  return type === "FLOAT" || type === "DOUBLE";
}

/** In big-endian order. */
function setDecimal(view: DataView, at: number, size: number, value: bigint): void {
  let rest = value;
  let end = at + size;
  for (; end - 8 >= at; end -= 8, rest >>= 64n) view.setBigInt64(end - 8, rest);
  for (; end > at; end--, rest >>= 8n) view.setUint8(end - 1, Number(rest & 0xffn));
}
