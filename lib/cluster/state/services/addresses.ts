/** Finds the services whose address a newer registration has taken. */
import { type Endpoint, fnv1a, FNV_BASIS } from "../../../base/mod.ts";
import { SortedRecords } from "../collections/sorted_records.ts";
import type { ReadonlyPipelineTable } from "../pipelines/pipeline_table.ts";
import type { Service, ServiceSpec } from "./service.ts";

/** Services that agree in all of these are _replicas_: one address can serve several of them. */
type ReplicaKey = {
  readonly addressHash: number;
  readonly name: string;
  readonly serviceType: string;
  readonly groupId: string;
  readonly version: string;
};

type AddressKey = ReplicaKey & { readonly serviceId: string };

const LOOPBACK = "127.0.0.1";
const LOOPBACK_NAMES: ReadonlySet<string> = new Set(["localhost", "::1", "0.0.0.0", "::"]);

/** The hash of a service that shares its address with no other, whatever it has registered. */
export const NO_ADDRESS = -1;

/**
 * FNV-1a, cut to a small integer of V8. Nodes never call a source or a lookup, and the loopback address behind a
 * sidecar is that of its own pod.
 */
export function hashAddress({ serviceType, endpoint, sidecarId }: ServiceSpec): number {
  const host = normalizeHost(endpoint.host);
  const getsRecords = serviceType === "transform" || serviceType === "sink";
  if (!getsRecords || (sidecarId !== "" && host === LOOPBACK)) return NO_ADDRESS;
  return fnv1a(host, FNV_BASIS ^ endpoint.port) >>> 2;
}

export function isSameAddress(a: Endpoint, b: Endpoint): boolean {
  return a.port === b.port && normalizeHost(a.host) === normalizeHost(b.host);
}

export type ReadonlyAddressIndex = Pick<AddressIndex, "findDisplaced" | "findSuccessor">;

/** The services whose lease has not expired, by address. */
export class AddressIndex {
  readonly #sorted = new SortedRecords<Service, AddressKey>((service) => service, isLess);

  add(service: Service): void {
    if (isIndexed(service)) this.#sorted.put(service);
  }

  remove(service: Service): void {
    if (isIndexed(service)) this.#sorted.remove(service);
  }

  /**
   * The older registrations at the address of `service` that must not get its calls. Its replicas are among them
   * only if a pipeline selects among instances. O(log n) plus the result.
   */
  findDisplaced(service: Service, pipelines: ReadonlyPipelineTable): Service[] {
    const { addressHash, name, serviceType, groupId, version } = service;
    if (addressHash === NO_ADDRESS) return [];
    const replicasStart = { addressHash, name, serviceType, groupId, version, serviceId: "" };
    const replicasEnd = { ...replicasStart, version: `${version}\0` };
    const start = startOf(addressHash);
    const end = startOf(addressHash + 1);
    const countsReplicas = pipelines.size > 0 && this.#hasReplica(service, replicasStart) &&
      selectsInstances(pipelines, name);
    const found = countsReplicas
      ? this.#sorted.range(start, end)
      : [...this.#sorted.range(start, replicasStart), ...this.#sorted.range(replicasEnd, end)];
    return found.filter((other) => isDisplacedBy(other, service));
  }

  /** A newer registration with another name at the address of `service`. */
  findSuccessor(service: Service): Service | undefined {
    const { addressHash, name } = service;
    return this.#sorted.range(startOf(addressHash), startOf(addressHash + 1))
      .find((other) => other.name !== name && isDisplacedBy(service, other));
  }

  #hasReplica(service: Service, replicasStart: AddressKey): boolean {
    const next = this.#sorted.startingAt(replicasStart).find((other) => other !== service);
    return next?.addressHash === service.addressHash && next.name === service.name;
  }
}

/** The services of one sidecar can all have its address. */
function isDisplacedBy(older: Service, newer: Service): boolean {
  const haveOneSidecar = older.sidecarId !== "" && older.sidecarId === newer.sidecarId;
  return registeredAtRevision(older) < registeredAtRevision(newer) && !haveOneSidecar &&
    isSameAddress(older.endpoint, newer.endpoint);
}

function registeredAtRevision({ registrationId }: Service): number {
  return Number(registrationId.slice("reg-".length));
}

function selectsInstances(pipelines: ReadonlyPipelineTable, name: string): boolean {
  return Iterator.from(pipelines.values()).some(({ spec }) =>
    spec.stages.some(({ selector }) =>
      selector.serviceName === name && (selector.labels.size > 0 || selector.groupId !== "")
    )
  );
}

function normalizeHost(host: string): string {
  const name = (host.startsWith("[") ? host.slice(1, -1) : host).toLowerCase();
  return LOOPBACK_NAMES.has(name) ? LOOPBACK : name;
}

function isIndexed({ addressHash, leaseExpired }: Service): boolean {
  return addressHash !== NO_ADDRESS && !leaseExpired;
}

function startOf(addressHash: number): AddressKey {
  return { addressHash, name: "", serviceType: "", groupId: "", version: "", serviceId: "" };
}

function isLess(a: AddressKey, b: AddressKey): boolean {
  if (a.addressHash !== b.addressHash) return a.addressHash < b.addressHash;
  if (a.name !== b.name) return a.name < b.name;
  if (a.serviceType !== b.serviceType) return a.serviceType < b.serviceType;
  if (a.groupId !== b.groupId) return a.groupId < b.groupId;
  if (a.version !== b.version) return a.version < b.version;
  return a.serviceId < b.serviceId;
}
