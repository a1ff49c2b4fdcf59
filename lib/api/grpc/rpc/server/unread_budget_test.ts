import assert from "node:assert/strict";
import { UnreadBudget, type WatchStream } from "./unread_budget.ts";

const LIMIT = 2_000_000;

class Stream implements WatchStream {
  canResume = true;
  hasEnded = false;

  endAtLimit(): void {
    this.hasEnded = true;
  }
}

Deno.test("above the limit, the streams that have sent the most end", () => {
  const budget = new UnreadBudget(LIMIT);
  const streams = [1, 2, 3, 4].map(() => new Stream());
  streams.forEach((stream, i) => budget.add(stream, 65_535 + (i + 1) * 100_000));
  budget.add(streams[0]!, 0);
  assert.deepEqual(streams.map(({ hasEnded }) => hasEnded), [false, false, false, false]);
  budget.add(streams[0]!, 1);
  assert.deepEqual(streams.map(({ hasEnded }) => hasEnded), [false, false, false, true]);
});

Deno.test("what fits into the clients' windows does not count", () => {
  const budget = new UnreadBudget(LIMIT);
  const streams = Array.from({ length: 1_000 }, () => new Stream());
  for (const stream of streams) budget.add(stream, 65_535);
  assert.ok(!streams.some(({ hasEnded }) => hasEnded));
});

Deno.test("while much is held, initial states are sent one after the other", () => {
  const budget = new UnreadBudget(LIMIT);
  const [first, second, third] = [new Stream(), new Stream(), new Stream()];
  for (const stream of [first, second, third]) stream.canResume = false;
  for (const stream of [first, second]) {
    assert.ok(budget.maySendInitialState(stream));
    budget.add(stream, 65_535 + LIMIT / 8);
  }
  const allowed = () => [first, second, third].map((one) => budget.maySendInitialState(one));
  assert.deepEqual(allowed(), [true, false, false]);
  budget.add(first, LIMIT);
  assert.equal(first.hasEnded, false, "it would have to start over");
  first.canResume = true;
  budget.add(first, 0);
  assert.equal(first.hasEnded, true);
  assert.deepEqual(allowed(), [false, false, false], "until its memory is free");
  budget.close(first);
  assert.deepEqual(allowed(), [true, true, true]);
});

Deno.test("only some initial states are sent at the same time", () => {
  const budget = new UnreadBudget(LIMIT);
  const streams = Array.from({ length: 20 }, () => new Stream());
  for (const stream of streams) stream.canResume = false;
  const allowed = () => streams.filter((stream) => budget.maySendInitialState(stream)).length;
  assert.equal(allowed(), 4);
  budget.pauseInitialState(streams[0]!);
  streams[1]!.canResume = true;
  budget.add(streams[1]!, 10);
  budget.close(streams[2]!);
  assert.deepEqual(streams.slice(4, 7).map((one) => budget.maySendInitialState(one)), [
    true,
    true,
    true,
  ]);
  assert.equal(budget.maySendInitialState(streams[0]!), false);
});

Deno.test("streams that are never read hold less than the limit, also after they have ended", () => {
  const limit = 64_000_000;
  const budget = new UnreadBudget(limit);
  const streams = Array.from({ length: 64 }, () => new Stream());
  let sent = 0;
  while (streams.some(({ hasEnded }) => !hasEnded)) {
    for (const stream of streams) {
      if (stream.hasEnded) continue;
      budget.add(stream, 10_000);
      sent += 10_000;
    }
  }
  assert.ok(sent < limit, `${sent} bytes`);
});
