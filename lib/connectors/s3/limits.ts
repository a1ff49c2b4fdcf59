/** Limits of the `s3` source. */
export const S3_LIMITS = {
  /** Finished objects that the position of an `s3` source knows one by one. */
  knownObjects: 2_000,
  /** Age from which an object needs no place among those. */
  settleMs: 10_000,
  /** New objects that it keeps of a listing. For more, it lists again while it reads. */
  listedObjects: 10_000,
  /** Objects up to which a running source compares a listing with the one before it. */
  comparedObjects: 2_000_000,
  /** Below the prefix of a directory bucket, whose listing is sorted in memory. */
  directoryObjects: 500_000,
  /** Characters of `match` up to which the position has it, to recognize an edit. */
  storedMatchChars: 1_000,
} as const;
