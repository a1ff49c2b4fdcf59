import {
  listServiceNames,
  type ReplicatedState,
  type ServiceNamesQuery,
} from "../../../cluster/state/mod.ts";
import type { ListServiceNamesResponse } from "../../../../proto/gen/conveyor_etl/registry/ListServiceNamesResponse.ts";
import { toServiceName } from "./responses.ts";

/** Returns a page of names, and counts that cover all services. */
export function readServiceNames(
  state: ReplicatedState,
  query: ServiceNamesQuery,
  isOnlyUnhealthy: boolean,
): ListServiceNamesResponse {
  const unhealthy = state.services.counts().filter(({ health }) => health !== "healthy")
    .reduce((sum, { count }) => sum + count, 0);
  const counts = { total_instances: state.services.size, unhealthy_instances: unhealthy };
  if (!isOnlyUnhealthy) {
    const { names, next } = listServiceNames(state, query);
    return { ...counts, names: names.map(toServiceName), next };
  }
  // The search reads all services, and is rarely needed.
  if (unhealthy === 0) return counts;
  const found = listServiceNames(state, { ...query, limit: Infinity }).names
    .filter(({ instances, healthy }) => healthy < instances);
  const names = found.slice(0, query.limit);
  const next = found.length > names.length ? names.at(-1)?.name ?? "" : "";
  return { ...counts, names: names.map(toServiceName), next };
}
