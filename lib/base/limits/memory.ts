import { MIB } from "./units.ts";

/** The budget of memory for what a node reads and delivers, and its starts after crashes. */
export const MEMORY_LIMITS = {
  /** Share of the memory limit. The rest is for the program, the state, requests and garbage. */
  budgetShare: 1 / 4,
  /** Share of the budget that stays free below the threshold while claims wait, so that requests are still served. */
  headroomShare: 1 / 2,
  /** A claim up to this size needs no turn, while all such claims have less than `smallShare` of the budget. */
  smallBytes: 2 * MIB,
  smallShare: 1 / 2,
  /** Share of the budget for records that are not stored yet, from which no read exceeds the budget. */
  unstoredShare: 1 / 2,
  /** Memory for each byte of text or of a page that is being read, and for each byte in delivery. */
  perByte: 4,
  /** Memory for each byte of a file that is read in blocks, and the most that is reserved for one. */
  perBlockFileByte: 16,
  blockFileBytes: 64 * MIB,
  /** How often the budget looks at its line. */
  checkMs: 50,
  /** Time for which the line stands still, after which the measured memory of the holders replaces their claims. */
  settleMs: { delivery: 2_000, read: 30_000 },
  /** An API can drop a response that has waited for so long. */
  droppedResponseMs: 1_000,
  /** How long a blocked pipeline keeps its memory while others wait. */
  blockedHoldMs: 250,
  /** Time after which a resting pipeline asks again although no memory is spare; it doubles up to the maximum. */
  restMs: 30_000,
  restMaxMs: 300_000,
  /** Share of the memory limit above which a crash is taken for a lack of memory. */
  tightShare: 0.7,
  /** Crashes in a row for lack of memory, after which pipelines start one at a time. */
  crashesForTrials: 2,
  /** How often a node that has crashed measures its memory. */
  trialCheckMs: 20,
  /** A pipeline has started when its node has not grown for this time. The time of a suspect is `suspectQuietMs`. */
  trialQuietMs: 200,
  suspectQuietMs: 5_000,
  /** The next pipeline starts after this time at the latest. */
  trialMaxMs: 30_000,
  /** Time without a crash after the last trial, after which the crashes are forgotten. */
  stableMs: 300_000,
} as const;
