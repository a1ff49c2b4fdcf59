/** Writes the pages of a column of scalars, with the bytes that the library would write. */
import type { SchemaElement } from "hyparquet";
import { ByteWriter, type ParquetWriter } from "hyparquet-writer";
import { writePageHeader } from "hyparquet-writer/src/datapage.js";
import { writeRleBitPackedHybrid } from "hyparquet-writer/src/encoding.js";
import { freeBytes, NO_BYTES } from "../../base/mod.ts";
import type { Dictionary } from "./dictionary.ts";
import type { PlainValues } from "./plain_values.ts";

// The writer has its own version of hyparquet.
export type ColumnChunk = ParquetWriter["row_groups"][number]["columns"][number];
type ColumnMetaData = NonNullable<ColumnChunk["meta_data"]>;
export type Statistics = NonNullable<ColumnMetaData["statistics"]>;
type PageHeader = Parameters<typeof writePageHeader>[1];

export type ChunkContent = {
  readonly element: SchemaElement;
  readonly values: PlainValues;
  /** The number of the value in each, or -1 for null. */
  readonly rows: Int32Array;
  readonly dictionary: Dictionary | undefined;
  readonly statistics: Statistics;
};

const PAGE_BYTES = 1024 ** 2;
/** What an index into the dictionary counts for the size of its page. */
const INDEX_BYTES = 4;

export function writeChunk(file: ParquetWriter, content: ChunkContent): ColumnChunk {
  const { element, values, rows, dictionary, statistics } = content;
  const encoding = dictionary ? "RLE_DICTIONARY" : "PLAIN";
  const start = file.writer.offset;
  let fullSize = dictionary ? writeDictionary(file, values, dictionary) : 0;
  const dataStart = file.writer.offset;
  const ends = findPageEnds(content);
  let row = 0;
  let first = 0;
  for (const end of ends) {
    const definitions = new Uint32Array(end - row);
    let count = 0;
    for (let i = 0; row < end; i++, row++) count += definitions[i] = rows[row]! >= 0 ? 1 : 0;
    const levels = new ByteWriter();
    const levelBytes = writeRleBitPackedHybrid(levels, definitions, 1);
    const data = dictionary
      ? encodeIndexes(dictionary.indexes.subarray(first, first + count))
      : values.encoded(first, first + count);
    first += count;
    fullSize += writePage(file, levels.getBytes(), data, {
      type: "DATA_PAGE_V2",
      data_page_header_v2: {
        num_values: definitions.length,
        num_nulls: definitions.length - count,
        num_rows: definitions.length,
        encoding,
        definition_levels_byte_length: levelBytes,
        repetition_levels_byte_length: 0,
        is_compressed: true,
      },
    });
    freeBytes(definitions);
  }
  const metadata: ColumnMetaData = {
    type: element.type!,
    encodings: dictionary ? ["PLAIN", encoding] : [encoding],
    path_in_schema: [element.name],
    codec: file.codec,
    num_values: BigInt(rows.length),
    total_compressed_size: BigInt(file.writer.offset - start),
    total_uncompressed_size: BigInt(fullSize),
    data_page_offset: BigInt(dataStart),
    ...dictionary && { dictionary_page_offset: BigInt(start) },
    statistics,
    encoding_stats: [
      ...dictionary ? [{ page_type: "DICTIONARY_PAGE", encoding: "PLAIN", count: 1 } as const] : [],
      { page_type: "DATA_PAGE_V2", encoding, count: ends.length },
    ],
  };
  return { meta_data: metadata, file_offset: BigInt(start) };
}

/** The row after each page. */
function findPageEnds({ values, rows, dictionary }: ChunkContent): number[] {
  const totalBytes = dictionary
    ? INDEX_BYTES * values.count
    : values.encoded(0, values.count).length;
  if (totalBytes < PAGE_BYTES) return [rows.length];
  const ends: number[] = [];
  let bytes = 0;
  for (let row = 0; row < rows.length; row++) {
    const index = rows[row] as number;
    const size = index < 0 ? 0 : dictionary ? INDEX_BYTES : values.sizeAt(index);
    if ((bytes += size) < PAGE_BYTES || row === 0) continue;
    ends.push(row);
    bytes = size;
  }
  return [...ends, rows.length];
}

function encodeIndexes(indexes: Uint32Array): Uint8Array {
  let max = 0;
  for (let i = 0; i < indexes.length; i++) max = Math.max(max, indexes[i] as number);
  const width = 32 - Math.clz32(max);
  const output = new ByteWriter();
  output.appendUint8(width);
  writeRleBitPackedHybrid(output, indexes, width);
  return output.getBytes();
}

function writeDictionary(
  file: ParquetWriter,
  values: PlainValues,
  { entries }: Dictionary,
): number {
  return writePage(file, NO_BYTES, values.pick(entries), {
    type: "DICTIONARY_PAGE",
    dictionary_page_header: { num_values: entries.length, encoding: "PLAIN" },
  });
}

/** Returns its size with the header, before compression. */
function writePage(
  { writer, codec, compressors }: ParquetWriter,
  levels: Uint8Array,
  data: Uint8Array,
  header: Omit<PageHeader, "uncompressed_page_size" | "compressed_page_size">,
): number {
  const packed = compressors[codec]?.(data) ?? data;
  const start = writer.offset;
  writePageHeader(writer, {
    ...header,
    uncompressed_page_size: levels.length + data.length,
    compressed_page_size: levels.length + packed.length,
  });
  writer.appendBytes(levels);
  const size = writer.offset - start + data.length;
  writer.appendBytes(packed);
  return size;
}
