/** A column of a row group that the library writes: lists, objects and booleans. */
import type { ParquetWriter } from "hyparquet-writer";
import type { ColumnChunk } from "./chunk_writer.ts";
import type { ColumnCells, GroupColumn } from "./flat_column.ts";
import type { Convert } from "./scalars.ts";

export class LibraryColumn implements GroupColumn {
  #data: unknown[] = [];

  constructor(
    private readonly name: string,
    private readonly convert: Convert,
    private readonly hasFloats: boolean,
  ) {}

  set(row: number, json: string): void {
    while (this.#data.length < row) this.#data.push(null);
    this.#data.push(this.convert(json));
  }

  setCells(firstRow: number, { rows, start, end }: ColumnCells): void {
    let row = firstRow;
    for (let cell = start; cell < end; cell += rows.form.names.length) {
      this.set(row++, rows.jsonAt(cell));
    }
  }

  /** The library writes a group per call, which is taken back. */
  write(writer: ParquetWriter, rowCount: number): ColumnChunk[] {
    const { name } = this;
    const data = this.#data;
    this.#data = [];
    while (data.length < rowCount) data.push(null);
    // In a dictionary, 0 and -0 would be one entry.
    const plain = this.hasFloats && data.some(hasNegativeZero) && { encoding: "PLAIN" as const };
    writer.write({
      columnData: [{ name, data, ...plain, offsetIndex: false }],
      rowGroupSize: rowCount,
    });
    writer.num_rows -= BigInt(rowCount);
    const chunks = writer.row_groups.pop()?.columns ?? [];
    for (const { meta_data } of chunks) {
      if (meta_data?.statistics) meta_data.statistics = detached(meta_data.statistics);
    }
    return chunks;
  }
}

/** The footer keeps the statistics, and a slice of a string or buffer keeps the whole of it. */
export function detached<T extends object>(statistics: T): T {
  const entries = Object.entries(statistics).map(([name, value]) => {
    return [name, value instanceof Uint8Array ? new Uint8Array(value) : structuredClone(value)];
  });
  return Object.fromEntries(entries);
}

function hasNegativeZero(value: unknown): boolean {
  if (typeof value !== "object" || value === null) return Object.is(value, -0);
  return !(value instanceof Uint8Array) && Object.values(value).some(hasNegativeZero);
}
