/** Reads a Parquet file page by page, so that memory does not depend on the size of its row groups. */
import type { Buffer } from "node:buffer";
import { crc32 } from "node:zlib";
import { type FileMetaData, parquetMetadata, parquetSchema, type RowGroup } from "hyparquet";
import { STEP_LIMITS } from "../../../base/mod.ts";
import { systemTimers } from "../../../base/system.ts";
import { yieldToIo } from "../../../base/wait.ts";
import type { Shape } from "../../../model/record/mod.ts";
import type { Block, BlockFile } from "../block_reader.ts";
import { FileError } from "../file_text.ts";
import { PATH_TYPES_KEY } from "../hive_paths.ts";
import type { ReadableFile } from "../input.ts";
import { GroupError, pageBudget, readPages } from "./pages.ts";
import { RowReader } from "./rows.ts";

const MIB = 1024 ** 2;
/** What all columns together read ahead. A smaller row group is read with one request. */
const READ_BYTES = 16 * MIB;
const AHEAD_BYTES = MIB;
const SMALL_BYTES = MIB / 16;
const BLOCK_CHARS = STEP_LIMITS.pushBytes / 4;

/** Throws FileError. */
export async function readShape(file: ReadableFile): Promise<Shape> {
  const { reader } = parseFooter(await readFooter(file, await file.readSize()));
  return { fields: reader.fields, key: [] };
}

export async function openParquet(file: ReadableFile): Promise<BlockFile> {
  const size = await file.readSize();
  const footer = await readFooter(file, size);
  const { metadata, reader } = parseFooter(footer);
  const variant = metadata.schema.find((it) => it.logical_type?.type === "VARIANT");
  if (variant !== undefined) {
    throw new FileError(
      `its column ${variant.name} has the type VARIANT, which is not supported; write it as JSON`,
    );
  }
  const shape: Shape = { fields: reader.fields, key: [] };
  return {
    checksum: crc32(footer),
    shape,
    pathTypes: metadata.key_value_metadata?.find(({ key }) => key === PATH_TYPES_KEY)?.value,
    async *blocksFrom(from) {
      const bytes = readingAhead(file, size);
      const block = new OpenBlock(shape);
      let end = 0;
      for (const [i, group] of metadata.row_groups.entries()) {
        const start = end;
        const first = Math.max(from, start);
        if (first >= (end += Number(group.num_rows))) continue;
        const countBefore = block.totalCount;
        try {
          await openColumns(bytes, size, group, reader);
          yield* readGroup(group, reader, first - start, block);
        } catch (error) {
          if (!(error instanceof GroupError)) throw error;
          const row = first + block.totalCount - countBefore;
          const place = `rows ${row + 1} to ${end} in row group ${i + 1}`;
          yield* block.take();
          yield { lostRows: end - row, error: `${place} cannot be read: ${error.message}` };
        }
      }
      yield* block.take();
    },
  };
}

/** Collects rows over pages and row groups, since each block costs a push. */
class OpenBlock {
  /** With the rows that were taken. */
  totalCount = 0;
  #rows: string[] = [];
  #errors = new Map<number, string>();
  #chars = 0;

  constructor(private readonly shape: Shape) {}

  get isFull(): boolean {
    return this.#chars >= BLOCK_CHARS || this.#rows.length >= STEP_LIMITS.pushRecords;
  }

  add(json: string, error: string | undefined): void {
    if (error !== undefined) this.#errors.set(this.#rows.length, error);
    this.#rows.push(json);
    this.#chars += json.length;
    this.totalCount++;
  }

