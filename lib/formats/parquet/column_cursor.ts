/** A position in the pages of a column. */
import { freeBytes } from "../../base/mod.ts";
import type { CellRows } from "../../model/record/mod.ts";
import { GroupError } from "./group_error.ts";
import { type Column, NO_LEVELS } from "./page_values.ts";
import type { ChunkPages, Page } from "./pages.ts";

export class ColumnCursor {
  #page: Page | undefined;
  /** The levels of the page. Each value needs them, and a field is read faster. */
  #definitions = NO_LEVELS;
  #count = 0;
  #at = 0;
  #valueAt = 0;
  #next: Page[] = [];
  #pages: ChunkPages | undefined;
  /** Rows that start in the decoded pages and were not read. */
  #rowStarts = 0;

  constructor(readonly column: Column) {}

  open(pages: ChunkPages): void {
    this.#next = [];
    this.#turnPage();
    this.#pages = pages;
    this.#rowStarts = 0;
  }

  /** The whole rows in the decoded pages. The last row can continue in the next page. */
  get rowCount(): number {
    return this.#rowStarts - Number(this.column.repetition > 0 && this.#pages !== undefined);
  }

  /** Decodes pages until they have a whole row, or end. False if it needs `fetch` first. */
  decode(): boolean {
    while (this.rowCount <= 0 && this.#pages !== undefined) {
      const page = this.#pages.next();
      if (page !== undefined) {
        this.#next.push(page);
        this.#rowStarts += page.count;
        for (let i = 0; i < page.repetitions.length; i++) {
          if (page.repetitions[i]) this.#rowStarts--;
        }
      } else if (this.#pages.isAtEnd) this.#pages = undefined;
      else return false;
    }
    if (this.#page === undefined) this.#turnPage();
    return true;
  }

  async fetch(): Promise<void> {
    await this.#pages?.fetch();
  }

  onRowsRead(count: number): void {
    this.#rowStarts -= count;
  }

  get definition(): number {
    return this.#at < this.#definitions.length ? this.#definitions[this.#at] as number : 0;
  }

  /** 0 at the end. */
  get repetition(): number {
    return this.#page?.repetitions[this.#at] ?? 0;
  }

  skip(): void {
    if (++this.#at >= this.#count) this.#turnPage();
  }

  skipRow(): void {
    do {
      if (this.definition === this.column.definition) this.#valueAt++;
      this.skip();
    } while (this.column.repetition > 0 && this.repetition > 0);
  }

  /** Adds the cell of the next value. Throws GroupError or RecordError; it then adds nothing, but moves on. */
  addCell(rows: CellRows): void {
    const page = this.#page;
    if (page === undefined) throw new GroupError("its columns have different numbers of values");
    const index = this.#valueAt++;
    try {
      if (page.indexes === undefined) page.values.addCell(index, rows);
      else page.values.addCell(page.indexes[index] ?? Infinity, rows);
    } finally {
      this.skip();
    }
  }

  #turnPage(): void {
    this.#page?.buffers.forEach(freeBytes);
    const page = this.#page = this.#next.shift();
    this.#definitions = page?.definitions ?? NO_LEVELS;
    this.#count = page?.count ?? 0;
    this.#at = this.#valueAt = 0;
  }
}
