/** How commands remove the offsets of groups, expired tokens, and partitions whose input is gone. */
import type { Millis } from "../../../base/mod.ts";
import { type ApplyContext, type Outcome, refuse } from "../command.ts";
import type { ReadonlyGroupOffsetTable } from "../groups/group_offset_table.ts";
import type { ReadonlyGroupTable } from "../groups/group_table.ts";
import type { StateParts } from "../state_parts.ts";
import type { SourceEffect } from "../sources/rules.ts";
import type { SourceOffset } from "../sources/source_offset_table.ts";
import { isExpired } from "../tokens/rules.ts";
import type { ReadonlyTokenTable } from "../tokens/token_table.ts";
import type {
  AgeState,
  DeleteGroupOffsets,
  RetiredPartition,
  RetirePartitions,
} from "./commands.ts";

type GroupTables = {
  readonly groupOffsets: ReadonlyGroupOffsetTable;
  readonly groups: ReadonlyGroupTable;
};

/** The groups that have offsets, but no members. O(groups). */
export function findIdleGroups(
  { groupOffsets, groups }: GroupTables,
): string[] {
  return Array.from(groupOffsets.values(), ({ groupId }) => groupId)
    .filter((groupId) => groups.get(groupId) === undefined);
}

/** O(tokens). */
export function findExpiredTokens(
  { tokens }: { readonly tokens: ReadonlyTokenTable },
  time: Millis,
): string[] {
  return tokens.toArray().filter((token) => isExpired(token, time)).map(({ name }) => name);
}

export function ageState(
  parts: StateParts,
  { elapsedMs, groupOffsetsMs, expiredTokensMs }: AgeState,
  { time }: ApplyContext,
): Outcome<AgeState> {
  const { idleGroups, expiredTokens } = parts.retention;
  const groupIds = addAge(idleGroups, findIdleGroups(parts), elapsedMs, groupOffsetsMs);
  for (const groupId of groupIds) parts.groupOffsets.remove(groupId);
  const names = addAge(expiredTokens, findExpiredTokens(parts, time), elapsedMs, expiredTokensMs);
  for (const name of names) parts.tokens.remove(name);
  return { ok: true, result: { changed: groupIds.length + names.length > 0 } };
}

/** Adds `elapsedMs` to the age of each unused name, and forgets the others. Returns the names that have reached the retention. */
function addAge(
  ages: Map<string, Millis>,
  unused: readonly string[],
  elapsedMs: Millis,
  retentionMs: Millis,
): string[] {
  const before = new Map(ages);
  ages.clear();
  if (retentionMs === 0) return [];
  const due: string[] = [];
  for (const name of unused) {
    const known = before.get(name);
    // A name that is new here can have been in use until just now.
    const ageMs = known === undefined ? 0 : known + elapsedMs;
    if (ageMs >= retentionMs) due.push(name);
    else ages.set(name, ageMs);
  }
  return due;
}

export function deleteGroupOffsets(
  { groups, groupOffsets, retention }: StateParts,
  { groupId, sourceId }: DeleteGroupOffsets,
): Outcome<DeleteGroupOffsets> {
  if (groups.get(groupId) !== undefined) {
    return refuse(
      "failed_precondition",
      `group ${
        JSON.stringify(groupId)
      } has members, which would lose their offsets; stop them first`,
    );
  }
  const deletedPartitions = groupOffsets.remove(groupId, sourceId);
  if (groupOffsets.get(groupId) === undefined) retention.idleGroups.delete(groupId);
  return { ok: true, result: { deletedPartitions } };
}

export function retirePartitions(
  parts: StateParts,
  command: RetirePartitions,
  { time }: ApplyContext,
): SourceEffect<RetirePartitions> {
  const applied = command.partitions.map((entry) => retire(parts, command, entry, time));
  const ownershipChanges = command.change === "forget"
    ? command.partitions.filter((_, i) => applied[i])
    : [];
  return { outcome: { ok: true, result: { applied } }, ownershipChanges };
}

function retire(
  parts: StateParts,
  { nodeId, change }: RetirePartitions,
  entry: RetiredPartition,
  time: Millis,
): boolean {
  const { sourceId, partition, epoch, offset } = entry;
  const current = parts.offsets.get(sourceId)?.get(partition);
  const ownership = parts.offsets.ownership(sourceId, partition);
  if (current?.offset !== offset || ownership.epoch !== epoch) return false;
  if ((ownership.owner ?? nodeId) !== nodeId) return false;
  switch (change) {
    case "gone":
      parts.offsets.put(sourceId, partition, { ...current, goneAt: time });
      return true;
    case "back": {
      const { goneAt: _, ...present } = current;
      parts.offsets.put(sourceId, partition, present);
      return true;
    }
    case "forget":
      return forget(parts, entry, current);
  }
}

/** Keeps a partition while other nodes may hold records of it, or while it lists a loss. */
function forget(
  { offsets, watermarks, removedNodes, retention: { forgotten } }: StateParts,
  { sourceId, partition }: RetiredPartition,
  { offset, goneAt, ownership }: SourceOffset,
): boolean {
  const isSettled = (ownership?.earlier.length ?? 0) === 0;
  const hasLoss = removedNodes.lost.get(sourceId)?.has(partition) === true;
  if (goneAt === undefined || !isSettled || hasLoss) return false;
  offsets.remove(sourceId, partition);
  watermarks.remove(sourceId, partition);
  const before = forgotten.get(sourceId) ?? { offset, goneAt };
  forgotten.set(sourceId, {
    offset: offset > before.offset ? offset : before.offset,
    goneAt: Math.max(goneAt, before.goneAt),
  });
  return true;
}
