/** Limits of the `socket` source. */
export const SOCKET_LIMITS = {
  /** Default and limit of the bytes of a line. As JSON, a line can grow sixfold. */
  lineBytes: 65_536,
  lineBytesMax: 1_048_576,
  /** Default and limit of the connections to a source on one node. */
  connections: 1_000,
  connectionsMax: 100_000,
  /** The share of the node's file descriptors that all sources together may use. */
  descriptorShare: 0.25,
  /** Records and bytes that wait for the disk. */
  inboxRecords: 20_000,
  inboxBytes: 8 * 1_048_576,
  /** The receive buffer that a UDP socket asks for. It holds over 10,000 short messages. */
  udpBufferBytes: 8 * 1_048_576,
  /** Time from a stop for which connections are read, and for which their messages may wait for the disk. */
  drainMs: 3_000,
  storeMs: 15_000,
  /** A stop gives up earlier if no message is stored for so long. */
  stallMs: 6_000,
  /** A stop multiplies the room of the inbox, so that a slow disk does not leave input unread. */
  drainFactor: 2,
} as const;
