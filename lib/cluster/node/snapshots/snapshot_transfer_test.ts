/** Tests of `SnapshotSender` and `SnapshotReceiver`, connected by a faulty network. */
import assert from "node:assert/strict";
import {
  type ClusterId,
  ConveyorError,
  integerBetween,
  nodeId,
  seededRng,
  STORAGE_LIMITS,
} from "../../../base/mod.ts";
import type { Message, MessageOf, SnapshotMeta } from "../../raft/mod.ts";
import { encodeSnapshot, fingerprint, ReplicatedState } from "../../state/mod.ts";
import {
  MemorySnapshotDisk,
  MemorySnapshotStore,
} from "../../../../tests/support/storage/memory/mod.ts";
import { settled, VirtualTime } from "../../../../tests/support/virtual_time.ts";
import { limits, spec } from "../fixtures_test.ts";
import { SnapshotReceiver } from "./snapshot_receiver.ts";
import { SnapshotSender } from "./snapshot_sender.ts";

const LEADER = nodeId(1);
const FOLLOWER = nodeId(2);
const WINDOW = 4;

type Chunk = MessageOf<"snapshot_chunk">;

function stateOf(services: number): ReplicatedState {
  const state = new ReplicatedState();
  for (let index = 1; index <= services; index++) {
    state.apply({ at: index, command: { type: "register", service: spec(`s${index}`) } }, index);
  }
  return state;
}

function metaAt(index: number, term = 1): SnapshotMeta {
  const membership = { clusterId: "c" as ClusterId, index: 1, members: [] };
  return { position: { index, term }, membership };
}

