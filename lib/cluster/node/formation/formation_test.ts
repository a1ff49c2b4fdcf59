import assert from "node:assert/strict";
import {
  type ClusterId,
  ConveyorError,
  FatalError,
  type Incarnation,
  nodeId,
  seededRng,
} from "../../../base/mod.ts";
import { AWAITED, decodeMembership, type Member } from "../../raft/mod.ts";
import {
  MemoryIdentityStore,
  MemoryLogDisk,
  MemoryLogStore,
  MemorySnapshotStore,
} from "../../../../tests/support/storage/memory/mod.ts";
import type { RaftPort } from "../../transport/mod.ts";
import {
  type LinkFaults,
  MemoryNetwork,
  PERFECT_LINK,
} from "../../../../tests/support/network/memory/mod.ts";
import { VirtualTime } from "../../../../tests/support/virtual_time.ts";
import { Outcome, RecordingLogger } from "../fixtures_test.ts";
import { formCluster } from "./formation.ts";

const LINK: LinkFaults = { ...PERFECT_LINK, delay: () => 1 };

/** The parts of a node that survive a crash. */
type Disk = { readonly identity: MemoryIdentityStore; readonly log: MemoryLogDisk };

/** Nodes that try to form a cluster. Node `id` has the address `n<id>`. */
class Cluster {
  readonly time = new VirtualTime();
  introductionCount = 0;
  readonly network = new MemoryNetwork({
    clock: this.time,
    timers: this.time,
    rng: seededRng(1),
    faults: LINK,
  });
  readonly disks = new Map<number, Disk>();
  readonly processes = new Map<number, Process>();

  /** Starts node `id`; `peers` are the ids of the others. */
  start(id: number, peers: readonly number[], options: Partial<StartOptions> = {}): Process {
    const address = options.address ?? `n${id}`;
    let disk = this.disks.get(id);
    if (disk === undefined || options.isDiskLost) {
      const incarnation = `inc-${id}-${this.time.monotonic()}` as Incarnation;
      disk = {
        identity: new MemoryIdentityStore({ nodeId: nodeId(id), incarnation }),
        log: new MemoryLogDisk(),
      };
      this.disks.set(id, disk);
    }
    const node = new Process(this, id, address, disk);
    this.processes.set(id, node);
    node.form(options.peerAddresses ?? peers.map((peer) => `n${peer}`));
    return node;
  }

  crash(id: number): void {
    this.network.crash(nodeId(id));
    this.processes.delete(id);
  }

  async settle(span = 5_000): Promise<void> {
    await this.time.advance(span);
  }

  clusterIds(): (string | undefined)[] {
    return [...this.disks.values()].map(({ identity }) => identity.get().clusterId);
  }

  /** The nodes belong to the same cluster and have the same first log entry. */
  assertOneCluster(...ids: number[]): void {
    const disks = ids.map((id) => this.disks.get(id)!);
    const [first] = disks;
    const clusterId = first!.identity.get().clusterId;
    assert.ok(clusterId !== undefined);
    for (const { identity, log } of disks) {
      assert.equal(identity.get().clusterId, clusterId);
      assert.equal(identity.get().term, 1);
      assert.deepEqual(log.entries, first!.log.entries);
      assert.deepEqual(log.hardState, { term: 1, votedFor: undefined });
      assert.equal(log.commitIndex, 1);
    }
    const [entry] = first!.log.entries;
    const { members } = decodeMembership(entry!);
    assert.deepEqual(members.map(({ id, address, voter }) => ({ id, address, voter })), [
      ...ids.toSorted((a, b) => a - b).map((id) => ({ id, address: `n${id}`, voter: true })),
    ]);
  }

  stop(): void {
    for (const { controller } of this.processes.values()) controller.abort();
    this.network.close();
  }
}

type StartOptions = { isDiskLost: boolean; address: string; peerAddresses: readonly string[] };

