/** Ranges of the settings. Both ends are included, except `above`. */
export const CONFIG_LIMITS = {
  nodeId: { min: 1, max: Number.MAX_SAFE_INTEGER },
  electionTimeoutMs: { min: 10, max: 600_000 },
  heartbeatIntervalMs: { min: 1, max: 300_000 },
  snapshotInterval: { min: 1, max: 1_000_000_000 },
  maxTotalRecords: { min: 1, max: 1_000_000_000 },
  maxPerStage: { min: 1, max: 1_000_000_000 },
  backpressureThreshold: { above: 0, max: 1 },
  copies: { min: 1, max: 2 },
  maxRuns: { min: 1, max: 1_000 },
  runLeaseSecs: { min: 2, max: 600 },
  ownerTimeoutSecs: { min: 2, max: 600 },
  maxDeadLettersInARow: { min: 1, max: 1_000_000_000 },
  maxDeadLetterBytes: { min: 1_048_576, max: 1_099_511_627_776 },
  /** Protobuf messages are limited to 2 GiB. */
  maxMessageSize: { min: 1_024, max: 1_073_741_824 },
  keepaliveIntervalSecs: { min: 1, max: 86_400 },
  maxConnections: { min: 1, max: 1_000_000 },
  maxStreamsPerConnection: { min: 1, max: 65_536 },
  maxWatches: { min: 1, max: 1_000_000 },
  maxUnreadBytes: { min: 1_048_576, max: 17_179_869_184 },
  maxStateBytes: { min: 1_048_576, max: 1_099_511_627_776 },
  /** Up to ten years. */
  alertsAfterMs: { min: 1_000, max: 86_400_000 },
  retentionSecs: { min: 0, max: 315_360_000 },
  memoryThreshold: { above: 0, max: 1 },
  sidecarHeartbeatIntervalSecs: { min: 1, max: 600 },
  dnsTtlSecs: { min: 0, max: 3_600 },
  /** UTF-8 bytes of a path on Linux. */
  dataDirBytes: 4_096,
  peers: 30,
  stepPaths: 100,
  stepAddresses: 100,
  hostnames: 100,
  dnsNetworks: 100,
  clusterSecretLength: { min: 32, max: 1_024 },
  /** Length of the settings file. */
  fileChars: 262_144,
  /** Length of an invalid value in an error message. */
  shownChars: 80,
} as const;
