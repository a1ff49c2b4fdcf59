import assert from "node:assert/strict";
import { VirtualTime } from "../../../../tests/support/virtual_time.ts";
import { API_LIMITS } from "../../../base/mod.ts";
import { WatchedPath } from "./watched_path.ts";

const { eventIntervalMs, eventBytesPerSecond, repeatEventMs } = API_LIMITS;

Deno.test("all who watch a path share its reads, and get what has changed", async () => {
  const time = new VirtualTime();
  let [reads, value, isUnwatched] = [0, "a", false];
  const read = () => Promise.resolve((reads++, value));
  const watched = new WatchedPath(read, { clock: time, timers: time }, () => isUnwatched = true);
  const [first, second]: [string[], string[]] = [[], []];
  const removeFirst = watched.add(({ text }) => first.push(text));
  await time.advance(0);
  const removeSecond = watched.add(({ text }) => second.push(text));
  const [a, b] = ["data: a\n\n", "data: b\n\n"];
  assert.deepEqual([first, second], [[a], [a]]);
  await time.advance(2 * eventIntervalMs);
  assert.deepEqual([reads, first], [3, [a]]);
  value = "b";
  await time.advance(eventIntervalMs);
  assert.deepEqual([first, second], [[a, b], [a, b]]);
  await time.advance(repeatEventMs);
  assert.deepEqual(second, [a, b, b]);
  removeFirst();
  assert.equal(isUnwatched, false);
  removeSecond();
  assert.equal(isUnwatched, true);
  const before = reads;
  await time.advance(10 * eventIntervalMs);
  assert.equal(reads, before);
});

Deno.test("large responses are read less often", async () => {
  const time = new VirtualTime();
  let reads = 0;
  const read = () => Promise.resolve("x".repeat(5 * eventBytesPerSecond) + reads++);
  const watched = new WatchedPath(read, { clock: time, timers: time }, () => {});
  watched.add(() => {});
  await time.advance(4_900);
  assert.equal(reads, 1);
  await time.advance(200);
  assert.equal(reads, 2);
});

Deno.test("a large state is read less often, but at least as often as events are repeated", async () => {
  const cases = [[100, 0, 1_000], [200, 10_000, 3_000], [1_000, 100_000, repeatEventMs]] as const;
  for (const [pipelines, services, intervalMs] of cases) {
    const time = new VirtualTime();
    const readAt: number[] = [];
    const start = time.monotonic();
    const read = () => Promise.resolve(`${readAt.push(time.monotonic() - start)}`);
    const stateSize = () => ({ pipelines: { size: pipelines }, services: { size: services } });
    new WatchedPath(read, { clock: time, timers: time, stateSize }, () => {}).add(() => {});
    await time.advance(intervalMs);
    assert.deepEqual(readAt, [0, intervalMs]);
  }
});
