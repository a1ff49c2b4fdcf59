import assert from "node:assert/strict";
import { nodeId, TOKEN_LIMITS } from "../../../base/mod.ts";
import type { Command } from "../command.ts";
import { Replica, restore } from "../fixtures_test.ts";
import { fingerprint } from "../snapshot/fingerprint.ts";
import { addsName, getStateBytes } from "../state_size.ts";
import type { RetirementChange } from "./commands.ts";

const YEAR_MS = 365 * 86_400_000;
const COMMIT = { sourceId: "s", partition: 0, offset: 7n, timestamp: undefined, reset: false };

function replicaOf(version: number): Replica {
  const replica = new Replica();
  replica.apply({ type: "raise_feature_version", version });
  return replica;
}

function groupCommit(groupId: string, partition = 0): Command {
  return {
    type: "commit_group_offset",
    ...COMMIT,
    partition,
    groupId,
    serviceId: "",
    generation: 0n,
  };
}

function join(groupId: string): Command {
  const group = { groupId, stageId: "", partitionCount: 2, preferences: [] };
  return { type: "join_group", serviceId: "a", ...group };
}

function token(name: string, expiresAfter: number): Command {
  return { type: "create_token", name, role: "operator", only: [], hash: name, expiresAfter };
}

function age(elapsedMs: number, retentionMs = 100): Command {
  return {
    type: "age_state",
    elapsedMs,
    groupOffsetsMs: retentionMs,
    expiredTokensMs: retentionMs,
  };
}

function groupIds({ state }: Replica): string[] {
  return Array.from(state.groupOffsets.values(), ({ groupId }) => groupId);
}

function assertRestorable({ state }: Replica): void {
  const restored = restore(state);
  assert.deepEqual(restored.freeze(), state.freeze());
  assert.equal(fingerprint(restored), fingerprint(state));
  assert.equal(getStateBytes(restored), getStateBytes(state));
}

Deno.test("the offsets of a group expire after the retention without members and commits", () => {
  const replica = replicaOf(6);
  replica.register("a");
  for (const id of ["committing", "idle", "joined", "member"]) replica.apply(groupCommit(id));
  replica.apply(join("member"));
  replica.apply(age(1_000));
  replica.apply(age(99));
  assertRestorable(replica);
  replica.apply(groupCommit("committing"));
  replica.apply(join("joined"));
  replica.apply({
    type: "leave_group",
    groupId: "joined",
    serviceId: "a",
    graceful: false,
    generation: 0,
  });
  assert.equal(groupIds(replica).length, 4);
  replica.apply(age(1));
  assert.deepEqual(groupIds(replica), ["committing", "joined", "member"]);
  replica.apply(age(YEAR_MS, 0));
  assert.equal(groupIds(replica).length, 3);
});

Deno.test("the offsets of a group can be deleted once it has no members", () => {
  const replica = replicaOf(6);
  replica.register("a");
  for (const partition of [0, 1]) replica.apply(groupCommit("g", partition));
  replica.apply(join("g"));
  const remove = (sourceId?: string) =>
    replica.apply({ type: "delete_group_offsets", groupId: "g", sourceId }).outcome;
  assert.equal(remove().ok, false);
  replica.apply({ type: "deregister", serviceId: "a", registrationId: "" });
  assert.deepEqual(remove("other"), { ok: true, result: { deletedPartitions: 0 } });
  assert.deepEqual(remove(), { ok: true, result: { deletedPartitions: 2 } });
  assert.deepEqual([groupIds(replica), getStateBytes(replica.state)], [[], 0]);
});

Deno.test("a clock that jumps a year ahead removes no token and no offset", () => {
  const replica = replicaOf(6);
  replica.apply(token("month", YEAR_MS / 12));
  replica.apply(token("short", 10));
  replica.apply(groupCommit("g"));
  replica.now += YEAR_MS;
  replica.apply(age(60));
  replica.apply(age(60));
  assertRestorable(replica);
  assert.deepEqual([replica.state.tokens.size, groupIds(replica)], [2, ["g"]]);
  replica.now = 2_000;
  replica.apply(age(60));
  assert.deepEqual(replica.state.tokens.toArray().map(({ name }) => name), ["month"]);
});

