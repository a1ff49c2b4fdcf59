/** A trigger or rule can skip a row without an error. The number of written rows shows that. */
import { type Query, rowCountOf } from "../connection/database.ts";

export type RowCheck = {
  readonly table: string;
  readonly count: number;
  /**
   * Selects as `count` the items of `$1` that the table does not reflect. Set if fewer rows can be right, as
   * for a row that is unchanged or absent.
   */
  readonly unapplied: string | undefined;
};

/** The result of a statement that has its writes in `with`, and so no count in its command tag. */
export type Summary = {
  readonly written?: number;
  readonly hasRepeats: boolean;
  /** Whether a written row does not match `replaceWhere`. A plain insert returns it for each row. */
  readonly isOutside?: boolean;
};

/** Call right after the statement is sent, before a later one can change its rows. */
export async function countSkipped(
  query: Query,
  { count, unapplied }: RowCheck,
  parameters: readonly string[],
  answer: Promise<readonly Summary[]>,
): Promise<number> {
  const [rows, found] = await Promise.all([
    answer,
    unapplied === undefined ? undefined : query<{ count: number }>(unapplied, parameters),
  ]);
  const written = rows[0]?.written ?? rowCountOf(rows) ?? count;
  return Math.max(0, Math.min(count - written, found?.[0]?.count ?? count));
}
