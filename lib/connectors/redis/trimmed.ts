/** Finds the entries that a stream has dropped before a consumer group read them. */
import type { Client } from "./client.ts";
import type { GroupState } from "./group_state.ts";
import { isBefore } from "./position.ts";

/**
 * Redis 7.0 does not count such entries as read, so they would be found again and again. The script adds them, unless a
 * newer server has. Outside a script, `SETID` could undo the read of another consumer.
 */
const ADD_TO_READ_COUNT = `for _, group in ipairs(redis.call('XINFO', 'GROUPS', KEYS[1])) do
  if group[2] == ARGV[1] and group[10] and group[10] < tonumber(ARGV[2]) then
    redis.call('XGROUP', 'SETID', KEYS[1], ARGV[1], group[8], 'ENTRIESREAD', group[10] + ARGV[3])
  end
end`;

/** Counts the entries before the group's next one. The ids show that only at either end of the stream. */
function countPassed(state: GroupState): number | undefined {
  const { addedCount, length, firstId, highestId, deliveredId } = state;
  if (firstId === undefined || isBefore(deliveredId, firstId)) return addedCount - length;
  return deliveredId === highestId ? addedCount : undefined;
}

/** Whether the ids confirm the server's count of read entries. Redis 7.0 loses that count when it restarts from its AOF. */
export function isCountConfirmed(state: GroupState): boolean {
  const passedCount = countPassed(state);
  return passedCount !== undefined && passedCount === (state.readCount ?? passedCount);
}

/** `earlier` stands in for the server's count, which a group lacks until its first read. */
export function countTrimmed(state: GroupState, earlier: GroupState | undefined): number {
  const { firstId, highestId, deliveredId } = state;
  if (!isBefore(deliveredId, firstId ?? highestId)) return 0;
  const readCount = state.readCount ??
    (earlier?.deliveredId === deliveredId ? countPassed(earlier) : undefined);
  return Math.max(0, (countPassed(state) ?? 0) - (readCount ?? Infinity));
}

/** Whether the stream has dropped entries, and nothing tells which of them a group without a count was to read. */
export function mayHaveMissed(state: GroupState): boolean {
  const { addedCount, length, firstId, highestId, deliveredId, readCount } = state;
  return readCount === undefined && addedCount > length &&
    isBefore(deliveredId, firstId ?? highestId);
}

/** Raises the server's count by `missingCount` if it is below `expected`. Returns false if the user may not run the script. */
export function addToReadCount(
  client: Client,
  { stream, group }: { readonly stream: string; readonly group: string },
  { expected, missingCount }: { readonly expected: number; readonly missingCount: number },
): Promise<boolean> {
  const command = ["EVAL", ADD_TO_READ_COUNT, "1", stream, group, `${expected}`, `${missingCount}`];
  return client.sendCommand(command).then(() => true, () => false);
}
