import assert from "node:assert/strict";
import { type ClusterId, type Incarnation, nodeId, type NodeLimits } from "../../../base/mod.ts";
import { NODE_LIMITS, seededRng } from "../../../base/mod.ts";
import {
  type Effect,
  encodeMembership,
  type Entry,
  type Membership,
  type Message,
  ORIGIN,
  RaftCore,
  type RaftStatus,
  type SnapshotMeta,
} from "../../raft/mod.ts";
import { MemoryLogDisk, MemoryLogStore } from "../../../../tests/support/storage/memory/mod.ts";
import { settled, VirtualTime } from "../../../../tests/support/virtual_time.ts";
import { RaftDriver } from "./raft_driver.ts";
import { limits } from "../fixtures_test.ts";

const ME = nodeId(1);

function membershipOf(size: number): Membership {
  const members = Array.from({ length: size }, (_, i) => ({
    id: nodeId(i + 1),
    address: `n${i + 1}`,
    incarnation: `i${i + 1}` as Incarnation,
    voter: true,
  }));
  return { clusterId: "c" as ClusterId, index: 1, members };
}

/** Node 1 of a cluster; the test controls its disk and its network. */
class TestNode {
  readonly time = new VirtualTime();
  readonly disk = new MemoryLogDisk();
  readonly events: string[] = [];
  readonly applied: Entry[] = [];
  readonly sent: { to: number; message: Message }[] = [];
  readonly statuses: RaftStatus[] = [];
  readonly #membership: Membership;
  /** Called before each write, which waits for the returned promise. */
  onWrite: () => Promise<void> = () => Promise.resolve();
  onEffect: (effect: Effect) => void = () => {};
  readonly driver: RaftDriver;

  constructor(members: number, overrides: Partial<NodeLimits> = {}) {
    this.#membership = membershipOf(members);
    const founding: Entry = {
      index: 1,
      term: 1,
      kind: "membership",
      data: encodeMembership(this.#membership),
    };
    this.disk.entries = [founding];
    this.disk.hardState = { term: 1, votedFor: undefined };
    this.driver = new RaftDriver({
      core: this.#core(overrides),
      log: new MemoryLogStore(this.disk, async (write) => {
        await this.onWrite();
        write();
        this.events.push("written");
      }),
      transport: {
        send: (to, message) => {
          this.sent.push({ to, message });
          this.events.push(`sent ${message.type}`);
        },
      },
      clock: this.time,
      timers: this.time,
      handlers: this.#handlers(),
      term: 1,
      votedFor: undefined,
      limits: limits(overrides),
      probe: (effect) => this.onEffect(effect),
    });
  }

  #core(overrides: Partial<NodeLimits>): RaftCore {
    const { messageEntries, messageBytes, inflightMessages, cacheBytes } = {
      ...NODE_LIMITS,
      ...overrides,
    };
    const config = { messageEntries, messageBytes, inflightMessages, cacheBytes };
    return new RaftCore(
      { id: ME, electionTimeout: 300, heartbeatInterval: 100, ...config },
      seededRng(1),
      {
        hardState: this.disk.hardState,
        base: ORIGIN,
        termRuns: [{ index: 1, term: 1 }],
        lastIndex: 1,
        applied: 1,
        entries: [],
        memberships: [this.#membership],
      },
      0,
    );
  }

  #handlers() {
    const log = (event: string) => void this.events.push(event);
    return {
      apply: (entries: readonly Entry[]) => {
        for (const entry of entries) this.applied.push(entry);
      },
      readReady: (ids: readonly number[], index: number) => log(`read ${ids} at ${index}`),
      readFailed: (ids: readonly number[]) => log(`read ${ids} failed`),
      statusChanged: (status: RaftStatus) => void this.statuses.push(status),
      sendSnapshot: (to: number) => log(`send a snapshot to ${to}`),
      snapshotAcked: () => {},
      dataLost: () => log("has lost data"),
      receiveSnapshot: () => log("receive a snapshot"),
      termPersisted: (term: number) => log(`term ${term} is on disk`),
      writeFinished: () => log("write finished"),
      writeFailed: (error: unknown) => log(`failed: ${error instanceof Error && error.message}`),
    };
  }

