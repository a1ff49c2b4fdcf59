/** The partitions that a service owns, across its consumer groups. */
import type { Revision } from "../../../base/mod.ts";
import type { GroupPartitions, Service } from "./service.ts";
import { NO_OWNED_PARTITIONS, type ServiceRecord } from "./service_record.ts";

type Owner = Pick<Service, "ownedPartitions">;

export function ownedPartitionsIn({ ownedPartitions }: Owner, groupId: string): readonly number[] {
  return ownedPartitions.find((owned) => owned.groupId === groupId)?.partitions ?? [];
}

/** Partition numbers of all groups, ascending and without duplicates. */
export function allOwnedPartitions({ ownedPartitions }: Owner): readonly number[] {
  if (ownedPartitions.length < 2) return ownedPartitions[0]?.partitions ?? [];
  const all = new Set(ownedPartitions.flatMap(({ partitions }) => partitions));
  return [...all].sort((a, b) => a - b);
}

/** Returns a copy of the service that owns `partitions` in this group. */
export function setPartitionsIn(
  service: ServiceRecord,
  groupId: string,
  partitions: readonly number[],
  revision: Revision,
): ServiceRecord {
  const others = service.ownedPartitions.filter((owned) => owned.groupId !== groupId);
  if (partitions.length === 0) return setOwnedPartitions(service, others, revision);
  const index = others.findLastIndex((owned) => owned.groupId < groupId) + 1;
  return setOwnedPartitions(service, others.toSpliced(index, 0, { groupId, partitions }), revision);
}

/** Returns a copy of the service. `owned` must be in code-unit order of the group ids. */
export function setOwnedPartitions(
  service: ServiceRecord,
  owned: readonly GroupPartitions[],
  revision?: Revision,
): ServiceRecord {
  return service.with(
    { ownedPartitions: owned.length === 0 ? NO_OWNED_PARTITIONS : owned },
    revision,
  );
}
