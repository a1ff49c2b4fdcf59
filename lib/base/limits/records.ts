import { KIB, MIB } from "./units.ts";

/** Limits of pushed records and of the record store. */
export const RECORD_LIMITS = {
  /** How long a request to an `http` source waits while none of its records can be stored. */
  postWaitMs: 5_000,
  /** Time after that for a write that is under way. */
  postEndMs: 2_000,
  /** How long a waiting post keeps later ones out of a pipeline that gets no more room. */
  postTurnMs: 4_000,
  /** How long the turn of a post waits for the next try of a node that forwards it, and of a client after status 503. */
  forwardedTurnMs: 500,
  retriedTurnMs: 2_500,
  /** Records that a pipeline can always have waiting, although other pipelines have filled the node. */
  leastPipelineRoom: 100,
  /** Bytes per encoded record. From a built-in source, a value of bytes counts without its hex or base64. */
  recordBytes: 8 * MIB,
  /** Bytes per record with that notation. It leaves room in `payloadBytes` for a shape and a position. */
  textBytes: 16 * MIB - 128 * KIB,
  /** Bytes per record with the fields that the router adds, and per transform output. */
  payloadBytes: 16 * MIB,
  /** Free space in the database of records or of the log from which a start shrinks it. */
  shrinkMinFreeBytes: 16 * MIB,
  /** A database with more data is not shrunk, since copying it would delay the start. */
  shrinkMaxUsedBytes: 256 * MIB,
  /** Time after which unfinished records of a built-in source are stored. */
  unstoredMs: 1_000,
  /** The same while a sink is writing the object that has the first of them. */
  finishingMs: 5_000,
  /** How long a stop or a hand-over waits for that write and its copy. */
  lateWriteMs: 3_000,
  /** Memory for the records of one source until then. */
  unstoredSourceBytes: 16 * MIB,
  /** The same with the records that sinks hold for an object. */
  unstoredHeldBytes: 24 * MIB,
  /** A source that is a batch ahead waits so long for its pipeline to take one. Otherwise the pipeline is slow. */
  readAheadWaitMs: 250,
  /** Time for which the source of a slow pipeline reads without that wait. */
  slowPipelineMs: 2_000,
  /** Memory for the dead letters that a job without a data directory has not reported yet. */
  unreportedLetterBytes: 4 * MIB,
  /** Records per pushed batch. */
  batchRecords: 100_000,
  /** Records of a post above which other work runs between its steps. */
  unpausedRecords: 2_000,
  /** Bytes of an idempotency key. */
  keyBytes: 256,
  /** Idempotency keys kept for deduplication. */
  idempotencyKeysPerSource: 100_000,
  /** Of these, the newest ones that a queue keeps for longer when it connects, since their acks can be lost. */
  retainedKeys: 20_000,
  /** Sources whose routes are cached. */
  cachedRoutes: 10_000,
  /** Watermarks of one source that wait for earlier records. Above it only the newest is kept. */
  pendingWatermarks: 1_000,
  /** Bytes of an item's header. */
  headBytes: 4 * KIB,
  noteKeyBytes: 1 * KIB,
  noteBytes: 60 * KIB - 4,
  /** Bytes of the error information stored with a dead letter. */
  deadLetterInfoBytes: 16 * KIB,
  /** Bytes of payloads cached after they are written. */
  cacheBytes: 8 * MIB,
  /** Bytes of items per group commit. */
  groupBytes: 8 * MIB,
  /** Free disk space below which no records are accepted; an eighth of the disk if that is less. */
  diskReserveBytes: 64 * MIB,
  /** A node reports its disk if this many bytes of records no longer fit; a sixteenth of the disk if that is less. */
  diskWarningBytes: 512 * MIB,
  /** Share of the reserve that dead letters, snapshots and takeovers may use, since they free space. */
  outputsReserve: 0.5,
  /** Share of the reserve that stays free while copies become records. */
  movesReserve: 0.125,
} as const;

/** The limits that differ for the command `copy`, which calls no service. Larger batches mean fewer commits. */
export const COPY_BATCH_LIMITS = {
  bulkFactor: 20,
  batchBytes: 4 * MIB,
  /** The batch that is being written, and the next. */
  unstoredSourceBytes: 8 * MIB,
} as const;

