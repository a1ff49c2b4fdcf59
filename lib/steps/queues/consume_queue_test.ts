import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { systemClock } from "../../base/system.ts";
import { testContext } from "../fixtures_test.ts";
import { ServerLink } from "../servers/server_link.ts";
import { StageNotices } from "../stage_notices.ts";
import { type FullContext, ON_NODE, type PartitionRead, PermanentError } from "../step.ts";
import { consumeQueue } from "./consume_queue.ts";
import type { Queue, QueueMessage } from "./queue.ts";

/** A broker with the messages 1 to `count`, which notes every call. */
function createQueue(count: number, { hasIds = true, bytes = 1 } = {}) {
  const calls: string[] = [];
  let fetchedCount = 0;
  const note = (text: string) => Promise.resolve(void calls.push(text));
  const queue: Queue<number> = {
    name: "the queue q",
    ackWaitMs: 30,
    isNew: false,
    async fetch(room) {
      await note(`fetch ${room}`);
      return Array.from({ length: Math.min(room, count - fetchedCount) }, () => ({
        content: { payload: new Uint8Array(bytes) },
        receipt: ++fetchedCount,
        id: hasIds ? `id ${fetchedCount}` : undefined,
        isRedelivered: fetchedCount === 1,
      }));
    },
    acknowledge: (receipts) => note(`ack ${receipts}`),
    extend: (receipts) => note(`extend ${receipts}`),
    measure: () =>
      Promise.resolve({ readyCount: count - fetchedCount, pendingCount: 0, isAtLimit: false }),
    close: (receipts) => note(`close ${receipts}`),
  };
  return { queue, calls, add: (more: number) => count += more };
}

function createProgress(offset: () => bigint) {
  const committed = () => ({ offset: offset(), position: undefined });
  return { usedUpTo: 0n, committed, mark() {}, rebase() {} };
}

function consume(
  queue: Queue<number>,
  read: Omit<PartitionRead, "partition" | "from">,
  context: FullContext,
) {
  const connect = () => Promise.resolve({});
  const driver = { name: "broker", connect, isOpen: () => true, findRemedy: () => undefined };
  const open = () => Promise.resolve(queue);
  return consumeQueue(new ServerLink(driver, context), open, {
    partition: 0,
    from: undefined,
    ...read,
  }, context);
}

Deno.test("a node fetches what fits, and acknowledges it after the push", async () => {
  const { queue, calls } = createQueue(9);
  queue.drain = () => Promise.resolve(calls.push("drain")).then(() => []);
  const stop = new AbortController();
  let room = 2;
  const push = ({ length }: { length: number }) => {
    calls.push(`push ${length}`);
    room -= length;
    return Promise.resolve();
  };
  const intake = {
    hasAccepted: () => false,
    findRoom: () => room,
    waitForRoom: () => Promise.resolve(stop.abort()),
  };
  await consume(queue, { push, intake, signal: stop.signal }, testContext({ mode: ON_NODE }));
  assert.deepEqual(calls, ["fetch 2", "push 2", "ack 1,2", "fetch 0", "drain", "close "]);
});

Deno.test("messages that cannot be stored keep their keys, are extended, and are returned at the stop", async () => {
  const { queue, calls } = createQueue(2, { hasIds: false });
  const stop = new AbortController();
  const status = new StageNotices(systemClock);
  const keys: string[] = [];
  const push: PartitionRead["push"] = (records) => {
    keys.push(Array.from(records, (it) => Buffer.from(it.idempotencyKey!)).join());
    if (keys.length > 1 && calls.includes("extend 1,2")) {
      assert.equal(status.wait?.reason, "no leader");
      stop.abort();
    }
    return Promise.reject(new Error("no leader; retry"));
  };
  await assert.rejects(
    consume(queue, { push, signal: stop.signal }, testContext({ mode: ON_NODE, status })),
  );
  assert.equal(new Set(keys).size, 1);
  assert.deepEqual(calls.filter((it) => !it.startsWith("extend")), ["fetch 16", "close 1,2"]);
  assert.equal(status.wait, undefined);
});

for (const [hasIds, code] of [[true, "repeats_absorbed"], [false, "input_read_again"]] as const) {
  Deno.test(`a message that is delivered again is counted as ${code}`, async () => {
    const { queue } = createQueue(2, { hasIds });
    const stop = new AbortController();
    const status = new StageNotices(systemClock);
    const push = () => {
      stop.abort();
      return Promise.resolve({ duplicateCount: 1 });
    };
    await consume(queue, { push, signal: stop.signal }, testContext({ mode: ON_NODE, status }));
    assert.deepEqual(status.problems.map((it) => [it.code, parseInt(it.text)]), [[code, 1]]);
  });
}

Deno.test("large messages are fetched in smaller numbers, and pushed alone", async () => {
  const { queue, calls } = createQueue(16, { bytes: 1 << 20 });
  const stop = new AbortController();
  const push = ({ length }: { length: number }) => Promise.resolve(assert.equal(length, 1));
  const findRoom = () => calls.includes("fetch 4") ? 0 : 1_000;
  const intake = {
    hasAccepted: () => false,
    findRoom,
    waitForRoom: () => Promise.resolve(stop.abort()),
  };
  await consume(queue, { push, intake, signal: stop.signal }, testContext({ mode: ON_NODE }));
  assert.deepEqual(calls.filter((it) => it.startsWith("fetch")).slice(0, 2), [
    "fetch 16",
    "fetch 4",
  ]);
});

