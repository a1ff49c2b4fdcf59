/** What a problem does to records, the worst first. */
export const EFFECTS = ["loss", "repeat", "changed", "stalled", "advice"] as const;

export type Effect = typeof EFFECTS[number];

/** Declares a code. `help CODE` and the manual's list of problems are made from it. */
export type CodeDeclaration = {
  readonly effect: Effect;
  /** What has happened, in whole sentences. */
  readonly meaning: string;
  /** What to do, unless the problem has its own remedy. It is written like an error message. */
  readonly remedy: string;
  /** Lets an alert have the text of the problem. Whatever can quote a record must be in its `detail`. */
  readonly quotesNoRecord?: true;
};

/** Negative if `a` is worse than `b`. */
export function compareEffects(a: Effect, b: Effect): number {
  return EFFECTS.indexOf(a) - EFFECTS.indexOf(b);
}

/** Whether the target lacks records, or has wrong ones. A job with such a problem does not end with 0. */
export function isFault({ effect }: { readonly effect: Effect }): boolean {
  return effect === "loss" || effect === "changed";
}
