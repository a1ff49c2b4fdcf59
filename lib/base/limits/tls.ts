import { KIB, MIB } from "./units.ts";

/** Limits of TLS connections, and of the files that configure them. */
export const TLS_LIMITS = {
  /** How often the files are compared with what is in use. */
  reloadIntervalMs: 5_000,
  /** Time for a TLS handshake. */
  handshakeMs: 5_000,
  /** Time for a connection to an HTTPS server, with its proxy and handshake. */
  connectMs: 30_000,
  /** Time after which an unused connection to an HTTPS server is closed. Many servers close it after 5 s. */
  idleMs: 4_000,
  /** Unfinished handshakes per port; above it the oldest of them is closed. */
  pendingHandshakes: 1_000,
  /** Bytes that a client can send before its handshake starts: two TLS records. */
  helloBytes: 32 * KIB,
  /** Failed handshakes on all ports within `floodWindowMs` that are a flood. */
  floodFailures: 50,
  floodWindowMs: 1_000,
  /** Pause between two handshakes of unknown clients during a flood. */
  floodPauseMs: 1,
  /** Clients whose successful handshake is remembered. */
  knownClients: 10_000,
  /** TLS connections of one port after which the memory of closed ones is freed. */
  connectionsPerCollection: 500,
  /** An allocation of this size makes V8 start a garbage collection. */
  collectionTriggerBytes: 128 * MIB,
  /** Time before its expiry from which a certificate is reported. */
  expiryWarningMs: 7 * 24 * 3_600_000,
  /** Certificates of the other side that are used to verify it. */
  chainCertificates: 6,
  /** Client certificates that can resume a session; above it the least recently used one cannot. */
  verifiedClients: 100_000,
  /** The subjects of all certificates in a CA file, which are part of one handshake message. */
  authorityNamesBytes: 30 * KIB,
  /** Smallest RSA key that TLS can sign with. */
  rsaKeyMinBits: 2_048,
  /** Size of one file. */
  fileBytes: 1_048_576,
} as const;
