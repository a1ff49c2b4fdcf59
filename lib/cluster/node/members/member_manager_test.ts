/** Membership changes of whole nodes, in virtual time and on an in-memory network. */
import assert from "node:assert/strict";
import { type Incarnation, NODE_LIMITS, nodeId, seededRng } from "../../../base/mod.ts";
import type { MembershipChange } from "../../raft/mod.ts";
import {
  FEATURE_VERSION,
  getOwnership,
  isOnTwoDisks,
  type ReplicatedState,
} from "../../state/mod.ts";
import {
  MemoryIdentityStore,
  MemoryLogDisk,
  MemoryLogStore,
  MemorySnapshotDisk,
  MemorySnapshotStore,
} from "../../../../tests/support/storage/memory/mod.ts";
import { MemoryNetwork, PERFECT_LINK } from "../../../../tests/support/network/memory/mod.ts";
import { VirtualTime } from "../../../../tests/support/virtual_time.ts";
import { restore } from "../../state/fixtures_test.ts";
import { Outcome, RecordingLogger, spec } from "../fixtures_test.ts";
import type { Node } from "../node.ts";
import { startNode } from "../start_node.ts";

/** Node `id` has the address `n<id>:1`. */
class Cluster {
  readonly time = new VirtualTime();
  readonly network = new MemoryNetwork({
    clock: this.time,
    timers: this.time,
    rng: seededRng(1),
    faults: { ...PERFECT_LINK, delay: () => 1 },
  });
  readonly nodes = new Map<number, Node>();
  readonly errors = new Map<number, string>();
  #written = 0;
  readonly #disks = new Map<number, ReturnType<typeof newDisk>>();

  /** Returns once the node runs, or has failed. */
  async start(id: number, peers: readonly number[]): Promise<void> {
    const disk = this.#disks.get(id) ?? newDisk(id);
    this.#disks.set(id, disk);
    const own = { nodeId: nodeId(id), incarnation: disk.identity.get().incarnation };
    const onFatal = (error: Error) => void this.errors.set(id, error.message);
    const started = new Outcome(startNode({
      stores: {
        identity: disk.identity,
        log: new MemoryLogStore(disk.log),
        snapshots: new MemorySnapshotStore(disk.snapshots),
      },
      port: this.network.open({ address: `n${id}:1`, ...own, onFailure: console.error }),
      peers: peers.map((peer) => `n${peer}:1`),
      settings: { electionTimeout: 1_000, heartbeatInterval: 100, snapshotInterval: 50 },
      limits: { ...NODE_LIMITS, logTailEntries: 10 },
      clock: this.time,
      timers: this.time,
      rng: seededRng(id),
      logger: new RecordingLogger(),
      onFatal,
      onRemoved: (message) => void this.errors.set(id, message),
      signal: new AbortController().signal,
    }));
    await this.time.until(() => started.state !== "pending");
    if (started.value !== undefined) this.nodes.set(id, started.value);
    else onFatal(started.error as Error);
  }

  kill(id: number): void {
    this.network.crash(nodeId(id));
    this.nodes.delete(id);
  }

  /** The result of a promise that needs time to pass. */
  async result<T>(promise: Promise<T>): Promise<T> {
    const outcome = new Outcome(promise);
    await this.time.until(() => outcome.state !== "pending");
    return await promise;
  }

  /** "1 2 3*": node 3 does not vote. "3?": it has not started. */
  members(id: number): string {
    return this.node(id).members().map(({ id, voter, incarnation }) =>
      `${id}${incarnation === "" ? "?" : voter ? "" : "*"}`
    ).join(" ");
  }

  node(id: number): Node {
    const node = this.nodes.get(id);
    if (node === undefined) throw new Error(`node ${id} does not run: ${this.errors.get(id)}`);
    return node;
  }

  async write(id: number, count = 1): Promise<void> {
    for (let i = 0; i < count; i++) {
      const command = { type: "register", service: spec(`s-${this.#written++}`) } as const;
      await this.result(this.node(id).controlPlane.propose(command));
    }
  }

