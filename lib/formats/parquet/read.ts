/** Reads a Parquet file page by page, so that memory does not depend on the size of its row groups. */
import type { Buffer } from "node:buffer";
import { crc32 } from "node:zlib";
import { type Compressors, parquetSchema } from "hyparquet";
import { NO_BYTES, STEP_LIMITS } from "../../base/mod.ts";
import { systemTimers } from "../../base/system.ts";
import { yieldToIo } from "../../base/wait.ts";
import type { Shape } from "../../model/record/mod.ts";
import type { Block, BlockFile } from "../block_reader.ts";
import { ContentError, FileError } from "../file_text.ts";
import { PATH_TYPES_KEY } from "../hive_paths.ts";
import type { ReadableFile } from "../input.ts";
import { type Footer, parseFooter, type RowGroup } from "./footer.ts";
import { GroupError } from "./group_error.ts";
import { OpenBlock } from "./open_block.ts";
import { ChunkPages, loadCompressors, pageBudget, plain } from "./pages.ts";
import { RowReader } from "./rows.ts";

const MIB = 1024 ** 2;
/** What all columns together read ahead. A smaller row group is read with one request. */
const READ_BYTES = 16 * MIB;
/** Of a request for several row groups. */
const SHARED_BYTES = 2 * MIB;

/** Throws FileError. */
export async function readShape(file: ReadableFile): Promise<Shape> {
  const { reader } = openFooter(await readFooter(file, await file.readSize()));
  return { fields: reader.fields, key: [] };
}

export async function openParquet(file: ReadableFile): Promise<BlockFile> {
  const size = await file.readSize();
  const footer = await readFooter(file, size);
  const { metadata, groups, reader } = openFooter(footer);
  const variant = metadata.schema.find((it) => it.logical_type?.type === "VARIANT");
  if (variant !== undefined) {
    throw new ContentError(
      `its column ${variant.name} has the type VARIANT, which is not supported; write it as JSON`,
    );
  }
  const shape: Shape = { fields: reader.fields, key: [] };
  const hasLz4 = groups.some(({ chunks }) => chunks.some((it) => it?.codec?.startsWith("LZ4")));
  const compressors = await loadCompressors(hasLz4);
  return {
    checksum: crc32(footer),
    shape,
    pathTypes: metadata.key_value_metadata?.find(({ key }) => key === PATH_TYPES_KEY)?.value,
    async *blocksFrom(from) {
      const opener = new GroupOpener(file, size, groups, compressors);
      const block = new OpenBlock(reader, shape);
      let end = 0;
      for (const [i, group] of groups.entries()) {
        const start = end;
        const first = Math.max(from, start);
        if (first >= (end += group.rowCount)) continue;
        const countBefore = block.totalCount;
        try {
          await opener.open(i, reader);
          yield* readGroup(group, reader, first - start, block);
        } catch (error) {
          if (!(error instanceof GroupError)) throw error;
          const row = first + block.totalCount - countBefore;
          const place = `rows ${row + 1} to ${end} in row group ${group.number}`;
          yield* block.take();
          yield { lostRows: end - row, error: `${place} cannot be read: ${error.message}` };
        }
      }
      yield* block.take();
    },
  };
}

/** Small row groups share one request. */
class GroupOpener {
  #bytes: Uint8Array = NO_BYTES;
  #bytesAt = 0;
  readonly #read = async (at: number, count: number): Promise<Uint8Array> =>
    plain(await this.file.read(at, count));

  constructor(
    private readonly file: ReadableFile,
    private readonly size: number,
    private readonly groups: readonly RowGroup[],
    private readonly compressors: Compressors,
  ) {}

  /** Moves the leaves to the start of a row group. Throws GroupError. */
  async open(index: number, { leaves }: RowReader): Promise<void> {
    const { start, end, chunks } = this.groups[index] as RowGroup;
    if (!(start >= 0 && start <= end && end <= this.size)) {
      throw new GroupError("a column is not in this file");
    }
    if (start < this.#bytesAt || end > this.#bytesAt + this.#bytes.length) {
      this.#bytes = NO_BYTES;
      this.#bytesAt = start;
      if (end - start <= READ_BYTES) this.#bytes = await this.#read(start, this.#countFrom(index));
    }
    const source = {
      compressors: this.compressors,
      read: this.#read,
      readBytes: Math.min(4 * MIB, Math.max(MIB / 16, Math.floor(READ_BYTES / leaves.length))),
      reserve: pageBudget(),
    };
    leaves.forEach((leaf, i) => {
      const chunk = chunks[i]!;
      const { column } = leaf;
      if (chunk.type !== column.element.type) throw new GroupError("a column has a wrong type");
      leaf.open(new ChunkPages(chunk, column, source, this.#bytes, this.#bytesAt));
    });
  }

  /** The bytes of a row group, and of the next ones that fit the request. */
  #countFrom(index: number): number {
    const { start, end: firstEnd } = this.groups[index] as RowGroup;
    const limit = Math.min(this.size, start + SHARED_BYTES);
    let end = firstEnd;
    for (let next; (next = this.groups[++index]) && next.start >= start && next.end <= limit;) {
      end = Math.max(end, next.end);
    }
    return end - start;
  }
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
  throw new ContentError(`its footer is ${length} bytes; the limit is ${limit}; split the file`);
}

function openFooter(footer: Buffer): Footer & { readonly reader: RowReader } {
  try {
    const { metadata, groups } = parseFooter(plain(footer));
    const reader = new RowReader(parquetSchema(metadata));
    const { leaves: { length } } = reader;
    const total = groups.reduce((sum, it) => sum + it.rowCount, 0);
    const isValid = ({ rowCount, chunks }: RowGroup) =>
      rowCount > 0 && length > 0 && chunks.length === length;
    if (Number.isSafeInteger(total) && groups.every(isValid)) return { metadata, groups, reader };
    throw new Error("its row groups do not fit its schema");
  } catch (error) {
    throw new ContentError(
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
  const total = group.rowCount;
  let loaded = 0;
  for (let row = 0; row < total;) {
    if (loaded === 0) {
      loaded = total - row;
      for (const leaf of leaves) {
        while (!leaf.decode()) await leaf.fetch();
        loaded = Math.min(loaded, leaf.rowCount);
      }
      if (loaded <= 0) throw new GroupError("a column has too few values");
    }
    let count = Math.min(loaded, Math.max(0, skipped - row));
    const hasSkipped = count > 0;
    for (const leaf of leaves) for (let i = 0; i < count; i++) leaf.skipRow();
    for (; count < loaded && !block.isFull; count++) block.addRow();
    for (const leaf of leaves) leaf.onRowsRead(count);
    row += count;
    loaded -= count;
    if (!block.isFull && !hasSkipped) continue;
    yield* block.take();
    // Pages in memory need no I/O, which would let other work run.
    await yieldToIo(systemTimers);
  }
}
