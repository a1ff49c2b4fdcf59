import assert from "node:assert/strict";
import { type ClusterId, FatalError, type Incarnation, nodeId } from "../../base/mod.ts";
import { encodeMembership, type Entry, type Membership } from "../raft/mod.ts";
import {
  type Command,
  encodeCommand,
  encodeSnapshot,
  ReplicatedState,
  type ServiceEvent,
} from "../state/mod.ts";
import type { Identity } from "../storage/mod.ts";
import {
  MemoryLogDisk,
  MemoryLogStore,
  MemorySnapshotDisk,
  MemorySnapshotStore,
} from "../../../tests/support/storage/memory/mod.ts";
import { limits, spec } from "./fixtures_test.ts";
import { type RecoveredNode, recoverNode } from "./recovery.ts";

const CLUSTER = "c1" as ClusterId;

const IDENTITY: Identity = {
  nodeId: nodeId(1),
  incarnation: "i1" as Incarnation,
  clusterId: CLUSTER,
  agreed: CLUSTER,
  term: 1,
};

const LETTER_R = "r".charCodeAt(0);

function membership(index: number, clusterId = CLUSTER): Membership {
  const member = { id: nodeId(1), address: "a:1", incarnation: IDENTITY.incarnation, voter: true };
  return { clusterId, index, members: [member] };
}

function founding(clusterId = CLUSTER): Entry {
  const data = encodeMembership(membership(1, clusterId));
  return { index: 1, term: 1, kind: "membership", data };
}

function command(index: number, term = 1): Entry {
  const register: Command = { type: "register", service: spec(`s${index}`) };
  const data = encodeCommand({ at: index, command: register });
  return { index, term, kind: "command", data };
}

function commands(first: number, last: number, term = 1): Entry[] {
  return Array.from({ length: last - first + 1 }, (_, i) => command(first + i, term));
}

/** The stored data of a node. */
class Disks {
  readonly log = new MemoryLogDisk();
  readonly snapshots = new MemorySnapshotDisk();
  identity = IDENTITY;

  constructor(entries: readonly Entry[], commit: number, term = entries.at(-1)?.term ?? 0) {
    this.log.entries = [...entries];
    this.log.commitIndex = commit;
    this.log.hardState = { term, votedFor: nodeId(1) };
  }

  /** Stores a snapshot of services `s2` to `s<index>`, with the last `eventCount` events. */
  async publish(index: number, term = 1, clusterId = CLUSTER, eventCount = 0): Promise<void> {
    const state = new ReplicatedState();
    const events: ServiceEvent[] = [];
    for (let at = 2; at <= index; at++) {
      const command = { type: "register", service: spec(`s${at}`) } as const;
      events.push(state.apply({ at, command }, at).event!);
    }
    const past = {
      afterRevision: index - eventCount,
      events: events.slice(events.length - eventCount),
    };
    const meta = { position: { index, term }, membership: membership(1, clusterId) };
    const writer = await new MemorySnapshotStore(this.snapshots).create(meta);
    for (const chunk of encodeSnapshot(state.freeze(), 100, past)) await writer.write(chunk);
    await writer.publish();
  }

  compact(index: number, term = 1): void {
    this.log.entries = this.log.entries.filter((entry) => entry.index > index);
    this.log.base = { index, term };
  }

  recover(historyEvents = 100): Promise<RecoveredNode> {
    const stores = {
      log: new MemoryLogStore(this.log),
      snapshots: new MemorySnapshotStore(this.snapshots),
    };
    return recoverNode(stores, this.identity, limits({ historyEvents }));
  }

  /** Recovery must fail with `message` and not change the stores. */
  async assertFails(message: RegExp): Promise<void> {
    const before = structuredClone({ ...this.log });
    const isExpected = (error: unknown) =>
      error instanceof FatalError && message.test(error.message);
    await assert.rejects(this.recover(), isExpected);
    assert.deepEqual({ ...this.log }, before);
  }
}

function servicesOf({ state }: RecoveredNode): string[] {
  return state.freeze().services.map(({ serviceId }) => serviceId).sort();
}

function ids(first: number, last: number): string[] {
  return Array.from({ length: last - first + 1 }, (_, i) => `s${first + i}`).sort();
}

