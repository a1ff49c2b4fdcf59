import type { ProblemCode } from "../base/mod.ts";
import type { NoticeKey, Reporter } from "./step.ts";

/** The decision of a source to give up its position in an input. */
export type ReadAgain = {
  /** Such as the name of a file. */
  readonly input: string;
  /** Follows "since". */
  readonly reason: string;
  /** Whether a sink is known to update rows by their key. */
  readonly hasKey?: boolean | undefined;
  /** Whether the user has asked for it, or the sinks absorb all repeats. */
  readonly isHarmless?: boolean;
  /** Whether all that the input has is newer than the position. Only its writer can then repeat records. */
  readonly isAllNew?: boolean;
};

/**
 * Every source calls it before it reads an input from its start although it has a position in it.
 * `undefined` withdraws the warning.
 */
export function reportReadAgain(
  status: Reporter,
  key: Exclude<NoticeKey, symbol>,
  decision: ReadAgain | undefined,
): void {
  // Only a new warning is logged.
  status.report({ kind: "warning", key: `again ${key}`, text: undefined });
  if (decision === undefined) return;
  const effect = decision.hasKey ? ", and overwrite newer rows with the same key" : "";
  status.report({
    kind: "warning",
    code: codeOf(decision),
    isEvent: true,
    key: `again ${key}`,
    text:
      `${decision.input} is read from its start, since ${decision.reason}; records can arrive again${effect}`,
  });
}

function codeOf({ isHarmless, isAllNew }: ReadAgain): ProblemCode {
  if (isHarmless) return "table_read_again";
  return isAllNew ? "repeats_possible" : "input_read_again";
}
