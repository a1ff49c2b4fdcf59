import assert from "node:assert/strict";
import { type NodeId, nodeId, WORKER_LIMITS } from "../../../base/mod.ts";
import { FEATURE_VERSION } from "../features/feature_version.ts";
import { FULL_PIPELINE, Replica } from "../fixtures_test.ts";
import { SnapshotDecoder } from "../snapshot/decoder.ts";
import { encodeSnapshot } from "../snapshot/encoder.ts";
import { restoredState } from "../snapshot/restored_state.ts";
import type { PartitionEpoch } from "./commands.ts";
import type { Ownership } from "./ownership.ts";
import type { PresenceEvent } from "./presence.ts";
import {
  findLostRecords,
  getOwnership,
  hasEndedEpoch,
  isGapOpen,
  isOnTwoDisks,
} from "./queries.ts";
import { wouldLoseRecords } from "./rules.ts";
import { isReservedId } from "./workers.ts";

const ONE = nodeId(1);
const TWO = nodeId(2);
const THREE = nodeId(3);
const P0 = { sourceId: "s", partition: 0 };

/** Commands about one partition, in a cluster with these voters. */
class Cluster extends Replica {
  constructor(private readonly voters: readonly NodeId[], version = FEATURE_VERSION) {
    super();
    this.apply({ type: "raise_feature_version", version });
  }

  get ownership(): Ownership {
    return getOwnership(this.state, P0);
  }

  get hasGap(): boolean {
    return isGapOpen(this.state, this.ownership);
  }

  get partitions(): PartitionEpoch[] {
    return [{ ...P0, epoch: this.ownership.epoch }];
  }

  get members(): NodeId[] {
    return [...this.voters, ...this.state.removedNodes.workers.current.map((it) => it.nodeId)];
  }

  enroll(incarnation = `${this.state.revision}`): NodeId {
    this.apply({ type: "enroll_worker", incarnation, members: this.voters });
    return nodeId(this.state.removedNodes.workers.lastId);
  }

  claim(nodeId: NodeId): void {
    const copies = { isWanted: this.voters.length > 1, members: this.members };
    this.apply({ type: "claim_partitions", nodeId, partitions: this.partitions, copies });
  }

  settle(nodeId: NodeId): void {
    this.apply({ type: "settle_partitions", nodeId, partitions: this.partitions });
  }

  report(nodeId: NodeId, event: PresenceEvent): void {
    const { members, state: { revision: knownRevision } } = this;
    this.apply({ type: "report_presence", nodeId, event, knownRevision, members });
  }

  forget(nodeId: NodeId): void {
    this.apply({ type: "forget_node", nodeId, members: this.members });
  }

  /** Also checks that the snapshot has the whole state. */
  snapshotBytes(): number {
    const [snapshot = new Uint8Array()] = encodeSnapshot(this.state.freeze(), 1_000_000);
    const decoder = new SnapshotDecoder();
    decoder.push(snapshot);
    const restored = decoder.finish();
    assert.deepEqual(restored.removedNodes.workers, this.state.removedNodes.workers);
    assert.deepEqual(getOwnership(restored, P0), this.ownership);
    return snapshot.length;
  }
}

Deno.test("ids of workers avoid those of voters, and end at the limit of workers", () => {
  const cluster = new Cluster([ONE, nodeId(1_000_002)]);
  const first = cluster.enroll("a");
  assert.equal(cluster.enroll("a"), first);
  assert.ok(!isReservedId(cluster.state.removedNodes.workers, 1_000_002));
  assert.ok(isReservedId(cluster.state.removedNodes.workers, first + 1));
  for (let i = 0; i < WORKER_LIMITS.count; i++) cluster.enroll();
  assert.equal(cluster.state.removedNodes.workers.current.length, WORKER_LIMITS.count);
});