Deno.test("from feature version 6 on, a full table of tokens drops the one that expired first", () => {
  const replica = replicaOf(5);
  for (let i = 0; i < TOKEN_LIMITS.tokens; i++) replica.apply(token(`t${i}`, i === 7 ? 5 : 10));
  replica.now += 10;
  assert.equal(replica.apply(token("new", 0)).outcome.ok, false);
  replica.apply({ type: "raise_feature_version", version: 6 });
  assert.equal(replica.apply(token("new", 0)).outcome.ok, true);
  assert.equal(replica.state.tokens.get("t7"), undefined);
  assert.equal(replica.state.tokens.size, TOKEN_LIMITS.tokens);
  replica.now -= 10;
  assert.equal(replica.apply(token("next", 0)).outcome.ok, false);
});

Deno.test("the upgrade to feature version 6 corrects a time that is a year ahead", () => {
  const replica = replicaOf(5);
  replica.now = YEAR_MS;
  replica.register("a");
  replica.now = 2_000;
  replica.register("b");
  assert.equal(replica.state.time, YEAR_MS);
  replica.apply({ type: "raise_feature_version", version: 6 });
  replica.apply(token("t", 5));
  assert.equal(replica.state.tokens.get("t")?.expiresAt, 2_005);
  assert.equal(replica.state.contentKeysAt, 2_000);
});

Deno.test("a partition is forgotten only while it is gone, unchanged and on one node", () => {
  const replica = replicaOf(6);
  const id = { sourceId: "s", partition: 0 };
  const epochOf = () => replica.state.offsets.ownership("s", 0).epoch;
  const claim = (node: number) =>
    replica.apply({
      type: "claim_partitions",
      nodeId: nodeId(node),
      partitions: [{ ...id, epoch: epochOf() }],
    });
  const commit = (offset: bigint) =>
    replica.apply({
      type: "commit_partition_offsets",
      nodeId: nodeId(1),
      offsets: [{ ...id, epoch: epochOf(), offset }],
    });
  const retire = (change: RetirementChange, offset: bigint, node = 1): boolean => {
    const partitions = [{ ...id, epoch: epochOf(), offset }];
    const { outcome } = replica.apply({
      type: "retire_partitions",
      nodeId: nodeId(node),
      change,
      partitions,
    });
    return outcome.ok && "applied" in outcome.result && outcome.result.applied[0] === true;
  };
  claim(1);
  commit(7n);
  assert.deepEqual([retire("forget", 7n), retire("gone", 7n, 2), retire("gone", 6n)], [
    false,
    false,
    false,
  ]);
  assert.deepEqual([retire("gone", 7n), retire("back", 7n), retire("forget", 7n)], [
    true,
    true,
    false,
  ]);
  retire("gone", 7n);
  commit(8n);
  assert.equal(retire("forget", 8n), false);
  retire("gone", 8n);
  assertRestorable(replica);
  claim(2);
  assert.equal(retire("forget", 8n, 2), false);
  replica.apply({
    type: "settle_partitions",
    nodeId: nodeId(1),
    partitions: [{ ...id, epoch: epochOf() }],
  });
  assert.equal(retire("forget", 8n, 2), true);
  assert.equal(getStateBytes(replica.state), 0);
  assert.deepEqual(replica.state.retention.forgotten.get("s"), { offset: 8n, goneAt: 1_000 });
  assertRestorable(replica);
});

Deno.test("offsets and watermarks count as state, and only their first write adds a name", () => {
  const commands: Command[] = [
    { type: "report_watermark", sourceId: "w", partition: 0, position: 1n, timestamp: undefined },
    { type: "commit_offset", ...COMMIT },
    groupCommit("g"),
    token("t", 0),
  ];
  const replica = replicaOf(6);
  for (const command of commands) {
    const before = getStateBytes(replica.state);
    assert.equal(addsName(replica.state, command), true);
    replica.apply(command);
    assert.ok(getStateBytes(replica.state) > before, command.type);
    assert.equal(addsName(replica.state, command), false);
  }
  const partitions = [{ sourceId: "new", partition: 0, epoch: 0 }];
  assert.equal(
    addsName(replica.state, { type: "claim_partitions", nodeId: nodeId(1), partitions }),
    false,
  );
});