  serviceCount(id: number): Promise<number> {
    const query = ({ services }: ReplicatedState) => services.size;
    const options = { consistency: "linearizable" } as const;
    return this.result(this.node(id).controlPlane.read(query, options));
  }

  change(id: number, change: MembershipChange): Promise<void> {
    return this.result(this.node(id).controlPlane.changeMembers(change));
  }

  add(via: number, id: number): Promise<void> {
    return this.change(via, { type: "add", id: nodeId(id), address: `n${id}:1` });
  }

  remove(via: number, id: number): Promise<void> {
    return this.change(via, { type: "remove", id: nodeId(id) });
  }

  get leader(): number {
    const leaders = [...this.nodes].filter(([, node]) => node.stats().raft.isLeader);
    assert.equal(leaders.length, 1);
    return leaders[0]?.[0] ?? 0;
  }

  async untilMembers(id: number, members: string): Promise<void> {
    await this.time.until(() => this.members(id) === members);
  }
}

function newDisk(id: number) {
  const incarnation = `incarnation-${id}` as Incarnation;
  return {
    identity: new MemoryIdentityStore({ nodeId: nodeId(id), incarnation }),
    log: new MemoryLogDisk(),
    snapshots: new MemorySnapshotDisk(),
  };
}

async function threeNodes(): Promise<Cluster> {
  const cluster = new Cluster();
  const all = [1, 2, 3];
  await Promise.all(all.map((id) => cluster.start(id, all.filter((peer) => peer !== id))));
  await cluster.write(1);
  return cluster;
}

Deno.test("a single node grows to three: each new node catches up, then votes", async () => {
  const cluster = new Cluster();
  await cluster.start(1, []);
  await cluster.write(1, 120);
  await cluster.add(1, 2);
  assert.equal(cluster.members(1), "1 2?");
  await cluster.write(1);
  await cluster.start(2, [1]);
  await cluster.untilMembers(1, "1 2");
  await cluster.add(2, 3);
  await cluster.start(3, [1, 2]);
  await cluster.untilMembers(3, "1 2 3");
  await cluster.write(3);
  assert.equal(await cluster.serviceCount(3), 122);
  cluster.kill(1);
  await cluster.write(2);
});

Deno.test("a node that was added but has not started holds up nothing", async () => {
  const cluster = await threeNodes();
  await cluster.add(2, 4);
  await cluster.add(2, 5);
  await cluster.add(2, 5);
  assert.equal(cluster.members(cluster.leader), "1 2 3 4? 5?");
  const { members } = await cluster.result(cluster.node(cluster.leader).controlPlane.status());
  assert.deepEqual(members.map(({ role }) => role).slice(3), ["awaited", "awaited"]);
  cluster.kill(cluster.leader);
  await cluster.write([...cluster.nodes.keys()][0]!);
  await cluster.remove([...cluster.nodes.keys()][0]!, 5);
});

Deno.test("records stay on two disks when a node is removed that never started", async () => {
  const cluster = await threeNodes();
  const { leader } = cluster;
  const plane = cluster.node(leader).controlPlane;
  await cluster.time.until(() => plane.localState.featureVersion === FEATURE_VERSION);
  const partition = { sourceId: "s", partition: 0, epoch: 0 };
  await cluster.result(plane.propose({
    type: "claim_partitions",
    nodeId: nodeId(leader),
    partitions: [partition],
    copies: { isWanted: true, members: [1, 2, 3].map(nodeId) },
  }));
  const isMarked = (state: ReplicatedState) => isOnTwoDisks(state, getOwnership(state, partition));
  await cluster.add(leader, 4);
  await cluster.remove(leader, 4);
  assert.ok(isMarked(plane.localState));
  await assert.rejects(cluster.add(leader, 4), /choose another id/);
  const restored = restore(plane.localState);
  assert.ok(isMarked(restored));
  assert.ok(restored.removedNodes.has(nodeId(4)));
  await cluster.remove(leader, leader % 3 + 1);
  assert.ok(!isMarked(plane.localState), "a node that has started can be a holder");
});

