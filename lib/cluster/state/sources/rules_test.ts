import assert from "node:assert/strict";
import { type NodeId, nodeId } from "../../../base/mod.ts";
import type { Command, Outcome } from "../command.ts";
import { FULL_PIPELINE, Replica, restore } from "../fixtures_test.ts";
import type { PartitionEpoch } from "./commands.ts";
import {
  getLostRecords,
  getOwnedPartitions,
  getOwnership,
  getUnsettledPartitions,
} from "./queries.ts";

const [ONE, TWO, THREE] = [nodeId(1), nodeId(2), nodeId(3)];
const P0 = { sourceId: "s", partition: 0 };

/** Commands about partition 0 of source `s`, in its current epoch unless another one is given. */
class Partition extends Replica {
  get ownership() {
    return getOwnership(this.state, P0);
  }

  get epoch(): number {
    return this.ownership.epoch;
  }

  get offset(): bigint | undefined {
    return this.state.offsets.get("s")?.get(0)?.offset;
  }

  claim(nodeId: NodeId, epoch = this.epoch): boolean {
    return this.#applied({ type: "claim_partitions", nodeId, partitions: [{ ...P0, epoch }] });
  }

  release(nodeId: NodeId, epoch = this.epoch): boolean {
    return this.#applied({ type: "release_partitions", nodeId, partitions: [{ ...P0, epoch }] });
  }

  settle(nodeId: NodeId, epoch = this.epoch): boolean {
    return this.#applied({ type: "settle_partitions", nodeId, partitions: [{ ...P0, epoch }] });
  }

  commit(nodeId: NodeId, offset: number, epoch = this.epoch): boolean {
    const offsets = [{ ...P0, epoch, offset: BigInt(offset) }];
    return this.#applied({ type: "commit_partition_offsets", nodeId, offsets });
  }

  reset(nodeId: NodeId, offset: number, epoch = this.epoch): string {
    const command = { type: "reset_partition_offset", nodeId, ...P0, epoch } as const;
    return describe(this.apply({ ...command, offset: BigInt(offset) }).outcome);
  }

  /** A client's commit. */
  commitAsClient(offset: number, reset = false): string {
    const commit = { type: "commit_offset", ...P0, offset: BigInt(offset), reset } as const;
    return describe(this.apply({ ...commit, timestamp: undefined }).outcome);
  }

  #applied(command: Command): boolean {
    const { outcome } = this.apply(command);
    assert.ok(outcome.ok && "applied" in outcome.result);
    return outcome.result.applied[0]!;
  }
}

function describe(outcome: Outcome): string {
  return outcome.ok ? "ok" : `${outcome.code}: ${outcome.message}`;
}

Deno.test("a claim names the epoch that it replaces, and begins a new one", () => {
  const partition = new Partition();
  assert.deepEqual(partition.ownership, { owner: undefined, epoch: 0, earlier: [] });
  assert.equal(partition.claim(ONE), true);
  assert.deepEqual(partition.ownership, { owner: ONE, epoch: 1, earlier: [] });
  assert.equal(partition.claim(TWO, 0), false);
  assert.deepEqual(partition.ownership, { owner: ONE, epoch: 1, earlier: [] });
  assert.equal(partition.claim(TWO, 1), true);
  assert.deepEqual(partition.ownership, { owner: TWO, epoch: 3, earlier: [ONE] });
  assert.equal(partition.claim(THREE), true);
  assert.deepEqual(partition.ownership, { owner: THREE, epoch: 4, earlier: [ONE, TWO] });
  // An earlier owner that claims is not an earlier one any more.
  assert.equal(partition.claim(ONE), true);
  assert.deepEqual(partition.ownership, { owner: ONE, epoch: 5, earlier: [TWO, THREE] });
});

