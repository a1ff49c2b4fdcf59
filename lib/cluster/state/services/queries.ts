/** Queries of registered services. */
import type { ReplicatedState } from "../state.ts";
import { effectiveHealth, matchesFilter, type ServiceFilter } from "./filter.ts";
import type { Service, ServiceType } from "./service.ts";

export function getService(state: ReplicatedState, serviceId: string): Service | undefined {
  return state.services.get(serviceId);
}

/** In code-unit order of the ids. O(all services). */
export function listServices(state: ReplicatedState, filter: ServiceFilter): Service[] {
  const found: Service[] = [];
  for (const service of state.services.values()) {
    if (matchesFilter(filter, service)) found.push(service);
  }
  return found;
}

/** Selects healthy services to send work to. */
export type EndpointQuery = {
  /** "" for all names. */
  readonly name: string;
  /** Undefined for all types. */
  readonly type?: ServiceType | undefined;
  /** "" for all groups. */
  readonly groupId: string;
};

/** A query whose result a caller can filter in slices, with other work in between. */
export type EndpointSearch = {
  /** In code-unit order of the ids. */
  readonly candidates: readonly Service[];
  readonly matches: (service: Service) => boolean;
};

/** Services belong to a group if they have joined it, or declared it when they registered. */
export function searchEndpoints(state: ReplicatedState, query: EndpointQuery): EndpointSearch {
  const { name, type, groupId } = query;
  const members = new Set(state.groups.get(groupId)?.members.map(({ serviceId }) => serviceId));
  return {
    candidates: name === "" ? state.services.toArray() : state.services.findByName(name),
    matches: (service) =>
      effectiveHealth(service) === "healthy" &&
      (type === undefined || service.serviceType === type) &&
      (groupId === "" || service.groupId === groupId || members.has(service.serviceId)),
  };
}

/** In code-unit order of the ids. */
export function findEndpoints(state: ReplicatedState, query: EndpointQuery): Service[] {
  const { candidates, matches } = searchEndpoints(state, query);
  return candidates.filter(matches);
}
