import assert from "node:assert/strict";
import { errorsOf, transmit } from "../rpc/fixtures_test.ts";
import { REQUEST_LIMITS } from "../../../base/mod.ts";
import { registerRequest } from "../../../../tests/support/requests.ts";
import type { RegisterRequest } from "../../../../proto/gen/conveyor_etl/registry/RegisterRequest.ts";
import { decodeRequest } from "../rpc/encoding/codec.ts";
import { loadProtos } from "../rpc/protos.ts";
import { parseServiceSpec } from "./registration.ts";
import * as requests from "./requests.ts";

const { registry } = loadProtos();

function register(request: RegisterRequest): string[] {
  const bytes = registry.Register.requestSerialize(request);
  return errorsOf(() => parseServiceSpec(decodeRequest(registry.Register, bytes), bytes.length));
}

const valid = registerRequest("a");
const withId = (service_id: string): RegisterRequest => ({
  ...valid,
  identity: { ...valid.identity, service_id },
});
const withLabels = (labels: Record<string, string>): RegisterRequest => ({
  ...valid,
  metadata: { ...valid.metadata, labels },
});
const manyLabels = (count: number) =>
  Object.fromEntries(Array.from({ length: count }, (_, i) => [`label-${i}`, "x"]));

Deno.test("a register request is converted to a service spec", () => {
  const bytes = registry.Register.requestSerialize(valid);
  assert.deepEqual(parseServiceSpec(decodeRequest(registry.Register, bytes), bytes.length), {
    serviceId: "a",
    serviceType: "transform",
    name: "orders-transform",
    version: "1.2.3",
    capabilities: ["json", "avro"],
    groupId: "orders",
    endpoint: { host: "10.0.3.17", port: 8080, useTls: true },
    labels: new Map([["zone", "a"], ["tier", "gold"]]),
    recordTypes: ["order.created"],
    maxConcurrentRequests: 16,
    weight: 3,
    heartbeatInterval: 500_500,
    sidecarId: "sidecar-1",
  });
});

Deno.test("metadata and heartbeat interval are optional", () => {
  const { identity, endpoint } = valid;
  const request = transmit(registry.Register, {
    ...(identity && { identity }),
    ...(endpoint && { endpoint }),
  });
  const spec = parseServiceSpec(request, 1);
  assert.equal(spec.heartbeatInterval, 10_000);
  assert.equal(spec.labels.size, 0);
});

Deno.test("all errors are reported together, each with its path", () => {
  assert.deepEqual(register({}), ["identity: is missing", "endpoint: is missing"]);
  const bad: RegisterRequest = {
    identity: { name: "a\u0000b", service_type: 77 as 1 },
    endpoint: { host: "a b", port: 65_536 },
    metadata: { labels: { "": "x" }, record_types_handled: ["ok", "tab\t"] },
    heartbeat_interval: { nanos: 1 },
    sidecar_id: "\u009f",
  };
  assert.deepEqual(register(bad), [
    "sidecar_id: contains a control character",
    "identity.service_id: is missing",
    "identity.name: contains a control character",
    "identity.service_type: must be one of SERVICE_TYPE_SOURCE, SERVICE_TYPE_TRANSFORM, " +
    "SERVICE_TYPE_SINK, SERVICE_TYPE_LOOKUP, got 77",
    "endpoint.host: contains white space or a control character",
    "endpoint.port: must be 1 to 65535, got 65536",
    "metadata.record_types_handled[1]: contains a control character",
    'metadata.labels[""]: is missing',
    "heartbeat_interval: must be 1 s to 10 min, got 0.001 s",
  ]);
});

Deno.test("an id is 1 to 256 bytes of UTF-8 without control characters", () => {
  for (
    const id of [
      "x".repeat(256),
      "é".repeat(128),
      "🦕".repeat(64),
      "a/b c\u00a0\u2028'\"\\",
      "\uFFFD",
    ]
  ) {
    assert.deepEqual(register(withId(id)), [], id);
  }
  for (const id of ["x".repeat(257), "é".repeat(129), "🦕".repeat(65)]) {
    assert.match(register(withId(id))[0] ?? "", /service_id: is \d+ bytes, the limit is 256/);
  }
  for (const control of ["\u0000", "\n", "\u001f", "\u007f", "\u0080", "\u009f"]) {
    const found = register(withId(`a${control}b`));
    assert.deepEqual(found, ["identity.service_id: contains a control character"]);
  }
});

