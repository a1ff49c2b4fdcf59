/** Chooses how many messages the server may send without an ack. */
import { QUEUE_LIMITS } from "../../steps/queues/limits.ts";

/** The prefetch before any size is known. A single active consumer can have to keep it, so a lower one would be slow. */
export const FIRST_PREFETCH = QUEUE_LIMITS.firstFetchCount;

export type Demand = {
  /** Messages that fit into the pipeline after those that have arrived. */
  readonly room: number;
  /** Average size of the last messages. */
  readonly messageBytes: number;
  readonly isSingleActive: boolean;
};

/** Returns `current` while that suits, since each change takes several requests. */
export function choosePrefetch(current: number, demand: Demand): number {
  const fitting = QUEUE_LIMITS.fetchBytes / (demand.messageBytes + 1);
  const least = demand.isSingleActive ? 2 * FIRST_PREFETCH : 1;
  const room = Math.max(1, Math.min(Math.max(demand.room, least), fitting));
  return room >= current && room < 4 * current ? current : Math.ceil(room / 2);
}
