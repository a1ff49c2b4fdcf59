import { KIB, MIB } from "./units.ts";

/** Limits of the HTTP API. */
export const API_LIMITS = {
  /** Bytes of a request; a corrected payload is its largest part. */
  bodyBytes: 16 * MIB,
  /** Bytes of a request from a client that has not signed in yet. */
  anonymousBodyBytes: 16 * KIB,
  /** Bytes of all requests that are being received. */
  pendingBodyBytes: 64 * MIB,
  /** Dead letters that one request replays or discards; clients repeat it for the rest. */
  deadLettersPerRequest: 1_000,
  /** Items in a list, unless the client asks for more. */
  pageSize: 100,
  /** Instances that the list for Prometheus reads at once. */
  discoveryPageSize: 1_000,
  /** Bytes of a payload in a list. */
  listedPayloadBytes: 4 * KIB,
  /** Sample records of a trial, and characters of each. */
  trialRecords: 20,
  trialRecordChars: 256 * KIB,
  /** Steps of a record, and outputs of a step, that a trial shows. */
  trialSteps: 100,
  trialOutputs: 10,
  trialMs: 10_000,
  /** Trials that run or wait on a node. */
  waitingTrials: 8,
  /** Counters whose rate a node remembers. */
  counters: 100_000,
  /** The shortest time between two readings of a counter. */
  rateReadingMs: 900,
  /** A rate is the average over this time, so that a slow source does not look idle. */
  rateWindowMs: 10_000,
  /** A rate is unknown after a longer time without a reading. */
  rateWindowMaxMs: 30_000,
  /** Streams of events per node, and per network address and identity. */
  streams: 1_000,
  streamsPerClient: 32,
  /** Delay before a refused stream should be tried again. */
  retryStreamMs: 10_000,
  /** Time between two events for the same path. */
  eventIntervalMs: 1_000,
  /** Pipelines and services that a watched list reads per second: a large state is read less often. */
  watchedPipelinesPerSecond: 100,
  watchedServicesPerSecond: 10_000,
  /** An event is sent again after this time, even if it has not changed. */
  repeatEventMs: 10_000,
  /** Average bytes per second of one watched path: large responses are sent less often. */
  eventBytesPerSecond: 100 * KIB,
  /** Bytes of a sample of records that wait for a client; further records are left out. */
  unreadBytes: 1 * MIB,
  /** A client that has not read an event for this time is disconnected. */
  unreadEventMs: 30_000,
  /** A comment is sent after this time without an event, so that each side notices the loss of the other. */
  keepaliveMs: 2_000,
} as const;