Deno.test("each entry of a command is applied or refused by itself", () => {
  const replica = new Replica();
  const claim = (nodeId: NodeId, ...partitions: readonly PartitionEpoch[]) =>
    replica.apply({ type: "claim_partitions", nodeId, partitions }).outcome;
  const [a, b] = [{ ...P0, epoch: 0 }, { sourceId: "t", partition: 7, epoch: 0 }];
  assert.deepEqual(claim(ONE, a), { ok: true, result: { applied: [true] } });
  assert.deepEqual(claim(TWO, a, b, b), { ok: true, result: { applied: [false, true, false] } });
  assert.deepEqual(claim(TWO), { ok: true, result: { applied: [] } });
  assert.equal(getOwnership(replica.state, a).owner, ONE);
  assert.equal(getOwnership(replica.state, b).owner, TWO);
});

Deno.test("only the owner commits, only in its epoch, and never back", () => {
  const partition = new Partition();
  assert.equal(partition.commit(ONE, 5), false);
  assert.equal(partition.offset, undefined);
  partition.claim(ONE);
  assert.equal(partition.offset, 0n);
  assert.equal(partition.commit(ONE, 5), true);
  assert.equal(partition.commit(ONE, 4), true);
  assert.equal(partition.offset, 5n);
  assert.equal(partition.commit(TWO, 6), false);
  const previous = partition.epoch;
  partition.claim(TWO);
  assert.equal(partition.commit(ONE, 6, previous), false);
  assert.equal(partition.commit(ONE, 6), false);
  assert.equal(partition.commit(TWO, 6, previous), false);
  assert.equal(partition.offset, 5n);
  assert.equal(partition.commit(TWO, 6), true);
  assert.equal(partition.offset, 6n);
});

Deno.test("an earlier owner settles in the current epoch only", () => {
  const partition = new Partition();
  partition.claim(ONE);
  const previous = partition.epoch;
  partition.claim(TWO);
  assert.equal(partition.settle(ONE, previous), false);
  assert.deepEqual(partition.ownership.earlier, [ONE]);
  const { epoch } = partition;
  assert.equal(partition.settle(ONE), true);
  assert.deepEqual(partition.ownership, { owner: TWO, epoch, earlier: [] });
  // The response may have been lost.
  assert.equal(partition.settle(ONE), true);
  // The owner is not an earlier one.
  assert.equal(partition.settle(TWO), true);
  assert.deepEqual(partition.ownership, { owner: TWO, epoch, earlier: [] });
});

Deno.test("a released partition has no owner until the next claim", () => {
  const partition = new Partition();
  partition.claim(ONE);
  partition.commit(ONE, 5);
  assert.equal(partition.release(TWO), false);
  const previous = partition.epoch;
  assert.equal(partition.release(ONE), true);
  assert.deepEqual(partition.ownership, { owner: undefined, epoch: 4, earlier: [ONE] });
  assert.equal(partition.release(ONE), false);
  assert.equal(partition.commit(ONE, 6, previous), false);
  assert.equal(partition.claim(TWO, previous), false);
  assert.equal(partition.claim(TWO), true);
  assert.deepEqual(partition.ownership.earlier, [ONE]);
  assert.equal(partition.offset, 5n);
});

Deno.test("a partition without offset, owner and earlier owners is forgotten", () => {
  const partition = new Partition();
  partition.claim(ONE);
  partition.release(ONE);
  assert.equal(partition.state.offsets.size, 1);
  partition.settle(ONE);
  assert.equal(partition.state.offsets.size, 0);
  assert.equal(partition.epoch, 0);
});

