import assert from "node:assert/strict";
import type { CommitGroupOffset } from "../checkpoints/commands.ts";
import { getSourceOffsets } from "../checkpoints/queries.ts";
import { Replica, spec } from "../fixtures_test.ts";
import { getGroupOffsets } from "./queries.ts";

const MAX_UINT64 = 2n ** 64n - 1n;

function commit(offset: bigint, rest: Partial<CommitGroupOffset> = {}): CommitGroupOffset {
  return {
    type: "commit_group_offset",
    groupId: "g",
    sourceId: "s",
    partition: 0,
    offset,
    timestamp: undefined,
    reset: false,
    serviceId: "",
    generation: 0n,
    ...rest,
  };
}

function offsetOf({ state }: Replica, groupId = "g"): bigint | undefined {
  return getGroupOffsets(state, groupId).get("s")?.get(0)?.offset;
}

Deno.test("the offsets of a group go back only with a reset", () => {
  const replica = new Replica();
  for (const offset of [0n, 2n ** 53n + 1n, MAX_UINT64]) {
    assert.equal(replica.apply(commit(offset)).outcome.ok, true);
    assert.equal(offsetOf(replica), offset);
  }
  const { outcome } = replica.apply(commit(MAX_UINT64 - 1n));
  assert.equal(!outcome.ok && outcome.code, "failed_precondition");
  assert.equal(offsetOf(replica), MAX_UINT64);
  assert.equal(replica.apply(commit(1n, { reset: true })).outcome.ok, true);
  assert.equal(offsetOf(replica), 1n);
});

Deno.test("offsets of groups and sources are separate", () => {
  const replica = new Replica();
  replica.apply(commit(5n));
  replica.apply(commit(3n, { groupId: "__proto__" }));
  replica.apply(commit(4n, { sourceId: "b", partition: 10 }));
  replica.apply(commit(4n, { sourceId: "b", partition: 2 }));
  assert.deepEqual([offsetOf(replica), offsetOf(replica, "__proto__")], [5n, 3n]);
  assert.deepEqual([...getGroupOffsets(replica.state, "g").keys()], ["b", "s"]);
  assert.deepEqual([...getGroupOffsets(replica.state, "g", "b").get("b")?.keys() ?? []], [2, 10]);
  assert.equal(getGroupOffsets(replica.state, "g", "none").size, 0);
  assert.equal(getGroupOffsets(replica.state, "none").size, 0);
  assert.equal(getSourceOffsets(replica.state, "s").size, 0);
});

Deno.test("a fenced commit of a service that is not a member is aborted", () => {
  const replica = new Replica();
  for (
    const fence of [{ serviceId: "a", generation: 1n }, { generation: 1n }, { serviceId: "a" }]
  ) {
    const { outcome } = replica.apply(commit(5n, fence));
    assert.equal(!outcome.ok && outcome.code, "aborted");
  }
  assert.equal(offsetOf(replica), undefined);
});

/** Both partitions belong to `a`, and one is planned for `b`. */
function groupOfTwo(version: number) {
  const replica = new Replica();
  replica.apply({ type: "raise_feature_version", version });
  for (const serviceId of ["a", "b"]) {
    replica.apply({ type: "register", service: spec(serviceId) });
    const options = { stageId: "", partitionCount: 2, preferences: [] };
    replica.apply({ type: "join_group", groupId: "g", serviceId, ...options });
  }
  const { generation, members } = replica.state.groups.get("g")!;
  const commitAs = (serviceId: string, offset: bigint, partition = members[1]!.target[0]!) => {
    const fence = { serviceId, partition, generation: BigInt(generation) };
    const { outcome } = replica.apply(commit(offset, fence));
    return outcome.ok ? "ok" : outcome.code;
  };
  return { replica, commitAs, generation, registrationId: members[0]!.registrationId };
}

Deno.test("a member commits a partition only from its assignment to its release", () => {
  const { replica, commitAs, generation, registrationId } = groupOfTwo(5);
  assert.deepEqual([commitAs("b", 900n), commitAs("a", 10n)], ["aborted", "ok"]);
  assert.equal(commitAs("a", 10n, 2), "aborted");

  replica.apply({ type: "rebalance_group", groupId: "g" });
  assert.deepEqual([commitAs("b", 900n), commitAs("a", 11n)], ["aborted", "ok"]);

  const member = { groupId: "g", serviceId: "a", registrationId, generation };
  replica.apply({ type: "acknowledge_revokes", ...member });
  replica.apply({ type: "rebalance_group", groupId: "g" });
  assert.deepEqual([commitAs("a", 900n), commitAs("b", 12n)], ["aborted", "ok"]);
});

Deno.test("a commit with half of the fence is aborted, and names the missing field", () => {
  const { replica, generation } = groupOfTwo(5);
  const errorOf = (fence: Partial<CommitGroupOffset>) => {
    const { outcome } = replica.apply(commit(5n, fence));
    return outcome.ok ? "" : `${outcome.code}: ${outcome.message}`;
  };
  assert.match(errorOf({ serviceId: "a" }), /^aborted: generation is missing; .* together/);
  assert.match(errorOf({ generation: BigInt(generation) }), /^aborted: service_id is missing; /);
});

Deno.test("a commit in the log of 0.4.0 is applied as that release has applied it", () => {
  assert.equal(groupOfTwo(4).commitAs("b", 900n), "ok");
});
