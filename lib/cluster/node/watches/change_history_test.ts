import assert from "node:assert/strict";
import { ChangeHistory } from "./change_history.ts";

type Change = { readonly revision: number; readonly bytes?: number };

function createHistory(events: number, start: number, bytes = Infinity): ChangeHistory<Change> {
  return new ChangeHistory<Change>(
    { events, bytes, estimateBytes: ({ bytes }) => bytes ?? 1 },
    start,
  );
}

function historyOf(capacity: number, start: number, revisions: readonly number[]) {
  const history = createHistory(capacity, start);
  for (const revision of revisions) history.push({ revision });
  return history;
}

function after(history: ChangeHistory<Change>, revision: number, limit = Infinity) {
  return history.after(revision, limit)?.map((change) => change.revision);
}

Deno.test("an empty history starts at the given revision", () => {
  const history = historyOf(3, 7, []);
  assert.equal(history.startRevision, 7);
  assert.deepEqual(after(history, 7), []);
  assert.deepEqual(after(history, 9), []);
  assert.equal(after(history, 6), undefined);
});

Deno.test("changes after a revision are in order, even if no change has that revision", () => {
  const history = historyOf(10, 0, [2, 3, 7, 9]);
  assert.deepEqual(after(history, 0), [2, 3, 7, 9]);
  assert.deepEqual(after(history, 2), [3, 7, 9]);
  assert.deepEqual(after(history, 5), [7, 9]);
  assert.deepEqual(after(history, 9), []);
});

Deno.test("the number of returned changes is limited", () => {
  const history = historyOf(10, 0, [2, 3, 7, 9]);
  assert.deepEqual(after(history, 0, 2), [2, 3]);
  assert.deepEqual(after(history, 3, 2), [7, 9]);
  assert.deepEqual(after(history, 0, 0), []);
});

Deno.test("a full history drops the oldest change and moves its start revision", () => {
  const history = historyOf(3, 0, [1, 4, 6, 8, 9]);
  assert.equal(history.startRevision, 4);
  assert.equal(after(history, 3), undefined, "4 is dropped");
  assert.deepEqual(after(history, 4), [6, 8, 9]);
  assert.deepEqual(after(history, 5), [6, 8, 9]);
});

Deno.test("nothing is dropped at exactly the limit", () => {
  assert.deepEqual(after(historyOf(3, 0, [1, 2, 3]), 0), [1, 2, 3]);
});

Deno.test("the bytes are limited by dropping the oldest changes", () => {
  const history = createHistory(5, 0, 100);
  for (const revision of [1, 2, 3, 4]) history.push({ revision, bytes: 25 });
  assert.deepEqual(after(history, 0), [1, 2, 3, 4]);
  history.push({ revision: 5, bytes: 26 });
  assert.deepEqual([history.startRevision, after(history, 2)], [2, [3, 4, 5]]);
  history.push({ revision: 6, bytes: 100 });
  assert.deepEqual([history.startRevision, after(history, 5)], [5, [6]]);
  history.push({ revision: 7, bytes: 101 });
  assert.deepEqual([history.startRevision, after(history, 7)], [7, []]);
  history.push({ revision: 8, bytes: 1 });
  assert.deepEqual(after(history, 7), [8]);
});

Deno.test("a reset keeps the newest given changes within the limits", () => {
  const history = historyOf(3, 0, [1, 2]);
  history.reset(90, [91, 93, 94, 96].map((revision) => ({ revision })));
  assert.deepEqual([history.startRevision, after(history, 91)], [91, [93, 94, 96]]);
  history.push({ revision: 97 });
  assert.deepEqual(after(history, 93), [94, 96, 97]);
});

Deno.test("a reset drops all previous changes", () => {
  const history = historyOf(3, 0, [1, 2, 3, 4]);
  history.reset(100, []);
  assert.equal(history.startRevision, 100);
  assert.equal(after(history, 99), undefined);
  history.push({ revision: 101 });
  assert.deepEqual(after(history, 100), [101]);
});

Deno.test("needed changes are kept up to four times the limit, then dropped together", () => {
  const history = historyOf(3, 0, [1, 2, 3]);
  for (let revision = 4; revision <= 14; revision++) history.push({ revision }, 2);
  assert.deepEqual(after(history, 2), [3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14]);
  assert.equal(after(history, 1), undefined, "2 is not needed");
  assert.deepEqual(history.newest(), {
    afterRevision: 11,
    events: [12, 13, 14].map((at) => ({ revision: at })),
  });
  history.push({ revision: 15 }, 2);
  assert.deepEqual([history.startRevision, after(history, 3)?.length], [3, 12]);
  history.push({ revision: 16 });
  assert.deepEqual([history.startRevision, after(history, 13)], [13, [14, 15, 16]]);
});

Deno.test("needed changes are kept up to four times the byte limit", () => {
  const history = createHistory(100, 0, 100);
  for (let revision = 1; revision <= 16; revision++) history.push({ revision, bytes: 25 }, 0);
  assert.equal(after(history, 0)?.length, 16);
  assert.equal(history.newest().afterRevision, 12);
  history.push({ revision: 17, bytes: 25 }, 0);
  assert.equal(history.startRevision, 1);
  history.push({ revision: 18, bytes: 101 });
  assert.deepEqual([history.startRevision, history.newest().events], [18, []]);
});

Deno.test("a history behaves like the tail of a list, for every capacity and revision", () => {
  for (const capacity of [1, 2, 5]) {
    const history = createHistory(capacity, 0);
    const all: number[] = [];
    for (let revision = 1; revision < 40; revision += 1 + revision % 3) {
      history.push({ revision });
      all.push(revision);
      const kept = all.slice(-capacity);
      const startRevision = all[all.length - capacity - 1] ?? 0;
      for (let from = 0; from <= revision + 1; from++) {
        const expected = from < startRevision ? undefined : kept.filter((known) => known > from);
        assert.deepEqual(after(history, from), expected, `${capacity} ${revision} ${from}`);
      }
    }
  }
});
