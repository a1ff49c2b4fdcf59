import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { eventually } from "../../tests/support/eventually.ts";
import { nodeId, RECORD_LIMITS } from "../base/mod.ts";
import { type Backpressure, STATUS } from "./buffer/mod.ts";
import { pipelineOf } from "../../tests/support/pipelines.ts";
import { batchOf, sequences, statusesOf, TestNode } from "./fixtures_test.ts";

function payloads(...numbers: readonly number[]): string[] {
  return numbers.map((number) => `payload ${number}`);
}

Deno.test("a restarted node continues with the records on its disk", async () => {
  const node = await TestNode.start(["src", "sink"]);
  await node.push(sequences(1, 5));
  const [one, two, three] = [node.take(1), node.take(1), node.take(1)];
  assert.ok(one && two && three);
  await node.finish(three);
  await node.finish(one);
  await eventually("record 1 is committed", () => node.committedOffset() === 1n);
  await node.restart();
  assert.equal(node.ledger.waiting, 3);
  const statuses = await node.push(sequences(1, 6));
  assert.deepEqual(statuses, [...Array(5).fill("duplicate"), "accepted"]);
  assert.deepEqual(await node.deliver(), payloads(2, 4, 5, 6));
  await eventually("all records are committed", () => node.committedOffset() === 6n);
  assert.equal(node.disk.items.size, 0);
});

Deno.test("numbers with holes are accepted without limit, and offsets are real numbers", async () => {
  const node = await TestNode.start(["src", "sink"]);
  node.bufferSettings = { ...node.bufferSettings, maxTotalRecords: 9_000, maxPerStage: 9_000 };
  await node.restart();
  const even = (from: number, count: number) =>
    Array.from({ length: count }, (_, i) => ({ sequence: from + 2 * i }));
  for (let from = 2; from <= 6_000; from += 2_000) {
    assert.deepEqual(new Set(await node.push(even(from, 1_000))), new Set(["accepted"]));
  }
  assert.equal((await node.deliver(1_500)).length, 1_500);
  await eventually("half of them are committed", () => node.committedOffset() === 3_000n);
  assert.deepEqual(await node.push([{ sequence: 2_999 }, { sequence: 3_002 }]), [
    "duplicate",
    "duplicate",
  ]);
  assert.equal((await node.deliver()).length + (await node.deliver()).length, 1_500);
  await eventually("all of them are committed", () => node.committedOffset() === 6_000n);
});

Deno.test("numbers further apart than a double can count keep their values", async () => {
  const node = await TestNode.start(["src", "sink"]);
  const last = 2n ** 64n - 1n;
  const far = [1n, 2n ** 53n + 3n, 2n ** 63n + 3n, last].map((sequence) => ({ sequence }));
  assert.deepEqual(await node.push(far), Array(4).fill("accepted"));
  assert.deepEqual(await node.push(far), Array(4).fill("duplicate"));
  await node.restart();
  assert.deepEqual(await node.push(far), Array(4).fill("duplicate"));
  await node.deliver(3);
  await eventually("the third is committed", () => node.committedOffset() === 2n ** 63n + 3n);
  await node.deliver();
  await eventually("the last is committed", () => node.committedOffset() === last);
});

Deno.test("a push that exceeds the capacity continues as records leave", async () => {
  const node = await TestNode.start(["src", "sink"]);
  const pushing = node.push(sequences(1, 250), 250);
  const delivered: string[] = [];
  while (delivered.length < 250) {
    await eventually("records are waiting", () => node.ledger.waiting > 0);
    assert.ok(node.ledger.waiting <= 100);
    delivered.push(...await node.deliver(70));
  }
  assert.deepEqual(delivered, payloads(...Array.from({ length: 250 }, (_, i) => i + 1)));
  assert.deepEqual(await pushing, Array(250).fill("accepted"));
  await eventually("the watermark is reached", () => node.watermark() === 250n);
});

Deno.test("an offset that was not committed before a crash is committed after the restart", async () => {
  const node = await TestNode.start(["src", "sink"]);
  await node.push(sequences(1, 3), 3);
  node.plane.failure = new Error("no leader");
  const proposalCount = node.plane.signals.length;
  assert.equal((await node.deliver()).length, 3);
  await eventually("the commit fails", () => node.plane.signals.length > proposalCount);
  await sleep(20);
  assert.equal(node.disk.items.size, 3, "another owner may need them");
  node.plane.failure = undefined;
  await node.restart();
  await eventually("the offset is committed", () => node.committedOffset() === 3n);
  await eventually("the items are deleted", () => node.disk.items.size === 0);
  await eventually("the watermark is reached", () => node.watermark() === 3n);
  assert.deepEqual(await node.push(sequences(1, 3)), Array(3).fill("duplicate"));
});