class Process {
  readonly controller = new AbortController();
  readonly logger = new RecordingLogger();
  readonly failures: unknown[] = [];
  readonly port: RaftPort;
  outcome: Outcome<void> | undefined;

  constructor(
    private readonly cluster: Cluster,
    readonly id: number,
    address: string,
    readonly disk: Disk,
  ) {
    const { incarnation } = disk.identity.get();
    this.port = cluster.network.open({
      address,
      nodeId: nodeId(id),
      incarnation,
      onFailure: (error) => this.failures.push(error),
    });
  }

  form(peers: readonly string[]): void {
    const port: RaftPort = {
      address: this.port.address,
      sendIntroduction: (address, own, signal) => {
        this.cluster.introductionCount++;
        return this.port.sendIntroduction(address, own, signal);
      },
      onIntroduction: (answer) => this.port.onIntroduction(answer),
      join: (cluster, handler) => this.port.join(cluster, handler),
      close: () => this.port.close(),
    };
    const formed = formCluster({
      port,
      identity: this.disk.identity,
      log: new MemoryLogStore(this.disk.log),
      snapshots: new MemorySnapshotStore(),
      peers,
      timers: this.cluster.time,
      logger: this.logger,
      signal: this.controller.signal,
    }).then(() => this.#serve());
    this.outcome = new Outcome(formed);
  }

  /** Answers introductions like a running node. */
  #serve(): void {
    const { nodeId, incarnation, clusterId } = this.disk.identity.get();
    const { members } = decodeMembership(this.disk.log.entries[0]!);
    this.port.onIntroduction(({ addresses }) => ({
      nodeId,
      address: this.port.address,
      incarnation,
      addresses,
      agreed: clusterId,
      cluster: { clusterId: clusterId!, members },
    }));
  }

  get state(): string {
    return this.outcome!.state;
  }

  get message(): string {
    const { error } = this.outcome!;
    assert.ok(error instanceof FatalError || error instanceof ConveyorError, `${error}`);
    return error.message;
  }
}

Deno.test("a node without peers forms a cluster immediately", async () => {
  const cluster = new Cluster();
  const one = cluster.start(1, []);
  await cluster.settle(0);
  assert.equal(one.state, "resolved");
  cluster.assertOneCluster(1);
  assert.match(one.logger.lines.join(), /joined the cluster .*"members":"1"/);
});

Deno.test("three nodes form one cluster in any start order", async () => {
  const orders = [[1, 2, 3], [1, 3, 2], [2, 1, 3], [2, 3, 1], [3, 1, 2], [3, 2, 1]];
  for (const order of orders) {
    for (const pause of [0, 7, 100, 60_000]) {
      const cluster = new Cluster();
      for (const id of order) {
        cluster.start(id, [1, 2, 3].filter((peer) => peer !== id));
        await cluster.settle(pause);
      }
      await cluster.settle();
      assert.deepEqual([...cluster.processes.values()].map(({ state }) => state), [
        "resolved",
        "resolved",
        "resolved",
      ]);
      cluster.assertOneCluster(...order);
    }
  }
});

Deno.test("five nodes form one cluster over links that lose half of the messages", async () => {
  const cluster = new Cluster();
  cluster.network.setFaults({ ...LINK, loss: 0.5 });
  const all = [1, 2, 3, 4, 5];
  for (const id of all) cluster.start(id, all.filter((peer) => peer !== id));
  await cluster.settle(300_000);
  cluster.assertOneCluster(...all);
});

