import assert from "node:assert/strict";
import { ConveyorError, TRANSPORT_LIMITS, type TransportLimits } from "../../../base/mod.ts";
import type { Message } from "../../raft/mod.ts";
import type { Frame } from "../frames/frame.ts";
import { loadFrameCodec } from "../frames/frame_codec.ts";
import { FrameReader } from "../frames/frame_reader.ts";
import { SendQueue } from "./send_queue.ts";

const codec = loadFrameCodec();

function queueWith(limits: Partial<TransportLimits> = {}): SendQueue {
  return new SendQueue(codec, { ...TRANSPORT_LIMITS, ...limits });
}

const heartbeat = (round: number): Message => ({ type: "heartbeat", term: 1, commit: 0, round });

const appendOf = (size: number): Message => ({
  type: "append",
  term: 1,
  prev: { index: 0, term: 0 },
  entries: [{ index: 1, term: 1, kind: "command", data: new Uint8Array(size) }],
  commit: 0,
  round: 0,
});

function framesIn(batch: Uint8Array | undefined): Frame[] {
  const frames: Frame[] = [];
  const reader = new FrameReader(TRANSPORT_LIMITS.frameBytes, (body) => {
    frames.push(codec.decode(body));
    return true;
  });
  assert.equal(reader.push(batch ?? new Uint8Array(0)), undefined);
  return frames;
}

/** Takes all batches. */
function drain(queue: SendQueue): Frame[][] {
  const batches: Frame[][] = [];
  for (let batch = queue.takeBatch(); batch; batch = queue.takeBatch()) {
    batches.push(framesIn(batch));
  }
  return batches;
}

const roundsOf = (frames: readonly Frame[]) =>
  frames.map((frame) =>
    frame.type === "message" && frame.message.type === "heartbeat" ? frame.message.round : NaN
  );

Deno.test("queued messages are sent in one batch, in order", () => {
  const queue = queueWith();
  for (let round = 1; round <= 100; round++) queue.pushMessage(heartbeat(round), 0);
  const [batch, ...rest] = drain(queue);
  assert.deepEqual(roundsOf(batch!), Array.from({ length: 100 }, (_, i) => i + 1));
  assert.deepEqual(rest, []);
});

Deno.test("if too many messages are queued, the oldest is dropped", () => {
  const queue = queueWith({ queueMessages: 3 });
  assert.deepEqual([1, 2, 3].map((round) => queue.pushMessage(heartbeat(round), 0)), [0, 0, 0]);
  assert.equal(queue.pushMessage(heartbeat(4), 0), 1);
  assert.deepEqual(roundsOf(drain(queue).flat()), [2, 3, 4]);
});

Deno.test("the total size of queued messages is limited", () => {
  const queue = queueWith({ queueBytes: 10_000 });
  assert.equal(queue.pushMessage(appendOf(4_000), 0), 0);
  assert.equal(queue.pushMessage(appendOf(4_000), 0), 0);
  assert.equal(queue.pushMessage(appendOf(7_000), 0), 2);
  assert.equal(queue.pushMessage(appendOf(20_000), 0), 2);
  assert.deepEqual(drain(queue), []);
  // Dropped messages no longer count.
  assert.equal(queue.pushMessage(appendOf(9_000), 0), 0);
});

Deno.test("the queue holds a full window of maximum-size append messages", () => {
  const queue = queueWith();
  // The leader's window is 16 messages.
  for (let i = 0; i < 16; i++) assert.equal(queue.pushMessage(appendOf(1024 * 1024), 0), 0);
  for (const [frame] of drain(queue)) assert.equal(frame?.type, "message");
});

Deno.test("dropMessagesBefore drops old messages", () => {
  const queue = queueWith();
  for (let at = 0; at < 10; at++) queue.pushMessage(heartbeat(at), at);
  assert.equal(queue.dropMessagesBefore(7), 7);
  assert.deepEqual(roundsOf(drain(queue).flat()), [7, 8, 9]);
});

Deno.test("a long request is split, and messages are sent between its fragments", () => {
  const queue = queueWith({ fragmentBytes: 1_000, batchBytes: 1_000 });
  queue.pushBody("request", 1, new Uint8Array(2_500));
  const first = framesIn(queue.takeBatch());
  queue.pushMessage(heartbeat(1), 0);
  const [second, third] = drain(queue);
  const shape = (frames: readonly Frame[] = []) =>
    frames.map((frame) => frame.type === "request" ? [frame.data.length, frame.more] : frame.type);
  assert.deepEqual([first, second, third].map(shape), [
    [[1_000, true]],
    ["message", [1_000, true]],
    [[500, false]],
  ]);
});

Deno.test("every batch contains a fragment of a request, however many messages are queued", () => {
  const queue = queueWith({ batchBytes: 1_000 });
  for (let i = 0; i < 5; i++) queue.pushMessage(appendOf(2_000), 0);
  queue.pushBody("request", 1, new Uint8Array(10));
  assert.deepEqual(framesIn(queue.takeBatch()).map(({ type }) => type), ["message", "request"]);
});

Deno.test("the rest of a dropped request is not sent", () => {
  const queue = queueWith({ fragmentBytes: 100, batchBytes: 1 });
  const bodies = [1, 2, 3].map((id) => queue.pushBody("request", id, new Uint8Array(250)));
  framesIn(queue.takeBatch());
  assert.deepEqual([queue.bodyCount, queue.bodyBytes], [3, 650]);
  assert.deepEqual(bodies.map(({ state }) => state), ["started", "waiting", "waiting"]);
  queue.dropBody(bodies[0]!);
  queue.dropBody(bodies[1]!);
  queue.dropBody(bodies[1]!);
  assert.deepEqual([queue.bodyCount, queue.bodyBytes], [1, 250]);
  const ids = drain(queue).flat().map((frame) => frame.type === "request" ? frame.id : 0);
  assert.deepEqual(ids, [3, 3, 3]);
  assert.deepEqual([queue.bodyCount, queue.bodyBytes], [0, 0]);
  assert.equal(bodies[2]?.state, "sent");
});

Deno.test("failures and responses are sent in order", () => {
  const queue = queueWith();
  queue.pushBody("answer", 1, new Uint8Array(1));
  queue.pushFailure({ type: "failure", id: 2, error: new ConveyorError("aborted", "why") });
  queue.pushBody("answer", 3, new Uint8Array(1));
  assert.equal(queue.bodyCount, 3);
  const types = drain(queue).flat().map(({ type }) => type);
  assert.deepEqual(types, ["answer", "failure", "answer"]);
});

Deno.test("control frames are sent first, and pings are not duplicated", () => {
  const queue = queueWith();
  queue.pushMessage(heartbeat(1), 0);
  for (let i = 0; i < 3; i++) queue.pushControl({ type: "ping" });
  queue.pushControl({ type: "cancel", id: 1 });
  const types = drain(queue).flat().map(({ type }) => type);
  assert.deepEqual(types, ["ping", "cancel", "message"]);
});

Deno.test("clear drops everything and returns the number of messages", () => {
  const queue = queueWith();
  for (let round = 0; round < 5; round++) queue.pushMessage(heartbeat(round), 0);
  queue.pushBody("request", 1, new Uint8Array(10));
  queue.pushControl({ type: "ping" });
  assert.equal(queue.clear(), 5);
  assert.equal(queue.takeBatch(), undefined);
  assert.deepEqual([queue.bodyCount, queue.bodyBytes], [0, 0]);
});