Deno.test("a new node starts with an empty state", async () => {
  const disks = new Disks([], 0);
  disks.identity = { ...IDENTITY, clusterId: undefined, agreed: undefined, term: 0 };
  const node = await disks.recover();
  assert.deepEqual(node.raft.memberships, []);
  assert.deepEqual(node.position, { index: 0, term: 0 });
  assert.deepEqual(servicesOf(node), []);
});

Deno.test("committed entries are applied, the others are passed to the core", async () => {
  const disks = new Disks([founding(), ...commands(2, 10)], 6);
  const node = await disks.recover();
  assert.deepEqual(servicesOf(node), ids(2, 6));
  assert.deepEqual(node.position, { index: 6, term: 1 });
  assert.deepEqual(node.raft.entries, commands(7, 10));
  assert.equal(node.raft.applied, 6);
  assert.equal(node.raft.lastIndex, 10);
  assert.deepEqual(node.raft.hardState, { term: 1, votedFor: 1 });
  assert.deepEqual(node.raft.memberships, [membership(1)]);
});

Deno.test("the log is replayed from the snapshot on, even if it contains earlier entries", async () => {
  const disks = new Disks([founding(), ...commands(2, 10)], 8);
  await disks.publish(6);
  disks.compact(3);
  const node = await disks.recover();
  assert.deepEqual(servicesOf(node), ids(2, 8));
  assert.deepEqual(node.raft.entries, commands(9, 10));
  assert.deepEqual(node.raft.base, { index: 3, term: 1 });
  assert.deepEqual(node.raft.memberships, [membership(1)]);
});

Deno.test("a snapshot beyond the stored commit index is used", async () => {
  const disks = new Disks([founding(), ...commands(2, 10)], 4);
  await disks.publish(6);
  const node = await disks.recover();
  assert.equal(node.raft.applied, 6);
  assert.deepEqual(node.raft.entries, commands(7, 10));
  assert.deepEqual(servicesOf(node), ids(2, 6));
});

Deno.test("watches can resume from replayed entries", async () => {
  const disks = new Disks([founding(), ...commands(2, 10)], 10);
  await disks.publish(5);
  const { history } = await disks.recover();
  assert.deepEqual(history.after(5, 100)?.map(({ revision }) => revision), [6, 7, 8, 9, 10]);
  assert.equal(history.after(4, 100), undefined);
  const short = await disks.recover(2);
  assert.deepEqual(short.history.after(8, 100)?.map(({ revision }) => revision), [9, 10]);
  assert.equal(short.history.after(7, 100), undefined);
});

Deno.test("watches can resume from the events in the snapshot", async () => {
  for (const commit of [6, 9]) {
    const disks = new Disks([founding(), ...commands(2, 9)], commit);
    await disks.publish(6, 1, CLUSTER, 3);
    disks.compact(5);
    const { history } = await disks.recover();
    const revisions = history.after(3, Infinity)?.map(({ revision }) => revision);
    assert.deepEqual([history.startRevision, revisions], [
      3,
      ids(4, commit).map((id) => Number(id[1])),
    ]);
    const { history: bounded } = await disks.recover(2);
    assert.equal(bounded.startRevision, commit - 2);
  }
});

Deno.test("the snapshot's membership comes before those in the log", async () => {
  const joint = { ...command(8), kind: "membership" as const, data: founding().data };
  const disks = new Disks([founding(), ...commands(2, 7), joint, ...commands(9, 10)], 7);
  await disks.publish(6);
  const { raft } = await disks.recover();
  assert.deepEqual(raft.memberships, [membership(1), membership(8)]);
  assert.equal(raft.entries[0]?.kind, "membership");
});

Deno.test("a received snapshot beyond the end of the log replaces the log", async () => {
  const disks = new Disks([founding(), ...commands(2, 10)], 8);
  await disks.publish(50, 3);
  const node = await disks.recover();
  assert.deepEqual(node.raft.base, { index: 50, term: 3 });
  assert.deepEqual([node.raft.lastIndex, node.raft.applied], [50, 50]);
  assert.deepEqual([node.raft.entries, node.raft.termRuns], [[], []]);
  assert.equal(servicesOf(node).length, 49);
  assert.deepEqual(node.raft.hardState, { term: 3, votedFor: undefined }, "no vote of term 1");
  const again = await disks.recover();
  assert.deepEqual(again.raft, node.raft);
});

