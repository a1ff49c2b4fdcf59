import assert from "node:assert/strict";
import type { Buffer } from "node:buffer";
import * as fc from "fast-check";
import { assertProperty, commandHistory } from "../../../cluster/state/arbitraries_test.ts";
import { FULL_SPEC, plainService } from "../../../cluster/state/fixtures_test.ts";
import {
  allOwnedPartitions,
  effectiveHealth,
  ReplicatedState,
  type Service,
} from "../../../cluster/state/mod.ts";
import { loadProtos } from "../rpc/protos.ts";
import { toTimestamp } from "../rpc/encoding/time.ts";
import {
  encodeEndpoints,
  encodeServiceEvent,
  encodeServices,
  type ListedService,
} from "./service_writer.ts";

const { GetServiceEndpoints, ListServices, WatchServices } = loadProtos().registry;
const AT = 1_700_000_000_123;

/** Decodes a response as a client does. */
const decodeServices = (bytes: Buffer) => ListServices.responseDeserialize(bytes).services;

function expectedService({ service, lastHeartbeat }: ListedService) {
  const { endpoint, health, drain } = service;
  const status = (name: string) => `HEALTH_STATUS_${name.toUpperCase()}`;
  const components = [...health.components].map(([key, one]) =>
    [key, { ...one, status: status(one.status) }] as const
  );
  return {
    identity: {
      service_id: service.serviceId,
      service_type: `SERVICE_TYPE_${service.serviceType.toUpperCase()}`,
      name: service.name,
      version: service.version,
      capabilities: [...service.capabilities],
      group_id: service.groupId,
    },
    endpoint: { host: endpoint.host, port: endpoint.port, use_tls: endpoint.useTls },
    metadata: {
      labels: Object.fromEntries(service.labels),
      record_types_handled: [...service.recordTypes],
      max_concurrent_requests: service.maxConcurrentRequests,
      weight: service.weight,
    },
    health: {
      status: status(effectiveHealth(service)),
      message: drain !== undefined
        ? `draining: ${drain.reason}`
        : service.leaseExpired
        ? "no heartbeat: the lease has expired"
        : health.message,
      components: Object.fromEntries(components),
    },
    registered_at: time(service.registeredAt),
    last_heartbeat: lastHeartbeat === undefined ? null : time(lastHeartbeat),
    assigned_partitions: [...allOwnedPartitions(service)],
    joined_groups: [],
  };
}

function time(at: number) {
  const { seconds, nanos } = toTimestamp(at);
  return { seconds: String(seconds), nanos };
}

function check(services: Iterable<Service>): void {
  const listed = [...services].map((service, i) => ({
    service,
    lastHeartbeat: i % 2 === 0 ? undefined : AT + i,
  }));
  assert.deepEqual(
    plain(decodeServices(encodeServices(listed))),
    plain(listed.map(expectedService)),
  );
}

/** Removes the prototypes of protobufjs messages. */
const plain = (value: unknown): unknown => JSON.parse(JSON.stringify(value));

Deno.test("clients decode the exact state of services after any history of commands", async () => {
  await assertProperty(fc.property(commandHistory, (commands) => {
    const state = new ReplicatedState();
    commands.forEach((command, i) => state.apply({ at: AT + i, command }, i + 1));
    check(state.services.values());
  }));
});

Deno.test("clients decode health, drain, expired lease and partitions of a service", () => {
  const state = new ReplicatedState();
  state.apply({ at: AT, command: { type: "register", service: FULL_SPEC } }, 1);
  const full = state.services.get(FULL_SPEC.serviceId)!;
  const components = new Map([["disk", { name: "d", status: "unhealthy", message: "full" }]]);
  const health = {
    status: "degraded",
    message: "slow",
    components,
  } as unknown as Service["health"];
  const ownedPartitions = [{ groupId: "g", partitions: [0, 1, 300] }];
  const drain = { reason: "upgrade", timeout: 1_000 };
  const changes = [{}, { health }, { drain }, { leaseExpired: true }, { ownedPartitions }];
  check(
    changes.map((change) => ({ ...plainService(full), addressHash: 0, memoryBytes: 0, ...change })),
  );
});

Deno.test("an event has a kind, a service and a revision; a bookmark has no service", () => {
  const state = new ReplicatedState();
  state.apply({ at: AT, command: { type: "register", service: FULL_SPEC } }, 1);
  const listed = { service: state.services.get(FULL_SPEC.serviceId)!, lastHeartbeat: AT };
  const kinds = [
    "added",
    "modified",
    "removed",
    "health_changed",
    "partitions_assigned",
    "partitions_revoked",
  ] as const;
  for (const kind of kinds) {
    const event = WatchServices.responseDeserialize(encodeServiceEvent(kind, 2 ** 40, listed));
    const expected = {
      event_type: `EVENT_TYPE_${kind.toUpperCase()}`,
      service: expectedService(listed),
      revision: String(2 ** 40),
    };
    assert.deepEqual(plain(event), plain(expected));
  }
  const bookmark = WatchServices.responseDeserialize(encodeServiceEvent("bookmark", 7, undefined));
  const expected = { event_type: "EVENT_TYPE_BOOKMARK", service: null, revision: "7" };
  assert.deepEqual(plain(bookmark), expected);
});

Deno.test("an endpoint has the partitions of one group, or of all groups", () => {
  const state = new ReplicatedState();
  state.apply({ at: AT, command: { type: "register", service: FULL_SPEC } }, 1);
  const service: Service = {
    ...plainService(state.services.get(FULL_SPEC.serviceId)!),
    addressHash: 0,
    memoryBytes: 0,
    endpoint: { host: "example", port: 443, useTls: true },
    weight: 7,
    ownedPartitions: [{ groupId: "g", partitions: [0] }, { groupId: "h", partitions: [300] }],
  };
  for (const [groupId, partitions] of Object.entries({ "": [0, 300], h: [300], other: [] })) {
    const bytes = encodeEndpoints([service], groupId);
    assert.deepEqual(plain(GetServiceEndpoints.responseDeserialize(bytes).endpoints), [{
      service_id: service.serviceId,
      endpoint: { host: "example", port: 443, use_tls: true },
      weight: 7,
      health: "HEALTH_STATUS_HEALTHY",
      assigned_partitions: partitions,
    }]);
  }
});

Deno.test("an event keeps only its own bytes in memory", () => {
  const state = new ReplicatedState();
  state.apply({ at: AT, command: { type: "register", service: FULL_SPEC } }, 1);
  const full = plainService(state.services.get(FULL_SPEC.serviceId)!);
  for (const length of [10, 700, 3_000]) {
    const service = { ...full, addressHash: 0, memoryBytes: 0, version: "v".repeat(length) };
    const event = encodeServiceEvent("added", 1, { service, lastHeartbeat: AT });
    assert.equal(event.buffer.byteLength, event.length);
    assert.deepEqual(
      plain(WatchServices.responseDeserialize(event).service),
      plain(expectedService({ service, lastHeartbeat: AT })),
    );
  }
});
