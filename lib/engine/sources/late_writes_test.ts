import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { ConveyorError, RECORD_LIMITS } from "../../base/mod.ts";
import { type Shape, withShape } from "../../model/record/mod.ts";
import { encodeBatch } from "../ownership/hand_over_sender.ts";
import { type ClusterNode, TestCluster } from "../ownership/fixtures_test.ts";
import { countUnaccepted, withoutUnaccepted } from "../dispatch/unaccepted.ts";
import { encodeRecord, statusesOf } from "../fixtures_test.ts";
import { decodeBatch } from "../wire/record_batch.ts";

const SHAPE: Shape = {
  fields: [{ name: "day", type: { kind: "date" }, isNullable: true }],
  key: [],
};
const { signal } = new AbortController();

/** Node 1 has read three records. */
async function start(size: number, before = (_: TestCluster) => {}) {
  const test = await TestCluster.start(size);
  await test.allowCopies();
  const node = test.node(1);
  void node.router.copies.claims.findOwners([{ sourceId: "src", partition: 0 }], () => false);
  await test.time.advance(200);
  before(test);
  const records = [10n, 20n, 30n].map((sequence) => {
    return {
      sequence,
      shape: SHAPE,
      payload: Buffer.from(`${sequence}`),
      position: Buffer.from(`after ${sequence}`),
    };
  });
  void node.router.reads.add(node.partition(), records, {
    signal,
    storage: "late" as const,
    seal: (it) => it,
  });
  await test.time.advance(100);
  return { test, node };
}

function acceptedOn({ router, ledger }: ClusterNode): number {
  return withoutUnaccepted(ledger, countUnaccepted(router).get("p")).accepted;
}

async function positionOn(node: ClusterNode): Promise<string> {
  node.router.copies.placement.mayBeRead = () => true;
  await node.router.positions.load(node.partition());
  return Buffer.from(node.router.positions.latest(node.partition())?.bytes ?? []).toString();
}

Deno.test("records that finish at once are never stored, and count from their commit on", async () => {
  const { test, node } = await start(1);
  const { run } = node.partition().numbered.first!;
  assert.equal(acceptedOn(node), 0);
  await node.router.writer.settle(node.partition(), node.take(3)!, {
    outcomes: 1,
    deadLetters: [],
  });
  node.router.onProgress(node.partition());
  await test.time.advance(2 * RECORD_LIMITS.unstoredMs);
  assert.deepEqual([run.isStored, acceptedOn(node), await positionOn(node)], [
    false,
    3,
    "after 30",
  ]);
});

Deno.test("no commit passes records that were stored before their outcomes", async () => {
  const { test, node } = await start(1);
  const { writer, reads } = node.router;
  const partition = node.partition();
  await writer.settle(partition, node.take(3)!, { outcomes: 1, deadLetters: [] });
  const waiting = { sequence: 40n, payload: Buffer.from("40"), position: Buffer.from("after 40") };
  await reads.add(partition, [waiting], { signal, storage: "late" as const, seal: (it) => it });
  const disk = Promise.withResolvers<void>();
  const write = writer.write.bind(writer);
  writer.write = (change) => disk.promise.then(() => write(change));

  await test.time.advance(2 * RECORD_LIMITS.unstoredMs);
  assert.deepEqual([partition.numbered.first!.run.isStored, partition.finishedOffset()], [
    true,
    0n,
  ]);
  disk.resolve();
  await test.time.advance(200);
  assert.deepEqual([partition.finishedOffset(), acceptedOn(node)], [30n, 4]);
});

Deno.test("held records pause their source at a limit, or are stored at once if their object stays open", async () => {
  const limit = RECORD_LIMITS.unstoredHeldBytes / 2 ** 20;
  for (const isLasting of [false, true]) {
    const { test, node } = await start(1);
    const { buffer, reads } = node.router;
    const payload = Buffer.alloc(2 ** 20);
    const reading = { signal, storage: "late" as const, seal: (it: Uint8Array) => it };
    let count = 0;
    void (async () => {
      for (; count < limit + 2; count++) {
        const record = { sequence: 100n + BigInt(count), payload, position: Buffer.from("p") };
        await reads.add(node.partition(), [record], reading);
        const { run } = node.partition().numbered.last!;
        buffer.provisional.onHeld(run);
        run.provisional!.isLasting = () => isLasting;
      }
    })();
    await test.time.advance(RECORD_LIMITS.unstoredMs / 2);
    assert.deepEqual([count, acceptedOn(node) > 0], [isLasting ? limit + 2 : limit, isLasting]);
    await test.time.advance(RECORD_LIMITS.unstoredMs);
    assert.equal(count, limit + 2);
  }
});

Deno.test("records that wait outlive their node, with their types and their position", async () => {
  const { test, node } = await start(3);
  await test.time.advance(2 * RECORD_LIMITS.unstoredMs);
  assert.equal(acceptedOn(node), 3);
  test.kill(1);
  await test.time.advance(30_000);
  const owner = test.owner as ClusterNode;
  assert.notEqual(owner, node);
  assert.equal(await positionOn(owner), "after 30");
  const records = (await owner.router.writer.load(owner.take(3)!.parts)).toArray();
  assert.deepEqual(
    records.map(({ text, shape }) => [text, shape]),
    ["10", "20", "30"].map((it) => [it, SHAPE]),
  );
});

Deno.test("a batch that fits only in part is stored with the position of that part", async () => {
  const { test, node } = await start(
    1,
    (test) => test.node(1).router.buffer.updatePipeline("p", 0, 2),
  );
  await test.time.advance(2 * RECORD_LIMITS.unstoredMs);
  assert.deepEqual([acceptedOn(node), await positionOn(node)], [2, "after 20"]);
});

Deno.test("records without a copy are not counted, and are dropped when their partition moves", async () => {
  const { test, node } = await start(3);
  node.member.isCutOff = true;
  node.member.callMember = () => Promise.reject(new ConveyorError("unavailable", "cut off"));
  await test.time.advance(30_000);
  assert.deepEqual([node.ledger.accepted, acceptedOn(node)], [3, 0]);
  void test.node(2).router.copies.claims.findOwners(
    [{ sourceId: "src", partition: 0 }],
    () => true,
  );
  await test.time.advance(1_000);
  await test.return(1);
  await test.time.advance(5_000);
  assert.deepEqual([test.owner?.id, test.ledger.accepted], [2, 0]);
});

Deno.test("a client cannot push an annotation", async () => {
  const { node } = await start(1);
  const batch = decodeBatch(encodeBatch([withShape(encodeRecord({ sequence: 40 }), SHAPE)]));
  const pushed = await node.router.intake.push([batch], { signal, onBackpressure() {} });
  assert.deepEqual(statusesOf(pushed), ["rejected"]);
});
