import { KIB, MIB } from "./units.ts";

/** Limits of the transforms and of what steps share. A connector has its own in its `limits.ts`. */
export const STEP_LIMITS = {
  /** Bytes at the beginning of a file that are searched for a private key. */
  keySearchBytes: 64 * 1024,
  /** The same, if a PEM block starts within `keySearchBytes`. */
  pemSearchBytes: 1024 * 1024,
  /** Bytes of a source's position, which is part of the replicated state. That of `poll` has its own limits. */
  positionBytes: 1 * KIB,
  /** The same for a source of changes, which has up to 7 bytes for each table. */
  changePositionBytes: 48 * KIB,
  /** UTF-8 bytes of a resolved secret, environment variable or file. */
  secretBytes: 64 * KIB,
  /** Time between two checks of a referenced file, and for which a new content must stay the same. */
  secretCheckMs: 1_000,
  secretRestMs: 200,
  /** Referenced values of a stage, current and replaced, that are removed from its messages. */
  redactedValues: 100,
  /** Time that a step works before other work runs. A pause costs it half a millisecond. */
  sliceMs: 20,
  /** Characters of JSON that a step edits without a chance to pause. */
  unpausedChars: 64 * KIB,
  /** The same limit for the payload that an expression parses. */
  unpausedParseChars: 1 * MIB,
  /** Bytes of a record that a source reads. It leaves room for the fields that the node adds. */
  sourceRecordBytes: 8 * MIB - 4 * KIB,
  /** Bytes that the dead letter of a larger record keeps. */
  excerptBytes: 4 * KIB,
  /** Lists directly inside lists that a path goes through. Each level reads its content again. */
  nestedLists: 32,
  /** Objects within objects that `flatten` goes through. */
  flattenDepth: 32,
  /** Objects and lists within each other in a JSON document, outside the list of `items`. */
  documentDepth: 200,
  /** UTF-16 units of the `regex` of `parse`. */
  linePatternLength: 4 * KIB,
  /** Its instructions times the characters of a text: at worst about 200 ms. */
  lineSearchSteps: 4_000_000,
  /** Rows of a lookup table, and their bytes as JSON. */
  lookupRows: 2_000_000,
  lookupBytes: 128 * MIB,
  /** Bytes that a lookup table gets however little memory is left. */
  lookupBytesMin: 4 * MIB,
  /** Time without a change after which a lookup table counts as complete. */
  lookupRestMs: 250,
  /** Default and limit of the keys in the cache of a lookup, and of their bytes. */
  lookupCacheKeys: 100_000,
  lookupCacheKeysMax: 10_000_000,
  lookupCacheBytes: 64 * MIB,
  lookupCacheBytesMax: 1_024 * MIB,
  /** Default lifetime of an answer in that cache, and of a miss. */
  lookupTtlMs: 60_000,
  lookupMissTtlMs: 5_000,
  /** Default and limit of the requests that a lookup sends at the same time. */
  lookupRequests: 16,
  lookupRequestsMax: 256,
  /** Default and limit of the keys that `dedupe` remembers. */
  dedupeKeys: 1_000_000,
  dedupeKeysMax: 10_000_000,
  /** Keys that it remembers however little memory is left, and by which it grows. */
  dedupeKeysMin: 65_536,
  /** Share of `limits.memory_threshold` up to which keys and tables grow. The rest is for records. */
  memoryShare: 0.9,
  /** Records that a source pushes at once. */
  pushRecords: 4_000,
  /** Bytes that a source pushes at once, unless a single record is larger. */
  pushBytes: 1 * MIB,
  /** Changes of a transaction that a mirror applies at once. A larger one is applied in parts. */
  transactionRecords: 10_000,
  /** The same for the bytes of their rows. */
  transactionBytes: 8 * MIB,
  /** How many times its size a compressed file may unpack to, beyond `gzipFreeBytes`. */
  gzipRatio: 500,
  gzipFreeBytes: 1_024 * MIB,
  /** Bytes of standard input in a format that is read from its end. */
  wholeInputBytes: 256 * MIB,
  /** Bytes of a block of an Avro file, also unpacked. */
  avroBlockBytes: 64 * MIB,
  /** Columns of a table whose types are detected. */
  typedColumns: 16_384,
  /** Rows of its target that a copy with a data directory counts, twice in each run. */
  countedRows: 10_000_000,
  /** Unpacked bytes of a sheet of a workbook, and of a part that stays in memory, such as its strings. */
  workbookSheetBytes: 4_096 * MIB,
  workbookMemoryBytes: 256 * MIB,
  /** Beyond them, a part may unpack to `gzipRatio` times its size. */
  workbookFreeBytes: 16 * MIB,
  /** Files in the archive of a workbook. */
  workbookParts: 100_000,
  /** The limits of Excel: rows and columns of a sheet, and UTF-16 units of a cell. */
  sheetRows: 1_048_576,
  sheetColumns: 16_384,
  cellChars: 32_767,
  /** Sheets of a workbook that is written, and the bytes of their rows. A zip archive without zip64 ends at 4 GiB. */
  workbookSheets: 10_000,
  writtenWorkbookBytes: 4_000 * MIB,
  /** Bytes of the footer of a Parquet file. */
  parquetFooterBytes: 64 * MIB,
  /** Bytes of the dictionary and one page of each column of a row group, unpacked, with 8 per value. */
  parquetPageBytes: 256 * MIB,
  /** Columns of a Parquet file that is written, and objects or lists in each other. */
  parquetColumns: 2_000,
  parquetDepth: 32,
  /** Of a row group that is written: bytes as JSON, rows, and rows times fields. */
  parquetGroupBytes: 8 * MIB,
  parquetGroupRows: 100_000,
  parquetGroupValues: 2_000_000,
  /** Defaults of an object or a whole file: its bytes, and the time for which it is filled. */
  objectBytes: 128_000_000,
  objectMs: 60_000,
  /** Objects that a sink fills at the same time. */
  openObjects: 1_000,
  /** Bytes of them that stay in memory. */
  spoolMemoryBytes: 8 * MIB,
  /** Files, tables or topics for which a sink keeps state. Others are opened again when they are needed. */
  openTargets: 256,
  /** The same for the tables of a mirror, of which a sink keeps only the definitions. */
  mirroredTables: 16_384,
  /** Targets in a row that refuse their records, after which a sink tries no others. */
  failingTargets: 1_000,
  /** Columns of a CSV file without `columns`: as many as a spreadsheet has. */
  csvColumns: 16_384,
  /** Time that `poll` waits for the reset of a rate limit. */
  pollRateLimitMs: 65 * 60_000,
  /** Bytes of an HTTP response that are read for an error message. */
  httpResponseBytes: 4 * KIB,
  /** Bytes of a response of a schema registry. */
  schemaBytes: 8 * MIB,
  /** Records or messages within each other in a value with a schema. */
  schemaDepth: 200,
  /** Time for which a source of changes keeps the lock and snapshot of a table while no row is taken. */
  snapshotStallMs: 3_000,
  /** Time that `verify` waits for a mirror that delivers nothing. */
  verifyStallMs: 20_000,
  /** Time that `verify` waits for a mirror that is behind. */
  verifyWaitMs: 600_000,
  /** Least time without a change after which `cutover` takes its source for stopped. */
  cutoverQuietMs: 1_000,
  /** A dry run compares the tables of a mirror for at most so long, which is within the deadline of a command. */
  dryRunMs: 12_000,
  /** Keys of a table that `verify` names. */
  shownKeys: 100,
  /** Time that the sink waits if a response asks for more with `Retry-After`. */
  httpRetryAfterMs: 15 * 60_000,
  /** Time for another system to accept a connection. */
  connectTimeoutMs: 10_000,
  /** Time after which a stage says what it waits for. */
  slowCallMs: 5_000,
  /** Time for another system to answer. */
  callTimeoutMs: 30_000,
} as const;