Deno.test("a fetch is smaller if the source has a small share of the memory", async () => {
  const { queue, calls } = createQueue(16, { bytes: 1 << 20 });
  const stop = new AbortController();
  const findFetches = () => calls.filter((it) => it.startsWith("fetch"));
  const intake = {
    hasAccepted: () => false,
    findRoom: () => findFetches().length < 2 ? 1_000 : 0,
    getFetchBytes: () => 1_000,
    waitForRoom: () => Promise.resolve(stop.abort()),
  };
  const read = { push: () => Promise.resolve(), intake, signal: stop.signal };
  await consume(queue, read, testContext({ mode: ON_NODE }));
  assert.deepEqual(findFetches().slice(0, 2), ["fetch 16", "fetch 1"]);
});

Deno.test("a job refuses exactlyOnce before it connects", async () => {
  const { queue, calls } = createQueue(1);
  const context = testContext({ mode: { kind: "whole_job", job: {} }, hasExactlyOnce: () => true });
  const read = { push: () => Promise.resolve(), signal: new AbortController().signal };
  await assert.rejects(consume(queue, read, context), PermanentError);
  assert.deepEqual(calls, []);
});

for (const failing of ["ack", "push"]) {
  Deno.test(`a job acknowledges only what it has pushed, also after a failed ${failing}`, async () => {
    const context = testContext({ mode: { kind: "whole_job", job: {} } });
    let offset = 0n;
    let pushedCount = 0;
    let isBroken = false;
    const progress = createProgress(() => offset);
    const push: PartitionRead["push"] = (records) => {
      if (isBroken && failing === "push") return Promise.reject(new Error("lost"));
      isBroken = (pushedCount += records.length) >= 116;
      offset = records.at(-1)!.sequence;
      return Promise.resolve();
    };
    const read = { push, progress, signal: new AbortController().signal };
    const first = createQueue(144);
    const { acknowledge } = first.queue;
    first.queue.acknowledge = (it) =>
      isBroken && failing === "ack" ? Promise.reject(new Error("lost")) : acknowledge(it);
    await assert.rejects(consume(first.queue, read, context), /lost/);
    offset += 1_000n;
    const second = createQueue(0);
    await consume(second.queue, read, context);
    const acked = [...first.calls, ...second.calls].filter((it) => it.startsWith("ack")).join()
      .split(",");
    assert.equal(acked.length, failing === "ack" ? 144 : 116);
  });
}

for (const othersCount of [0, 3]) {
  Deno.test(`a job takes its backlog and ends under a steady producer, while others hold ${othersCount} messages`, async () => {
    const { queue, add } = createQueue(5_000);
    const { fetch, measure } = queue;
    queue.fetch = (room, waitMs) => {
      assert.ok(add(1) < 6_000, "the job does not end");
      return fetch(room, waitMs);
    };
    queue.measure = async () => ({ ...await measure(), pendingCount: othersCount });
    let offset = 0n;
    let pushedCount = 0;
    const progress = createProgress(() => offset);
    const push: PartitionRead["push"] = (records) => {
      pushedCount += records.length;
      offset = records.at(-1)!.sequence;
      return Promise.resolve();
    };
    const status = new StageNotices(systemClock);
    const context = testContext({ mode: { kind: "whole_job", job: {} }, status });
    await consume(queue, { push, progress, signal: new AbortController().signal }, context);
    assert.ok(pushedCount >= 5_000, String(pushedCount));
    const left = status.problems.filter(({ code }) => code === "input_left_out");
    assert.deepEqual(left.map(({ text }) => parseInt(text)), othersCount > 0 ? [othersCount] : []);
  });
}

Deno.test("a job takes its whole backlog, also if messages are on their way after an empty fetch", async () => {
  const { queue, add } = createQueue(3_000);
  const { fetch } = queue;
  let fetchCount = 0;
  let sentAhead: QueueMessage<number>[] = [];
  queue.fetch = async (room, waitMs) => {
    add(1);
    if (++fetchCount === 1) {
      sentAhead = [...await fetch(1_000, waitMs)];
      return [];
    }
    const messages = sentAhead.length > 0 ? sentAhead : await fetch(Math.min(room, 100), waitMs);
    sentAhead = [];
    return messages;
  };
  queue.drain = () => Promise.resolve(sentAhead.splice(0));
  let offset = 0n;
  let pushedCount = 0;
  const push: PartitionRead["push"] = (records) => {
    pushedCount += records.length;
    offset = records.at(-1)!.sequence;
    return Promise.resolve();
  };
  const progress = createProgress(() => offset);
  const context = testContext({ mode: { kind: "whole_job", job: {} } });
  await consume(queue, { push, progress, signal: new AbortController().signal }, context);
  assert.ok(pushedCount >= 3_000, String(pushedCount));
});

Deno.test("a job ends, and passes a message once, if one fetch has it twice", async () => {
  const { queue, calls } = createQueue(3);
  const { fetch } = queue;
  queue.fetch = async (room, waitMs) =>
    (await fetch(room, waitMs)).map((it) => it.receipt === 3 ? { ...it, id: "id 1" } : it);
  let offset = 0n;
  let pushedCount = 0;
  const push: PartitionRead["push"] = (records) => {
    pushedCount += records.length;
    offset = records.at(-1)!.sequence;
    return Promise.resolve();
  };
  let waitCount = 0;
  const flush = () => assert.ok(++waitCount < 5, "the job does not end");
  const progress = { ...createProgress(() => offset), flush };
  const context = testContext({ mode: { kind: "whole_job", job: {} } });
  await consume(queue, { push, progress, signal: new AbortController().signal }, context);
  assert.equal(pushedCount, 2);
  assert.deepEqual(calls.filter((it) => /^(ack|close)/.test(it)), ["ack 3,2", "close "]);
});