Deno.test("idempotency keys survive a restart, even those of finished records", async () => {
  const node = await TestNode.start(["src", "sink"]);
  const keys = ["a", "b", "c"].map((key) => ({ key }));
  assert.deepEqual(await node.push(keys), Array(3).fill("accepted"));
  await node.deliver(2);
  await eventually("two items are deleted", () => node.disk.items.size === 1);
  await node.restart();
  const statuses = await node.push([...keys, { key: "d" }]);
  assert.deepEqual(statuses, ["duplicate", "duplicate", "duplicate", "accepted"]);
  // As if the node had crashed between the writes of the record and of its key.
  for (const key of [...node.disk.notes.keys()]) {
    if (key.startsWith("keys")) node.disk.notes.delete(key);
  }
  await node.restart();
  assert.deepEqual(await node.push(keys.slice(2)), ["duplicate"]);
});

Deno.test("pending watermarks survive a restart", async () => {
  const node = await TestNode.start(["src", "sink"]);
  await node.push(sequences(1, 2), 2);
  await node.push(sequences(3, 4), 4);
  await node.restart();
  await node.deliver(2);
  await eventually("the first watermark is reached", () => node.watermark() === 2n);
  await node.push(sequences(5, 5), 5);
  await node.deliver();
  await eventually("the last watermark is reached", () => node.watermark() === 5n);
});

Deno.test("a watermark without new records is reached at once if nothing waits", async () => {
  const node = await TestNode.start(["src", "sink"]);
  await node.push(sequences(1, 2));
  await node.deliver();
  await eventually("both records are committed", () => node.committedOffset() === 2n);
  await node.push([], 2);
  await eventually("the watermark is reached", () => node.watermark() === 2n);
});

Deno.test("a watermark isn't lost while there is no leader", async () => {
  const node = await TestNode.start(["src", "sink"]);
  await node.push(sequences(1, 2), 2);
  const { plane } = node;
  const propose = plane.propose.bind(plane);
  let failures = 0;
  plane.propose = (command) => {
    if (command.type !== "report_watermark") return propose(command);
    plane.propose = propose;
    failures++;
    return Promise.reject(new Error("no leader"));
  };
  await node.deliver();
  await eventually("the watermark is reached", () => node.watermark() === 2n);
  assert.equal(failures, 1);
});

Deno.test("a dead letter is stored with its error, and counts as finished", async () => {
  const node = await TestNode.start(["src", "sink"]);
  await node.push(sequences(1, 2));
  const slice = node.take();
  assert.ok(slice);
  const { writer } = node.router;
  const record = { bytes: new Uint8Array([7]), index: 1 };
  const deadLetters = [{ record, stageId: "sink", error: "too blue", attempts: 3 }];
  const outcomes = [STATUS.delivered, STATUS.dead];
  await writer.settle(node.partition(), slice, { outcomes, deadLetters });
  node.router.onProgress(node.partition());
  await eventually("both records are committed", () => node.committedOffset() === 2n);
  const { records } = await node.router.deadLetters.list(ALL, undefined, 9, nodeId(1));
  assert.equal(records.length, 1);
  const [deadLetter] = [...node.disk.deadLetters.values()];
  assert.match(new TextDecoder().decode(deadLetter?.info), /"too blue".*"sequence":"2"/);
  assert.deepEqual(deadLetter?.payload, record.bytes);
  assert.deepEqual([node.ledger.delivered, node.ledger.dead, node.ledger.waiting], [1, 1, 0]);
});

const ALL = { pipelineId: "", stageId: "" };

/** Sets the offset of partition 0, as its owner does on request. */
async function reset({ plane }: TestNode, offset: bigint): Promise<void> {
  const partition = { sourceId: "src", partition: 0 };
  const { epoch } = plane.state.offsets.ownership("src", 0);
  await plane.propose({
    ...{ type: "reset_partition_offset", nodeId: nodeId(1), ...partition, epoch, offset },
  });
}

Deno.test("a source continues behind the committed offset, and after a reset behind that", async () => {
  const node = await TestNode.start(["src", "sink"]);
  await node.commit(3n);
  const statuses = await node.push(sequences(3, 5));
  assert.deepEqual(statuses, ["duplicate", "accepted", "accepted"]);
  await node.deliver();
  await eventually("all records are committed", () => node.committedOffset() === 5n);
  await reset(node, 2n);
  await eventually("the node knows the offset", () => node.partition().committedOffset === 2n);
  const again = await node.push(sequences(2, 5));
  assert.deepEqual(again, ["duplicate", "accepted", "accepted", "accepted"]);
  await node.deliver(2);
  await eventually("record 4 is committed", () => node.committedOffset() === 4n);
});

