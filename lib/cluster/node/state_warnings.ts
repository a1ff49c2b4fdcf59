/** Problems of a node with the size of the state and with clocks. */
import {
  createProblem,
  type Millis,
  type NodeId,
  type Problem,
  RETENTION_LIMITS,
} from "../../base/mod.ts";
import { getStateBytes, getStateSizes, type ReplicatedState } from "../state/mod.ts";

export function warnOfStateSize(state: ReplicatedState, maxBytes: number): Problem[] {
  const share = getStateBytes(state) / maxBytes;
  if (share < RETENTION_LIMITS.stateWarningShare) return [];
  const [[largest] = [""]] = Object.entries(getStateSizes(state)).sort(([, a], [, b]) => b - a);
  const remedy = largest === "group_offsets"
    ? "delete unused ones, set retention.group_offsets_secs, or raise the limit"
    : "delete unused ones, or raise the limit";
  const text =
    `the state takes ${Math.floor(100 * share)}% of limits.max_state_bytes, mostly for ` +
    `${largest.replace("_", " ")}; new names are refused at the limit; ${remedy}`;
  return [createProblem("state_nearly_full", { text, remedy })];
}

/** `offsets`: see `ClockMonitor`. */
export function warnOfClocks(ownId: NodeId, offsets: ReadonlyMap<NodeId, Millis>): Problem[] {
  return [...offsets]
    .filter(([, offsetMs]) => Math.abs(offsetMs) > RETENTION_LIMITS.clockToleranceMs)
    .map(([id, offsetMs]) =>
      `the clock of node ${id} is ${Math.round(Math.abs(offsetMs) / 1_000)} s ` +
      `${offsetMs > 0 ? "ahead of" : "behind"} that of node ${ownId}; tokens and timestamps ` +
      "depend on it; synchronize the clocks"
    )
    .map((text) => createProblem("clocks_differ", { text }));
}

/** A token that was created while a clock was ahead expires too late. */
export function warnOfFutureTokens({ tokens }: ReplicatedState, now: Millis): Problem[] {
  const count =
    tokens.toArray().filter(({ createdAt, expiresAt }) =>
      expiresAt !== undefined && createdAt > now + RETENTION_LIMITS.clockToleranceMs
    ).length;
  if (count === 0) return [];
  // Clients that may not list tokens see the warning too.
  const text =
    `tokens that are dated in the future, and so expire too late: ${count}; check the clocks, ` +
    'then replace these tokens; see "token list"';
  return [createProblem("clocks_differ", { text })];
}
