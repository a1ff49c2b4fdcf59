import { MIB } from "./units.ts";

/** Limits of the option `multiline`. */
export const MULTILINE_LIMITS = {
  /** Default and range of the time for which a record waits for its next line. */
  timeoutMs: 1_000,
  timeoutMsMin: 10,
  timeoutMsMax: 60_000,
  /** A record that keeps growing ends after this number of timeouts. */
  timeouts: 10,
  /** Default and limit of the bytes of a joined record. */
  bytes: 1 * MIB,
  bytesMax: 4 * MIB,
  /** Lines of a joined record. A short line takes far more memory than its bytes. */
  lines: 20_000,
  /** Lines of an exception's message, which only a later frame identifies. */
  tentativeLines: 100,
} as const;
