import assert from "node:assert/strict";
import { encode } from "@msgpack/msgpack";
import type { HeartbeatCommand } from "../../state/mod.ts";
import type { Heartbeat, HeartbeatResult } from "../api.ts";
import { fails, receivedBytes } from "../fixtures_test.ts";
import { decodeForwarded, encodeForwarded } from "./request_codec.ts";
import * as messages from "./messages.ts";

Deno.test("heartbeats are decoded with all optional properties, and only those", () => {
  const unusualStrings = ["__proto__", "constructor", "", "ü€𝄞", "a".repeat(256)];
  const heartbeats: Heartbeat[] = [
    { serviceId: "a", registrationId: "reg-1" },
    { serviceId: "", registrationId: "", activeRequests: 0 },
    { serviceId: "b", registrationId: "reg-2", activeRequests: Number.MAX_SAFE_INTEGER },
    {
      serviceId: "__proto__",
      registrationId: "reg-3",
      health: { status: "degraded", message: "slow\n", components: new Map() },
    },
    {
      serviceId: "c",
      registrationId: "reg-4",
      activeRequests: 7,
      health: {
        status: "unhealthy",
        message: "",
        components: new Map(
          unusualStrings.map((key) => [key, { name: key, status: "healthy", message: key }]),
        ),
      },
      groups: new Map(unusualStrings.map((groupId, i) => [groupId, i * 2 ** 50])),
    },
  ];
  const { view, reuse } = receivedBytes(encodeForwarded({ type: "heartbeat", heartbeats }));
  const request = decodeForwarded(view);
  reuse();
  assert.deepEqual(request, { type: "heartbeat", heartbeats });
});

Deno.test("malformed heartbeats are rejected as invalid_argument", () => {
  const valid = encodeForwarded({
    type: "heartbeat",
    heartbeats: [{ serviceId: "a", registrationId: "b", activeRequests: 1 }],
  });
  const values = [
    null,
    [null],
    [[1, 2, null, null]],
    [["a", "b", ["well", "", []], null]],
    [["a", "b", ["healthy", "", [["key"]]], null]],
    [["a", "b", null, "many"]],
    [["a", "b", null, null, [["group", -1]]]],
    [["a", "b", null, null, [["group", 2 ** 53]]]],
    [["a", "b", null, null, { group: 1 }]],
    { a: 1 },
  ];
  const bodies = [
    valid.subarray(0, 5),
    new Uint8Array([2]),
    new Uint8Array([2, 0x91, 0x91, 0xa1]),
    ...values.map((value) => new Uint8Array([2, ...encode(value)])),
  ];
  for (const bytes of bodies) {
    assert.throws(() => decodeForwarded(bytes), fails("invalid_argument"), `${bytes}`);
  }
});

const COMMANDS: readonly HeartbeatCommand[] = [
  { type: "drain", reason: "it was asked to", timeout: 30_000.5 },
  { type: "resume" },
  { type: "revoke", groupId: "__proto__", partitions: [0, 7, 2 ** 32 - 1], generation: 3 },
  { type: "assign", groupId: "g", partitions: [], generation: 2 ** 53 - 1, all: [1, 2] },
];

Deno.test("heartbeat results keep their order and their pending commands", () => {
  const results: HeartbeatResult[] = [
    { serviceId: "b", acknowledged: true, remainingTtlMs: 30_000 },
    { serviceId: "a", acknowledged: false, remainingTtlMs: 0 },
    {
      serviceId: "c",
      acknowledged: true,
      remainingTtlMs: 0.25,
      pendingCommands: {
        commands: COMMANDS,
        generations: new Map([["__proto__", 3], ["g", 2 ** 53 - 1]]),
      },
    },
  ];
  assert.deepEqual(
    messages.HEARTBEAT_RESULTS.decode(
      receivedBytes(messages.HEARTBEAT_RESULTS.encode(results)).view,
    ),
    results,
  );
  assert.deepEqual(messages.HEARTBEAT_RESULTS.decode(messages.HEARTBEAT_RESULTS.encode([])), []);
});

Deno.test("a heartbeat result without pending commands has no element for them", () => {
  const bytes = messages.HEARTBEAT_RESULTS.encode([{
    serviceId: "a",
    acknowledged: true,
    remainingTtlMs: 3,
  }]);
  assert.deepEqual(bytes, encode([["a", true, 3]]));
});

Deno.test("a malformed heartbeat result is rejected as outcome_unknown", () => {
  const withPending = (commands: unknown, generations: unknown = []) =>
    [["a", true, 1, [commands, generations]]] as const;
  const values = [
    7,
    [null],
    [["a", 1, 1]],
    [["a", true, -1]],
    [["a", true, "soon"]],
    [["a", true, 1, []]],
    withPending([["dance"]]),
    withPending([["drain", "why"]]),
    withPending([["drain", "why", -1]]),
    withPending([["revoke", "g", [1.5], 1]]),
    withPending([["revoke", "g", [1], -1]]),
    withPending([["assign", "g", [1], 1]]),
    withPending([["assign", "g", [1], 1, ["x"]]]),
    withPending([], [["g", "1"]]),
  ];
  for (const value of values) {
    const name = JSON.stringify(value);
    assert.throws(
      () => messages.HEARTBEAT_RESULTS.decode(encode(value)),
      fails("outcome_unknown"),
      name,
    );
  }
  assert.throws(
    () => messages.HEARTBEAT_RESULTS.decode(new Uint8Array()),
    fails("outcome_unknown"),
  );
});
