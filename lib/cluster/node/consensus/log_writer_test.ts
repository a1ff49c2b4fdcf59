import assert from "node:assert/strict";
import { nodeId, STORAGE_LIMITS } from "../../../base/mod.ts";
import type { Entry, HardState, LogPosition } from "../../raft/mod.ts";
import type { LogBatch } from "../../storage/mod.ts";
import { entries, entry } from "../../../../tests/support/storage/entries.ts";
import { settled, VirtualTime } from "../../../../tests/support/virtual_time.ts";
import { LogWriter, type Persisted } from "./log_writer.ts";

const EMPTY: Persisted = {
  last: { index: 0, term: 0 },
  hardState: { term: 0, votedFor: undefined },
};

const MAX_BATCH = 10;

/** A disk on which each write runs until the test calls `finishWrite`. */
class SlowDisk {
  readonly batches: LogBatch[] = [];
  readonly #running: PromiseWithResolvers<void>[] = [];

  append(batch: LogBatch): Promise<void> {
    this.batches.push({ ...batch, entries: [...batch.entries] });
    const write = Promise.withResolvers<void>();
    this.#running.push(write);
    return write.promise;
  }

  async finishWrite(error?: Error): Promise<void> {
    const write = this.#running.shift();
    assert.ok(write, "no write is running");
    if (error === undefined) write.resolve();
    else write.reject(error);
    await settled();
  }

  /** The entry indexes of each write. */
  get written(): number[][] {
    return this.batches.map((batch) => batch.entries.map(({ index }) => index));
  }
}

function setup({ onPersisted = () => {} }: { onPersisted?: () => void } = {}) {
  const disk = new SlowDisk();
  const time = new VirtualTime();
  const persisted: Persisted[] = [];
  const failures: unknown[] = [];
  const writer = new LogWriter({
    log: disk,
    timers: time,
    writeTimeoutMs: 30_000,
    maxBatchEntries: MAX_BATCH,
    persisted: EMPTY,
    commitIndex: () => 7,
    onPersisted: (state) => {
      persisted.push(state);
      onPersisted();
    },
    onFailure: (error) => failures.push(error),
  });
  const write = (list: readonly Entry[], hardState?: HardState) => {
    writer.enqueue(hardState, list);
    writer.flush();
  };
  return { disk, writer, write, persisted, failures, time };
}

function position({ index, term }: Entry): LogPosition {
  return { index, term };
}

Deno.test("entries that arrive during a write are batched into the next one", async () => {
  const { disk, writer, write } = setup();
  write([entry(1)]);
  assert.ok(writer.isBusy);
  write([entry(2)]);
  write([entry(3)], { term: 1, votedFor: undefined });
  write(entries(4, 5));
  assert.deepEqual(disk.written, [[1]]);
  await disk.finishWrite();
  assert.deepEqual(disk.written, [[1], [2, 3, 4, 5]]);
  assert.deepEqual(disk.batches[1]?.hardState, { term: 1, votedFor: undefined });
  await disk.finishWrite();
  assert.ok(!writer.isBusy);
});

Deno.test("a large batch is split, and its callbacks run after the last part", async () => {
  const { disk, writer, write, persisted } = setup();
  const calls: string[] = [];
  write([entry(1)]);
  write(entries(2, 2 * MAX_BATCH + 4), { term: 1, votedFor: undefined });
  writer.afterPersisted(() => calls.push("whole batch"));
  for (let i = 0; i < 2; i++) await disk.finishWrite();
  assert.deepEqual(disk.batches[1]?.hardState, { term: 1, votedFor: undefined });
  // Replaces the last two queued entries.
  write([entry(2 * MAX_BATCH + 3, 2)]);
  await disk.finishWrite();
  assert.deepEqual(calls, []);
  await disk.finishWrite();
  assert.deepEqual(calls, ["whole batch"]);
  assert.deepEqual(disk.written.map((part) => part.length), [1, MAX_BATCH, MAX_BATCH, 2]);
  assert.deepEqual(disk.written.flat(), Array.from({ length: 2 * MAX_BATCH + 3 }, (_, i) => i + 1));
  assert.deepEqual(persisted.map(({ last }) => last.index), [1, 11, 21, 23]);
});

Deno.test("a write starts with flush, and only if something is queued", () => {
  const { disk, writer } = setup();
  writer.flush();
  writer.enqueue(undefined, []);
  writer.flush();
  writer.enqueue(undefined, [entry(1)]);
  assert.deepEqual(disk.batches, []);
});

