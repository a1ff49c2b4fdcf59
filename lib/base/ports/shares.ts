/** Divides file descriptors between the ports of a node. */
import { PORT_LIMITS } from "../mod.ts";

function clamp(value: number, min: number, max: number): number {
  return Math.min(max, Math.max(min, Math.floor(value)));
}

function reserveOf(descriptors: number): number {
  const { reserveShare, reserveMin, reserveMax } = PORT_LIMITS;
  return clamp(descriptors * reserveShare, reserveMin, reserveMax);
}

/** Connections that one port may have, while the other ports have `others`. */
export function allowedConnections(descriptors: number, others: readonly number[]): number {
  const pool = descriptors - reserveOf(descriptors);
  const { guaranteedShare, guaranteedMin, guaranteedMax } = PORT_LIMITS;
  const guaranteed = clamp(pool * guaranteedShare, guaranteedMin, guaranteedMax);
  const taken = others.reduce((sum, count) => sum + Math.max(count, guaranteed), 0);
  return Math.max(guaranteed, pool - taken);
}

/** Deno accepts the whole backlog before the node can close a connection, so it must fit in the reserve. */
export function allowedBacklog(descriptors: number): number {
  if (descriptors >= PORT_LIMITS.ampleDescriptors) return PORT_LIMITS.backlog;
  return Math.floor(reserveOf(descriptors) / 4);
}