Deno.test("nodes log which members are missing, and do not flood each other with introductions", async () => {
  const cluster = new Cluster();
  const one = cluster.start(1, [2, 3]);
  await cluster.settle(1_000);
  assert.deepEqual(one.logger.lines, [
    "found 1 of 3 members, waiting for n2, n3 " +
    '{"reason":"cannot reach n2: connection refused; cannot reach n3: connection refused"}',
  ]);
  cluster.start(2, [1, 3]);
  await cluster.settle(5_000);
  assert.equal(
    one.logger.lines.at(-1),
    'found 2 of 3 members, waiting for n3 {"reason":"cannot reach n3: connection refused"}',
  );
  cluster.introductionCount = 0;
  await cluster.settle(30_000);
  assert.ok(
    cluster.introductionCount <= 2 * 2 * 110,
    `${cluster.introductionCount} introductions in 30 s`,
  );
  assert.ok(one.logger.lines.length <= 10, "not one line per round");
  assert.equal(one.state, "pending");
  cluster.start(3, [1, 2]);
  await cluster.settle();
  cluster.assertOneCluster(1, 2, 3);
});

Deno.test("a cluster is formed soon after the last member has started", async () => {
  const cluster = new Cluster();
  cluster.start(1, [2, 3]);
  cluster.start(2, [1, 3]);
  await cluster.settle(60_000);
  cluster.start(3, [1, 2]);
  await cluster.settle(1_500);
  cluster.assertOneCluster(1, 2, 3);
});

Deno.test("peers may include the node itself and duplicates", async () => {
  const cluster = new Cluster();
  cluster.start(1, [], { peerAddresses: ["n1", "n2"] });
  cluster.start(2, [], { peerAddresses: ["n1", "n1"] });
  await cluster.settle();
  cluster.assertOneCluster(1, 2);
});

Deno.test("a member sends no introductions", async () => {
  const cluster = new Cluster();
  cluster.start(1, []);
  await cluster.settle();
  cluster.crash(1);
  const again = cluster.start(1, [2, 3]);
  await cluster.settle(0);
  assert.equal(again.state, "resolved");
  assert.equal(cluster.introductionCount, 0);
});

Deno.test("a node with different peers is rejected", async () => {
  const cluster = new Cluster();
  const one = cluster.start(1, [2, 3]);
  await cluster.settle(1_000);
  const two = cluster.start(2, [1]);
  await cluster.settle();
  assert.equal(two.state, "rejected");
  assert.match(
    two.message,
    /the node at n1 was started with n1, n2, n3, the node at n2 with n1, n2; --raft-addr and --peers/,
  );
  assert.equal(one.disk.identity.get().clusterId, undefined);
  cluster.stop();
});

Deno.test("a node whose address is not in the peers of the others is rejected", async () => {
  const cluster = new Cluster();
  cluster.start(1, [2]);
  const stranger = cluster.start(2, [1], { address: "elsewhere" });
  await cluster.settle();
  assert.equal(stranger.state, "rejected");
  assert.match(stranger.message, /must name the same members/);
  cluster.stop();
});

Deno.test("a node with the id of the node it contacts is rejected", async () => {
  const cluster = new Cluster();
  cluster.start(1, [2, 3]);
  await cluster.settle(1_000);
  cluster.disks.delete(1);
  const duplicate = cluster.start(1, [1, 3], { address: "n2" });
  await cluster.settle();
  assert.equal(duplicate.state, "rejected");
  assert.match(
    duplicate.message,
    /duplicate node id 1: .* start every node with its own --node-id/,
  );
  cluster.stop();
});

Deno.test("a node with a duplicate id is rejected, and the others wait for the correct one", async () => {
  const cluster = new Cluster();
  const one = cluster.start(1, [2, 3]);
  const two = cluster.start(2, [1, 3]);
  await cluster.settle(1_000);
  cluster.disks.delete(2);
  const duplicate = cluster.start(2, [1, 2], { address: "n3" });
  await cluster.settle();
  assert.match(duplicate.message, /duplicate node id 2/);
  assert.deepEqual([one.state, two.state], ["pending", "pending"]);
  cluster.crash(2);
  cluster.disks.set(2, two.disk);
  cluster.start(2, [1, 3]);
  cluster.start(3, [1, 2]);
  await cluster.settle();
  cluster.assertOneCluster(1, 2, 3);
});

