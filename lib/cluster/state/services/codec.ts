/** The stored form of services, and of the commands that change them. */
import * as c from "../encoding/codec.ts";
import type { ServiceCommand } from "./commands.ts";
import type { ComponentHealth, Drain, Service, ServiceHealth, ServiceSpec } from "./service.ts";
import {
  createServiceRecord,
  HEALTHY,
  NO_OWNED_PARTITIONS,
  type ServiceRecord,
} from "./service_record.ts";

const REGISTRATION = { serviceId: c.string, registrationId: c.string };
const DRAIN = { reason: c.string, timeout: c.number };
const STATUS = { status: c.oneOf(["healthy", "degraded", "unhealthy"]), message: c.string };

const spec = c.record<ServiceSpec>({
  serviceId: c.string,
  serviceType: c.oneOf(["source", "transform", "sink", "lookup"]),
  name: c.interned,
  version: c.interned,
  capabilities: c.strings,
  groupId: c.interned,
  endpoint: c.inline({ host: c.interned, port: c.integer, useTls: c.boolean }),
  labels: c.stringMap,
  recordTypes: c.strings,
  maxConcurrentRequests: c.integer,
  weight: c.integer,
  heartbeatInterval: c.number,
  sidecarId: c.string,
});

const components = c.map(c.interned, c.inline<ComponentHealth>({ name: c.interned, ...STATUS }));

/** Most services share one object. */
const health = c.converted(
  c.record<ServiceHealth>({ ...STATUS, components }),
  (it: ServiceHealth) => it,
  (it) => {
    if (it.components.size > 0) return it;
    const isUsual = it.status === "healthy" && it.message === "";
    return isUsual ? HEALTHY : { ...it, components: HEALTHY.components };
  },
);

export const SERVICE_COMMANDS: c.CommandCodecs<ServiceCommand> = c.byType<ServiceCommand>({
  register: { service: spec },
  deregister: REGISTRATION,
  drain_service: { ...REGISTRATION, ...DRAIN },
  end_drain: REGISTRATION,
  report_health: { ...REGISTRATION, health },
  expire_lease: REGISTRATION,
  renew_lease: REGISTRATION,
  remove_expired_service: REGISTRATION,
});

const status = c.inline<Parameters<typeof createServiceRecord>[1]>({
  registrationId: c.string,
  registeredAt: c.number,
  health,
  leaseExpired: c.boolean,
  modifiedRevision: c.integer,
  drain: c.nullable(c.record<Drain>(DRAIN)),
  resumed: c.boolean,
  // They are stored with the groups.
  ownedPartitions: { pack() {}, read: () => NO_OWNED_PARTITIONS },
});

export const STORED_SERVICE: Pick<c.Codec<Service>, "pack"> & Pick<c.Codec<ServiceRecord>, "read"> =
  {
    pack(service, fields) {
      spec.pack(service, fields);
      status.pack(service, fields);
    },
    read: (fields) => createServiceRecord(spec.read(fields), status.read(fields)),
  };
