/** Cells that wait in a batch, for a source that has no lines to make them of. */
import type { Utf8Text } from "../bytes/utf8_text.ts";
import type { CellStore } from "./cell_reader.ts";
import { CellRows, hasSameNames, type RowForm } from "./cell_rows.ts";
import { measureJson } from "./json_lines.ts";
import { type JsonPage, JsonPages, type RecentPages, toJsonPage } from "./json_pages.ts";

/** The rows as the `Payloads` of a batch. */
type CellPayloads = {
  readonly content: Uint8Array;
  readonly ranges: Uint32Array;
  readonly bulk: { addedBytesAt(index: number): number; payloadAt(index: number): Utf8Text };
  readonly cells: CellStore | undefined;
};

/** An immutable copy of rows. */
export class StoredCells {
  readonly length: number;
  /** What JSON adds to the cells of all rows. */
  readonly addedBytes: number;
  readonly #form: RowForm;
  readonly #content: Uint8Array;
  /** The ends and kinds of the cells, encoded like `CellRows.ends`. */
  readonly #ends: Int32Array;
  /** Start and end of each row in the content. */
  readonly #ranges: Uint32Array;
  readonly #jsonBytes: Int32Array;

  constructor(rows: CellRows) {
    const { rowCount, cellCount, form } = rows;
    this.length = rowCount;
    this.#form = form;
    this.#content = rows.bytes.slice(0, rows.size);
    this.#ends = rows.ends.slice(0, cellCount + 1);
    const ranges = this.#ranges = new Uint32Array(2 * rowCount);
    const jsonBytes = this.#jsonBytes = measureJson(rows, "bytes");
    let total = 0;
    for (let row = 0; row < rowCount; row++) {
      ranges[2 * row] = rows.startAt(row * form.names.length);
      ranges[2 * row + 1] = rows.startAt((row + 1) * form.names.length);
      total += jsonBytes[row] as number;
    }
    this.addedBytes = total - rows.size;
  }

  /** The payload of each row. */
  toJson(): string[] {
    return this.#toPage(0, this.length).payloads.toString().split("\n", this.length);
  }

  /** `form`: that in which sinks get the cells. With none or with other names, they get records. */
  toPayloads(form: RowForm | undefined, recent: RecentPages): CellPayloads {
    const ranges = this.#ranges;
    const pages = new JsonPages(this.length, recent, (first, end) => this.#toPage(first, end));
    const hasCells = form !== undefined && hasSameNames(form, this.#form);
    return {
      content: this.#content,
      ranges,
      bulk: {
        addedBytesAt: (index) =>
          this.#jsonBytes[index]! - (ranges[2 * index + 1]! - ranges[2 * index]!),
        payloadAt: (index) => pages.payloadAt(index),
      },
      cells: hasCells ? { form, addRows: (...it) => this.#addRows(...it) } : undefined,
    };
  }

  #toPage(first: number, end: number): JsonPage {
    using rows = CellRows.borrow();
    rows.admit(this.#form);
    this.#addRows(first, end, rows);
    return toJsonPage(rows);
  }

  #addRows(from: number, to: number, rows: CellRows): void {
    if (from === to) return;
    const { length: width } = this.#form.names;
    const start = this.#ranges[2 * from] as number;
    const shift = rows.size - start << 3;
    rows.startRow(to - from);
    rows.addBytes(this.#content.subarray(start, this.#ranges[2 * to - 1]));
    const own = this.#ends;
    const { ends } = rows;
    let cell = rows.cellCount;
    for (let i = width * from; i < width * to; i++) ends[++cell] = own[i + 1]! + shift;
    rows.cellCount = cell;
  }
}