Deno.test("a crash does not undo an offset reset", async () => {
  const node = await TestNode.start(["src", "sink"]);
  await node.push(sequences(1, 5));
  await node.deliver();
  await eventually("all records are committed", () => node.committedOffset() === 5n);
  await reset(node, 2n);
  await node.restart();
  assert.deepEqual(await node.push(sequences(2, 4)), ["duplicate", "accepted", "accepted"]);
  await node.restart();
  assert.deepEqual(await node.deliver(), payloads(3, 4));
  await eventually("record 4 is committed", () => node.committedOffset() === 4n);
  assert.deepEqual(await node.push(sequences(4, 5)), ["duplicate", "accepted"]);
});

Deno.test("a waiting push of a disconnected source leaves nothing behind", async () => {
  const node = await TestNode.start(["src", "sink"]);
  await node.push(sequences(1, 100));
  const connection = new AbortController();
  let isWaiting = false;
  const client = { signal: connection.signal, onBackpressure: () => void (isWaiting = true) };
  const pushing = node.router.intake.push([batchOf(sequences(101, 101))], client);
  await eventually("the push waits", () => isWaiting);
  connection.abort();
  await assert.rejects(pushing, { code: "cancelled" });
  await node.deliver();
  assert.deepEqual(await node.push(sequences(101, 101)), ["accepted"]);
});

Deno.test("records of a failed write are admitted again, once", async () => {
  const node = await TestNode.start(["src", "sink"]);
  const keyed = ["a", "b", "a"].map((key) => ({ key, payload: key }));
  const pushed = [...sequences(1, 9), ...keyed, { sequence: 10, key: "c" }, { sequence: 11 }];
  await node.push([{ key: "before" }]);
  node.disk.isFull = true;
  let isWaiting = false;
  const signal = new AbortController().signal;
  const client = { signal, onBackpressure: () => void (isWaiting = true) };
  const pushing = node.router.intake.push([batchOf(pushed)], client);
  await eventually("the push waits", () => isWaiting);
  assert.equal(node.router.buffer.flow.capacity.used, 1);
  assert.equal(node.ledger.accepted, 1);
  node.disk.isFull = false;
  const statuses = statusesOf(await pushing);
  assert.deepEqual(statuses, pushed.map((_, i) => i === 11 ? "duplicate" : "accepted"));
  assert.deepEqual(await node.push(pushed), pushed.map(() => "duplicate"));
  const numbered = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11];
  assert.deepEqual(await node.deliver(), [...payloads(...numbered), "payload 0", "a", "b"]);
});

Deno.test("a waiting push signals backpressure, and is idle until records leave", async () => {
  const node = await TestNode.start(["src", "sink"]);
  await node.push(sequences(1, 100));
  const signals: boolean[] = [];
  const client = {
    signal: new AbortController().signal,
    onBackpressure: ({ pause }: Backpressure) => signals.push(pause),
  };
  const pushing = node.router.intake.push([batchOf(sequences(101, 101))], client);
  await eventually("the push waits", () => signals.length > 0);
  for (let i = 0; i < 20; i++) await sleep(1);
  assert.ok(signals.length <= 2, `${signals.length} attempts`);
  await node.deliver(1);
  assert.deepEqual(statusesOf(await pushing), ["accepted"]);
});

Deno.test("a record can enter hundreds of pipelines with long names", async () => {
  const node = await TestNode.start(["src", "sink"]);
  const ids = Array.from({ length: 150 }, (_, i) => `pipeline ${i} `.padEnd(240, "x"));
  for (const id of ids) {
    const spec = pipelineOf(id, [["src", "sink"]]);
    await node.plane.propose({ type: "create_pipeline", spec });
  }
  assert.deepEqual(await node.push(sequences(1, 1)), ["accepted"]);
  const deliverTo = async (pipelineIds: readonly string[]) => {
    for (const id of pipelineIds) {
      const slice = node.take(9, node.partition(), id);
      if (slice !== undefined) await node.finish(slice);
    }
  };
  await deliverTo(ids.slice(0, 100));
  await node.restart();
  for (const [key, value] of node.disk.notes) {
    assert.ok(value.length <= RECORD_LIMITS.noteBytes, key);
  }
  const waiting = ids.filter((id) => node.router.buffer.backlog(id).ledger.waiting > 0);
  // Of most pipelines the status isn't stored, so they get the record again.
  assert.ok(waiting.length >= 50 && waiting.length < 150, `${waiting.length}`);
  await deliverTo([...ids, "p"]);
  await eventually("the record is committed", () => node.committedOffset() === 1n);
  for (const id of ids) {
    const { accepted, delivered, waiting } = node.router.buffer.backlog(id).ledger.counts;
    assert.deepEqual([accepted, delivered, waiting], [1, 1, 0]);
  }
  await node.restart();
  const audiences = [...node.disk.notes.keys()].filter((key) => key.startsWith("audience"));
  assert.deepEqual(audiences, [], "unused definitions are deleted");
});
