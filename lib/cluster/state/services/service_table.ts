import { SortedRecords } from "../collections/sorted_records.ts";
import { AddressIndex, type ReadonlyAddressIndex } from "./addresses.ts";
import type { Service } from "./service.ts";
import { type ServiceCount, ServiceCounts } from "./service_counts.ts";
import type { ServiceRecord } from "./service_record.ts";

export type ReadonlyServiceTable =
  & Pick<ServiceTable, "size" | "addresses" | "counts" | "memoryBytes" | "changeCount">
  & {
    get(serviceId: string): Service | undefined;
    /** In code-unit order of the ids. */
    values(): Iterable<Service>;
    /** A copy of `values`. O(n), but copies only pointers. */
    toArray(): Service[];
    /** In code-unit order of the ids. */
    findByName(name: string): Service[];
    /** In order of names and ids, from this name on. */
    startingAtName(name: string): Iterable<Service>;
  };

type NameKey = Pick<Service, "name" | "serviceId">;

/** The registered services with their indexes. No change takes O(n). */
export class ServiceTable {
  /** For heartbeats, which look up a service each: several times as fast as a binary search. */
  readonly #byId = new Map<string, ServiceRecord>();
  readonly #sorted = new SortedRecords<ServiceRecord>((service) => service.serviceId);
  readonly #byName = new SortedRecords<ServiceRecord, NameKey>((service) => service, isNameLess);
  readonly #addresses = new AddressIndex();
  readonly #counts = new ServiceCounts();
  #changeCount = 0;

  get size(): number {
    return this.#byId.size;
  }

  get addresses(): ReadonlyAddressIndex {
    return this.#addresses;
  }

  get(serviceId: string): ServiceRecord | undefined {
    return this.#byId.get(serviceId);
  }

  values(): Iterable<ServiceRecord> {
    return this.#sorted;
  }

  /** By type and health, including counts that have dropped to 0. */
  counts(): ServiceCount[] {
    return this.#counts.values();
  }

  /** Estimated memory size of all services. */
  get memoryBytes(): number {
    return this.#counts.memoryBytes;
  }

  /** Incremented by every change, which invalidates caches of services. */
  get changeCount(): number {
    return this.#changeCount;
  }

  toArray(): ServiceRecord[] {
    return this.#sorted.toArray();
  }

  findByName(name: string): ServiceRecord[] {
    const nextName = `${name}\0`;
    return this.#byName.range({ name, serviceId: "" }, { name: nextName, serviceId: "" });
  }

  startingAtName(name: string): Iterable<ServiceRecord> {
    return this.#byName.startingAt({ name, serviceId: "" });
  }

  put(service: ServiceRecord): void {
    const { serviceId } = service;
    const previous = this.#byId.get(serviceId);
    this.#changeCount++;
    if (previous !== undefined) {
      this.#counts.remove(previous);
      this.#addresses.remove(previous);
    }
    this.#counts.add(service);
    this.#addresses.add(service);
    this.#byId.set(serviceId, service);
    this.#sorted.put(service);
    if (previous !== undefined && previous.name !== service.name) this.#byName.remove(previous);
    this.#byName.put(service);
  }

  remove(service: ServiceRecord): void {
    const previous = this.#byId.get(service.serviceId);
    if (previous === undefined) return;
    this.#changeCount++;
    this.#counts.remove(previous);
    this.#addresses.remove(previous);
    this.#byId.delete(service.serviceId);
    this.#sorted.remove(service.serviceId);
    this.#byName.remove(service);
  }
}

function isNameLess(a: NameKey, b: NameKey): boolean {
  return a.name === b.name ? a.serviceId < b.serviceId : a.name < b.name;
}
