import { type NodeId, type Revision, WORKER_LIMITS } from "../../../base/mod.ts";

export type EnrolledWorker = {
  readonly nodeId: NodeId;
  readonly incarnation: string;
  /** Only in feature version 7: when a voter's disk was lost, until the dead letters are copied again; otherwise 0. */
  readonly uncopiedSince: Revision;
};

/**
 * The workers of a cluster. Their ids are consecutive, so a removed one needs no entry. Immutable: each change
 * replaces it.
 */
export type Workers = {
  /** Precedes the first worker. The ledgers of removed workers are summed up under it. */
  readonly baseId: number;
  /** The id of the newest worker; `baseId` if there has been none. */
  readonly lastId: number;
  /** The workers that are not removed, ascending by id. */
  readonly current: readonly EnrolledWorker[];
};

export const NO_WORKERS: Workers = {
  baseId: WORKER_LIMITS.baseId,
  lastId: WORKER_LIMITS.baseId,
  current: [],
};

export function hasHadWorkers({ baseId, lastId }: Workers): boolean {
  return lastId > baseId;
}

/** Whether the node is a worker, or was one. */
export function isWorker({ baseId, lastId }: Workers, id: number): boolean {
  return id > baseId && id <= lastId;
}

export function findWorker({ current }: Workers, id: number): EnrolledWorker | undefined {
  return current.find(({ nodeId }) => nodeId === id);
}

export function isRemovedWorker(workers: Workers, id: number): boolean {
  return isWorker(workers, id) && findWorker(workers, id) === undefined;
}

export function countRemovedWorkers({ baseId, lastId, current }: Workers): number {
  return lastId - baseId - current.length;
}

/** Whether no voter may get the id. */
export function isReservedId(workers: Workers, id: number): boolean {
  return hasHadWorkers(workers) && isInRange(workers.baseId, id);
}

/** The lowest base from `lowest` on whose range has none of the `taken` ids. */
export function findFreeBase(lowest: number, taken: readonly number[]): number {
  return taken.toSorted((a, b) => a - b)
    .reduce((base, id) => isInRange(base, id) ? id + WORKER_LIMITS.baseId : base, lowest);
}

function isInRange(baseId: number, id: number): boolean {
  return id >= baseId && id <= baseId + WORKER_LIMITS.idCount;
}