/** A leader and a follower. `onMessage` can delay, change or drop messages. */
class Transfer {
  readonly time = new VirtualTime();
  readonly leaderDisk = new MemorySnapshotDisk();
  readonly followerDisk = new MemorySnapshotDisk();
  readonly store = new MemorySnapshotStore(this.leaderDisk);
  readonly sent: Message[] = [];
  readonly ended: number[] = [];
  readonly received: { meta: SnapshotMeta; state: ReplicatedState }[] = [];
  readonly rejected: ConveyorError[] = [];
  readonly failures: unknown[] = [];
  onMessage: (message: Message, deliver: (message: Message) => void) => void = (message, deliver) =>
    deliver(message);
  receiver = this.newReceiver();
  readonly sender = new SnapshotSender({
    store: this.store,
    transport: { send: (_to, message) => this.#transmit(message) },
    timers: this.time,
    limits: limits({ snapshotWindow: WINDOW }),
    onEnded: (to) => this.ended.push(to),
    onFailure: (error) => this.failures.push(error),
  });

  newReceiver(store = new MemorySnapshotStore(this.followerDisk)): SnapshotReceiver {
    return new SnapshotReceiver({
      store,
      transport: { send: (_to, message) => this.#transmit(message) },
      timers: this.time,
      onReceived: (meta, state) => this.received.push({ meta, state }),
      onRejected: (error) => this.rejected.push(error),
      onFailure: (error) => this.failures.push(error),
    });
  }

  #transmit(message: Message): void {
    this.sent.push(message);
    this.onMessage(message, (message) =>
      this.time.after(1, () => {
        if (message.type === "snapshot_chunk") this.receiver.receive(LEADER, message);
        if (message.type === "snapshot_ack") {
          this.sender.onAck(FOLLOWER, message.position, message.next);
        }
      }));
  }

  async publish(index: number, services: number, term = 1): Promise<ReplicatedState> {
    const state = stateOf(services);
    const writer = await this.store.create(metaAt(index, term));
    for (const chunk of encodeSnapshot(state.freeze(), 150)) await writer.write(chunk);
    await writer.publish();
    return state;
  }

  get count(): number {
    return this.leaderDisk.published!.snapshot.chunks;
  }

  sequences(): number[] {
    return this.sent.flatMap((message) =>
      message.type === "snapshot_chunk" ? [message.sequence] : []
    );
  }

  /** The follower has exactly this snapshot, and the transfer has ended. */
  assertReceived(index: number, state: ReplicatedState): void {
    assert.deepEqual(this.received.map(({ meta }) => meta.position.index), [index]);
    assert.equal(fingerprint(this.received[0]!.state), fingerprint(state));
    assert.deepEqual(this.followerDisk.published?.snapshot, this.leaderDisk.published?.snapshot);
    assert.deepEqual(this.ended, [FOLLOWER]);
    assert.ok(!this.sender.isSending);
    assert.deepEqual(this.failures, []);
    assert.equal(this.time.next, undefined, "no timer is left");
  }
}

Deno.test("a snapshot is transferred with each chunk sent once, within the window", async () => {
  const transfer = new Transfer();
  const state = await transfer.publish(50, 40);
  let [inFlight, maxInFlight] = [0, 0];
  transfer.onMessage = (message, deliver) => {
    inFlight += message.type === "snapshot_chunk" ? 1 : -1;
    maxInFlight = Math.max(maxInFlight, inFlight);
    deliver(message);
  };
  transfer.sender.start(FOLLOWER, 3);
  await transfer.time.advance(500);
  transfer.assertReceived(50, state);
  assert.deepEqual(transfer.sequences(), Array.from({ length: transfer.count }, (_, i) => i));
  assert.ok(transfer.count > 3 * WINDOW);
  assert.equal(maxInFlight, WINDOW);
});

Deno.test("a snapshot of one chunk can be transferred", async () => {
  const transfer = new Transfer();
  const state = await transfer.publish(50, 0);
  assert.equal(transfer.count, 1);
  transfer.sender.start(FOLLOWER, 3);
  await transfer.time.advance(500);
  transfer.assertReceived(50, state);
});

Deno.test("a transfer ends immediately if there is no snapshot", async () => {
  const transfer = new Transfer();
  transfer.sender.start(FOLLOWER, 3);
  await settled();
  assert.deepEqual([transfer.ended, transfer.sent], [[FOLLOWER], []]);
});

Deno.test("a transfer succeeds with lost, duplicated and late messages", async () => {
  for (let seed = 1; seed <= 20; seed++) {
    const rng = seededRng(seed);
    const transfer = new Transfer();
    const state = await transfer.publish(50, 40);
    transfer.onMessage = (message, deliver) => {
      if (rng.next() < 0.1) return;
      deliver(message);
      if (rng.next() < 0.1) transfer.time.after(integerBetween(rng, 1, 50), () => deliver(message));
    };
    transfer.sender.start(FOLLOWER, 3);
    await transfer.time.advance(120_000);
    const [first] = transfer.received;
    assert.ok(first, `seed ${seed}`);
    assert.equal(fingerprint(first.state), fingerprint(state), `seed ${seed}`);
    assert.ok(!transfer.sender.isSending, `seed ${seed}`);
    assert.deepEqual([transfer.failures, transfer.rejected], [[], []], `seed ${seed}`);
  }
});

Deno.test("a transfer continues after a connection loss", async () => {
  const transfer = new Transfer();
  const state = await transfer.publish(50, 40);
  let isUp = true;
  transfer.onMessage = (message, deliver) => isUp && deliver(message);
  transfer.sender.start(FOLLOWER, 3);
  await transfer.time.until(() => transfer.sequences().length > 8);
  isUp = false;
  await transfer.time.advance(5_000);
  const sentBefore = transfer.sequences().length;
  isUp = true;
  await transfer.time.advance(5_000);
  transfer.assertReceived(50, state);
  assert.ok(
    !transfer.sequences().slice(sentBefore).includes(0),
    "the first chunk is not sent again",
  );
});

Deno.test("a transfer ends after several resends if the follower is dead", async () => {
  const transfer = new Transfer();
  await transfer.publish(50, 40);
  transfer.onMessage = () => {};
  transfer.sender.start(FOLLOWER, 3);
  await settled();
  assert.ok(transfer.sender.isSending);
  await transfer.time.advance(60_000);
  assert.deepEqual(transfer.ended, [FOLLOWER]);
  assert.equal(transfer.time.next, undefined);
  assert.ok(transfer.sequences().length <= 12 * WINDOW, "the number of resends is limited");
});

Deno.test("a transfer does not end as long as it makes progress", async () => {
  const transfer = new Transfer();
  const state = await transfer.publish(50, 40);
  let budget = 0;
  transfer.onMessage = (message, deliver) => budget-- > 0 && deliver(message);
  transfer.sender.start(FOLLOWER, 3);
  for (let i = 0; i < 100 && transfer.received.length === 0; i++) {
    budget = WINDOW + 1;
    await transfer.time.advance(5_000);
    assert.ok(transfer.sender.isSending || transfer.received.length > 0, `ended in round ${i}`);
  }
  budget = Infinity;
  await transfer.time.advance(5_000);
  assert.equal(fingerprint(transfer.received[0]!.state), fingerprint(state));
});

Deno.test("a restarted follower gets the snapshot from the beginning", async () => {
  const transfer = new Transfer();
  const state = await transfer.publish(50, 40);
  transfer.sender.start(FOLLOWER, 3);
  await transfer.time.until(() => transfer.sequences().length > 8);
  await transfer.receiver.stop();
  transfer.receiver = transfer.newReceiver();
  await transfer.time.advance(500);
  transfer.assertReceived(50, state);
});

Deno.test("a new leader continues the transfer of the same snapshot", async () => {
  const transfer = new Transfer();
  const state = await transfer.publish(50, 40);
  transfer.sender.start(FOLLOWER, 3);
  await transfer.time.until(() => transfer.sequences().length > 8);
  transfer.sender.stop();
  await transfer.time.advance(100);
  assert.deepEqual(transfer.ended, []);
  const before = transfer.sent.length;
  transfer.sender.start(FOLLOWER, 4);
  await transfer.time.advance(20_000);
  transfer.assertReceived(50, state);
  const again = transfer.sent.slice(before).filter((message) =>
    message.type === "snapshot_chunk" && message.sequence < 3
  );
  assert.ok(again.length <= WINDOW, "only the first window was sent again");
});

Deno.test("a newer snapshot replaces an unfinished one", async () => {
  const transfer = new Transfer();
  await transfer.publish(50, 40);
  transfer.sender.start(FOLLOWER, 3);
  await transfer.time.until(() => transfer.sequences().length > 8);
  transfer.sender.stop();
  const state = await transfer.publish(60, 45);
  transfer.sender.start(FOLLOWER, 4);
  await transfer.time.advance(20_000);
  transfer.assertReceived(60, state);
});

Deno.test("a transfer ends if its snapshot is replaced, and the next one sends the new snapshot", async () => {
  const transfer = new Transfer();
  await transfer.publish(50, 40);
  transfer.sender.start(FOLLOWER, 3);
  await transfer.time.until(() => transfer.sequences().length > 8);
  const state = await transfer.publish(60, 45);
  await transfer.time.until(() => transfer.ended.length > 0);
  assert.deepEqual(transfer.received, []);
  transfer.ended.length = 0;
  transfer.sender.start(FOLLOWER, 3);
  await transfer.time.advance(20_000);
  transfer.assertReceived(60, state);
});

Deno.test("a transfer starts once per term", async () => {
  const transfer = new Transfer();
  await transfer.publish(50, 40);
  transfer.onMessage = () => {};
  transfer.sender.start(FOLLOWER, 3);
  await settled();
  transfer.sender.start(FOLLOWER, 3);
  await settled();
  assert.deepEqual(transfer.sequences(), [0, 1, 2, 3]);
  transfer.sender.start(FOLLOWER, 4);
  await settled();
  assert.deepEqual(transfer.sequences(), [0, 1, 2, 3, 0, 1, 2, 3]);
  assert.equal((transfer.sent.at(-1) as Chunk).term, 4);
  transfer.sender.stop();
});

Deno.test("nothing is sent if the sender stops before the transfer starts", async () => {
  const transfer = new Transfer();
  await transfer.publish(50, 40);
  transfer.sender.start(FOLLOWER, 3);
  transfer.sender.stop();
  await transfer.time.advance(5_000);
  assert.deepEqual([transfer.sent, transfer.ended], [[], []]);
});

Deno.test("acks of another snapshot or an unknown transfer are ignored", async () => {
  const transfer = new Transfer();
  const state = await transfer.publish(50, 40);
  transfer.sender.onAck(FOLLOWER, { index: 50, term: 1 }, 999);
  transfer.sender.start(FOLLOWER, 3);
  await settled();
  transfer.sender.onAck(FOLLOWER, { index: 49, term: 1 }, 999);
  transfer.sender.onAck(nodeId(3), { index: 50, term: 1 }, 999);
  assert.deepEqual(transfer.ended, []);
  await transfer.time.advance(5_000);
  transfer.assertReceived(50, state);
});

Deno.test("a damaged snapshot is rejected and sent again", async () => {
  const transfer = new Transfer();
  const state = await transfer.publish(50, 40);
  const original = await (async () => {
    const other = new Transfer();
    await other.publish(50, 40);
    return other.leaderDisk.published!.chunks;
  })();
  for (const place of [0, 5, original.length - 1]) {
    const one = new Transfer();
    await one.publish(50, 40);
    let damageCount = 1;
    one.onMessage = (message, deliver) => {
      if (message.type !== "snapshot_chunk" || message.sequence !== place || damageCount-- <= 0) {
        return deliver(message);
      }
      const data = message.data.slice();
      data[data.length >> 1]! ^= 4;
      deliver({ ...message, data });
    };
    one.sender.start(FOLLOWER, 3);
    await one.time.advance(60_000);
    assert.equal(one.rejected.length, 1, `chunk ${place}`);
    one.assertReceived(50, state);
  }
});

Deno.test("a truncated snapshot is rejected, even if its checksum is correct", async () => {
  const transfer = new Transfer();
  const writer = await transfer.store.create(metaAt(50));
  for (const chunk of [...encodeSnapshot(stateOf(40).freeze(), 150)].slice(0, -1)) {
    await writer.write(chunk);
  }
  await writer.publish();
  transfer.sender.start(FOLLOWER, 3);
  await transfer.time.advance(3_000);
  assert.ok(transfer.rejected.length > 0);
  assert.deepEqual([transfer.received, transfer.failures], [[], []]);
  assert.equal(transfer.followerDisk.published, undefined);
  transfer.sender.stop();
});

Deno.test("a snapshot of a newer version is rejected without stopping the node", async () => {
  const transfer = new Transfer();
  const writer = await transfer.store.create(metaAt(50));
  await writer.write(new Uint8Array([200, 1, 2, 3]));
  await writer.publish();
  transfer.sender.start(FOLLOWER, 3);
  await transfer.time.advance(3_000);
  assert.match(transfer.rejected[0]?.message ?? "", /newer version/);
  assert.deepEqual([transfer.received, transfer.failures], [[], []]);
  transfer.sender.stop();
});

Deno.test("a chunk above the size limit is rejected", async () => {
  const transfer = new Transfer();
  const chunk: Chunk = {
    type: "snapshot_chunk",
    term: 3,
    snapshot: metaAt(50),
    sequence: 0,
    count: 2,
    checksum: 1,
    data: new Uint8Array(STORAGE_LIMITS.valueBytes + 1),
  };
  transfer.receiver.receive(LEADER, chunk);
  await settled();
  assert.deepEqual([transfer.rejected.length, transfer.failures], [1, []]);
});

Deno.test("a snapshot older than the node's own is acknowledged but not used", async () => {
  const transfer = new Transfer();
  await transfer.publish(50, 40);
  transfer.sender.start(FOLLOWER, 3);
  await transfer.time.until(() => transfer.sequences().length > 8);
  const own = await new MemorySnapshotStore(transfer.followerDisk).create(metaAt(70));
  for (const chunk of encodeSnapshot(stateOf(60).freeze(), 150)) await own.write(chunk);
  await own.publish();
  await transfer.time.advance(5_000);
  assert.deepEqual([transfer.received, transfer.ended], [[], [FOLLOWER]]);
  assert.equal(transfer.followerDisk.published?.snapshot.position.index, 70);
});

Deno.test("a receiver drops chunks when its queue is full", async () => {
  const transfer = new Transfer();
  const state = await transfer.publish(50, 400);
  const { chunks, snapshot } = transfer.leaderDisk.published!;
  assert.ok(chunks.length > 64);
  const { checksum } = snapshot;
  chunks.forEach((data, sequence) =>
    transfer.receiver.receive(LEADER, {
      type: "snapshot_chunk",
      term: 3,
      snapshot: metaAt(50),
      sequence,
      count: chunks.length,
      checksum,
      data,
    })
  );
  await settled();
  const last = transfer.sent.at(-1);
  assert.equal(last?.type === "snapshot_ack" && last.next, 64);
  transfer.sender.start(FOLLOWER, 3);
  await transfer.time.advance(20_000);
  transfer.assertReceived(50, state);
});

Deno.test("a store error on either side is reported as a failure", async () => {
  const transfer = new Transfer();
  await transfer.publish(50, 40);
  const broken = new MemorySnapshotStore(
    transfer.followerDisk,
    () => Promise.reject(new Error("disk full")),
  );
  transfer.receiver = transfer.newReceiver(broken);
  transfer.sender.start(FOLLOWER, 3);
  await transfer.time.advance(100);
  assert.match(`${transfer.failures[0]}`, /disk full/);
  transfer.sender.stop();
  transfer.failures.length = 0;
  transfer.store.read = () => Promise.reject(new Error("unreadable"));
  transfer.sender.start(FOLLOWER, 4);
  await settled();
  assert.match(`${transfer.failures}`, /unreadable/);
  transfer.sender.stop();
});

Deno.test("a stopped receiver processes queued chunks and accepts no others", async () => {
  const transfer = new Transfer();
  await transfer.publish(50, 40);
  transfer.sender.start(FOLLOWER, 3);
  await transfer.time.until(() => transfer.sequences().length > 8);
  const stopped = transfer.receiver.stop();
  await transfer.time.advance(3_000);
  await stopped;
  assert.deepEqual(transfer.received, []);
  transfer.sender.stop();
});

Deno.test("a transfer that ended half-way is dropped after a while, and begins again", async () => {
  const transfer = new Transfer();
  await transfer.publish(50, 40);
  transfer.onMessage = (message, deliver) => {
    if (message.type !== "snapshot_chunk" || message.sequence < 5) deliver(message);
  };
  transfer.sender.start(FOLLOWER, 1);
  await transfer.time.advance(1_000);
  transfer.sender.stop();
  await transfer.time.advance(60_000);
  assert.equal(transfer.time.next, undefined, "no timer is left");
  transfer.sent.length = 0;
  transfer.onMessage = (message, deliver) => deliver(message);
  transfer.sender.start(FOLLOWER, 1);
  await transfer.time.advance(1_000);
  assert.equal(transfer.received.length, 1);
  assert.ok(transfer.sequences().includes(4), "the follower no longer has the first chunks");
});

Deno.test("a follower without disk space receives the snapshot once there is some", async () => {
  const transfer = new Transfer();
  const state = await transfer.publish(50, 40);
  const store = new MemorySnapshotStore(transfer.followerDisk);
  let isFull = true;
  const create = store.create.bind(store);
  store.create = async (meta) => {
    const writer = await create(meta);
    const write = writer.write.bind(writer);
    writer.write = (chunk) => {
      if (!isFull) return write(chunk);
      return Promise.reject(new ConveyorError("resource_exhausted", "not enough disk space"));
    };
    return writer;
  };
  transfer.receiver = transfer.newReceiver(store);
  transfer.sender.start(FOLLOWER, 1);
  await transfer.time.advance(5_000);
  assert.deepEqual(transfer.rejected.map(({ message }) => message), ["not enough disk space"]);
  isFull = false;
  await transfer.time.advance(10_000);
  transfer.assertReceived(50, state);
});
