import assert from "node:assert/strict";
import { type ClusterId, ConveyorError, NODE_LIMITS, type NodeLimits } from "../../../base/mod.ts";
import type { Entry, LogPosition, Membership } from "../../raft/mod.ts";
import { encodeCommand, fingerprint, ReplicatedState, SnapshotDecoder } from "../../state/mod.ts";
import type { SnapshotStore, StoredSnapshot } from "../../storage/mod.ts";
import {
  MemorySnapshotDisk,
  MemorySnapshotStore,
} from "../../../../tests/support/storage/memory/mod.ts";
import { settled, VirtualTime } from "../../../../tests/support/virtual_time.ts";
import { Applier } from "../consensus/applier.ts";
import { limits, spec } from "../fixtures_test.ts";
import { LogTail } from "./log_tail.ts";
import { SnapshotTaker } from "./snapshot_taker.ts";

const MEMBERSHIP: Membership = { clusterId: "c" as ClusterId, index: 1, members: [] };

type Setup = {
  interval: number;
  phase: number;
  limits: Partial<NodeLimits>;
  lastIndex: number;
  /** The sizes of the entries that the log has at the start. */
  storedSizes: readonly number[];
  membership: Membership | undefined;
  store: SnapshotStore;
};

/** A node that applies entries of term 1. */
function setup(options: Partial<Setup> = {}) {
  const time = new VirtualTime();
  const disk = new MemorySnapshotDisk();
  const store = options.store ?? new MemorySnapshotStore(disk);
  const applier = new Applier(new ReplicatedState(), { index: options.lastIndex ?? 0, term: 1 });
  const membership = "membership" in options ? options.membership : MEMBERSHIP;
  const taken: StoredSnapshot[] = [];
  const compactions: LogPosition[] = [];
  const failures: unknown[] = [];
  const delays: string[] = [];
  const followers = { isSending: false, replicatedIndex: Infinity };
  const core = {
    basePosition: { index: 0, term: 0 },
    membershipAt: () => membership,
    termAt: (index: number) => index < 0 ? undefined : 1,
  };
  const compact = (base: LogPosition) => {
    compactions.push(base);
    core.basePosition = base;
  };
  const nodeLimits = limits({ logTailEntries: 3, snapshotChunkBytes: 200, ...options.limits });
  const tail = new LogTail(nodeLimits);
  options.storedSizes?.forEach((size, i) => tail.add(entry(i + 1, size)));
  const taker = new SnapshotTaker({
    driver: { core, compact },
    applier,
    store,
    recentEvents: () => ({ afterRevision: 0, events: [] }),
    interval: options.interval ?? 10,
    phase: options.phase ?? 0,
    clock: time,
    timers: time,
    limits: nodeLimits,
    tail,
    lastIndex: options.lastIndex ?? 0,
    isSending: () => followers.isSending,
    replicatedIndex: () => followers.replicatedIndex,
    onTaken: (snapshot) => taken.push(snapshot),
    onDelayed: ({ message }) => delays.push(message),
    onFailure: (error) => failures.push(error),
  });
  applier.onApplied((entry) => taker.onApplied(entry));
  const apply = async (count: number, size = 0) => {
    for (let i = 0; i < count; i++) {
      applier.apply([entry(applier.index + 1, size)]);
      await settled();
    }
  };
  return {
    disk,
    store,
    applier,
    taken,
    compactions,
    failures,
    delays,
    followers,
    taker,
    time,
    apply,
  };
}

function entry(index: number, size: number): Entry {
  const service = spec(`s${index}`, { version: "v".repeat(size) });
  const data = encodeCommand({ at: index, command: { type: "register", service } });
  return { index, term: 1, kind: "command", data };
}

function indexes(snapshots: readonly { position: LogPosition }[]): number[] {
  return snapshots.map(({ position }) => position.index);
}

