import { BoundedMap, DNS_LIMITS, isDnsLabel } from "../../../base/mod.ts";
import type { ReadonlyServiceTable, Service } from "../../../cluster/state/mod.ts";
import type { HostAddresses } from "./hosts.ts";
import { findSpellings } from "./names.ts";
import { ServiceRecords } from "./service_records.ts";

type Entry = {
  /** The change count of the table when the entry was last compared with it. */
  readonly changeCount: number;
  readonly instances: readonly Service[];
  readonly records: ServiceRecords;
};

/** Finds the records of a service, and encodes them again only after one of its instances has changed. */
export class RecordCache {
  /** By label, in the order of their last comparison. */
  readonly #entries = new BoundedMap<string, Entry>(DNS_LIMITS.cachedNames);
  #services: ReadonlyServiceTable | undefined;

  constructor(private readonly ttl: number, private readonly hosts: HostAddresses) {}

  /** Returns undefined if no instance has this name, in any case. */
  find(services: ReadonlyServiceTable, label: string): ServiceRecords | undefined {
    // A snapshot replaces the table, whose count then starts again.
    if (services !== this.#services) this.#entries.clear();
    this.#services = services;
    const { changeCount } = services;
    const cached = this.#entries.get(label);
    const entry = cached?.records.isCurrent ? cached : undefined;
    if (entry?.changeCount === changeCount) return entry.records;
    this.#entries.delete(label);
    const instances = findInstances(services, label);
    if (instances.length === 0) return undefined;
    const isSame = entry?.instances.length === instances.length &&
      entry.instances.every((instance, i) => instance === instances[i]);
    const records = isSame ? entry.records : new ServiceRecords(instances, this.ttl, this.hosts);
    this.#entries.set(label, { changeCount, instances, records });
    return records;
  }
}

/** Names that differ in case are different services, so their instances are never mixed. */
function findInstances(services: ReadonlyServiceTable, label: string): Service[] {
  if (!isDnsLabel(label)) return [];
  const inLowerCase = services.findByName(label);
  if (inLowerCase.length > 0) return inLowerCase;
  const [name] = findSpellings(services, label);
  return name === undefined ? [] : services.findByName(name);
}