Deno.test("a gap closes without one voter and all workers, whose removal clears no mark", () => {
  const cluster = new Cluster([ONE, TWO, THREE]);
  const workers = [cluster.enroll(), cluster.enroll()];
  for (const id of [...workers, TWO]) cluster.claim(id);
  cluster.report(ONE, "leave");
  assert.ok(cluster.hasGap);
  cluster.settle(THREE);
  assert.ok(!cluster.hasGap);
  for (const id of workers) cluster.forget(id);
  assert.ok(!cluster.hasGap && isOnTwoDisks(cluster.state, cluster.ownership));
});

Deno.test("a worker can be removed right after a voter, and nothing is listed as lost", () => {
  const cluster = new Cluster([ONE, TWO, THREE]);
  const worker = cluster.enroll();
  cluster.claim(worker);
  cluster.forget(ONE);
  assert.ok(!wouldLoseRecords(cluster.state, worker));
  cluster.forget(worker);
  assert.deepEqual(findLostRecords(cluster.state), []);
});

Deno.test("the removal of a voter keeps the last offset of a worker that was lost with it", () => {
  const cluster = new Cluster([ONE, TWO, THREE]);
  const worker = cluster.enroll();
  for (const id of [worker, TWO]) cluster.claim(id);
  for (const id of [worker, ONE]) cluster.forget(id);
  assert.ok(hasEndedEpoch(cluster.state, P0, worker));
});

Deno.test("the records of a worker are listed as lost with the disks of all their voters", () => {
  const three = new Cluster([ONE, TWO, THREE]);
  three.claim(three.enroll());
  for (const id of [ONE, TWO]) three.forget(id);
  assert.deepEqual(findLostRecords(three.state).map((it) => it.nodeId), [TWO]);

  const one = new Cluster([ONE]);
  one.claim(one.enroll());
  assert.ok(!isOnTwoDisks(one.state, one.ownership));
  one.report(ONE, "empty_start");
  assert.deepEqual(findLostRecords(one.state).map((it) => it.nodeId), [ONE]);
});

Deno.test("the upgrade from version 7 clears all that has counted a worker's disk", () => {
  const cluster = new Cluster([ONE, TWO], 7);
  const worker = cluster.enroll();
  cluster.report(TWO, "empty_start");
  cluster.claim(worker);
  assert.ok(isOnTwoDisks(cluster.state, cluster.ownership));
  assert.ok(wouldLoseRecords(cluster.state, worker));
  cluster.snapshotBytes();
  cluster.apply({ type: "raise_feature_version", version: FEATURE_VERSION });
  assert.deepEqual(cluster.ownership.copies, { since: cluster.ownership.epoch });
  assert.ok(!wouldLoseRecords(cluster.state, worker));
});

Deno.test("version 7: a gap waits for all voters, and for the former owners that are present", () => {
  const cluster = new Cluster([ONE, TWO], 7);
  const first = cluster.enroll();
  const second = cluster.enroll();
  cluster.enroll();
  for (const id of [first, second, ONE]) cluster.claim(id);
  assert.deepEqual(cluster.ownership.earlier, [TWO, first, second]);
  for (const id of [TWO, first, second]) cluster.report(id, "leave");
  assert.ok(cluster.hasGap);
  cluster.settle(TWO);
  assert.ok(!cluster.hasGap);
  cluster.report(first, "return");
  assert.ok(cluster.hasGap);
});

Deno.test("version 7: after a voter has lost its copies, a worker is needed until it has copied again", () => {
  const cluster = new Cluster([ONE, TWO], 7);
  const owner = cluster.enroll();
  const idle = cluster.enroll();
  cluster.claim(owner);
  cluster.report(TWO, "empty_start");
  const uncopiedSince = cluster.state.revision;
  cluster.report(owner, "leave");
  cluster.claim(ONE);
  cluster.settle(TWO);
  assert.ok(cluster.hasGap);
  cluster.apply({ type: "confirm_worker", nodeId: idle, uncopiedSince: uncopiedSince - 1 });
  assert.ok(wouldLoseRecords(cluster.state, idle));
  for (const nodeId of [owner, idle]) {
    cluster.apply({ type: "confirm_worker", nodeId, uncopiedSince });
  }
  assert.ok(!wouldLoseRecords(cluster.state, idle));
  assert.ok(wouldLoseRecords(cluster.state, owner));
});