  start(): void {
    this.driver.start();
  }

  receive(from: number, message: Message): void {
    this.driver.step({ type: "receive", from: nodeId(from), message });
  }

  /** Blocks writes until the returned function is called. */
  blockWrites(): () => Promise<void> {
    const gate = Promise.withResolvers<void>();
    this.onWrite = () => gate.promise;
    return () => {
      this.onWrite = () => Promise.resolve();
      gate.resolve();
      return settled();
    };
  }

  /** Elects this node in term 2 and commits its first entry. */
  async becomeLeader(): Promise<void> {
    this.start();
    await this.time.until(() => this.sent.some(({ message }) => message.type === "pre_vote"));
    this.receive(2, { type: "pre_vote_reply", term: 2, granted: true });
    await settled();
    this.receive(2, { type: "vote_reply", term: 2, granted: true });
    await settled();
    this.accept(2);
    await settled();
    assert.deepEqual(this.driver.core.status, {
      role: "leader",
      term: 2,
      leader: 1,
      ready: true,
    });
  }

  /** Node `from` acknowledges the whole log. */
  accept(from: number): void {
    const match = this.driver.core.lastPosition.index;
    this.receive(from, { type: "append_accepted", term: 2, match, round: 0 });
  }
}

function append(first: number, count: number, commit: number, term = 2): Message {
  return {
    type: "append",
    term,
    prev: { index: first - 1, term: first === 2 ? 1 : term },
    entries: Array.from({ length: count }, (_, i) => command(first + i, term)),
    commit,
    round: 1,
  };
}

function command(index: number, term: number): Entry {
  return { index, term, kind: "command", data: new Uint8Array([index]) };
}

Deno.test("a single node becomes leader immediately and applies entries once they are on disk", async () => {
  const node = new TestNode(1);
  node.start();
  await node.time.advance(10);
  assert.deepEqual(node.statuses.at(-1), { role: "leader", term: 2, leader: 1, ready: true });
  const release = node.blockWrites();
  assert.deepEqual(node.driver.propose([new Uint8Array([7]), new Uint8Array([8])]), {
    type: "proposed",
    first: 3,
    term: 2,
    count: 2,
  });
  assert.ok(node.driver.isWriting);
  assert.deepEqual(node.applied.map(({ index }) => index), [2]);
  await release();
  assert.deepEqual(node.applied.map(({ index }) => index), [2, 3, 4]);
  assert.equal(node.disk.entries.length, 4);
});

Deno.test("a follower rejects proposals", () => {
  const node = new TestNode(3);
  node.start();
  assert.equal(node.driver.propose([new Uint8Array()]), undefined);
});

Deno.test("a vote is sent only after it is on disk", async () => {
  const node = new TestNode(3);
  node.start();
  const release = node.blockWrites();
  node.receive(2, { type: "vote", term: 5, last: { index: 9, term: 4 }, transfer: false });
  await settled();
  assert.equal(node.sent.length, 0);
  await release();
  assert.deepEqual(node.sent.map(({ message }) => message.type), ["vote_reply"]);
  assert.deepEqual(node.disk.hardState, { term: 5, votedFor: 2 });
  assert.ok(node.events.indexOf("term 5 is on disk") < node.events.indexOf("sent vote_reply"));
});

Deno.test("entries are acknowledged and applied only after they are on disk", async () => {
  const node = new TestNode(3);
  node.start();
  const release = node.blockWrites();
  node.receive(2, append(2, 3, 3));
  await settled();
  assert.deepEqual([node.sent, node.applied], [[], []]);
  await release();
  assert.deepEqual(node.sent.map(({ message }) => message), [
    { type: "append_accepted", term: 2, match: 4, round: 1 },
  ]);
  assert.deepEqual(node.applied.map(({ index }) => index), [2, 3]);
});

