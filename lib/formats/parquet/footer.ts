/** The footer of a Parquet file. The ids of the fields are those of parquet.thrift. */
import { Buffer } from "node:buffer";
import { type FileMetaData, parquetMetadata } from "hyparquet";
import { CompressionCodecs, ParquetTypes } from "hyparquet/src/constants.js";
import { ThriftReader } from "./thrift.ts";

/** The pages of one column of a row group. */
export type Chunk = {
  readonly type: string | undefined;
  readonly codec: string | undefined;
  readonly start: number;
  readonly end: number;
};

export type RowGroup = {
  /** The first is 1. */
  readonly number: number;
  readonly rowCount: number;
  /** Undefined for one that is not in this file. */
  readonly chunks: readonly (Chunk | undefined)[];
  /** The bytes that have all chunks; NaN if one is not in this file. */
  readonly start: number;
  readonly end: number;
};

export type Footer = {
  /** Without row groups. */
  readonly metadata: FileMetaData;
  /** Those with rows. */
  readonly groups: readonly RowGroup[];
};

const ROW_GROUPS_FIELD = 4;
const NO_STRUCTS = Uint8Array.of(0x0c);
/** The length of the footer, and `PAR1`. */
const TAIL_BYTES = 8;

/** `footer` has the end of the file. Throws if it is damaged. */
export function parseFooter(footer: Uint8Array): Footer {
  const input = new ThriftReader(footer);
  let id = input.firstField();
  for (; id !== ROW_GROUPS_FIELD; id = input.nextField(id)) {
    if (id === 0) throw new Error("it has no list of row groups");
    input.skip();
  }
  const before = footer.subarray(0, input.at);
  const groups: RowGroup[] = [];
  const count = input.list();
  for (let number = 1; number <= count; number++) {
    const group = readGroup(input, number);
    if (group.rowCount !== 0) groups.push(group);
  }
  const rest = Buffer.concat([before, NO_STRUCTS, footer.subarray(input.at)]);
  rest.writeUint32LE(rest.length - TAIL_BYTES, rest.length - TAIL_BYTES);
  return { metadata: parquetMetadata(new Uint8Array(rest).buffer, { geoparquet: false }), groups };
}

function readGroup(input: ThriftReader, number: number): RowGroup {
  const chunks: (Chunk | undefined)[] = [];
  let rowCount: number | undefined;
  for (let id = input.firstField(); id !== 0; id = input.nextField(id)) {
    if (id === 1) {
      for (let left = input.list(); left > 0; left--) chunks.push(readChunk(input));
    } else if (id === 3) rowCount = input.integer();
    else input.skip();
  }
  if (rowCount === undefined) throw new Error("a row group has no number of rows");
  let start = Infinity;
  let end = 0;
  for (const chunk of chunks) {
    start = Math.min(start, chunk?.start ?? NaN);
    end = Math.max(end, chunk?.end ?? NaN);
  }
  return { number, rowCount, chunks, start, end };
}

function readChunk(input: ThriftReader): Chunk | undefined {
  let chunk: Chunk | undefined;
  let hasPath = false;
  for (let id = input.firstField(); id !== 0; id = input.nextField(id)) {
    // An empty string takes one byte.
    if (id === 1) hasPath = input.skip() > 1;
    else if (id === 3) chunk = readColumn(input);
    else input.skip();
  }
  return hasPath ? undefined : chunk;
}

function readColumn(input: ThriftReader): Chunk {
  let type: string | undefined;
  let codec: string | undefined;
  let size = NaN;
  let dataAt = NaN;
  let dictionaryAt = 0;
  for (let id = input.firstField(); id !== 0; id = input.nextField(id)) {
    if (id === 1) type = ParquetTypes[input.integer()];
    else if (id === 4) codec = CompressionCodecs[input.integer()];
    else if (id === 7) size = input.integer();
    else if (id === 9) dataAt = input.integer();
    else if (id === 11) dictionaryAt = input.integer();
    else input.skip();
  }
  const start = dictionaryAt && (dictionaryAt < dataAt || dataAt === 0) ? dictionaryAt : dataAt;
  return { type, codec, start, end: start + size };
}