Deno.test("the node that started later is rejected, even if it has rejected the other before it stops", async () => {
  for (const [early, late] of [[1, 2], [2, 1]] as const) {
    for (let after = 0; after < 650; after += 13) {
      const cluster = new Cluster();
      const first = cluster.start(early, [late, 3]);
      await cluster.settle(1_000 + after);
      const second = cluster.start(late, [early]);
      // It listens, and rejects introductions, until its process has ended.
      await cluster.settle(500);
      assert.equal(second.state, "rejected");
      await second.port.close();
      await cluster.settle();
      assert.equal(first.state, "pending");
      cluster.crash(late);
      cluster.disks.delete(late);
      cluster.start(late, [early, 3]);
      cluster.start(3, [1, 2]);
      await cluster.settle();
      cluster.assertOneCluster(1, 2, 3);
    }
  }
});

Deno.test("one of two conflicting nodes that start together is rejected", async () => {
  const cluster = new Cluster();
  const one = cluster.start(1, [2, 3]);
  const two = cluster.start(2, [1]);
  await cluster.settle();
  assert.deepEqual([one.state, two.state], ["pending", "rejected"]);
  cluster.stop();
});

Deno.test("a node is rejected if its id is known from another address", async () => {
  const cluster = new Cluster();
  const one = cluster.start(1, [2, 3]);
  cluster.start(2, [1, 3]);
  await cluster.settle(1_000);
  cluster.crash(2);
  cluster.disks.delete(2);
  const duplicate = cluster.start(2, [1, 2], { address: "n3" });
  await cluster.settle();
  assert.match(duplicate.message, /n1: duplicate node id 2: the node at n3/);
  assert.equal(one.state, "pending");
  cluster.stop();
});

Deno.test("a member that has lost its disk is rejected under its old id", async () => {
  const cluster = new Cluster();
  for (const id of [1, 2, 3]) cluster.start(id, [1, 2, 3].filter((peer) => peer !== id));
  await cluster.settle();
  cluster.crash(3);
  const node = cluster.start(3, [1, 2], { isDiskLost: true });
  await cluster.settle();
  assert.equal(node.state, "rejected");
  assert.match(node.message, /node 3 belongs to cluster .* with another data directory/);
  assert.match(node.message, /restore that directory, or run "cluster remove 3"/);
});

Deno.test("a node that is not a member of the existing cluster is rejected", async () => {
  const cluster = new Cluster();
  cluster.start(1, [2]);
  cluster.start(2, [1]);
  await cluster.settle();
  const stranger = cluster.start(3, [1, 2]);
  await cluster.settle();
  assert.match(stranger.message, /has no member 3; check --node-id and --peers/);
});

/** Starts a member of a running cluster whose log has added these nodes; none if its log is empty. */
function startMember({ network }: Cluster, id: number, added: readonly number[]): void {
  const own = { nodeId: nodeId(id), address: `n${id}`, incarnation: `${id}` as Incarnation };
  const members = added.map((id): Member => {
    return { id: nodeId(id), address: `n${id}`, incarnation: AWAITED, voter: false };
  });
  const clusterId = "cluster" as ClusterId;
  network.open({ ...own, onFailure: assert.ifError }).onIntroduction(({ addresses }) => {
    return { ...own, addresses, agreed: clusterId, cluster: { clusterId, members } };
  });
}

Deno.test("an added node is not rejected by a peer that is behind, has no log yet, or is joining", async () => {
  const cluster = new Cluster();
  startMember(cluster, 1, [3]);
  startMember(cluster, 2, [3, 4, 5, 6]);
  startMember(cluster, 3, []);
  for (const [id, peers] of [[4, [1, 2]], [5, [3]], [6, [2, 4]]] as const) {
    const node = cluster.start(id, peers);
    await cluster.settle();
    assert.equal(node.state, "pending", `node ${id}`);
  }
  cluster.stop();
});