Deno.test("a new term is reported once, after it is on disk", async () => {
  const node = new TestNode(3);
  node.start();
  node.receive(2, append(2, 1, 1));
  await settled();
  node.receive(2, append(3, 1, 1));
  await settled();
  assert.deepEqual(node.events.filter((event) => event.startsWith("term")), ["term 2 is on disk"]);
});

Deno.test("nothing is sent, written or applied after a failed write", async () => {
  const node = new TestNode(3);
  node.start();
  node.receive(2, append(2, 2, 1));
  await settled();
  node.onWrite = () => Promise.reject(new Error("disk full"));
  node.receive(2, append(4, 2, 1));
  await settled();
  node.driver.halt();
  const [sent, applied] = [node.sent.length, node.applied.length];
  assert.ok(node.events.includes("failed: disk full"));
  node.receive(2, append(4, 2, 5));
  node.receive(2, { type: "vote", term: 9, last: { index: 99, term: 8 }, transfer: false });
  await node.time.advance(10_000);
  assert.deepEqual([node.sent.length, node.applied.length], [sent, applied]);
  assert.equal(node.time.next, undefined, "no timer is left");
});

Deno.test("halt skips the remaining effects of a step", async () => {
  const node = new TestNode(5);
  node.start();
  node.onEffect = () => node.driver.halt();
  await node.time.advance(1_000);
  assert.equal(node.sent.length, 1, "the first of four messages");
});

Deno.test("a follower without a leader starts elections repeatedly", async () => {
  const node = new TestNode(3);
  node.start();
  await node.time.advance(5_000);
  const preVotes = node.sent.filter(({ to, message }) => to === 2 && message.type === "pre_vote");
  assert.ok(preVotes.length >= 8 && preVotes.length <= 17, `${preVotes.length} in 5 s`);
  await node.driver.stop();
  assert.equal(node.time.next, undefined);
});

Deno.test("a leader sends heartbeats and steps down when no follower responds", async () => {
  const node = new TestNode(3);
  await node.becomeLeader();
  node.sent.length = 0;
  await node.time.advance(1_000);
  const heartbeats = node.sent.filter(({ to, message }) =>
    to === 2 && message.type === "heartbeat"
  );
  assert.ok(heartbeats.length >= 2 && heartbeats.length <= 4, `${heartbeats.length}`);
  assert.notEqual(node.statuses.at(-1)?.role, "leader");
});

Deno.test("reads fail without a leader and succeed on a leader", async () => {
  const node = new TestNode(3);
  node.start();
  node.driver.step({ type: "read", id: 7 });
  assert.ok(node.events.includes("read 7 failed"), "there is no leader");
  const single = new TestNode(1);
  single.start();
  await single.time.advance(10);
  single.driver.step({ type: "read", id: 8 });
  assert.ok(single.events.includes("read 8 at 2"));
});

Deno.test("entries that piled up behind a slow disk are applied one write at a time", async () => {
  const node = new TestNode(3, { groupEntries: 10 });
  const batches: number[] = [];
  node.onEffect = (effect) => {
    if (effect.type === "apply") batches.push(effect.entries.length);
  };
  node.start();
  const release = node.blockWrites();
  for (let i = 0; i < 8; i++) node.receive(2, append(2 + 5 * i, 5, 41));
  await settled();
  assert.deepEqual(batches, []);
  await release();
  for (let i = 0; i < 8; i++) await settled();
  assert.deepEqual(batches, [5, 10, 10, 10, 5]);
  const { message } = node.sent.at(-1)!;
  assert.equal(message.type === "append_accepted" && message.match, 41);
});

