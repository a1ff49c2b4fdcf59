import assert from "node:assert/strict";
import * as fc from "fast-check";
import { FatalError, type Timestamp } from "../../base/mod.ts";
import { assertProperty, commandHistory } from "./arbitraries_test.ts";
import type { PartitionWatermark } from "./checkpoints/commands.ts";
import { getSourceWatermarks } from "./checkpoints/queries.ts";
import { decodeCommand, encodeCommand } from "./command_codec.ts";
import { filterEvent, type WatchedEvent } from "./event.ts";
import { Replica, spec } from "./fixtures_test.ts";
import { getGroupOffsets } from "./groups/queries.ts";
import type { ServiceFilter } from "./services/filter.ts";
import { getService, listServices } from "./services/queries.ts";
import type { Service } from "./services/service.ts";
import { encodeSnapshot } from "./snapshot/encoder.ts";
import { fingerprint } from "./snapshot/fingerprint.ts";
import { ReplicatedState } from "./state.ts";

Deno.test("before feature version 6, the time of the state never goes back", () => {
  const replica = new Replica();
  replica.now = 5_000;
  replica.register("a");
  replica.now = 3_000; // The clock of a new leader is behind.
  replica.register("b");
  assert.equal(replica.state.time, 5_000);
  assert.equal(getService(replica.state, "b")?.registeredAt, 5_000);
  replica.now = 6_000;
  replica.register("c");
  assert.equal(getService(replica.state, "c")?.registeredAt, 6_000);
});

Deno.test("a refused command advances revision and time", () => {
  const replica = new Replica();
  replica.now = 7_000;
  const { outcome } = replica.apply({ type: "deregister", serviceId: "a", registrationId: "" });
  assert.equal(outcome.ok, false);
  assert.deepEqual([replica.state.revision, replica.state.time], [1, 7_000]);
});

Deno.test("revisions may have gaps, but must increase", () => {
  const state = new ReplicatedState();
  const stamped = { at: 1, command: { type: "register", service: spec("a") } } as const;
  state.apply(stamped, 2);
  state.apply(stamped, 7);
  for (const revision of [7, 6, NaN]) {
    assert.throws(() => state.apply(stamped, revision), FatalError);
  }
  assert.equal(state.revision, 7);
});

Deno.test("later commands do not affect a frozen state", () => {
  const replica = new Replica();
  replica.register("a");
  const commit = { type: "commit_offset", sourceId: "s", partition: 0 } as const;
  replica.apply({ ...commit, offset: 1n, timestamp: undefined, reset: false });
  const frozen = replica.state.freeze();
  const before = [...encodeSnapshot(frozen, 1_000)];
  replica.register("a", { name: "other" });
  replica.register("b");
  replica.apply({ ...commit, offset: 2n, timestamp: undefined, reset: false });
  replica.apply({ ...commit, partition: 1, offset: 2n, timestamp: undefined, reset: false });
  assert.deepEqual([...encodeSnapshot(frozen, 1_000)], before);
});

Deno.test("replicas that apply the same log have the same state", async () => {
  await assertProperty(fc.property(commandHistory, (commands) => {
    const one = new Replica();
    const other = new ReplicatedState();
    for (const [i, command] of commands.entries()) {
      const expected = one.apply(command);
      const entry = encodeCommand({ at: one.now, command });
      const { outcome, event } = other.apply(decodeCommand(entry), i + 1);
      assert.deepEqual([outcome, event], [expected.outcome, expected.event]);
    }
    assert.equal(fingerprint(other), fingerprint(one.state));
  }));
});

Deno.test("a command returns an event if and only if it changes a service", async () => {
  await assertProperty(fc.property(commandHistory, (commands) => {
    const replica = new Replica();
    for (const command of commands) {
      const before = replica.state.freeze().services;
      const { outcome, event } = replica.apply(command);
      const after = replica.state.freeze().services;
      const changed = before.length !== after.length ||
        before.some((service, i) => service !== after[i]);
      assert.equal(event !== undefined, changed);
      if (!outcome.ok) assert.equal(changed, false);
      if (event === undefined) continue;
      assert.equal(event.revision, replica.index);
      if (event.kind !== "removed") assert.equal(event.service.modifiedRevision, replica.index);
    }
  }));
});

Deno.test("an offset never goes back without a reset", async () => {
  await assertProperty(fc.property(commandHistory, (commands) => {
    const replica = new Replica();
    for (const command of commands) {
      if (command.type !== "commit_offset") continue;
      // Without this field no commit is refused because of an unknown reset.
      const { knownResetRevision: _, ...commit } = command;
      const committed = () => replica.state.offsets.get(command.sourceId)?.get(command.partition);
      const before = committed()?.offset ?? 0n;
      const { outcome } = replica.apply(commit);
      assert.equal(outcome.ok, command.reset || command.offset >= before);
      assert.equal(committed()?.offset, outcome.ok ? command.offset : before);
    }
  }));
});