Deno.test("the owner resets an offset in a new epoch, once earlier owners have settled", () => {
  const partition = new Partition();
  partition.claim(ONE);
  partition.commit(ONE, 5);
  const changed =
    'aborted: partition 0 of source "s" has a new owner; nothing was changed, try again';
  assert.equal(partition.reset(TWO, 1), changed);
  assert.equal(partition.reset(ONE, 1, 0), changed);
  assert.equal(partition.reset(ONE, 1), "ok");
  assert.deepEqual(partition.ownership, { owner: ONE, epoch: 5, earlier: [] });
  assert.equal(partition.offset, 1n);
  assert.equal(partition.commit(ONE, 6, 1), false);
  assert.equal(partition.reset(ONE, 100), "ok");
  assert.equal(partition.offset, 100n);
  partition.claim(TWO);
  assert.equal(
    partition.reset(TWO, 1),
    'failed_precondition: node 1 may still hold records of partition 0 of source "s"; start it ' +
      "again, or remove it from the cluster",
  );
  partition.claim(THREE);
  assert.match(partition.reset(THREE, 1), /nodes 1, 2 may still hold .* start them again/);
  assert.equal(partition.offset, 100n);
});

Deno.test("clients commit and delete only offsets of partitions without an owner", () => {
  const partition = new Partition();
  const remove = () => describe(partition.apply({ type: "delete_offsets", ...P0 }).outcome);
  assert.equal(partition.commitAsClient(5), "ok");
  partition.claim(ONE);
  const owned = 'failed_precondition: partition 0 of source "s" is owned by node 1';
  const held = /^failed_precondition: node 1 may still hold records of partition 0/;
  assert.deepEqual([partition.commitAsClient(6), remove()], [owned, owned]);
  assert.equal(partition.commitAsClient(1, true), owned);
  partition.release(ONE);
  for (const refusal of [partition.commitAsClient(1, true), remove()]) assert.match(refusal, held);
  assert.equal(partition.offset, 5n);
  partition.settle(ONE);
  assert.equal(partition.commitAsClient(1, true), "ok");
  assert.equal(partition.offset, 1n);
  assert.equal(remove(), "ok");
  assert.equal(partition.offset, undefined);
  assert.equal(partition.epoch, 0);
});

Deno.test("a removed node owns and claims nothing, and what it may have had is listed as lost", () => {
  const partition = new Partition();
  const forget = (nodeId: NodeId) => partition.apply({ type: "forget_node", nodeId }).outcome;
  partition.claim(ONE);
  partition.commit(ONE, 5);
  partition.claim(TWO);
  partition.commit(TWO, 7);
  assert.deepEqual(forget(ONE), { ok: true, result: { changed: true } });
  assert.deepEqual(partition.ownership, { owner: TWO, epoch: 3, earlier: [] });
  forget(TWO);
  assert.deepEqual(partition.ownership, { owner: undefined, epoch: 6, earlier: [] });
  assert.equal(partition.offset, 7n);
  assert.deepEqual(forget(TWO), { ok: true, result: { changed: false } });
  assert.equal(partition.claim(TWO), false);
  assert.equal(partition.claim(THREE), true);

  const lost = () => getLostRecords(partition.state, "s");
  const [first, second] = [
    { ...P0, nodeId: ONE, afterOffset: 7n },
    { ...P0, nodeId: TWO, afterOffset: 7n },
  ];
  assert.deepEqual(lost(), [first, second]);
  const clear = (nodeId: NodeId) =>
    partition.apply({ type: "clear_lost", losses: [{ ...P0, nodeId }] }).outcome;
  assert.deepEqual(clear(THREE), { ok: true, result: { applied: [false] } });
  assert.deepEqual(clear(ONE), { ok: true, result: { applied: [true] } });
  assert.deepEqual(lost(), [second]);
  clear(TWO);
  assert.deepEqual(lost(), []);
  assert.equal(restore(partition.state).removedNodes.has(TWO), true);
});

