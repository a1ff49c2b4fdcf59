/** Warnings of `status` about the size of the state and about clocks. */
import { type Millis, type NodeId, RETENTION_LIMITS } from "../../base/mod.ts";
import { getStateBytes, getStateSizes, type ReplicatedState } from "../state/mod.ts";

export function warnOfStateSize(state: ReplicatedState, maxBytes: number): string[] {
  const share = getStateBytes(state) / maxBytes;
  if (share < RETENTION_LIMITS.stateWarningShare) return [];
  const [[largest] = [""]] = Object.entries(getStateSizes(state)).sort(([, a], [, b]) => b - a);
  const remedy = largest === "group_offsets"
    ? "delete unused ones, set retention.group_offsets_secs, or raise the limit"
    : "delete unused ones, or raise the limit";
  return [
    `the state takes ${Math.floor(100 * share)}% of limits.max_state_bytes, mostly for ` +
    `${largest.replace("_", " ")}; new names are refused at the limit; ${remedy}`,
  ];
}

/** `offsets`: see `ClockMonitor`. */
export function warnOfClocks(ownId: NodeId, offsets: ReadonlyMap<NodeId, Millis>): string[] {
  return [...offsets]
    .filter(([, offsetMs]) => Math.abs(offsetMs) > RETENTION_LIMITS.clockToleranceMs)
    .map(([id, offsetMs]) =>
      `the clock of node ${id} is ${Math.round(Math.abs(offsetMs) / 1_000)} s ` +
      `${offsetMs > 0 ? "ahead of" : "behind"} that of node ${ownId}; tokens and timestamps ` +
      "depend on it; synchronize the clocks"
    );
}

/** A token that was created while a clock was ahead expires too late. */
export function warnOfFutureTokens({ tokens }: ReplicatedState, now: Millis): string[] {
  const count =
    tokens.toArray().filter(({ createdAt, expiresAt }) =>
      expiresAt !== undefined && createdAt > now + RETENTION_LIMITS.clockToleranceMs
    ).length;
  if (count === 0) return [];
  // Clients that may not list tokens see the warning too.
  return [
    `tokens that are dated in the future, and so expire too late: ${count}; check the clocks, ` +
    'then replace these tokens; see "token list"',
  ];
}
