import assert from "node:assert/strict";
import { type ClusterId, type Incarnation, nodeId } from "../../../base/mod.ts";
import type { MembershipChange } from "../../raft/mod.ts";
import { encodeCommand, type Outcome } from "../../state/mod.ts";
import type { ClusterStatus } from "../api.ts";
import { fails, receivedBytes, spec } from "../fixtures_test.ts";
import {
  decodeForwarded,
  decodeProposalResult,
  decodeRevision,
  decodeStatus,
  encodeForwarded,
  encodeProposalResult,
  encodeRevision,
  encodeStatus,
} from "./request_codec.ts";
import * as messages from "./messages.ts";

Deno.test("a decoded command does not share memory with the message", () => {
  const command = encodeCommand({ at: 5, command: { type: "register", service: spec("a") } });
  const { view, reuse } = receivedBytes(encodeForwarded({ type: "propose", command }));
  const request = decodeForwarded(view);
  reuse();
  assert.deepEqual(request, { type: "propose", command });
});

Deno.test("a traced command is decoded with its traceparent", () => {
  const traceparent = `00-${"a".repeat(32)}-${"b".repeat(16)}-01`;
  const command = encodeCommand({ at: 5, command: { type: "register", service: spec("a") } });
  const { view, reuse } = receivedBytes(encodeForwarded({ type: "propose", command, traceparent }));
  const request = decodeForwarded(view);
  reuse();
  assert.deepEqual(request, { type: "propose", command, traceparent });
});

Deno.test("a registration is decoded with its siblings", () => {
  const command = encodeCommand({ at: 5, command: { type: "register", service: spec("a") } });
  for (const trace of [{}, { traceparent: "00-a-b-01" }]) {
    const sent = { type: "propose", command, siblingIds: ["b", "c"], ...trace } as const;
    const { view, reuse } = receivedBytes(encodeForwarded(sent));
    const request = decodeForwarded(view);
    reuse();
    assert.deepEqual(request, sent);
  }
});

Deno.test("requests without content can be encoded", () => {
  const requests = [
    { type: "heartbeat", heartbeats: [] },
    { type: "status" },
    { type: "confirm_owner" },
  ] as const;
  for (const request of requests) {
    assert.deepEqual(decodeForwarded(receivedBytes(encodeForwarded(request)).view), request);
  }
});

Deno.test("changes of members can be encoded, and malformed ones are rejected", () => {
  const [id, address] = [nodeId(7), "10.0.0.7:50052"];
  const changes: MembershipChange[] = [
    { type: "add", id, address },
    { type: "start", id, address, incarnation: "i-7" as Incarnation },
    { type: "promote", id },
    { type: "remove", id },
  ];
  const requests = [
    ...changes.map((change) => ({ type: "change_members", change }) as const),
    { type: "transfer_leadership", from: id, target: undefined },
    { type: "transfer_leadership", from: id, target: nodeId(2) },
  ] as const;
  for (const request of requests) {
    assert.deepEqual(decodeForwarded(receivedBytes(encodeForwarded(request)).view), request);
  }
  for (const [tag, ...body] of [[9], [9, 1], [9, 0x91, 1], [10], [10, 0x92, 0, 0], [10, 0x90]]) {
    const bytes = new Uint8Array([tag!, ...body]);
    assert.throws(() => decodeForwarded(bytes), fails("invalid_argument"));
  }
});

Deno.test("last heartbeats can be encoded, and malformed ones are rejected", () => {
  const registrations = ["a", "\u00e4"].map((id) => ({ serviceId: id, registrationId: `r-${id}` }));
  for (const list of [[], registrations]) {
    const request = { type: "last_heartbeats", registrations: list } as const;
    assert.deepEqual(decodeForwarded(receivedBytes(encodeForwarded(request)).view), request);
  }
  const times = [undefined, 0, 1_700_000_000_123];
  assert.deepEqual(
    messages.LAST_HEARTBEATS.decode(receivedBytes(messages.LAST_HEARTBEATS.encode(times)).view),
    times,
  );
  const unreadable = fails("invalid_argument");
  for (const body of [[], [0x81], [1], [0x91, 0xa1, 0x61], [0x92, 1, 2]]) {
    assert.throws(() => decodeForwarded(new Uint8Array([7, ...body])), unreadable);
  }
  for (const body of [[], [1], [0x91, 0xa1, 0x61]]) {
    assert.throws(() => messages.LAST_HEARTBEATS.decode(new Uint8Array(body)), unreadable);
  }
});

Deno.test("unknown tags and empty requests are unimplemented", () => {
  for (const bytes of [[99], [0, 1, 2], []]) {
    assert.throws(() => decodeForwarded(new Uint8Array(bytes)), fails("unimplemented"));
  }
});

Deno.test("revisions can be encoded", () => {
  for (const revision of [0, Number.MAX_SAFE_INTEGER]) {
    assert.equal(decodeRevision(receivedBytes(encodeRevision(revision)).view), revision);
  }
});

Deno.test("proposal results can be encoded", () => {
  const outcomes: Outcome[] = [
    { ok: true, result: { changed: true } },
    { ok: true, result: { registrationId: "reg-1", leaseId: "lease-1", leaseTtl: 30_000 } },
    { ok: false, code: "not_found", message: "service not found" },
  ];
  for (const outcome of outcomes) {
    for (const revision of [1, Number.MAX_SAFE_INTEGER]) {
      const { view, reuse } = receivedBytes(encodeProposalResult({ outcome, revision }));
      const result = decodeProposalResult(view);
      reuse();
      assert.deepEqual(result, { outcome, revision });
    }
  }
});

Deno.test("cluster status can be encoded, with and without optional properties", () => {
  const member = {
    nodeId: nodeId(1),
    address: "127.0.0.1:50052",
    role: "leader" as const,
    healthy: true,
    matchIndex: 2 ** 40,
    lastContact: 1_700_000_000_000.25,
  };
  const complete: ClusterStatus = {
    nodeId: nodeId(Number.MAX_SAFE_INTEGER),
    clusterId: "c0ffee" as ClusterId,
    leaderId: nodeId(1),
    term: 7,
    commitIndex: 2 ** 40,
    appliedIndex: 2 ** 40 - 1,
    members: [member, { ...member, lastContact: undefined }],
  };
  const minimal = { ...complete, clusterId: undefined, leaderId: undefined, members: [] };
  for (const status of [complete, minimal]) {
    assert.deepEqual(decodeStatus(receivedBytes(encodeStatus(status)).view), status);
  }
});
