import type { ReplicatedState } from "../state.ts";
import { effectiveHealth } from "./filter.ts";
import type { Service, ServiceType } from "./service.ts";

export type ServiceNamesQuery = {
  /** Part of the name, in any case; "" for all names. */
  readonly search: string;
  readonly limit: number;
  /** Starts after this name. */
  readonly after: string;
};

/** All services that are registered under one name. */
export type ServiceName = {
  readonly name: string;
  /** Of the first one. */
  readonly type: ServiceType;
  readonly instances: number;
  readonly healthy: number;
  readonly versions: ReadonlySet<string>;
  /** Pipelines with a stage that selects the name. */
  readonly pipelineIds: readonly string[];
};

export type ServiceNamesPage = {
  readonly names: readonly ServiceName[];
  /** The `after` of the next page; "" if there is none. */
  readonly next: string;
};

/** In code-unit order. O(services on the page), but with a search O(all services). */
export function listServiceNames(
  state: ReplicatedState,
  { search, limit, after }: ServiceNamesQuery,
): ServiceNamesPage {
  const searched = search.toLowerCase();
  const names: ServiceName[] = [];
  const pipelineIds = pipelinesByService(state);
  const services = state.services.startingAtName(after === "" ? "" : `${after}\0`);
  for (const [name, instances] of groupByName(services)) {
    if (!name.toLowerCase().includes(searched)) continue;
    if (names.length === limit) return { names, next: names.at(-1)?.name ?? "" };
    names.push({
      name,
      type: instances[0]?.serviceType ?? "source",
      instances: instances.length,
      healthy: instances.filter((service) => effectiveHealth(service) === "healthy").length,
      versions: new Set(instances.map(({ version }) => version)),
      pipelineIds: [...pipelineIds.get(name) ?? []],
    });
  }
  return { names, next: "" };
}

function pipelinesByService({ pipelines }: ReplicatedState): ReadonlyMap<string, Set<string>> {
  const found = new Map<string, Set<string>>();
  for (const { spec } of pipelines.values()) {
    for (const { selector: { serviceName } } of spec.stages) {
      found.set(serviceName, (found.get(serviceName) ?? new Set()).add(spec.id));
    }
  }
  return found;
}

/** `services` are in order of their names. */
function* groupByName(services: Iterable<Service>): Generator<[name: string, Service[]]> {
  let group: Service[] = [];
  for (const service of services) {
    const [first] = group;
    if (first !== undefined && first.name !== service.name) {
      yield [first.name, group];
      group = [];
    }
    group.push(service);
  }
  if (group[0] !== undefined) yield [group[0].name, group];
}
