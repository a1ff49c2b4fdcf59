/** How the ports of a node share its file descriptors, and how they are checked. */
export const PORT_LIMITS = {
  /** Part of the descriptors that stays free of clients, for files and outgoing connections. */
  reserveShare: 1 / 4,
  /** An idle node has about half of these open. */
  reserveMin: 96,
  reserveMax: 1_024,
  /** Part of the clients' descriptors that is kept for each port, whatever the others get. */
  guaranteedShare: 1 / 12,
  /** Enough for two peers, or for a health check beside a client. */
  guaranteedMin: 4,
  guaranteedMax: 128,
  /** With this many descriptors, the ports reach their own limits of connections first. */
  ampleDescriptors: 16_384,
  /** Connections that wait in the kernel for a port; the default of `node:net`. */
  backlog: 511,
  /** A port that has accepted nothing for this many checks gets a connection from its own node. */
  idleChecks: 4,
  /** Checks after which the port must have accepted that connection. */
  probeChecks: 2,
  checkMs: 1_000,
  /** A check that is later than this does not count. */
  lateCheckMs: 200,
  /** Minimum time between two warnings about refused connections. */
  warningMs: 60_000,
} as const;