Deno.test("version 7: the removal of a worker clears only the marks of its own partitions", () => {
  const cluster = new Cluster([ONE, TWO], 7);
  const owner = cluster.enroll();
  cluster.claim(owner);
  cluster.forget(cluster.enroll());
  assert.ok(isOnTwoDisks(cluster.state, cluster.ownership));
  cluster.forget(owner);
  assert.ok(!isOnTwoDisks(cluster.state, cluster.ownership));
  assert.deepEqual(findLostRecords(cluster.state), []);
});

Deno.test("a partition moves between the only voter and a worker without a mark or a loss", () => {
  const cluster = new Cluster([ONE]);
  const worker = cluster.enroll();
  cluster.claim(worker);
  cluster.claim(ONE);
  assert.ok(!isOnTwoDisks(cluster.state, cluster.ownership));
  cluster.settle(worker);
  cluster.claim(worker);
  cluster.forget(worker);
  assert.deepEqual(findLostRecords(cluster.state), []);
  assert.deepEqual(cluster.ownership.earlier, [ONE]);
});

Deno.test("removed workers do not grow the state, and their ledgers add up", () => {
  const cluster = new Cluster([ONE]);
  cluster.apply({ type: "create_pipeline", spec: FULL_PIPELINE });
  const counts = [{ pipelineId: FULL_PIPELINE.id, delivered: 3, filtered: 0, dead: 0 }];
  const replays = [{ first: 1, last: 1, failedAt: 1 }];
  const churn = (): number => {
    for (let i = 0; i < 300; i++) {
      const nodeId = cluster.enroll();
      cluster.report(nodeId, "start");
      cluster.claim(nodeId);
      cluster.apply({ type: "stamp_disk", nodeId, stamp: 1 });
      cluster.apply({ type: "commit_partition_offsets", nodeId, offsets: [], counts, replays });
      cluster.forget(nodeId);
    }
    return cluster.snapshotBytes();
  };
  assert.equal(churn(), churn());
  cluster.apply({
    type: "commit_partition_offsets",
    nodeId: nodeId(1_000_001),
    offsets: [],
    counts,
  });
  const ledgers = [...cluster.state.finishedCounts.get(FULL_PIPELINE.id)?.values() ?? []];
  assert.equal(ledgers.reduce((sum, { delivered }) => sum + delivered, 0), 600 * 3);
});

Deno.test("the data directory of the only voter restores the records and ledgers of its workers", () => {
  const restore = (voters: readonly NodeId[], recordsOf?: NodeId) => {
    const cluster = new Cluster(voters);
    cluster.apply({ type: "create_pipeline", spec: FULL_PIPELINE });
    const counts = [{ pipelineId: FULL_PIPELINE.id, delivered: 3, filtered: 0, dead: 0 }];
    const removed = cluster.enroll();
    const owner = cluster.enroll();
    for (const nodeId of cluster.members) {
      cluster.report(nodeId, "start");
      cluster.apply({ type: "commit_partition_offsets", nodeId, offsets: [], counts });
    }
    cluster.forget(removed);
    cluster.claim(owner);
    const state = restoredState(cluster.state.freeze(), 9_999, recordsOf, ONE);
    const again = restoredState(state, 99_999, recordsOf, ONE);
    assert.deepEqual(again.finishedCounts, state.finishedCounts);
    const ledgers = state.finishedCounts.flatMap(({ byNode }) => [...byNode.values()]);
    const losses = state.removedNodes.lost[0]?.partitions[0]?.[1] ?? [];
    return {
      delivered: ledgers.map((it) => it.delivered),
      isLost: losses.some((it) => it.nodeId === owner),
    };
  };
  assert.deepEqual(restore([ONE], ONE), { delivered: [6], isLost: false });
  assert.deepEqual(restore([ONE, TWO], ONE), { delivered: [6], isLost: true });
  assert.deepEqual(restore([ONE]), { delivered: [], isLost: true });
});