Deno.test("a removal that keeps records waits for a node that a claim has listed meanwhile", async () => {
  const cluster = await threeNodes();
  const plane = cluster.node(cluster.leader).controlPlane;
  await cluster.time.until(() => plane.localState.featureVersion === FEATURE_VERSION);
  const owner = nodeId(cluster.leader);
  const id = nodeId(cluster.leader % 3 + 1);
  const partition = { sourceId: "s", partition: 0 };
  const current = () => [{ ...partition, epoch: getOwnership(plane.localState, partition).epoch }];
  const claim = (isWanted: boolean) =>
    plane.propose({
      type: "claim_partitions",
      nodeId: owner,
      partitions: current(),
      copies: { isWanted, members: [1, 2, 3].map(nodeId) },
    });
  // Copies that begin with a later claim are not marked as complete.
  for (const isWanted of [false, true]) await cluster.result(claim(isWanted));
  const follower = cluster.node(id % 3 + 1).controlPlane;
  const remove = () => follower.changeMembers({ type: "remove", id, keepsRecords: true });
  await cluster.result(claim(true));
  await assert.rejects(cluster.result(remove()), { code: "unavailable" });
  assert.ok(!plane.localState.removedNodes.has(id));

  const settle = { type: "settle_partitions", nodeId: id, partitions: current() } as const;
  await cluster.result(plane.propose(settle));
  await cluster.result(remove());
  assert.ok(plane.localState.removedNodes.has(id));
  assert.equal(plane.localState.removedNodes.lost.size, 0);
});

Deno.test("a node cannot start once its removal has begun", async () => {
  const cluster = await threeNodes();
  const plane = cluster.node(cluster.leader).controlPlane;
  await cluster.time.until(() => plane.localState.featureVersion === FEATURE_VERSION);
  await cluster.add(cluster.leader, 4);
  const id = nodeId(4);
  const incarnation = "incarnation-4" as Incarnation;
  const results = await cluster.result(Promise.allSettled([
    plane.changeMembers({ type: "remove", id }),
    plane.changeMembers({ type: "start", id, address: "n4:1", incarnation }),
  ]));
  assert.deepEqual(results.map(({ status }) => status), ["fulfilled", "rejected"]);
});

Deno.test("a removed node stops, and its id is not used again", async () => {
  const cluster = await threeNodes();
  const follower = [1, 2, 3].find((id) => id !== cluster.leader)!;
  await cluster.remove(follower, follower);
  await cluster.time.until(() => cluster.errors.has(follower));
  assert.match(cluster.errors.get(follower)!, /was removed from cluster .* choose a new --node-id/);
  cluster.kill(follower);
  await assert.rejects(cluster.add(cluster.leader, follower), /choose another id/);
  cluster.errors.clear();
  await cluster.start(follower, []);
  await cluster.time.until(() => cluster.errors.has(follower));
});

Deno.test("a leader hands over the lead before it is removed", async () => {
  const cluster = await threeNodes();
  const { leader } = cluster;
  await cluster.remove(leader, leader);
  await cluster.time.until(() => cluster.errors.has(leader));
  cluster.kill(leader);
  await cluster.write(cluster.leader);
  assert.equal(cluster.members(cluster.leader).split(" ").length, 2);
});

Deno.test("a change that would stop the cluster is refused", async () => {
  const cluster = await threeNodes();
  const { leader } = cluster;
  const [gone, other] = [1, 2, 3].filter((id) => id !== leader);
  cluster.kill(gone!);
  await cluster.time.advance(5_000);
  await assert.rejects(
    cluster.remove(leader, other!),
    new RegExp(`without node ${other} the cluster would stop.*node ${gone} does not respond`),
  );
  await cluster.remove(leader, gone!);
  await cluster.remove(leader, other!);
  await assert.rejects(cluster.remove(leader, leader), /is the only voter of the cluster/);
  await cluster.write(leader);
});

Deno.test("every node of a cluster can be replaced, one after the other", async () => {
  const cluster = await threeNodes();
  for (const old of [1, 2, 3]) {
    const [via] = [...cluster.nodes.keys()].filter((id) => id !== old);
    await cluster.add(via!, old + 3);
    await cluster.start(old + 3, [...cluster.nodes.keys()]);
    await cluster.time.until(() => !/[*?]/.test(cluster.members(old + 3)));
    await cluster.remove(via!, old);
    await cluster.time.until(() => cluster.errors.has(old));
    cluster.kill(old);
    await cluster.write(via === old ? old + 3 : via!, 30);
  }
  assert.equal(cluster.members(4), "4 5 6");
  assert.equal(await cluster.serviceCount(6), 91);
});