Deno.test("a write stores the commit index", () => {
  const { disk, write } = setup();
  write([entry(1)]);
  assert.equal(disk.batches[0]?.commitIndex, 7);
});

Deno.test("each write reports everything that is on disk by then", async () => {
  const { disk, write, persisted } = setup();
  const vote = { term: 2, votedFor: nodeId(3) };
  write(entries(1, 3));
  write([], vote);
  await disk.finishWrite();
  write([entry(4, 2)]);
  await disk.finishWrite();
  await disk.finishWrite();
  assert.deepEqual(persisted, [
    { last: position(entry(3)), hardState: EMPTY.hardState },
    { last: position(entry(3)), hardState: vote },
    { last: position(entry(4, 2)), hardState: vote },
  ]);
});

Deno.test("only the newest queued hard state is written", async () => {
  const { disk, write } = setup();
  write([entry(1)]);
  write([], { term: 2, votedFor: undefined });
  write([], { term: 3, votedFor: nodeId(1) });
  await disk.finishWrite();
  assert.deepEqual(disk.batches[1]?.hardState, { term: 3, votedFor: 1 });
});

Deno.test("new entries replace queued ones from the same index on", async () => {
  const { disk, write, persisted } = setup();
  write([entry(1)]);
  write(entries(2, 6, 1));
  write(entries(4, 5, 2));
  await disk.finishWrite();
  assert.deepEqual(disk.batches[1]?.entries, [...entries(2, 3, 1), ...entries(4, 5, 2)]);
  write([entry(3, 3)]);
  await disk.finishWrite();
  assert.deepEqual(disk.written[2], [3], "the entries of a running write are overwritten later");
  await disk.finishWrite();
  assert.deepEqual(persisted.at(-1)?.last, { index: 3, term: 3 });
});

Deno.test("a callback runs once everything enqueued before it is on disk", async () => {
  const { disk, writer, write } = setup();
  const calls: string[] = [];
  writer.afterPersisted(() => calls.push("nothing queued"));
  assert.deepEqual(calls, ["nothing queued"]);
  write([entry(1)]);
  writer.afterPersisted(() => calls.push("one"));
  write([entry(2)]);
  writer.afterPersisted(() => calls.push("two"));
  writer.afterPersisted(() => calls.push("also two"));
  await disk.finishWrite();
  assert.deepEqual(calls.slice(1), ["one"]);
  await disk.finishWrite();
  assert.deepEqual(calls.slice(1), ["one", "two", "also two"]);
});

Deno.test("a callback waits for a write that is not flushed yet", async () => {
  const { disk, writer } = setup();
  const calls: string[] = [];
  writer.enqueue({ term: 1, votedFor: nodeId(1) }, []);
  writer.afterPersisted(() => calls.push("vote"));
  assert.deepEqual(calls, []);
  writer.flush();
  await disk.finishWrite();
  assert.deepEqual(calls, ["vote"]);
});

Deno.test("a write is reported before its callbacks run", async () => {
  const { disk, writer, write, persisted } = setup();
  write([entry(1)]);
  let reported = 0;
  writer.afterPersisted(() => reported = persisted.length);
  await disk.finishWrite();
  assert.equal(reported, 1);
});

Deno.test("after a failed write no callback runs and nothing is written", async () => {
  const { disk, writer, write, persisted, failures } = setup();
  const calls: string[] = [];
  write([entry(1)]);
  writer.afterPersisted(() => calls.push("running"));
  write([entry(2)]);
  writer.afterPersisted(() => calls.push("queued"));
  const error = new Error("disk full");
  await disk.finishWrite(error);
  assert.deepEqual(failures, [error]);
  writer.afterPersisted(() => calls.push("after the failure"));
  write([entry(3)]);
  writer.runBetweenWrites(() => Promise.resolve(undefined));
  await settled();
  assert.deepEqual([disk.written, calls, persisted], [[[1]], [], []]);
});

Deno.test("after a failed write no callback runs, even if nothing is queued", async () => {
  const { disk, writer, write } = setup();
  write([entry(1)]);
  await disk.finishWrite(new Error("disk full"));
  writer.afterPersisted(() => assert.fail("callback ran"));
  await settled();
});