Deno.test("an unknown service type is an error", () => {
  for (const service_type of [0, 5, -1]) {
    const identity = { ...valid.identity, service_type: service_type as 1 };
    const name = service_type === 0 ? "SERVICE_TYPE_UNSPECIFIED" : service_type;
    const expected = "identity.service_type: must be one of SERVICE_TYPE_SOURCE, " +
      `SERVICE_TYPE_TRANSFORM, SERVICE_TYPE_SINK, SERVICE_TYPE_LOOKUP, got ${name}`;
    assert.deepEqual(register({ ...valid, identity }), [expected]);
  }
});

Deno.test("a port is 1 to 65535", () => {
  const withPort = (port: number) => register({ ...valid, endpoint: { host: "h", port } });
  assert.deepEqual(withPort(1), []);
  assert.deepEqual(withPort(65_535), []);
  for (const port of [0, 65_536, 4_294_967_295]) {
    assert.deepEqual(withPort(port), [`endpoint.port: must be 1 to 65535, got ${port}`]);
  }
});

Deno.test("a host is required, has at most 253 bytes and no white space", () => {
  const withHost = (host: string) => register({ ...valid, endpoint: { host, port: 1 } });
  assert.deepEqual(withHost("x".repeat(253)), []);
  assert.deepEqual(withHost("::1"), []);
  assert.deepEqual(withHost(""), ["endpoint.host: is missing"]);
  for (const host of ["127.0.0.1:7001", "http://billing", "billing/v1", "[::1]:7001", "db:"]) {
    assert.match(withHost(host).join(), /^endpoint.host: must be a host name or an IP/, host);
  }
  for (const host of ["::1", "[::1]", "fe80::1%eth0", "::ffff:10.0.0.1", "my_pod.svc."]) {
    assert.deepEqual(withHost(host), [], host);
  }
  assert.equal(withHost("x".repeat(254)).length, 1);
  for (const host of ["a b", "a\u00a0b", "a\nb", "\u007f"]) assert.equal(withHost(host).length, 1);
});

Deno.test("the number and size of labels are limited", () => {
  const { labels, textBytes } = REQUEST_LIMITS;
  assert.deepEqual(register(withLabels(manyLabels(labels))), []);
  assert.deepEqual(register(withLabels(manyLabels(labels + 1))), [
    "metadata.labels: has 257 entries, the limit is 256",
  ]);
  assert.deepEqual(register(withLabels({ k: "v".repeat(textBytes) })), []);
  assert.deepEqual(register(withLabels({ k: "v".repeat(textBytes + 1) })), [
    'metadata.labels["k"]: is 4097 bytes, the limit is 4096',
  ]);
});

Deno.test("a label key is quoted and truncated in errors", () => {
  const [error] = register(withLabels({ [`\n${"k".repeat(300)}`]: "v" }));
  assert.equal(
    error,
    `metadata.labels["\\n${"k".repeat(63)}…"]: is 301 bytes, the limit is 256`,
  );
});

Deno.test("the total size of a register request is limited", () => {
  const labels = Object.fromEntries(
    Array.from({ length: 17 }, (_, i) => [`${i}`, "v".repeat(REQUEST_LIMITS.textBytes)]),
  );
  assert.match(register(withLabels(labels))[0] ?? "", /^request: is \d+ bytes, the limit is 65536/);
});

