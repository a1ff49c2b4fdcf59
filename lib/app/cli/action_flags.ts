/** Reads the flags of the commands that follow from the table of operations. */
import type { ActionFlag } from "../../api/table/mod.ts";
import type { Invocation } from "./command.ts";
import { UsageError } from "./errors.ts";

export const ACTION_FLAGS: readonly ActionFlag[] = [
  "stage",
  "force",
  "if-revision",
  "if-run",
  "if-backlog",
];

export function readActionFlag(flag: ActionFlag, invocation: Invocation): unknown {
  if (flag === "force") return invocation.force;
  return flag === "stage" ? invocation.flagValues.get(flag)?.at(-1) : readGuard(flag, invocation);
}

export function readGuard(
  flag: Extract<ActionFlag, `if-${string}`>,
  { flagValues }: Invocation,
): number | undefined {
  const value = flagValues.get(flag)?.at(-1);
  if (value === undefined) return undefined;
  // On the wire, a revision of 0 turns the check off.
  const min = flag === "if-revision" ? 1 : 0;
  if (/^\d{1,15}$/.test(value) && Number(value) >= min) return Number(value);
  throw new UsageError(
    `--${flag}: must be an integer of at least ${min}, got ${JSON.stringify(value)}`,
  );
}
