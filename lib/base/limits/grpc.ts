import { KIB, MIB } from "./units.ts";

/** Limits of the public API, which protect clients from each other. */
export const GRPC_LIMITS = {
  /** Concurrent calls per connection. */
  concurrentStreams: 1_024,
  /** A connection whose keepalive ping is not answered within this time is closed. */
  keepaliveTimeoutMs: 20_000,
  /** Time that a client has to close a connection which the server has ended. */
  lingerMs: 1_000,
  /** Bytes of a status message, percent-encoded; clients reject headers above 8 KiB. */
  statusBytes: 4 * KIB,
  /** Unanswered heartbeats per stream; at this number the stream is not read. */
  pendingHeartbeats: 1_024,
  /** Services of one connection that do not suspend each other; above it the least recently used one can be. */
  siblingServices: 256,
  /** Bytes that all watches hold for their clients, unless `grpc.max_unread_bytes` is set. */
  unreadBytes: 64 * MIB,
  /** Bytes of responses that all bidirectional streams hold for their clients. */
  unreadResponseBytes: 256 * MIB,
  /** How often these two limits are checked. */
  unreadCheckMs: 500,
  /** A client that has not taken a write for this time counts as not reading. */
  stalledMs: 5_000,
  /** Time to read the rest of a stream that has ended at one of these limits. */
  unreadMs: 20_000,
  /** Bytes of batches queued per push stream; at this size the stream is not read. */
  queuedPushBytes: 4 * MIB,
  queuedPushBatches: 1_024,
  /** Bytes of batches queued on all push streams. Above it a push fails with RESOURCE_EXHAUSTED. */
  totalQueuedPushBytes: 256 * MIB,
  pushRetryAfterMs: 1_000,
  /** How often the backpressure level of a paused source is updated. */
  backpressurePollMs: 200,
  /** How often the clients of open streams are checked for revoked and expired tokens. */
  revalidationIntervalMs: 5_000,
  /** How often grpc.health.v1 is updated with whether there is a leader. */
  healthIntervalMs: 250,
  /** Bytes of all calls of unknown clients; above it the connection with the most is closed. */
  anonymousBytes: 64 * MIB,
  /** Bytes that count for each of these calls, besides its requests. */
  openCallBytes: 16 * KIB,
  /** Names per audit event, and characters per name. */
  auditedNames: 20,
  auditedNameLength: 256,
  /** Requests per reflection or health stream. */
  ecosystemStreamRequests: 1_000,
  /** Bytes that are encoded and written before other work runs. */
  sliceBytes: 256 * KIB,
  /** Encoded bytes of one response that are kept until it is sent; the rest is encoded again. */
  cachedResponseBytes: 2 * MIB,
  /** Unsent bytes of a stream at which a watch or a backup pauses. */
  unsentBytes: 128 * KIB,
  /** Bytes of encoded events cached for other watches. */
  encodedEventBytes: 8 * MIB,
  /** Services that are encoded before other work runs. */
  sliceServices: 1_000,
  /** Services that are matched against a filter before other work runs. */
  sliceFilterChecks: 10_000,
} as const;

/** How long a stopping server waits for running calls before it cancels them. */
export const STOP_GRACE_MS = 5_000;