Deno.test("the heartbeat interval is 1 s to 10 min and is rounded up to milliseconds", () => {
  const withInterval = (seconds: number | string, nanos = 0) =>
    register({ ...valid, heartbeat_interval: { seconds, nanos } });
  assert.deepEqual(withInterval(1), []);
  assert.deepEqual(withInterval(600), []);
  for (
    const [seconds, nanos] of [[0, 0], [0, 1], [0, 998_000_000], [-1, 0], [600, 1], [
      601,
      0,
    ]] as const
  ) {
    assert.equal(withInterval(seconds, nanos).length, 1, `${seconds} s ${nanos} ns`);
  }
  assert.deepEqual(withInterval(5, -1), ["heartbeat_interval: is not a valid Duration"]);
  assert.deepEqual(withInterval(315_360_000), [
    "heartbeat_interval: must be 1 s to 10 min, got 315360000 s",
  ]);
  assert.deepEqual(withInterval("9223372036854775807"), [
    "heartbeat_interval: is not a valid Duration",
  ]);
  const spec = parseServiceSpec(
    transmit(registry.Register, { ...valid, heartbeat_interval: { seconds: 1, nanos: 1 } }),
    1,
  );
  assert.equal(spec.heartbeatInterval, 1_001);
});

Deno.test("deregistering requires a service id and limits the drain timeout", () => {
  const deregister = (request: Parameters<typeof registry.Deregister.requestSerialize>[0]) =>
    errorsOf(() => requests.parseDeregister(transmit(registry.Deregister, request)));
  assert.deepEqual(deregister({ service_id: "a" }), []);
  assert.deepEqual(deregister({ registration_id: "reg-1" }), ["service_id: is missing"]);
  assert.deepEqual(deregister({ service_id: "a", drain_timeout: { seconds: -1 } }), [
    "drain_timeout: must be 0 to 60 min, got -1 s",
  ]);
  assert.deepEqual(deregister({ service_id: "a", drain_timeout: { seconds: 3_600 } }), []);
  assert.deepEqual(deregister({ service_id: "a", drain_timeout: { seconds: 3_600, nanos: 1 } }), [
    "drain_timeout: must be 0 to 60 min, got 3600.001 s",
  ]);
});

Deno.test("a graceful deregistration drains the service, by default for 30 seconds", () => {
  const deregister = (request: Parameters<typeof registry.Deregister.requestSerialize>[0]) =>
    requests.parseDeregister(transmit(registry.Deregister, { service_id: "a", ...request }));
  const key = { serviceId: "a", registrationId: "" };
  const drain_timeout = { seconds: 2 };
  assert.deepEqual(deregister({ drain_timeout }), { type: "deregister", ...key });
  const drain = { type: "drain_service", ...key, reason: "deregistered" };
  assert.deepEqual(deregister({ graceful: true, drain_timeout }), { ...drain, timeout: 2_000 });
  for (const drain_timeout of [null, {}]) {
    assert.deepEqual(deregister({ graceful: true, drain_timeout }), { ...drain, timeout: 30_000 });
  }
});

Deno.test("a health report without a status is ignored", () => {
  const heartbeat = (request: Parameters<typeof registry.Heartbeat.requestSerialize>[0]) =>
    requests.parseHeartbeat(transmit(registry.Heartbeat, request));
  const ids = { service_id: "a", registration_id: "r" };
  const plain = { serviceId: "a", registrationId: "r" };
  assert.deepEqual(heartbeat(ids), plain);
  assert.deepEqual(heartbeat({ ...ids, health: { message: "?" } }), plain);
  assert.deepEqual(heartbeat({ ...ids, load: { active_requests: 7 } }), {
    ...plain,
    activeRequests: 7,
  });
  const components = {
    db: { name: "db", status: "HEALTH_STATUS_DEGRADED", message: "slow" },
  } as const;
  assert.deepEqual(
    heartbeat({ ...ids, health: { status: "HEALTH_STATUS_HEALTHY", message: "ok", components } }),
    {
      ...plain,
      health: {
        status: "healthy",
        message: "ok",
        components: new Map([["db", { name: "db", status: "degraded", message: "slow" }]]),
      },
    },
  );
});