  /** None if it is empty. */
  take(): Block[] {
    if (this.#rows.length === 0) return [];
    const block = { rows: this.#rows, errors: this.#errors, shape: this.shape };
    this.#rows = [];
    this.#errors = new Map();
    this.#chars = 0;
    return [block];
  }
}

type Read = (at: number, count: number) => Promise<Buffer>;

/** Small row groups share one request. */
function readingAhead(file: ReadableFile, size: number): Read {
  let ahead: { readonly at: number; readonly bytes: Buffer } | undefined;
  return async (at, count) => {
    if (count >= SMALL_BYTES) return await file.read(at, count);
    if (ahead === undefined || at < ahead.at || at + count > ahead.at + ahead.bytes.length) {
      ahead = { at, bytes: await file.read(at, Math.min(AHEAD_BYTES, size - at)) };
    }
    return ahead.bytes.subarray(at - ahead.at, at - ahead.at + count);
  };
}

async function readFooter(file: ReadableFile, size: number): Promise<Buffer> {
  const tail = await file.read(Math.max(0, size - 8), 8);
  const magic = tail.toString("latin1", 4);
  if (magic === "PARE") throw new FileError("is an encrypted Parquet file; decrypt it");
  const length = magic === "PAR1" ? tail.readUint32LE() : Infinity;
  if (length > size - 12) {
    throw new FileError("is not a complete Parquet file (it has no footer); copy it again");
  }
  const { parquetFooterBytes: limit } = STEP_LIMITS;
  if (length <= limit) return await file.read(size - 8 - length, length + 8);
  throw new FileError(`its footer is ${length} bytes; the limit is ${limit}; split the file`);
}

function parseFooter(footer: Buffer): { metadata: FileMetaData; reader: RowReader } {
  try {
    const metadata = parquetMetadata(new Uint8Array(footer).buffer, { geoparquet: false });
    const reader = new RowReader(parquetSchema(metadata));
    const { leaves: { length } } = reader;
    const total = metadata.row_groups.reduce((sum, it) => sum + Number(it.num_rows), 0);
    const isValid = ({ num_rows, columns }: RowGroup) =>
      num_rows >= 0 && (num_rows === 0n || (length > 0 && columns.length === length));
    if (Number.isSafeInteger(total) && metadata.row_groups.every(isValid)) {
      return { metadata, reader };
    }
    throw new Error("its row groups do not fit its schema");
  } catch (error) {
    throw new FileError(
      `its Parquet footer is damaged (${(error as Error).message}); copy it again`,
    );
  }
}

/** Yields the blocks that become full. */
async function* readGroup(
  group: RowGroup,
  reader: RowReader,
  skipped: number,
  block: OpenBlock,
): AsyncGenerator<Block> {
  const { leaves } = reader;
  const total = Number(group.num_rows);
  let loaded = 0;
  for (let row = 0; row < total;) {
    if (loaded === 0) {
      loaded = total - row;
      for (const leaf of leaves) loaded = Math.min(loaded, await leaf.load());
      if (loaded <= 0) throw new GroupError("a column has too few values");
    }
    let count = Math.min(loaded, Math.max(0, skipped - row));
    const hasSkipped = count > 0;
    for (const leaf of leaves) for (let i = 0; i < count; i++) leaf.skipRow();
    for (; count < loaded && !block.isFull; count++) {
      reader.error = undefined;
      block.add(reader.read(), reader.error);
    }
    for (const leaf of leaves) leaf.onRowsRead(count);
    row += count;
    loaded -= count;
    if (!block.isFull && !hasSkipped) continue;
    yield* block.take();
    // Pages in memory need no I/O, which would let other work run.
    await yieldToIo(systemTimers);
  }
}

async function openColumns(
  readFile: Read,
  size: number,
  { columns }: RowGroup,
  { leaves }: RowReader,
): Promise<void> {
  const chunks = columns.map(({ meta_data: chunk, file_path }) => {
    if (chunk === undefined || file_path) throw new GroupError("a column is not in this file");
    return chunk;
  });
  let [from, to] = [size, 0];
  for (const { dictionary_page_offset: first, data_page_offset: data, ...chunk } of chunks) {
    const start = Number(first && (first < data || data === 0n) ? first : data);
    [from, to] = [Math.min(from, start), Math.max(to, start + Number(chunk.total_compressed_size))];
  }
  if (!(from >= 0 && from <= to && to <= size)) {
    throw new GroupError("a column is not in this file");
  }
  const whole = to - from <= READ_BYTES ? await readFile(from, to - from) : undefined;
  // A copy, since the text of a column is made of its whole buffer.
  const read = async (at: number, count: number) =>
    whole === undefined
      ? await readFile(at, count)
      : Uint8Array.prototype.slice.call(whole, at - from, at - from + count) as Buffer;
  const readBytes = Math.min(4 * MIB, Math.max(MIB / 16, Math.floor(READ_BYTES / leaves.length)));
  const reserve = pageBudget();
  leaves.forEach((leaf, i) => {
    const [{ path, toJson }, chunk] = [leaf, chunks[i]!];
    if (chunk.type !== path.at(-1)?.element.type) throw new GroupError("a column has a wrong type");
    leaf.open(readPages(chunk, { path, toJson, read, readBytes, reserve }));
  });
}