Deno.test("a received snapshot replaces a log with contradicting uncommitted entries", async () => {
  const stray = { ...command(9, 2), kind: "membership" as const, data: founding().data };
  const disks = new Disks([founding(), ...commands(2, 7), command(8, 2), stray], 7);
  await disks.publish(8, 3);
  const node = await disks.recover();
  assert.deepEqual([node.raft.lastIndex, node.raft.entries], [8, []]);
  assert.deepEqual(node.raft.memberships, [membership(1)], "not the one that was never committed");
  assert.deepEqual(disks.log.entries, []);
});

Deno.test("recovery fails if entries before the log are not covered by the snapshot", async () => {
  const disks = new Disks([founding(), ...commands(2, 10)], 10);
  disks.compact(5);
  await disks.assertFails(/starts after entry 5, but there is no snapshot/);
  await disks.publish(4);
  await disks.assertFails(/starts after entry 5, but the snapshot ends at entry 4/);
});

Deno.test("recovery fails if the snapshot contradicts a committed entry", async () => {
  const disks = new Disks([founding(), ...commands(2, 10)], 8);
  await disks.publish(8, 2);
  await disks.assertFails(
    /committed entry 8 has another term in the log than in the snapshot \(2\)/,
  );
});

Deno.test("recovery fails if the snapshot contradicts the base of the log", async () => {
  const disks = new Disks([founding(), ...commands(2, 10)], 10);
  disks.compact(5);
  disks.log.commitIndex = 0;
  await disks.publish(5, 2);
  await disks.assertFails(/committed entry 5 has another term/);
});

Deno.test("recovery fails if the database has lost a term", async () => {
  const disks = new Disks([founding(), ...commands(2, 10)], 8);
  disks.identity = { ...IDENTITY, term: 2 };
  await disks.assertFails(/node 1 has reached term 2, but its database only contains term 1/);
  await disks.publish(50, 1);
  await disks.assertFails(/node 1 has reached term 2/);
});

Deno.test("recovery fails if the log of a member is empty", async () => {
  const disks = new Disks([], 0, 1);
  await disks.assertFails(/the log of node 1 is empty: run "cluster remove 1"/);
});

Deno.test("recovery fails if the log or the snapshot belongs to another cluster", async () => {
  const disks = new Disks([founding("c2" as ClusterId), ...commands(2, 3)], 3);
  await disks.assertFails(/belongs to cluster c1, but its log to c2/);
  const other = new Disks([founding(), ...commands(2, 3)], 3);
  await other.publish(50, 1, "c2" as ClusterId);
  await other.assertFails(/belongs to cluster c1, but its log to c2/);
});

Deno.test("recovery fails if a committed command has an unknown format", async () => {
  const unreadable = { ...command(3), data: new Uint8Array([99, 1, 2]) };
  await new Disks([founding(), command(2), unreadable], 3).assertFails(/format version 99/);
});

Deno.test("recovery fails if the snapshot is damaged or truncated", async () => {
  const damages: ((chunks: Uint8Array[]) => Uint8Array[])[] = [
    ([first, ...rest]) => [first!.map((byte, i) => i === 20 ? byte ^ 1 : byte), ...rest],
    // One letter of a name: only the checksum detects it.
    (chunks) => chunks.map((chunk) => chunk.map((byte) => byte === LETTER_R ? byte + 1 : byte)),
    (chunks) => chunks.slice(0, -1),
    () => [],
  ];
  for (const damage of damages) {
    const disks = new Disks([founding(), ...commands(2, 10)], 10);
    await disks.publish(6);
    const { snapshot, chunks } = disks.snapshots.published!;
    disks.snapshots.published = { snapshot, chunks: damage([...chunks]) };
    await disks.assertFails(/the stored data cannot be read: .*snapshot/);
  }
});

Deno.test("a store error is wrapped in a FatalError", async () => {
  const disks = new Disks([founding()], 1);
  const snapshots = new MemorySnapshotStore(disks.snapshots);
  snapshots.latest = () => Promise.reject(new TypeError("disk I/O error"));
  const log = new MemoryLogStore(disks.log);
  await assert.rejects(
    recoverNode({ log, snapshots }, IDENTITY, limits({})),
    (error) => error instanceof FatalError && /cannot be read: disk I\/O error/.test(error.message),
  );
});
