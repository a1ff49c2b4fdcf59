/** Reads the flags of the commands that follow from the table of operations. */
import type { ActionFlag } from "../../api/table/mod.ts";
import type { Invocation } from "./command.ts";
import { UsageError } from "./errors.ts";

/** What each flag is for, if a command has it for only some of its keywords. */
export const FLAG_OWNERS: ReadonlyMap<ActionFlag, string> = new Map([
  ["stage", "pipelines"],
  ["if-revision", "pipelines and jobs"],
  ["if-backlog", "pipelines"],
  ["if-created", "checkpoints"],
]);

export function readActionFlag(flag: ActionFlag, invocation: Invocation): unknown {
  if (flag === "force") return invocation.force;
  if (flag === "stage") return invocation.flagValues.get(flag)?.at(-1);
  return flag === "if-created" ? readTimeGuard(flag, invocation) : readGuard(flag, invocation);
}

export function readTimeGuard(
  flag: "if-created" | "if-failed",
  { flagValues }: Invocation,
): string | undefined {
  const value = flagValues.get(flag)?.at(-1);
  if (value === undefined || !Number.isNaN(Date.parse(value))) return value;
  throw new UsageError(`--${flag}: must be a time in RFC 3339, got ${JSON.stringify(value)}`);
}

export function readGuard(
  flag: "if-revision" | "if-backlog" | "if-run",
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
