/** The ways in which rows reach a table, and the order in which they are tried. */

/**
 * From the fastest to the one that takes every row. All give the table the same rows.
 * - `lines`: lines of `COPY` pass unchanged, into columns of their own types.
 * - `cells`: values go from cells to the database, without a record for each row.
 * - `ahead`: rows are sent right behind the check that their tables are unchanged.
 * - `checked`: the tables are read, created or altered first.
 */
export type Strategy = "lines" | "cells" | "ahead" | "checked";

export type WriteFacts = {
  /** The tables exist, are known, and need no change for these rows. */
  readonly areTablesReady: boolean;
  /** The sink has `exactlyOnce`, which checks each row. */
  readonly tracksProgress: boolean;
  readonly input:
    /** A whole call. If no strategy writes it, its records become rows. */
    | {
      readonly kind: "bulk";
      readonly takesLines: boolean;
      readonly takesCells: boolean;
      /** The sink has `deletes`, so a record can also remove a row. */
      readonly hasChanges: boolean;
      /** The server was overloaded by so many rows. */
      readonly isTooLarge: boolean;
      /** The cells of a recent call were refused. */
      readonly areCellsPaused: boolean;
    }
    | {
      readonly kind: "rows";
      readonly sendsAhead: boolean;
      /** Some rows are changes of a mirror and others not, or a table has rows of several definitions. */
      readonly isMixed: boolean;
    };
};

export function planWrite({ areTablesReady, tracksProgress, input }: WriteFacts): Strategy[] {
  const isPlain = areTablesReady && !tracksProgress;
  if (input.kind === "rows") {
    return isPlain && input.sendsAhead && !input.isMixed ? ["ahead", "checked"] : ["checked"];
  }
  const plan: Strategy[] = [];
  if (!isPlain || input.isTooLarge) return plan;
  if (input.takesLines) plan.push("lines");
  if (input.takesCells && !input.hasChanges && !input.areCellsPaused) plan.push("cells");
  return plan;
}

/**
 * The result of one attempt. Unless it is `written`, the transaction has left nothing.
 * - `declined`: the next strategy is tried.
 * - `repeat`: the facts have changed, as by a column that must be widened, so the write is planned again.
 */
export type Outcome = "written" | "declined" | "repeat";

/** Returns the strategy that has written the rows; undefined if all have declined. */
export async function runPlan(
  readFacts: () => WriteFacts,
  attempt: (strategy: Strategy) => Promise<Outcome>,
): Promise<Strategy | undefined> {
  let plan = planWrite(readFacts());
  for (let strategy; (strategy = plan.shift()) !== undefined;) {
    const outcome = await attempt(strategy);
    if (outcome === "written") return strategy;
    if (outcome === "repeat") plan = planWrite(readFacts());
  }
  return undefined;
}
