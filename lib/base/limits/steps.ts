import { KIB, MIB } from "./units.ts";

/** Limits of the built-in steps. */
export const STEP_LIMITS = {
  /** Bytes at the beginning of a file that are searched for a private key. */
  keySearchBytes: 64 * 1024,
  /** The same, if a PEM block starts within `keySearchBytes`. */
  pemSearchBytes: 1024 * 1024,
  /** Bytes of a source's position, which is part of the replicated state. That of `poll` has its own limits. */
  positionBytes: 1 * KIB,
  /** UTF-8 bytes of a resolved secret, environment variable or file. */
  secretBytes: 64 * KIB,
  /** Time between two checks of a referenced file, and for which a new content must stay the same. */
  secretCheckMs: 1_000,
  secretRestMs: 200,
  /** Referenced values of a stage, current and replaced, that are removed from its messages. */
  redactedValues: 100,
  /** Time that a step works before other work runs. A pause costs it half a millisecond. */
  sliceMs: 20,
  /** Bytes of a record that a source reads. It leaves room for the fields that the node adds. */
  sourceRecordBytes: 8 * MIB - 4 * KIB,
  /** Bytes that the dead letter of a larger record keeps. */
  excerptBytes: 4 * KIB,
  /** Lists directly inside lists that a path goes through. Each level reads its content again. */
  nestedLists: 32,
  /** Objects within objects that `flatten` goes through. Each level reads its content again. */
  flattenDepth: 32,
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
  /** Files of one source. Each is a partition. */
  files: 10_000,
  /** Files of a source up to which followed ones stay open while they do not grow. */
  openFiles: 500,
  /** Time without a change after which a file counts as complete. */
  fileRestMs: 5_000,
  /** Files of a source that are checked for changes in a second. */
  filePollsPerSecond: 50,
  /** Rate at which a growing file is read again, to notice that it was overwritten. */
  fileCheckBytesPerSecond: 1 * MIB,
  /** How many times its size a compressed file may unpack to, beyond `gzipFreeBytes`. */
  gzipRatio: 500,
  gzipFreeBytes: 1_024 * MIB,
  /** Bytes of standard input in a format that is read from its end. */
  wholeInputBytes: 256 * MIB,
  /** Bytes of a block of an Avro file, also unpacked. */
  avroBlockBytes: 64 * MIB,
  /** Bytes of the footer of a Parquet file. */
  parquetFooterBytes: 16 * MIB,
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
  /** Finished objects that the position of an `s3` source knows one by one. */
  s3KnownObjects: 2_000,
  /** Age from which an object needs no place among those. */
  s3SettleMs: 10_000,
  /** New objects that it keeps of a listing. For more, it lists again while it reads. */
  s3ListedObjects: 10_000,
  /** Files, tables or topics for which a sink keeps state. Others are opened again when they are needed. */
  openTargets: 256,
  /** Targets in a row that refuse their records, after which a sink tries no others. */
  failingTargets: 1_000,
  /** The same for URLs, since every attempt is a request. */
  failingUrls: 32,
  /** Time for which one URL answers with 501 to 599 or 408, before others are tried. */
  failingUrlMs: 10_000,
  /** Columns of a CSV file without `columns`: as many as a spreadsheet has. */
  csvColumns: 16_384,
  /** Bytes of a CSV file that is rewritten for a new column. A larger one is rotated. */
  csvRewriteBytes: 64 * MIB,
  /** Time for which a sink does not check again that it may write a file. */
  fileCheckMs: 1_000,
  /** Files that a sink writes at the same time. */
  filesWrittenAtOnce: 8,
  /** UTF-8 bytes of a name in a path with expressions. File systems take 255, and rotation adds 20. */
  fileNameBytes: 235,
  /** UTF-16 units of a value in a URL. */
  urlValueChars: 2_048,
  /** Requests of an `http` sink with `ordering: none` and without `parallelism`. */
  httpRequestsAtOnce: 32,
  /** Limit of the option `timeoutMs`. */
  httpTimeoutMs: 3_600_000,
  /** Files that a source reads at the same time. */
  filesAtOnce: 8,
  /** Bytes of one HTTP request, in memory until its records are on disk. */
  httpSourceRequestBytes: 16 * MIB,
  /** Bytes of all HTTP requests to one source. Above it requests are refused with status 503. */
  httpBytesInFlight: 64 * MIB,
  /** Bytes of the headers and parameters of a request that each of its records gets. */
  httpMetadataBytes: 4 * KIB,
  /** Fields of a form. */
  httpFormFields: 10_000,
  /** Bytes of a response to the `poll` source, unpacked. */
  pollPageBytes: 32 * MIB,
  /** Default and limit of the pages of one poll. */
  pollPages: 10_000,
  pollPagesMax: 1_000_000,
  /** Empty pages in a row that name a next one. */
  pollEmptyPages: 100,
  /** Items that a position of `poll` recognizes. It has 6 bytes for each, in up to three lists. */
  pollKnownItems: 5_000,
  /** Bytes of the URL or cursor of a page in a position. */
  pollPlaceBytes: 8 * KIB,
  /** Time that `poll` waits for the reset of a rate limit. */
  pollRateLimitMs: 65 * 60_000,
  /** Redirections for one page. */
  pollRedirects: 5,
  /** Bytes of an HTTP response that are read for an error message. */
  httpResponseBytes: 4 * KIB,
  /** HTTP requests with a record that get no response, after which the record may be the cause. */
  httpUnansweredRequests: 2,
  /** Partitions of each of the `topics` of a Kafka source. Stored offsets depend on it. */
  kafkaPartitions: 10_000,
  /** Bytes of a response of a schema registry. */
  schemaBytes: 8 * MIB,
  /** Records or messages within each other in a value with a schema. */
  schemaDepth: 200,
  /** Schemas that a step keeps; it asks the registry again for others. */
  cachedSchemas: 1_000,
  /** Time after which a sink asks for the latest schema again. */
  latestSchemaMs: 60_000,
  /** Time that a source waits for a schema that the registry does not have. */
  unknownSchemaMs: 30_000,
  /** Bytes of the name of a table or column in PostgreSQL. */
  postgresNameBytes: 63,
  /** Columns of a table in PostgreSQL. */
  postgresColumns: 1_600,
  /** Columns of a table in SQLite. */
  sqliteColumns: 2_000,
  /** Time that a statement waits for a lock in PostgreSQL. */
  postgresLockWaitMs: 20_000,
  /** Time for a statement of the PostgreSQL source, up to which `callTimeoutMs` is doubled. */
  postgresReadMs: 3_600_000,
  /** Time that `postgres_changes` waits for a slot that is in use, before it says so. */
  postgresSlotWaitMs: 3_000,
  /** Time after which either side ends a replication connection on which the node reads nothing. */
  postgresSenderMs: 20_000,
  /** Time without a message on a replication connection. The server is silent while it decodes. */
  postgresSilenceMs: 120_000,
  /** Time for which a source of changes keeps the lock and snapshot of a table while no row is taken. */
  snapshotStallMs: 3_000,
  /** Characters of the name of a table or column in MySQL. */
  mysqlNameChars: 64,
  /** Columns of an InnoDB table. */
  mysqlColumns: 1_017,
  /** Time that a statement waits for a lock in MySQL. */
  mysqlLockWaitMs: 20_000,
  /** Time for a statement that reads or alters a whole table in MySQL. */
  mysqlReadMs: 3_600_000,
  /** Bytes of the binary log that `mysql_changes` holds: prepared XA transactions, or an unpacked one. */
  binlogHeldBytes: 128 * MIB,
  /** Time that `verify` waits for a mirror that delivers nothing. */
  verifyStallMs: 20_000,
  /** Time that `verify` waits for a mirror that is behind. */
  verifyWaitMs: 600_000,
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
