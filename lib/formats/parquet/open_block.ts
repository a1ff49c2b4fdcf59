/** Collects rows over pages and row groups, since each block costs a push. */
import { STEP_LIMITS } from "../../base/mod.ts";
import {
  MAX_CELL_BYTES,
  NULL_CELL,
  quoteString,
  type Shape,
  StoredCells,
} from "../../model/record/mod.ts";
import type { Block } from "../block_reader.ts";
import type { RowReader } from "./rows.ts";

/** The size of a block, with its rows as JSON. */
const BLOCK_BYTES = STEP_LIMITS.pushBytes / 4;

export class OpenBlock {
  /** With the rows that were taken. */
  totalCount = 0;
  /** The number of complete rows. */
  #count = 0;
  #errors = new Map<number, string>();
  /** About what the names add to a row as JSON. */
  readonly #nameBytes: number;

  constructor(private readonly reader: RowReader, private readonly shape: Shape) {
    reader.rows.truncate(0);
    this.#nameBytes = shape.fields.map(({ name }) => `,${quoteString(name)}:`).join("").length;
  }

  get isFull(): boolean {
    return this.reader.rows.size + this.#count * this.#nameBytes >= BLOCK_BYTES ||
      this.#count >= STEP_LIMITS.pushRecords;
  }

  /** Throws GroupError. */
  addRow(): void {
    const { reader } = this;
    const valueError = reader.addRow();
    const error = reader.rows.size < MAX_CELL_BYTES ? valueError : this.#emptyLastRow();
    if (error !== undefined) this.#errors.set(this.#count, error);
    this.#count++;
    this.totalCount++;
  }

  /** None if it is empty. Discards the start of a row that has failed. */
  take(): Block[] {
    const { rows } = this.reader;
    rows.truncate(this.#count);
    if (this.#count === 0) return [];
    const block = { rows: new StoredCells(rows), errors: this.#errors, shape: this.shape };
    rows.truncate(0);
    this.#errors = new Map();
    this.#count = 0;
    return [block];
  }

  /** Replaces a row that is too large for cells by nulls. Returns its error. */
  #emptyLastRow(): string {
    const { rows } = this.reader;
    const { size } = rows;
    rows.truncate(this.#count);
    rows.startRow();
    for (const _ of rows.form.names) rows.endCell(NULL_CELL, rows.size);
    return `the row is ${size - rows.size} bytes; the limit is ${STEP_LIMITS.sourceRecordBytes}`;
  }
}