Deno.test("uncached entries are read from disk after the current write", async () => {
  const node = new TestNode(3, { cacheBytes: 0 });
  await node.becomeLeader();
  for (let i = 0; i < 5; i++) {
    node.driver.propose([new Uint8Array([i])]);
    await settled();
    node.accept(2);
    await settled();
  }
  const release = node.blockWrites();
  node.driver.propose([new Uint8Array([9])]);
  node.sent.length = 0;
  node.receive(3, {
    type: "append_rejected",
    term: 2,
    prev: 1,
    hint: { index: 0, term: 0 },
    round: 0,
  });
  const entriesTo3 = () =>
    node.sent.flatMap(({ to, message }) =>
      to === 3 && message.type === "append" ? message.entries : []
    );
  await settled();
  assert.deepEqual(entriesTo3(), []);
  await release();
  assert.deepEqual(entriesTo3().map(({ index }) => index).slice(0, 7), [1, 2, 3, 4, 5, 6, 7]);
});

Deno.test("an entry missing on disk stops the node", async () => {
  const node = new TestNode(3, { cacheBytes: 0 });
  await node.becomeLeader();
  for (let i = 0; i < 5; i++) {
    node.driver.propose([new Uint8Array([i])]);
    await settled();
    node.accept(2);
    await settled();
  }
  node.disk.entries = [];
  node.receive(3, {
    type: "append_rejected",
    term: 2,
    prev: 1,
    hint: { index: 0, term: 0 },
    round: 0,
  });
  await settled();
  assert.match(
    node.events.at(-1) ?? "",
    /^failed: entry 1 was written to the log but is missing on disk/,
  );
});

Deno.test("the log is compacted in steps that alternate with writes", async () => {
  const node = new TestNode(3, { compactionStep: 10 });
  node.start();
  node.receive(2, append(2, 40, 41));
  await settled();
  const bases: number[] = [];
  node.onWrite = () => {
    bases.push(node.disk.base.index);
    return Promise.resolve();
  };
  node.driver.compact({ index: 35, term: 2 });
  node.receive(2, append(42, 1, 41));
  await settled();
  assert.deepEqual(node.disk.base, { index: 35, term: 2 });
  assert.deepEqual(node.driver.core.basePosition, { index: 35, term: 2 });
  assert.equal(node.disk.entries.at(-1)?.index, 42);
  assert.deepEqual(bases, [0, 10, 10, 20, 30], "the write came after the first step");
});

const SNAPSHOT: SnapshotMeta = { position: { index: 50, term: 2 }, membership: membershipOf(3) };

Deno.test("a snapshot replaces state and log in one turn, then the log on disk", async () => {
  const node = new TestNode(3);
  node.start();
  node.receive(2, append(2, 3, 2));
  await settled();
  const release = node.blockWrites();
  let installs = 0;
  node.driver.restore(SNAPSHOT, () => {
    installs++;
    assert.equal(node.driver.core.basePosition.index, 0);
  });
  assert.deepEqual([installs, node.driver.core.lastPosition], [1, SNAPSHOT.position]);
  node.sent.length = 0;
  node.receive(2, append(51, 1, 51));
  await settled();
  assert.deepEqual([node.sent, node.applied.at(-1)?.index], [[], 2], "nothing is acknowledged yet");
  await release();
  assert.deepEqual(node.disk.base, SNAPSHOT.position);
  assert.deepEqual(node.disk.entries.map(({ index }) => index), [51]);
  assert.equal(node.applied.at(-1)?.index, 51);
});

Deno.test("a snapshot is ignored if the log already contains its position", async () => {
  const node = new TestNode(3);
  node.start();
  node.receive(2, append(2, 60, 10));
  await settled();
  let installs = 0;
  node.driver.restore(SNAPSHOT, () => installs++);
  await settled();
  assert.deepEqual([installs, node.disk.entries.length], [0, 61]);
});

Deno.test("a snapshot discards entries that are queued for writing", async () => {
  const node = new TestNode(3);
  node.start();
  const release = node.blockWrites();
  node.receive(2, append(2, 3, 1));
  node.driver.restore(SNAPSHOT, () => {});
  node.receive(2, append(5, 3, 1));
  await release();
  await settled();
  assert.deepEqual([node.disk.base, node.disk.entries], [SNAPSHOT.position, []]);
  assert.equal(node.driver.core.lastPosition.index, 50);
  assert.ok(!node.events.some((event) => event.startsWith("failed")), `${node.events}`);
});