/** Limits of the delivery of records to services. */
export const DELIVERY_LIMITS = {
  /** Records per call. */
  batchRecords: 500,
  /** How many times as many a built-in sink gets that writes in bulk. */
  bulkFactor: 4,
  /** Bytes per call, unless a single record is larger; services accept 4 MiB by default. */
  batchBytes: 1 * MIB,
  /** Concurrent calls per stage without a `parallelism`. */
  concurrentCalls: 4,
  /** Concurrent calls per stage, whatever its `parallelism`. */
  concurrentCallsMax: 64,
  /** Bytes of records of one pipeline in delivery; a single batch may be larger. */
  pipelineBytes: 8 * MIB,
  /** Batches of one partition that a blocked stage can try. More are taken only for the sinks of other branches. */
  batchesBehindBlocked: 64,
  /** Bytes of a pipeline in delivery up to which those sinks run ahead. */
  leadBytes: 32 * MIB,
  /** Memory of each record and batch beyond its content, which counts for the `leadBytes` of a pipeline. */
  recordOverheadBytes: 512,
  batchOverheadBytes: 4 * KIB,
  /** Records per call while a target of a sink fails, so that the sink gets to those of other targets. */
  lookAheadRecords: 10_000,
  /** Calls with later records after each failed retry, while a built-in sink fails on every record. */
  lookAheadCalls: 20,
  /** Time after which those records are tried again, once all have failed. */
  lookAheadAgainMs: 30_000,
  /** Batches of one pipeline in delivery. */
  batchesInProgress: 1_000,
  /**
   * Of one pipeline, while a sink holds them for an object: records, their bytes, batches, and bytes of their dead
   * letters. At any of these the object is written.
   */
  heldRecords: 4_000_000,
  heldBytes: 2_048 * MIB,
  heldBatches: 50_000,
  heldDeadLetterBytes: 16 * MIB,
  callTimeoutMs: 30_000,
  /** For an open call, once an edit has removed its sink or has given it another target. */
  formerTargetMs: 5_000,
  /** Bytes per response of a service. */
  responseBytes: 64 * MIB,
  /** Bytes that a service can send without waiting; the default of HTTP/2 is 64 KiB per round trip. */
  responseWindowBytes: 4 * MIB,
  /** Bytes of open requests on a connection to a service, from which further calls use another one. */
  requestWindowBytes: 64 * KIB,
  /** Connections of a node to one address of a service. */
  connectionsPerAddress: 8,
  /** Outputs of a transform for one record; above it the record becomes a dead letter. */
  outputsPerRecord: 10_000,
  /** Bytes that a stage may add to one record, with `recordOverheadBytes` for each further output. More memory raises it. */
  recordGrowthBytes: 32 * MIB,
  /** Bytes that a stage adds to a batch before the rest of the batch waits for the next round. */
  roundGrowthBytes: 8 * MIB,
  /** Bytes that all stages of a pipeline have added, from which only its oldest batch is transformed. */
  pipelineGrowthBytes: 32 * MIB,
  /** Bytes of the dead letters of a batch, from which it gets no further round. */
  batchLetterBytes: 32 * MIB,
  /** UTF-8 bytes of a service's error message that are kept. */
  errorBytes: 2 * KIB,
  /**
   * Retries of a refused record if the pipeline doesn't configure them. An unreachable service needs
   * none: its stage is blocked.
   */
  retries: 3,
  initialBackoffMs: 100,
  maxBackoffMs: 10_000,
  /** Dead letters of a partition without a success in between, after which it is paused. */
  deadLettersInARow: 1_000,
  /** If so many partitions share those dead letters, the whole stage pauses. */
  failingPartitions: 100,
  /**
   * Bytes of the dead letters on a node, if the configuration doesn't say otherwise. Above it, stages with
   * new ones are blocked.
   */
  storedDeadLetterBytes: 1_024 * MIB,
  /** How long a pipeline must be full before its overflow becomes dead letters. */
  overflowGraceMs: 1_000,
  /** How long a stopping node waits for a pipeline with a blocked stage. */
  blockedGraceMs: 300,
  /** How long a stopping node lets several sinks of a pipeline finish the same batches. */
  drainSinksMs: 3_000,
  /** The part of its grace period in which it starts calls. */
  callingShareOfGrace: 0.7,
  /** How long it then waits for cancelled calls, and again for the disk. */
  stopStepMs: 500,
  /** How long an unreachable address is not called; it doubles up to the maximum. */
  coolDownMs: 50,
  /** Leaves time to connect, so that delivery goes on within 2 seconds of the service's return. */
  coolDownMaxMs: 1_800,
  /** Stages that wait for the same address share their probes, but each makes one after this time. */
  sharedProbeMaxMs: 60_000,
  /** Different records in a row that break a service, after which the service is to blame. */
  brokenRecordsInARow: 3,
  /** After this time, it takes `brokenRecordsOfLongOutage` of them. */
  suspectedOutageMs: 300_000,
  brokenRecordsOfLongOutage: 10,
  /** Consecutive timeouts after which a connection is replaced. */
  timeoutsPerConnection: 2,
  /** An unused connection is closed after this time. */
  idleConnectionMs: 60_000,
  /** Pause before the next try, while the owner of a partition or the leader is not known. */
  ownerRetryMs: 200,
  /** Dead letters per page of a list. */
  deadLetterPageSize: 100,
  /** Bytes per page, unless a single record is larger; clients accept 4 MiB by default. */
  deadLetterPageBytes: 2 * MIB,
  /** How long counted reasons are reused while the number of dead letters stays the same. */
  reasonCacheMs: 30_000,
  /** Dead letters per stage and node that are read to count their reasons. */
  deadLettersWithReason: 1_000,
  /** Dead letters that a page may search for ids. */
  deadLettersPerScan: 10_000,
  /** Dead letters of a stage in the index that finds them by id, at 16 bytes each. Later ones are searched. */
  indexedLetters: 2_000_000,
  /** A request with a limit that has built the index for so long returns, and the next one continues. */
  letterScanMs: 5_000,
  /** How long that index stays after a request. */
  letterIndexMs: 30_000,
  /** Record ids per request. */
  replayIds: 10_000,
  /** Time for other nodes to report the status of their records. */
  statusTimeoutMs: 1_000,
  /** How long calls wait for a registration when the address of a service accepts connections again. */
  registrationGraceMs: 2_000,
  /** How long records of a removed stage wait for it to return before they become dead letters. */
  removedStageGraceMs: 5_000,
  /** How long a request waits for partitions to be released, which needs their records finished. */
  releaseWaitMs: 4_000,
} as const;