Deno.test("a node that was down while the cluster was formed joins it later", async () => {
  for (const delay of [0, 5, 50, 310, 620]) {
    const cluster = new Cluster();
    for (const id of [1, 2, 3]) cluster.start(id, [1, 2, 3].filter((peer) => peer !== id));
    await cluster.settle(delay);
    cluster.crash(3);
    await cluster.settle(10_000);
    cluster.start(3, [1, 2]);
    await cluster.settle(10_000);
    cluster.assertOneCluster(1, 2, 3);
    cluster.stop();
  }
});

Deno.test("nodes that crash during formation form one cluster", async () => {
  for (let seed = 1; seed <= 25; seed++) {
    const rng = seededRng(seed);
    const cluster = new Cluster();
    const start = (id: number) => cluster.start(id, [1, 2, 3].filter((peer) => peer !== id));
    for (const id of [1, 2, 3]) start(id);
    for (let i = 0; i < 8; i++) {
      await cluster.settle(rng.next() * 400);
      const id = 1 + Math.floor(rng.next() * 3);
      cluster.crash(id);
      await cluster.settle(rng.next() * 200);
      start(id);
    }
    await cluster.settle(20_000);
    cluster.assertOneCluster(1, 2, 3);
    cluster.stop();
  }
});

Deno.test("formation continues after a crash between writing the log and the identity", async () => {
  const cluster = new Cluster();
  cluster.start(1, [2]);
  cluster.start(2, [1]);
  await cluster.settle();
  cluster.crash(1);
  const { identity, log } = cluster.disks.get(1)!;
  const { agreed } = identity.get();
  identity.update({ clusterId: undefined, term: 0 });
  const before = [...log.entries];
  cluster.start(1, [2]);
  await cluster.settle();
  assert.deepEqual(log.entries, before);
  assert.equal(identity.get().agreed, agreed);
  cluster.assertOneCluster(1, 2);
});

Deno.test("a node does not form another cluster than it has agreed to", async () => {
  const cluster = new Cluster();
  cluster.start(1, [2]);
  cluster.crash(1);
  cluster.disks.get(1)!.identity.update({ agreed: "a cluster with an earlier node 2" });
  const one = cluster.start(1, [2]);
  const two = cluster.start(2, [1]);
  await cluster.settle();
  assert.match(one.message, /has agreed to form a cluster with other members/);
  assert.equal(two.state, "pending");
  assert.deepEqual(cluster.clusterIds(), [undefined, undefined]);
  cluster.stop();
});

Deno.test("two clusters are never formed, even if nodes lose their disks during formation", async () => {
  let formed = 0;
  for (let seed = 1; seed <= 40; seed++) {
    const rng = seededRng(seed);
    const cluster = new Cluster();
    const start = (id: number, isDiskLost: boolean) =>
      cluster.start(id, [1, 2, 3].filter((peer) => peer !== id), { isDiskLost });
    for (const id of [1, 2, 3]) start(id, true);
    for (let i = 0; i < 6; i++) {
      await cluster.settle(rng.next() * 20);
      const id = 1 + Math.floor(rng.next() * 3);
      cluster.crash(id);
      await cluster.settle(rng.next() * 400);
      start(id, rng.next() < 0.5);
    }
    await cluster.settle(20_000);
    const clusters = new Set(cluster.clusterIds().filter((id) => id !== undefined));
    assert.ok(clusters.size <= 1, `seed ${seed}: ${[...clusters]}`);
    formed += clusters.size;
    cluster.stop();
  }
  assert.ok(formed > 5, `only ${formed} of 40 formed a cluster`);
});

Deno.test("a stop during formation changes nothing", async () => {
  const cluster = new Cluster();
  const one = cluster.start(1, [2]);
  await cluster.settle(1_000);
  one.controller.abort();
  await cluster.settle();
  assert.equal(one.outcome!.code, "cancelled");
  assert.equal(one.disk.identity.get().clusterId, undefined);
});
