import assert from "node:assert/strict";
import { type ClusterId, type Incarnation, nodeId } from "../../base/mod.ts";
import type { PeerProgress, RaftStatus } from "../raft/mod.ts";
import { VirtualTime } from "../../../tests/support/virtual_time.ts";
import type { ClusterStatus } from "./api.ts";
import { clusterStatus } from "./cluster_status.ts";
import { PeerHealth } from "./consensus/peer_health.ts";
import { following, leading } from "./fixtures_test.ts";

const CLUSTER = "c" as ClusterId;
const IDENTITY = {
  nodeId: nodeId(1),
  incarnation: "i" as Incarnation,
  clusterId: CLUSTER,
  agreed: CLUSTER,
  term: 7,
};

const ELECTION_TIMEOUT = 300;

/** Node 1's view of a cluster of three. Node 3 is a learner. */
function statusOf(
  status: RaftStatus,
  peers: readonly PeerProgress[],
  time = new VirtualTime(),
  peerHealth = new PeerHealth(time, ELECTION_TIMEOUT),
): ClusterStatus {
  const members = [1, 2, 3].map((id) => ({
    id: nodeId(id),
    address: `n${id}`,
    incarnation: `i${id}` as Incarnation,
    voter: id < 3,
  }));
  const core = {
    status,
    membership: { clusterId: CLUSTER, index: 1, members },
    peers: () => [...peers],
    persistedIndex: 90,
    commitIndex: 80,
  };
  return clusterStatus(core, IDENTITY, 70, time, peerHealth);
}

function peer(id: number): PeerProgress {
  return { id: nodeId(id), matchIndex: 60 + id, nextIndex: 70, state: "replicate" };
}

function rolesOf({ members }: ClusterStatus): string[] {
  return members.map(({ role, healthy }) => `${role} ${healthy}`);
}

Deno.test("a leader reports role, health, match index and last contact of every member", () => {
  const time = new VirtualTime();
  const peerHealth = new PeerHealth(time, ELECTION_TIMEOUT);
  peerHealth.onMessage(nodeId(2));
  time.stall(1);
  peerHealth.onMessage(nodeId(3));
  time.stall(3 * ELECTION_TIMEOUT - 1);
  const status = statusOf(leading(7), [peer(2), peer(3)], time, peerHealth);
  assert.deepEqual(rolesOf(status), ["leader true", "follower false", "learner true"]);
  const [own, silent, healthy] = status.members;
  const now = own!.lastContact!;
  const expected = [now - 3 * ELECTION_TIMEOUT, now - 3 * ELECTION_TIMEOUT + 1];
  assert.deepEqual([silent!.lastContact, healthy!.lastContact], expected);
  assert.deepEqual(status.members.map(({ matchIndex }) => matchIndex), [90, 62, 63]);
  assert.deepEqual(status.members.map(({ address }) => address), ["n1", "n2", "n3"]);
});

Deno.test("a follower reports the leader, and the health of members that it has contact with", () => {
  const time = new VirtualTime();
  const peerHealth = new PeerHealth(time, ELECTION_TIMEOUT);
  peerHealth.onMessage(nodeId(2));
  const status = statusOf(following(2, 7), [], time, peerHealth);
  assert.deepEqual(rolesOf(status), ["follower true", "leader true", "learner false"]);
  assert.equal(status.leaderId, 2);
  assert.deepEqual(status.members.map(({ matchIndex }) => matchIndex), [90, 0, 0]);
  assert.equal(status.members[2]!.lastContact, undefined);
});

Deno.test("without a leader the role of other voters is unknown, but not their health", () => {
  const time = new VirtualTime();
  const peerHealth = new PeerHealth(time, ELECTION_TIMEOUT);
  peerHealth.onMessage(nodeId(2));
  const status = statusOf(following(undefined, 7), [], time, peerHealth);
  assert.deepEqual(rolesOf(status), ["follower true", "unknown true", "learner false"]);
});

Deno.test("a node is a candidate during the pre-vote too", () => {
  for (const role of ["candidate", "pre_candidate"] as const) {
    const status = statusOf({ role, term: 8, leader: undefined, ready: false }, []);
    assert.equal(status.members[0]!.role, "candidate");
    assert.equal(status.leaderId, undefined);
  }
});

Deno.test("term, indexes and ids are those of this node", () => {
  const { members: _, ...rest } = statusOf(leading(7), []);
  assert.deepEqual(rest, {
    nodeId: 1,
    clusterId: CLUSTER,
    leaderId: 1,
    term: 7,
    commitIndex: 80,
    appliedIndex: 70,
  });
});
