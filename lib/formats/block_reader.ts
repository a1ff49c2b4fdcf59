/** Reads a binary format whose rows come in blocks. Its positions count rows. */
import { Buffer } from "node:buffer";
import { MEMORY_LIMITS, NO_BYTES } from "../base/mod.ts";
import {
  cachedByShape,
  JsonCells,
  RecentPages,
  type RowForm,
  type Shape,
  SourceBatch,
  type SourceRecords,
  StoredCells,
} from "../model/record/mod.ts";
import type { ReadMemory } from "../steps/step.ts";
import { FileRecords, LARGE_BYTES } from "./file_records.ts";
import type { FileOrigin, FileRecord, Mark, ReadableFile, RecordReader, Records } from "./input.ts";

type RowDetails = {
  /** By index: why a row is a dead letter. */
  readonly errors?: ReadonlyMap<number, string> | undefined;
  readonly shape?: Shape | undefined;
  /** The metadata `table`. */
  readonly table?: string | undefined;
  /** The number of each row in its sheet; by default that in the file. */
  readonly lines?: readonly number[] | undefined;
};

type RowBlock = RowDetails & {
  /** Cells, or JSON on one line each; at least one, and about as many as a source pushes at once. */
  readonly rows: StoredCells | readonly string[];
};

export type Block =
  | RowBlock
  /** Rows that cannot be read; at least one. They become one dead letter. */
  | { readonly lostRows: number; readonly error: string };

export type BlockFile = {
  /** Differs between files, such as the CRC-32 of a footer, or of a header with its sync marker. */
  readonly checksum: number;
  /** Its entry `PATH_TYPES_KEY`. */
  readonly pathTypes?: string | undefined;
  /** Of all its rows, if it has a schema. */
  readonly shape?: Shape | undefined;
  /** The first row is 0. Errors of the transport pass through. */
  blocksFrom(row: number): AsyncIterator<Block>;
};

export class BlockReader implements RecordReader {
  readonly rest = NO_BYTES;
  readonly waitsFor = "";
  readonly isCompressed = true;
  readonly isPlain = false;
  readonly detected = "";
  readonly #recent = new RecentPages();
  #row = 0;
  #hasEnded = false;
  #blocks: AsyncIterator<Block> | undefined;

  constructor(
    private readonly file: BlockFile,
    private readonly memory?: ReadMemory,
    private readonly memoryBytes: number = 0,
  ) {}

  /** Reserves memory for the blocks, and for what the format keeps beside them, until the last one is read. */
  static async open(
    file: ReadableFile,
    memory: ReadMemory | undefined,
    openFile: () => Promise<BlockFile>,
  ): Promise<BlockReader> {
    if (memory === undefined) return new BlockReader(await openFile());
    const { perBlockFileByte, blockFileBytes } = MEMORY_LIMITS;
    const bytes = Math.min(perBlockFileByte * await file.readSize(), blockFileBytes);
    await memory.reserve(bytes);
    try {
      return new BlockReader(await openFile(), memory, bytes);
    } catch (error) {
      memory.lower(0);
      throw error;
    }
  }