Deno.test("a snapshot of the whole state is taken after every interval", async () => {
  const { disk, applier, taken, apply } = setup();
  await apply(9);
  assert.deepEqual(taken, []);
  await apply(1);
  assert.deepEqual(indexes(taken), [10]);
  const { snapshot, chunks } = disk.published!;
  assert.deepEqual(snapshot.position, { index: 10, term: 1 });
  assert.deepEqual(snapshot.membership, MEMBERSHIP);
  assert.ok(chunks.length > 1 && chunks.every((chunk) => chunk.length <= 200));
  const decoder = new SnapshotDecoder();
  for (const chunk of chunks) decoder.push(chunk);
  assert.equal(fingerprint(decoder.finish()), fingerprint(applier.state));
  await apply(25);
  assert.deepEqual(indexes(taken), [10, 20, 30]);
});

Deno.test("a snapshot includes all entries that are applied in the same turn", async () => {
  const { applier, taken } = setup();
  applier.apply(Array.from({ length: 14 }, (_, i) => entry(i + 1, 0)));
  await settled();
  assert.deepEqual(indexes(taken), [14]);
});

Deno.test("a snapshot is taken after a number of log bytes", async () => {
  const bytes = entry(1, 500).data.length;
  const { taken, apply } = setup({ interval: 1_000, limits: { snapshotLogBytes: 4 * bytes } });
  await apply(3, 500);
  assert.deepEqual(taken, []);
  await apply(5, 500);
  assert.deepEqual(indexes(taken), [4, 8]);
});

Deno.test("the interval starts at the last stored or received snapshot", async () => {
  const { taken, taker, apply } = setup({ lastIndex: 12 });
  await apply(7);
  assert.deepEqual(taken, []);
  taker.onRestored(20);
  await apply(10);
  assert.deepEqual(taken, []);
  await apply(1);
  assert.deepEqual(indexes(taken), [30]);
});

Deno.test("members with different phases take snapshots at different entries", async () => {
  const thirds = [0, 1 / 3, 2 / 3].map((phase) => setup({ interval: 30, phase }));
  for (const { apply } of thirds) await apply(65);
  assert.deepEqual(thirds.map(({ taken }) => indexes(taken)), [[30, 60], [20, 50], [10, 40]]);
});

Deno.test("a snapshot is written in slices with pauses", async () => {
  const { taken, time, taker, apply } = setup({ limits: { snapshotSliceBytes: 400 } });
  await apply(10);
  assert.deepEqual(taken, []);
  await time.advance(NODE_LIMITS.snapshotPauseMs - 1);
  assert.deepEqual(taken, []);
  await time.advance(100 * NODE_LIMITS.snapshotPauseMs);
  assert.deepEqual(indexes(taken), [10]);
  await apply(10);
  const stopped = taker.stop();
  await time.advance(NODE_LIMITS.snapshotPauseMs);
  await stopped;
  assert.deepEqual(indexes(taken), [10]);
});

Deno.test("entries applied during a snapshot are not part of it", async () => {
  const gate = Promise.withResolvers<void>();
  const disk = new MemorySnapshotDisk();
  const store = new MemorySnapshotStore(disk, (write) => gate.promise.then(write));
  const { taken, applier, apply } = setup({ store });
  await apply(10);
  const at10 = fingerprint(applier.state);
  await apply(20);
  assert.deepEqual(taken, []);
  gate.resolve();
  await settled();
  assert.deepEqual(indexes(taken), [10]);
  const decoder = new SnapshotDecoder();
  for (const chunk of disk.published!.chunks) decoder.push(chunk);
  assert.equal(fingerprint(decoder.finish()), at10);
  await apply(1);
  assert.deepEqual(indexes(taken), [10, 31], "the next one is already due");
});

Deno.test("the log is compacted up to a tail before the snapshot", async () => {
  const { compactions, apply } = setup();
  await apply(10);
  await apply(10);
  assert.deepEqual(compactions, [{ index: 7, term: 1 }, { index: 17, term: 1 }]);
});

Deno.test("the tail of the log is limited in bytes", async () => {
  const { compactions, apply } = setup({ limits: { logTailEntries: 50, logTailBytes: 3_500 } });
  await apply(20, 1_000);
  assert.deepEqual(compactions, [{ index: 7, term: 1 }, { index: 17, term: 1 }]);
});