Deno.test("the offsets of a group never go back without a reset, and are separate", async () => {
  await assertProperty(fc.property(commandHistory, (commands) => {
    const replica = new Replica();
    for (const command of commands) {
      if (command.type !== "commit_group_offset") {
        const before = replica.state.freeze().groupOffsets;
        replica.apply(command);
        assert.deepEqual(replica.state.freeze().groupOffsets, before);
        continue;
      }
      const { groupId, sourceId, partition } = command;
      const committed = () =>
        getGroupOffsets(replica.state, groupId, sourceId).get(sourceId)?.get(partition);
      const before = committed()?.offset ?? 0n;
      const { outcome } = replica.apply(command);
      const isFenced = command.serviceId !== "" || command.generation !== 0n;
      if (isFenced) assert.ok(outcome.ok || outcome.code === "aborted");
      else assert.equal(outcome.ok, command.reset || command.offset >= before);
      assert.equal(committed()?.offset ?? 0n, outcome.ok ? command.offset : before);
    }
  }));
});

Deno.test("a watermark never goes back, and the global one is the furthest behind", async () => {
  await assertProperty(fc.property(commandHistory, (commands) => {
    const replica = new Replica();
    for (const command of commands) {
      if (command.type !== "report_watermark") {
        replica.apply(command);
        continue;
      }
      const before = getSourceWatermarks(replica.state, command.sourceId);
      const { outcome } = replica.apply(command);
      const after = getSourceWatermarks(replica.state, command.sourceId);
      for (const { partition, position, timestamp } of before.watermarks) {
        const now = after.watermarks.find((one) => one.partition === partition);
        assert.ok(now !== undefined && now.position >= position);
        assert.ok(timestamp === undefined || nanosOf(now.timestamp) >= nanosOf(timestamp));
      }
      assert.ok(outcome.ok && "accepted" in outcome.result);
      if (!outcome.result.accepted) assert.deepEqual(after, before);
      assert.deepEqual(outcome.result.global, after.global);
      assert.deepEqual(after.global, furthestBehind(after.watermarks));
    }
  }));
});

function furthestBehind(all: readonly PartitionWatermark[]): PartitionWatermark | undefined {
  const allHaveTimestamps = all.every(({ timestamp }) => timestamp !== undefined);
  const order = (a: PartitionWatermark, b: PartitionWatermark) => {
    const byTime = allHaveTimestamps ? nanosOf(a.timestamp) - nanosOf(b.timestamp) : 0n;
    return Number(byTime || a.position - b.position || BigInt(a.partition - b.partition));
  };
  return [...all].sort(order)[0];
}

function nanosOf(timestamp: Timestamp | undefined): bigint {
  return timestamp === undefined ? -1n : timestamp.seconds * 2n ** 53n + BigInt(timestamp.nanos);
}

const FILTERS: readonly ServiceFilter[] = [
  { labels: new Map(), includeUnhealthy: true },
  { labels: new Map([["", "x"]]), includeUnhealthy: true },
  { labels: new Map(), type: "sink", includeUnhealthy: true },
];

Deno.test("a watch that starts at any revision leads to the listed services", async () => {
  await assertProperty(
    fc.property(commandHistory, fc.nat(), fc.constantFrom(...FILTERS), (commands, cut, filter) => {
      const replica = new Replica();
      const start = cut % (commands.length + 1);
      for (const command of commands.slice(0, start)) replica.apply(command);
      const watched = new Map(
        listServices(replica.state, filter).map((service) => [service.serviceId, service]),
      );
      for (const command of commands.slice(start)) {
        const { event } = replica.apply(command);
        const watchedEvent = event && filterEvent(filter, event);
        if (watchedEvent !== undefined) follow(watched, watchedEvent);
      }
      const services = [...watched.values()].sort((a, b) => a.serviceId < b.serviceId ? -1 : 1);
      assert.deepEqual(services, listServices(replica.state, filter));
    }),
  );
});

/** Updates a client's copy of the services. */
function follow(watched: Map<string, Service>, { kind, service }: WatchedEvent): void {
  assert.equal(watched.has(service.serviceId), kind !== "added");
  if (kind === "removed") watched.delete(service.serviceId);
  else watched.set(service.serviceId, service);
}

Deno.test("the generated histories cover all interesting cases", async () => {
  const counts = new Map<string, number>();
  const count = (name: string) => counts.set(name, (counts.get(name) ?? 0) + 1);
  for (const commands of await fc.sample(commandHistory, { numRuns: 1_000, seed: 1 })) {
    const replica = new Replica();
    for (const command of commands) {
      const { outcome, event } = replica.apply(command);
      count(outcome.ok ? event?.kind ?? command.type : outcome.code);
      if (outcome.ok && "accepted" in outcome.result && !outcome.result.accepted) count("rejected");
      if (command.type === "remove_expired_service" && event !== undefined) count("expired");
      if (command.type === "end_drain" && event !== undefined) count("drained");
    }
  }
  const expected = [
    ...["added", "modified", "removed", "health_changed", "expired", "drained"],
    ...["partitions_assigned", "partitions_revoked"],
    ...["commit_offset", "commit_group_offset", "report_watermark", "rejected"],
    ...["save_checkpoint", "stage_checkpoint"],
    ...["unavailable", "resource_exhausted", "not_found", "aborted", "failed_precondition"],
  ];
  for (const name of expected) {
    assert.ok((counts.get(name) ?? 0) >= 20, `${name}: ${counts.get(name)}`);
  }
});