Deno.test("partitions are found by owner and by earlier owner", () => {
  const replica = new Replica();
  const ids = [...Array(5).keys()].map((partition) => ({ sourceId: "s", partition, epoch: 0 }));
  replica.apply({ type: "claim_partitions", nodeId: ONE, partitions: ids });
  const taken = ids.slice(3).map((id) => ({ ...id, epoch: 1 }));
  replica.apply({ type: "claim_partitions", nodeId: TWO, partitions: taken });
  for (const state of [replica.state, restore(replica.state)]) {
    const numbers = (found: readonly PartitionEpoch[]) =>
      found.map(({ partition, epoch }) => [partition, epoch]);
    assert.deepEqual(numbers(getOwnedPartitions(state, ONE)), [[0, 1], [1, 1], [2, 1]]);
    assert.deepEqual(numbers(getOwnedPartitions(state, TWO)), [[3, 2], [4, 2]]);
    assert.deepEqual(getOwnedPartitions(state, THREE), []);
    assert.deepEqual(numbers(getUnsettledPartitions(state, ONE)), [[3, 2], [4, 2]]);
    assert.deepEqual(getUnsettledPartitions(state, TWO), []);
    const { offsets } = state;
    assert.deepEqual([offsets.ownedCount(ONE), offsets.unsettledCount(ONE)], [3, 2]);
    // Many partitions share their ownership, so that it takes little memory.
    assert.equal(offsets.ownership("s", 0), offsets.ownership("s", 2));
  }
});

Deno.test("deleted partitions do not hold the global watermark back", () => {
  const replica = new Replica();
  const report = (partition: number, position: bigint) =>
    replica.apply({
      type: "report_watermark",
      sourceId: "s",
      partition,
      position,
      timestamp: undefined,
    });
  report(0, 3n);
  report(1, 900n);
  report(2, 800n);
  assert.equal(replica.state.watermarks.global("s")?.position, 3n);
  const remove = (partition?: number) =>
    replica.apply({ type: "delete_offsets", sourceId: "s", partition }).outcome;
  assert.deepEqual(remove(0), { ok: true, result: { deletedPartitions: 1 } });
  assert.equal(replica.state.watermarks.global("s")?.position, 800n);
  assert.deepEqual(remove(0), { ok: true, result: { deletedPartitions: 0 } });
  assert.deepEqual(remove(), { ok: true, result: { deletedPartitions: 2 } });
  assert.equal(replica.state.watermarks.global("s"), undefined);
  assert.equal(replica.state.watermarks.size, 0);
});

Deno.test("a refused deletion deletes no partition of the source", () => {
  const replica = new Replica();
  const commit = {
    type: "commit_offset",
    sourceId: "s",
    timestamp: undefined,
    reset: false,
  } as const;
  for (const partition of [0, 1, 2]) replica.apply({ ...commit, partition, offset: 1n });
  const partitions = [{ sourceId: "s", partition: 2, epoch: 0 }];
  replica.apply({ type: "claim_partitions", nodeId: ONE, partitions });
  const { outcome } = replica.apply({
    type: "delete_offsets",
    sourceId: "s",
    partition: undefined,
  });
  assert.equal(outcome.ok, false);
  assert.equal(replica.state.offsets.size, 3);
});

Deno.test("counts are stored with offsets, outlive their node, and are deleted with the pipeline", () => {
  const partition = new Partition();
  const pipelineId = FULL_PIPELINE.id;
  partition.apply({ type: "create_pipeline", spec: FULL_PIPELINE });
  partition.claim(ONE);
  const { epoch } = partition;
  const countsOf = (delivered: number) => ({ pipelineId, delivered, filtered: 1, dead: 2 });
  const commit = (delivered: number) =>
    partition.apply({
      type: "commit_partition_offsets",
      nodeId: ONE,
      offsets: [{ ...P0, epoch, offset: BigInt(delivered + 3) }],
      counts: [countsOf(delivered)],
    });
  commit(5);
  partition.claim(TWO);
  commit(9);
  partition.apply({ type: "forget_node", nodeId: ONE });
  assert.deepEqual(restore(partition.state).finishedCounts.get(pipelineId)?.get(ONE), countsOf(5));
  partition.apply({ type: "delete_pipeline", pipelineId, force: true, expectedVersion: 0n });
  assert.equal(partition.state.finishedCounts.get(pipelineId), undefined);
});