Deno.test("a log that is too large at the start is compacted after the next entry", async () => {
  const { compactions, apply } = setup({
    interval: 1_000,
    lastIndex: 20,
    storedSizes: Array(20).fill(1_000),
    limits: { logTailEntries: 50, logTailBytes: 3_500, snapshotLogBytes: 10_000 },
  });
  await apply(1);
  assert.deepEqual(compactions, [{ index: 17, term: 1 }]);
});

Deno.test("a log shorter than the tail is not compacted", async () => {
  const { compactions, apply } = setup({ limits: { logTailEntries: 50 } });
  await apply(40);
  assert.deepEqual(compactions, []);
});

Deno.test("the next snapshot waits while one is sent to a follower, unless the log grows too much", async () => {
  const { taken, followers, apply } = setup({ limits: { snapshotLogBytes: 10_000 } });
  await apply(10);
  followers.isSending = true;
  await apply(290);
  assert.deepEqual(indexes(taken), [10]);
  followers.isSending = false;
  await apply(1);
  assert.deepEqual(indexes(taken), [10, 301]);
  followers.isSending = true;
  await apply(15, 10_000);
  assert.deepEqual(indexes(taken), [10, 301]);
  await apply(1, 10_000);
  assert.deepEqual(indexes(taken), [10, 301, 317]);
});

Deno.test("a snapshot is not published if a transfer has started while it was written", async () => {
  const { taken, followers, time, apply } = setup({ limits: { snapshotSliceBytes: 1 } });
  await apply(10);
  followers.isSending = true;
  await time.advance(1_000);
  assert.deepEqual(taken, []);
  followers.isSending = false;
  await apply(1);
  await time.advance(1_000);
  assert.deepEqual(indexes(taken), [11]);
});

Deno.test("a snapshot without disk space is tried again later", async () => {
  const disk = new MemorySnapshotDisk();
  const store = new MemorySnapshotStore(disk);
  let isFull = true;
  const full = new ConveyorError("resource_exhausted", "not enough disk space");
  const { taken, failures, delays, time, apply } = setup({
    store: {
      latest: () => store.latest(),
      read: (...args) => store.read(...args),
      async create(meta) {
        const writer = await store.create(meta);
        const write = writer.write.bind(writer);
        writer.write = (chunk) => isFull ? Promise.reject(full) : write(chunk);
        return writer;
      },
    },
  });
  await apply(25);
  assert.deepEqual([taken, delays], [[], ["not enough disk space"]]);
  isFull = false;
  await apply(1);
  assert.deepEqual(taken, []);
  await time.advance(10_000);
  await apply(1);
  assert.deepEqual([indexes(taken), failures], [[27], []]);
});

Deno.test("entries that a follower lacks are kept for up to four snapshots", async () => {
  const { compactions, followers, apply } = setup();
  followers.replicatedIndex = 4;
  for (let i = 0; i < 4; i++) await apply(10);
  assert.deepEqual(compactions.map(({ index }) => index), [4]);
  await apply(10);
  await apply(10);
  assert.deepEqual(compactions.map(({ index }) => index), [4, 10, 20]);
  followers.replicatedIndex = 58;
  await apply(10);
  assert.equal(compactions.at(-1)?.index, 58);
});

Deno.test("no snapshot is taken before there is a membership", async () => {
  const { taken, failures, apply } = setup({ membership: undefined });
  await apply(30);
  assert.deepEqual([taken, failures], [[], []]);
});

Deno.test("stop discards an unfinished snapshot and prevents others", async () => {
  const gate = Promise.withResolvers<void>();
  const disk = new MemorySnapshotDisk();
  const store = new MemorySnapshotStore(disk, (write) => gate.promise.then(write));
  const { taker, taken, apply } = setup({ store });
  await apply(10);
  const stopped = taker.stop();
  gate.resolve();
  await stopped;
  await apply(30);
  assert.deepEqual([taken, disk.published], [[], undefined]);
});

Deno.test("a store error is reported as a failure", async () => {
  const store = new MemorySnapshotStore(
    new MemorySnapshotDisk(),
    () => Promise.reject(new Error("disk full")),
  );
  const { failures, taken, apply } = setup({ store });
  await apply(10);
  assert.match(`${failures}`, /disk full/);
  assert.deepEqual(taken, []);
});