Deno.test("an unknown health status and too many components are errors", () => {
  const heartbeat = (health: Parameters<typeof registry.Heartbeat.requestSerialize>[0]["health"]) =>
    errorsOf(() =>
      requests.parseHeartbeat(
        transmit(registry.Heartbeat, { service_id: "a", health: health ?? null }),
      )
    );
  assert.deepEqual(heartbeat({ status: 9 as 1 }), [
    "health.status: must be one of HEALTH_STATUS_HEALTHY, HEALTH_STATUS_DEGRADED, " +
    "HEALTH_STATUS_UNHEALTHY, got 9",
  ]);
  assert.deepEqual(heartbeat({ status: 1, components: { db: {} } }), [
    'health.components["db"].status: must be one of HEALTH_STATUS_HEALTHY, ' +
    "HEALTH_STATUS_DEGRADED, HEALTH_STATUS_UNHEALTHY, got HEALTH_STATUS_UNSPECIFIED",
  ]);
  const components = Object.fromEntries(
    Array.from({ length: 1_001 }, (_, i) => [`${i}`, { status: 1 as const }]),
  );
  assert.deepEqual(heartbeat({ status: 1, components }), [
    "health.components: has 1001 entries, the limit is 1000",
  ]);
});

Deno.test("a heartbeat reports the applied generations of up to 1000 groups", () => {
  const heartbeat = (groups: Record<string, string | number>) =>
    requests.parseHeartbeat(transmit(registry.Heartbeat, { service_id: "a", groups }));
  assert.equal(heartbeat({}).groups, undefined);
  assert.deepEqual(
    heartbeat({ g: 3, __proto_: "9007199254740991" }).groups,
    new Map([["g", 3], ["__proto_", 2 ** 53 - 1]]),
  );
  const many = (count: number) =>
    Object.fromEntries(Array.from({ length: count }, (_, i) => [`g${i}`, 1]));
  assert.equal(heartbeat(many(1_000)).groups?.size, 1_000);
  assert.deepEqual(errorsOf(() => heartbeat(many(1_001))), [
    "groups: has 1001 entries, the limit is 1000",
  ]);
  assert.deepEqual(errorsOf(() => heartbeat({ "": 1, g: "9007199254740992" })), [
    'groups[""]: is missing',
    'groups["g"]: generation 9007199254740992 does not exist',
  ]);
});

Deno.test("a label selector has at most 256 labels", () => {
  const filter = (count: number) => {
    const entries = Array.from({ length: count }, (_, i) => [`k${i}`, "v"]);
    const label_selector = Object.fromEntries(entries);
    return requests.parseServiceFilter(transmit(registry.ListServices, { label_selector }), true);
  };
  assert.equal(filter(256).labels.size, 256);
  for (const count of [257, 10_000]) {
    assert.deepEqual(errorsOf(() => filter(count)), [
      `label_selector: has ${count} entries, the limit is 256`,
    ]);
  }
});

Deno.test("a filter without a type matches all types; an unknown type is an error", () => {
  const filter = (request: Parameters<typeof registry.ListServices.requestSerialize>[0]) =>
    requests.parseServiceFilter(transmit(registry.ListServices, request), true);
  assert.deepEqual(filter({}), { type: undefined, labels: new Map(), includeUnhealthy: true });
  assert.equal(filter({ type_filter: "SERVICE_TYPE_SINK" }).type, "sink");
  assert.deepEqual(errorsOf(() => filter({ type_filter: 9 as 1 })), [
    "type_filter: must be one of SERVICE_TYPE_SOURCE, SERVICE_TYPE_TRANSFORM, " +
    "SERVICE_TYPE_SINK, SERVICE_TYPE_LOOKUP, got 9",
  ]);
  assert.deepEqual(errorsOf(() => filter({ label_selector: manyLabels(257) })), [
    "label_selector: has 257 entries, the limit is 256",
  ]);
});

Deno.test("only a source may register a URL as its host", () => {
  const endpoint = { host: "http://orders:7001", port: 1 };
  const errorsFor = (service_type: "SERVICE_TYPE_SOURCE" | "SERVICE_TYPE_SINK") =>
    register({ ...valid, endpoint, identity: { ...valid.identity, service_type } });
  assert.deepEqual(errorsFor("SERVICE_TYPE_SOURCE"), []);
  assert.match(errorsFor("SERVICE_TYPE_SINK").join(), /^endpoint.host: must be a host name/);
});