Deno.test("a node that learns the members from a snapshot can call all of them", async () => {
  const cluster = await threeNodes();
  const { leader } = cluster;
  const behind = leader % 3 + 1;
  cluster.kill(behind);
  await cluster.add(leader, 4);
  await cluster.start(4, [leader]);
  await cluster.untilMembers(leader, "1 2 3 4");
  await cluster.write(leader, 300);
  await cluster.start(behind, []);
  await cluster.untilMembers(behind, "1 2 3 4");
  await cluster.result(cluster.node(behind).controlPlane.askFeatureVersion(nodeId(4)));
});

Deno.test("an added node joins although the entry for its first start is truncated", async () => {
  const cluster = await threeNodes();
  const { leader } = cluster;
  await cluster.add(leader, 4);
  for (const id of [1, 2, 3]) cluster.network.cut(nodeId(leader), nodeId(id));
  cluster.time.after(5_000, () => cluster.network.healAll());
  await cluster.start(4, [leader]);
  await cluster.untilMembers(4, "1 2 3 4");
});

Deno.test("two voters whose removals overlap do not remove each other", async () => {
  const cluster = new Cluster();
  await Promise.all([cluster.start(1, [2]), cluster.start(2, [1])]);
  await cluster.write(1);
  const { leader } = cluster;
  const other = 3 - leader;
  // An earlier leader has begun to remove this one.
  const forget = { type: "forget_node", nodeId: nodeId(leader) } as const;
  await cluster.result(cluster.node(leader).controlPlane.propose(forget));
  await assert.rejects(cluster.remove(other, other));
  await cluster.untilMembers(other, `${other}`);
});

Deno.test("leadership moves to the given node", async () => {
  const cluster = await threeNodes();
  for (const target of [3, 1, 2, 2]) {
    const leader = cluster.node(1).controlPlane.transferLeadership(nodeId(target));
    assert.equal(await cluster.result(leader), target);
    assert.equal(cluster.leader, target);
  }
  const next = await cluster.result(cluster.node(2).controlPlane.transferLeadership(undefined));
  assert.notEqual(next, 2);
  cluster.kill(2);
  await cluster.time.advance(5_000);
  const failed = cluster.node(1).controlPlane.transferLeadership(nodeId(2));
  await assert.rejects(cluster.result(failed), /node 2 is not a voter that responds/);
});

Deno.test("watches and reads go on when one node is left", async () => {
  const cluster = await threeNodes();
  const shown: number[] = [];
  const { leader } = cluster;
  cluster.node(leader).controlPlane.watchServices({
    filter: { labels: new Map(), includeUnhealthy: true },
    startRevision: 0,
    sendBookmarks: true,
    consistency: "linearizable",
  }, {
    next: (item) => void shown.push(item.revision),
    end: (error) => assert.fail(error),
  });
  for (const id of [1, 2, 3].filter((id) => id !== leader)) {
    await cluster.remove(leader, id);
    await cluster.time.until(() => cluster.errors.has(id));
    cluster.kill(id);
  }
  await cluster.write(leader, 3);
  assert.equal(await cluster.serviceCount(leader), 4);
  const { appliedIndex } = cluster.node(leader).stats().raft;
  await cluster.time.advance(1_000);
  assert.equal(shown.at(-1), appliedIndex);
});

Deno.test("a repeated change does not succeed while its first attempt is not committed", async () => {
  const cluster = await threeNodes();
  const { leader } = cluster;
  for (const id of [1, 2, 3]) if (id !== leader) cluster.kill(id);
  const change = { type: "add", id: nodeId(4), address: "n4:1" } as const;
  const attempts = [1, 2].map(() => cluster.node(leader).controlPlane.changeMembers(change));
  const results = await cluster.result(Promise.allSettled(attempts));
  assert.deepEqual(results.map(({ status }) => status), ["rejected", "rejected"]);
});
