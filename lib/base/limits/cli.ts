/** Limits of the command line client. */
export const CLI_LIMITS = {
  /** Time to connect to a node before the next one is tried. */
  connectTimeoutMs: 3_000,
  /** Time for a response; longer than a node waits for a leader and for a proposal. */
  callTimeoutMs: 15_000,
  /** A stream fails if its node does not answer a ping in time. */
  pingIntervalMs: 3_000,
  pingTimeoutMs: 5_000,
  /** `run job` asks for the status of its run at this interval. */
  runPollMs: 250,
  /** It says what a run waits for after this time, and gives up on a cluster after that one. */
  quietWaitMs: 2_000,
  runOutageMs: 300_000,
  /** `status` leaves out the jobs after this time, since it must work without a majority. */
  jobCountTimeoutMs: 1_000,
  /** `register` sends heartbeats at this interval. Its lease lasts three of them. */
  heartbeatIntervalMs: 3_000,
  /** Time for a node to answer one. The lease outlasts two nodes that hang. */
  heartbeatTimeoutMs: 2_000,
  /** Longer, since a repeated `Register` replaces the one that is still in progress. */
  registerTimeoutMs: 5_000,
  /** How long `register` waits for its deregistration before it passes on a signal. */
  signalDelayMs: 2_000,
  /** How long a command that may have got Ctrl-C has to end, before `register` passes on SIGINT. */
  interruptGraceMs: 10_000,
  /** Characters of the reason why a check has failed. */
  checkReasonLength: 300,
  /** Pause of `get --watch` after all nodes have failed. */
  watchRetryMs: 1_000,
  /** Time for a node to create a snapshot of a large state. */
  snapshotTimeoutMs: 300_000,
  /** How long the hand-over before the removal of a node may make no progress. */
  handOverTimeoutMs: 60_000,
  /** How often the status of a pipeline is read to wait for its records. */
  statusPollMs: 500,
  /** Number of such reads after which a blocked stage is no longer waited for. */
  blockedPolls: 10,
  /** Dead letters per request, so that it is finished in time. */
  replayedRecords: 500,
  /** Bytes of corrected records per request. */
  correctedBytes: 1 << 20,
  concurrentCalls: 8,
  /** Pipelines in one list whose status is read, which asks every node for its records. */
  pipelineStatuses: 100,
  /** Held or lost partitions that `describe` shows in its table. */
  listedPartitions: 100,
  /** Time for a health check, including the connection. */
  probeTimeoutMs: 3_000,
} as const;

/** The start of the line with which a node answers on its gRPC port while it waits for its peers. */
export const WAITING_NOTICE = "the node waits for its --peers: ";
