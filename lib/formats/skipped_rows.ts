/** Counts the rows of a file that are no records, so that none is left out unreported. */

const REASONS = {
  empty: ["row without values", "rows without values"],
  header: ["row that repeats the header", "rows that repeat the header"],
  comment: ["comment", "comments"],
  footer: ["row of the footer", "rows of the footer"],
} as const;

export type SkipReason = keyof typeof REASONS;

export class SkippedRows {
  readonly #counts = new Map<SkipReason, number>();

  add(reason: SkipReason, count = 1): void {
    if (count > 0) this.#counts.set(reason, (this.#counts.get(reason) ?? 0) + count);
  }

  /** The note about the rows since the last call; undefined if there are none. */
  take(): string | undefined {
    const parts = Array.from(
      this.#counts,
      ([reason, count]) => `${count} ${REASONS[reason][count === 1 ? 0 : 1]}`,
    );
    this.#counts.clear();
    return parts.length === 0 ? undefined : `skipped ${parts.join(", ")}`;
  }
}
