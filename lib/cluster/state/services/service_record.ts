import type { Endpoint, Millis, Revision } from "../../../base/mod.ts";
import { PackedStringMap } from "../collections/packed_string_map.ts";
import { PackedStringReader, packStrings } from "../collections/packed_strings.ts";
import { hashAddress } from "./addresses.ts";
import type { GroupPartitions, Service, ServiceHealth, ServiceSpec } from "./service.ts";
import { internTraits, type ServiceTraits } from "./service_traits.ts";

/** The health of a service that has not reported any. */
export const HEALTHY: ServiceHealth = { status: "healthy", message: "", components: new Map() };

export const NO_OWNED_PARTITIONS: readonly GroupPartitions[] = [];

/** What changes while a service is registered. */
type ServiceStatus = Pick<
  Service,
  "health" | "leaseExpired" | "drain" | "resumed" | "ownedPartitions"
>;

/** Shared by nearly all services. */
const DEFAULT_STATUS: ServiceStatus = {
  health: HEALTHY,
  leaseExpired: false,
  drain: undefined,
  resumed: false,
  ownedPartitions: NO_OWNED_PARTITIONS,
};

/** Positions in `ServiceRecord.packed`. */
const REGISTRATION_ID = 0;
const REGISTERED_AT = 1;
const SIDECAR_ID = 2;
/** The port follows. */
const HOST = 3;
/** The values of all labels, in the order of their names in the traits. */
const LABELS = 5;

/**
 * Memory that a record takes besides its strings, measured with 200,000 services: includes table
 * entries, its lease, and a share of V8's heap reserve.
 */
const RECORD_BYTES = 350;

/**
 * A registered service in little memory, for up to 200,000 services: values that many services
 * share are interned, and the remaining strings are packed into one. With one object per nested
 * value a service took 690 bytes instead of 490, and a garbage collection twice as long.
 */
export class ServiceRecord implements Service {
  /** Not `#private`, so that deep comparisons see them. */
  constructor(
    readonly serviceId: string,
    readonly name: string,
    readonly groupId: string,
    private readonly traits: ServiceTraits,
    private readonly status: ServiceStatus,
    private readonly packed: string,
    readonly addressHash: number,
    readonly modifiedRevision: Revision,
  ) {}

  /** A copy of this registration with another status. */
  with(
    change: Partial<ServiceStatus>,
    modifiedRevision: Revision = this.modifiedRevision,
  ): ServiceRecord {
    const { serviceId, name, groupId, traits, packed, addressHash } = this;
    const status = internStatus({ ...this.status, ...change });
    return new ServiceRecord(
      serviceId,
      name,
      groupId,
      traits,
      status,
      packed,
      addressHash,
      modifiedRevision,
    );
  }

  get serviceType(): ServiceSpec["serviceType"] {
    return this.traits.serviceType;
  }

  get version(): string {
    return this.traits.version;
  }

  get capabilities(): readonly string[] {
    return this.traits.capabilities;
  }

  get endpoint(): Endpoint {
    const strings = this.#readFrom(HOST);
    return { host: strings.next(), port: Number(strings.next()), useTls: this.traits.useTls };
  }

  get labels(): ReadonlyMap<string, string> {
    return new PackedStringMap(this.traits.labelNames, this.#readFrom(LABELS).rest());
  }

  get recordTypes(): readonly string[] {
    return this.traits.recordTypes;
  }

  get maxConcurrentRequests(): number {
    return this.traits.maxConcurrentRequests;
  }

  get weight(): number {
    return this.traits.weight;
  }

  get heartbeatInterval(): Millis {
    return this.traits.heartbeatInterval;
  }

  get sidecarId(): string {
    return this.#readFrom(SIDECAR_ID).next();
  }

  get registrationId(): string {
    return this.#readFrom(REGISTRATION_ID).next();
  }

  get registeredAt(): Millis {
    return Number(this.#readFrom(REGISTERED_AT).next());
  }

  get health(): ServiceHealth {
    return this.status.health;
  }

  get leaseExpired(): boolean {
    return this.status.leaseExpired;
  }

  get drain(): Service["drain"] {
    return this.status.drain;
  }

  get resumed(): boolean {
    return this.status.resumed;
  }

  get ownedPartitions(): readonly GroupPartitions[] {
    return this.status.ownedPartitions;
  }

  get memoryBytes(): number {
    let bytes = RECORD_BYTES + this.serviceId.length + this.packed.length;
    const { health, ownedPartitions } = this.status;
    bytes += health.message.length;
    for (const { name, message } of health.components.values()) {
      bytes += 100 + name.length + message.length;
    }
    for (const { partitions } of ownedPartitions) bytes += 100 + 8 * partitions.length;
    return bytes;
  }

  #readFrom(position: number): PackedStringReader {
    const strings = new PackedStringReader(this.packed);
    strings.skip(position);
    return strings;
  }
}

export function createServiceRecord(
  spec: ServiceSpec,
  registration: Omit<Service, keyof ServiceSpec | "addressHash" | "memoryBytes">,
): ServiceRecord {
  const { serviceId, name, groupId, sidecarId, endpoint, labels } = spec;
  const { registrationId, registeredAt, modifiedRevision } = registration;
  const strings = [registrationId, String(registeredAt), sidecarId];
  strings.push(endpoint.host, String(endpoint.port), ...labels.values());
  return new ServiceRecord(
    serviceId,
    name,
    groupId,
    internTraits(spec),
    internStatus(registration),
    packStrings(strings),
    hashAddress(spec),
    modifiedRevision,
  );
}

/** Lists every field, so that all objects have the same hidden class. */
function internStatus(status: ServiceStatus): ServiceStatus {
  const { health, leaseExpired, drain, resumed, ownedPartitions } = status;
  const isDefault = health === HEALTHY && !leaseExpired && drain === undefined && !resumed &&
    ownedPartitions === NO_OWNED_PARTITIONS;
  return isDefault ? DEFAULT_STATUS : { health, leaseExpired, drain, resumed, ownedPartitions };
}