/** Delivery limits of one node. Tests use smaller ones. */
export type DeliveryLimits = { readonly [Name in keyof typeof DELIVERY_LIMITS]: number };

/** Limits of copies of records on other nodes. */
export const COPY_LIMITS = {
  /** Bytes per request, unless a single record is larger. */
  requestBytes: 4 * MIB,
  /** Records and bytes that a holder stores as one copy. */
  copyRecords: 2_000,
  copyBytes: 1 * MIB,
  /** Partitions per request. */
  requestPartitions: 1_000,
  /** Partitions that a node looks at in one turn of its event loop, so that no heartbeat is late. */
  turnPartitions: 500,
  /** Bytes of copies that are compared as one span, and sent again if it differs. */
  spanBytes: 8 * MIB,
  /** Bytes of a partition from which a node asks the owner what it lacks, before it hands them over. */
  offerBytes: 4 * 1024,
  /** Time for a holder to answer, after which the next one gets the request too. */
  answerMs: 300,
  /** How long a holder that is behind waits for the epoch of a request. */
  catchUpMs: 2_000,
  /** How long a holder is absent before its copies are made again on another. */
  absenceMs: 10_000,
  /** How long new records wait after a takeover for the idempotency keys of other nodes, and a departure sends them. */
  keyWaitMs: 3_000,
  /** Copies of a stage's dead letters up to which a status compares those of several holders. */
  comparedLetters: 10_000,
  /** How long a node that stops tries to give up its partitions. */
  leaveMs: 1_000,
} as const;

/** Limits of samples of passing records. */
export const TAP_LIMITS = {
  /** Sampled records per second, tap and node. */
  recordsPerSecond: 10,
  recordsPerSecondMax: 1_000,
  /** Taps per node. */
  taps: 100,
  /** Bytes of an encoded record; longer payloads are cut off. */
  recordBytes: 64 * KIB,
  /** Shown outputs of a transform for one record. */
  outputs: 10,
  /** Bytes of events that wait on a node for the client; further records are skipped. */
  waitingBytes: 1 * MIB,
  /** How long a node waits for records before it answers that there are none. */
  waitMs: 1_000,
  /** A tap that isn't read for this time is closed. */
  idleMs: 10_000,
  /** Unsent bytes of a stream above which events are skipped. */
  unsentBytes: 1 * MIB,
  /** Bytes after which a stream ends, as `TapPipeline` promises. */
  streamBytes: 8 * MIB,
  /** Share of a node's time for the expressions of all taps; further records pass unsearched. */
  searchShare: 0.1,
  /** Longest evaluation without a pause. */
  searchBurstMs: 50,
} as const;

/** Limits of searches in dead letters, and of lists of waiting records. */
export const SEARCH_LIMITS = {
  /** A call returns after this time, so that its client can show progress and stop. */
  callMs: 400,
  /** Dead letters per read. */
  readRecords: 250,
  readBytes: 1 * MIB,
  /** A search pauses after this time. */
  sliceMs: 5,
  /** Share of the time that a search takes while its node delivers records. */
  busyShare: 0.25,
  /** Matches that one call replays or discards. */
  changedRecords: 1_000,
  waitingRecords: 20,
  waitingRecordsMax: 1_000,
  /** Bytes of a list of waiting records. */
  waitingBytes: 2 * MIB,
  /** A search of waiting records counts those that it has not reached by then. */
  waitingSearchMs: 3_000,
} as const;
