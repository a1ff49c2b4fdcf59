/** Limits of a followed log. */
export const LOG_LIMITS = {
  /** Time without a change after which the last line of a rotated file is complete, and a deleted file is closed. */
  restMs: 5_000,
  /** Time without a change for which every rotated file is watched for late lines. */
  lateMs: 300_000,
  /** The newest files of a log, which are watched for as long as they are in its folder. */
  watchedFiles: 8,
  /** Files of a log that are open at the same time. Further ones wait in the folder. */
  heldFiles: 1_000,
  /** Read files that a position lists, and unread ones. */
  storedFiles: 32,
  /** Files that a path remembers although they are of another log, or have left its folder. */
  foreignFiles: 4,
  /** Delay of a poll from which a whole file can have come and gone unseen. */
  blindMs: 1_500,
  /** Time from the last line of a file to the creation of the next, within which no file is between them. */
  seamMs: 100,
  /** Time by which the copy of a log can be older than its truncation. */
  copyMs: 60_000,
} as const;