  get mark(): Mark {
    return markAt(this.#row, this.file.checksum);
  }

  get pathTypes(): string | undefined {
    return this.file.pathTypes;
  }

  skipTo(row: number): Promise<boolean> {
    if (row !== this.#row) [this.#row, this.#blocks] = [row, undefined];
    return Promise.resolve(true);
  }

  seek({ offset }: Mark): void {
    void this.skipTo(offset);
  }

  isMidLine(): Promise<boolean> {
    return Promise.resolve(false);
  }

  async read(): Promise<Records> {
    const block = await this.#readBlock();
    const from = this.#row;
    if (block === undefined) return FileRecords.NONE;
    if ("rows" in block) {
      this.#row += block.rows.length;
      return new BlockRecords(block, from, this.file.checksum, this.#recent);
    }
    this.#row += block.lostRows;
    const payload = Buffer.from(`{"firstRow":${from + 1},"lastRow":${this.#row}}`);
    return FileRecords.ofOne(payload, block.error, from + 1, this.mark);
  }

  readRest(): Records {
    return FileRecords.NONE;
  }

  async #readBlock(): Promise<Block | undefined> {
    const { memory, memoryBytes } = this;
    await memory?.finish(memoryBytes);
    if (!this.#hasEnded) await memory?.reserve(memoryBytes);
    let block: Block | undefined;
    try {
      const next = await (this.#blocks ??= this.file.blocksFrom(this.#row)).next();
      return block = next.done ? undefined : next.value;
    } finally {
      this.#hasEnded = block === undefined;
      if (this.#hasEnded) memory?.lower(0);
    }
  }
}

function markAt(row: number, checksum: number): Mark {
  return { offset: row, lineBreaks: row, checksum };
}

class BlockRecords implements Records {
  readonly length: number;
  readonly hasErrors: boolean;

  constructor(
    private readonly block: RowBlock,
    private readonly from: number,
    private readonly checksum: number,
    private readonly recent: RecentPages,
  ) {
    this.length = block.rows.length;
    this.hasErrors = Boolean(block.errors?.size);
  }

  openBytesAt(): number {
    return 0;
  }

  *[Symbol.iterator](): Generator<FileRecord> {
    const { block: { rows, errors, lines }, from } = this;
    for (const [i, row] of jsonOfRows(rows).entries()) {
      yield { payload: Buffer.from(row), error: errors?.get(i), line: lines?.[i] ?? from + i + 1 };
    }
  }

  toSourceRecords(origin: FileOrigin): SourceRecords {
    const { block: { rows, ...details }, from, checksum } = this;
    const { errors, shape } = details;
    const form = shape && formOf(shape);
    const payloads = rows instanceof StoredCells ? rows.toPayloads(form, this.recent) : {
      ...payloadsOf(rows),
      areLines: !errors?.size,
      cells: form && new JsonCells(form),
    };
    const addedBytes = rows instanceof StoredCells ? rows.addedBytes : 0;
    const numbers = new Float64Array(rows.length);
    for (let i = 0; i < rows.length; i++) numbers[i] = i + 1;
    const batch = new SourceBatch({
      payloads,
      base: origin.base + BigInt(from),
      numbers,
      failed: new Set(errors?.keys()),
      // A source reads as far ahead as it would with JSON.
      detailBytes: addedBytes,
      ...describeRows(origin, { ...details, from, checksum }),
    });
    return (payloads.ranges.at(-1) as number) + addedBytes >= LARGE_BYTES ? [...batch] : batch;
  }
}

const formOf = cachedByShape((shape): RowForm | undefined => {
  const names = shape.fields.map(({ name }) => name);
  const areDistinct = names.length > 0 && new Set(names).size === names.length;
  return areDistinct ? { names, shape } : undefined;
});

export function jsonOfRows(rows: RowBlock["rows"]): readonly string[] {
  return rows instanceof StoredCells ? rows.toJson() : rows;
}

/** No row has a line break. */
export function payloadsOf(rows: readonly string[]): SourceBatch["parts"]["payloads"] {
  const text = `${rows.join("\n")}\n`;
  const textRanges = rangesOf(rows.length, (at, i) => at + (rows[i] as string).length);
  if (Buffer.byteLength(text) === text.length) return { content: text, ranges: textRanges };
  const bytes = new TextEncoder().encode(text);
  const ranges = rangesOf(rows.length, (at) => bytes.indexOf(0x0a, at));
  return text.isWellFormed() ? { content: text, ranges, textRanges } : { content: bytes, ranges };
}

function rangesOf(count: number, endOf: (start: number, index: number) => number): Uint32Array {
  const ranges = new Uint32Array(2 * count);
  let at = 0;
  for (let i = 0; i < count; i++) {
    ranges[2 * i] = at;
    at = (ranges[2 * i + 1] = endOf(at, i)) + 1;
  }
  return ranges;
}

/** Outside `toSourceRecords`, where the closures would keep the rows. */
function describeRows(
  { name, metadata: common = [["file", name]], positionAt }: FileOrigin,
  { from, checksum, errors, shape, table, lines }: RowDetails & {
    readonly from: number;
    readonly checksum: number;
  },
): Pick<SourceBatch["parts"], "detailsAt" | "positionAt" | "shapeAt"> {
  return {
    detailsAt(index) {
      const line = lines?.[index] ?? from + index + 1;
      const error = errors?.get(index);
      const metadata = new Map(common).set("line", `${line}`);
      if (table !== undefined) metadata.set("table", table);
      return { metadata, error: error && `${name}:${line}: ${error}` };
    },
    positionAt: (index) => positionAt(markAt(from + index + 1, checksum), 0),
    shapeAt: () => shape,
  };
}
