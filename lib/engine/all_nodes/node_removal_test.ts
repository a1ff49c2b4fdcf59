import assert from "node:assert/strict";
import { ConveyorError, nodeId } from "../../base/mod.ts";
import type { ClusterStatus, Role } from "../../cluster/node/api.ts";
import type { MembershipChange } from "../../cluster/raft/mod.ts";
import { MemoryPlane } from "../../../tests/support/memory_plane.ts";
import { NodeRemoval } from "./node_removal.ts";

const [ONE, TWO, THREE, FOUR] = [nodeId(1), nodeId(2), nodeId(3), nodeId(4)];

/** Node 3 owns a partition; node 4 has not started. */
class Cluster extends MemoryPlane {
  readonly changes: MembershipChange[] = [];
  /** Requests to hand over, with the successors. */
  readonly retired: string[] = [];
  deadLetters = 0;
  replays = 0;
  isDown = false;
  areOthersDown = false;
  /** Requests after which node 3 has handed over its partition. */
  handOverAfter = 2;

  readonly removal = new NodeRemoval({
    plane: this,
    timers: { after: (_, work) => (queueMicrotask(work), () => {}) },
    retire: async (node, successors) => {
      if (this.isDown) throw new ConveyorError("unavailable", "connection refused");
      this.retired.push(`${node}: ${successors}`);
      if (--this.handOverAfter === 0) await this.#handOver();
      return { deadLetters: this.deadLetters, replays: this.replays };
    },
  });

  static async start(): Promise<Cluster> {
    const cluster = new Cluster();
    const partitions = [{ sourceId: "s", partition: 0, epoch: 0 }];
    await cluster.propose({ type: "claim_partitions", nodeId: THREE, partitions });
    return cluster;
  }

  async #handOver(): Promise<void> {
    const { epoch } = this.state.offsets.ownership("s", 0);
    const partitions = [{ sourceId: "s", partition: 0, epoch }];
    await this.propose({ type: "claim_partitions", nodeId: ONE, partitions });
    const settled = [{ ...partitions[0]!, epoch: this.revision }];
    await this.propose({ type: "settle_partitions", nodeId: THREE, partitions: settled });
  }

  override changeMembers(change: MembershipChange): Promise<void> {
    this.changes.push(change);
    return Promise.resolve();
  }

  override async status(): Promise<ClusterStatus> {
    const status = await super.status();
    const member = (id: number, role: Role, healthy = true) => ({
      ...status.members[0]!,
      nodeId: nodeId(id),
      role,
      healthy,
    });
    const members = [
      member(1, "leader", !this.areOthersDown),
      member(2, "follower", false),
      member(3, "follower"),
      member(4, "awaited", false),
    ];
    return { ...status, members };
  }
}

Deno.test("a node hands over its partitions before it is removed", async () => {
  const cluster = await Cluster.start();
  assert.equal(await cluster.removal.remove(THREE, false, {}), 0);
  assert.deepEqual(cluster.retired, ["3: 1", "3: 1", "3: 1"], "to nodes that respond");
  assert.deepEqual(cluster.changes, [{ type: "remove", id: 3, keepsRecords: true }]);
});

Deno.test("the caller learns how many partitions a busy node still has", async () => {
  const cluster = await Cluster.start();
  cluster.handOverAfter = 1_000;
  assert.equal(await cluster.removal.remove(THREE, false, {}), 1);
  assert.deepEqual(cluster.changes, []);
});

Deno.test("a node with dead letters, or without response, is removed only by force", async () => {
  const cluster = await Cluster.start();
  cluster.deadLetters = 7;
  await assert.rejects(cluster.removal.remove(THREE, false, {}), /node 3 keeps 7 dead letters/);
  cluster.isDown = true;
  await assert.rejects(
    cluster.removal.remove(TWO, false, {}),
    /node 2 does not respond, and dead letters that only it has would be lost/,
  );
  assert.deepEqual(cluster.changes, []);
  await cluster.removal.remove(TWO, true, {});
  await cluster.removal.remove(FOUR, false, {});
  assert.deepEqual(cluster.changes.map(({ id }) => id), [2, 4]);
});

Deno.test("a node stays until its replayed dead letters are delivered", async () => {
  const cluster = await Cluster.start();
  cluster.replays = 2;
  await assert.rejects(cluster.removal.remove(THREE, false, {}), /still delivers 2 replayed/);
  assert.deepEqual(cluster.changes, []);
  cluster.replays = 0;
  assert.equal(await cluster.removal.remove(THREE, false, {}), 0);
});

Deno.test("the only voter that responds keeps its partitions", async () => {
  const cluster = await Cluster.start();
  cluster.areOthersDown = true;
  await assert.rejects(
    cluster.removal.remove(THREE, false, {}),
    /node 3 is the only voter that responds and cannot be removed/,
  );
  assert.deepEqual(cluster.retired, []);
});

Deno.test("only members can be removed", async () => {
  const cluster = await Cluster.start();
  await assert.rejects(cluster.removal.remove(nodeId(9), true, {}), /node 9 is not a member/);
});