Deno.test("log tasks alternate with writes, in order", async () => {
  const { disk, writer, write, persisted } = setup();
  const order: string[] = [];
  const task = (name: string) => () => {
    order.push(`${name} after ${disk.written.length}`);
    return Promise.resolve(undefined);
  };
  write([entry(1)]);
  writer.runBetweenWrites(task("a"));
  writer.runBetweenWrites(task("b"));
  write([entry(2)]);
  assert.deepEqual(order, []);
  await disk.finishWrite();
  assert.deepEqual(order, ["a after 1"], "the queued write is next");
  assert.deepEqual(disk.written, [[1], [2]]);
  await disk.finishWrite();
  assert.deepEqual(order, ["a after 1", "b after 2"]);
  assert.equal(persisted.at(-1)?.last.index, 2);
});

Deno.test("a log task starts immediately if no write runs, and writes wait for it", async () => {
  const { disk, writer, write } = setup();
  const task = Promise.withResolvers<undefined>();
  writer.runBetweenWrites(() => task.promise);
  write([entry(1)]);
  const calls: string[] = [];
  writer.afterPersisted(() => calls.push("one"));
  assert.deepEqual(disk.written, []);
  task.resolve(undefined);
  await settled();
  assert.deepEqual(disk.written, [[1]]);
  await disk.finishWrite();
  assert.deepEqual(calls, ["one"]);
});

Deno.test("a log task can change the end of the log", async () => {
  const { writer, persisted } = setup();
  writer.runBetweenWrites(() => Promise.resolve({ index: 500, term: 9 }));
  await settled();
  assert.deepEqual(persisted, [{ last: { index: 500, term: 9 }, hardState: EMPTY.hardState }]);
});

Deno.test("nothing is written after a failed log task", async () => {
  const { disk, writer, write, failures } = setup();
  writer.runBetweenWrites(() => Promise.reject(new Error("unreadable")));
  await settled();
  write([entry(1)]);
  assert.deepEqual([failures.length, disk.written], [1, []]);
});

Deno.test("discarding queued entries keeps a queued hard state", async () => {
  const { disk, writer, write } = setup();
  const calls: string[] = [];
  write([entry(1)]);
  write([entry(2)], { term: 5, votedFor: nodeId(2) });
  writer.afterPersisted(() => calls.push("vote"));
  writer.discardQueuedEntries();
  await disk.finishWrite();
  assert.deepEqual(disk.written, [[1], []]);
  assert.equal(disk.batches[1]?.hardState?.term, 5);
  await disk.finishWrite();
  assert.deepEqual(calls, ["vote"]);
  write([entry(2)]);
  write([entry(3)]);
  writer.discardQueuedEntries();
  await disk.finishWrite();
  assert.deepEqual(disk.written, [[1], [], [2]]);
});

Deno.test("stop waits for the running write and starts no other", async () => {
  const { disk, writer, write, persisted } = setup();
  const calls: string[] = [];
  write([entry(1)]);
  writer.afterPersisted(() => calls.push("one"));
  write([entry(2)]);
  let isStopped = false;
  const stopping = writer.stop().then(() => isStopped = true);
  await settled();
  assert.ok(!isStopped);
  await disk.finishWrite();
  await stopping;
  assert.deepEqual([disk.written, calls, persisted], [[[1]], [], []]);
  await writer.stop();
});

Deno.test("no callback runs if the report of a write halts the writer", async () => {
  const calls: string[] = [];
  const { disk, writer, write } = setup({ onPersisted: () => writer.halt() });
  write([entry(1)]);
  writer.afterPersisted(() => calls.push("one"));
  writer.enqueue(undefined, [entry(2)]);
  await disk.finishWrite();
  writer.flush();
  assert.deepEqual([calls, disk.written], [[], [[1]]]);
});

Deno.test("a write that hangs fails, but neither slow writes nor a pause of the process do", async () => {
  const { disk, write, failures, time } = setup();
  for (let index = 1; index <= 5; index++) {
    write([entry(index)]);
    await time.advance(STORAGE_LIMITS.writeMs - 1_000);
    await disk.finishWrite();
  }
  write([entry(6)]);
  time.stall(10 * STORAGE_LIMITS.writeMs);
  await time.advance(1_000);
  await disk.finishWrite();
  assert.deepEqual(failures, []);
  write([entry(7)]);
  await time.advance(STORAGE_LIMITS.writeMs + 1_000);
  assert.match(String(failures), /the disk has not finished a write for 30 s/);
  await disk.finishWrite();
  assert.equal(failures.length, 1);
});
