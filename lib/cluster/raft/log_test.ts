import assert from "node:assert/strict";
import { referencedBufferBytes } from "../../../tests/support/garbage.ts";
import { RaftLog } from "./log.ts";
import { type Entry, type LogPosition, ORIGIN } from "./types.ts";

const BIG = 1_000_000;
const MIB = 1024 * 1024;

function entry(index: number, term: number, bytes = 0): Entry {
  return { index, term, kind: "command", data: new Uint8Array(bytes) };
}

/** Entries with these terms, starting at index `first`. */
function entries(first: number, ...terms: number[]): Entry[] {
  return terms.map((term, i) => entry(first + i, term));
}

function emptyLog(cacheBytes = BIG): RaftLog {
  return new RaftLog({
    hardState: { term: 0, votedFor: undefined },
    base: ORIGIN,
    termRuns: [],
    lastIndex: 0,
    applied: 0,
    entries: [],
    memberships: [],
  }, cacheBytes);
}

/**
 * A log with entries of these terms, all on disk; the first `committed` are committed and applied.
 */
function logOf(terms: number[], { committed = 0, cacheBytes = BIG } = {}): RaftLog {
  const log = emptyLog(cacheBytes);
  log.append(entries(1, ...terms));
  log.persistedIndex = log.lastIndex;
  log.commitIndex = committed;
  log.takeEntriesToApply();
  return log;
}

function terms(log: RaftLog): (number | undefined)[] {
  return Array.from({ length: log.lastIndex + 2 }, (_, index) => log.termAt(index));
}

Deno.test("the last position of an empty log is its base", () => {
  const log = emptyLog();
  assert.deepEqual(log.lastPosition, ORIGIN);
  assert.ok(log.matches(ORIGIN));
  assert.ok(!log.matches({ index: 1, term: 0 }));
  assert.deepEqual(log.read(1, 10, BIG), []);
  assert.deepEqual(log.takeEntriesToApply(), []);
});

Deno.test("termAt returns the term of every entry, and undefined outside the log", () => {
  const log = logOf([1, 1, 3, 3, 7]);
  assert.deepEqual(terms(log), [0, 1, 1, 3, 3, 7, undefined]);
  assert.deepEqual(log.lastPosition, { index: 5, term: 7 });
});

Deno.test("append replaces a conflicting tail and lowers the persisted index", () => {
  const log = logOf([1, 1, 2, 2, 2], { committed: 2 });
  log.append(entries(4, 3));
  assert.deepEqual(terms(log), [0, 1, 1, 2, 3, undefined]);
  assert.equal(log.persistedIndex, 3);
  log.append(entries(3, 4, 4));
  assert.deepEqual(terms(log), [0, 1, 1, 4, 4, undefined]);
  assert.deepEqual(log.read(1, 10, BIG)?.map(({ term }) => term), [1, 1, 4, 4]);
});

Deno.test("replacing the first entry of a term keeps the other terms", () => {
  const log = logOf([1, 2]);
  log.append(entries(2, 1, 1));
  assert.deepEqual(terms(log), [0, 1, 1, 1, undefined]);
  log.append(entries(1, 5));
  assert.deepEqual(terms(log), [0, 5, undefined]);
});

Deno.test("append refuses to truncate committed entries", () => {
  const log = logOf([1, 1, 1], { committed: 2 });
  assert.throws(() => log.append(entries(2, 2)), /cannot truncate/);
  log.append(entries(3, 2));
});

Deno.test("isUpToDate compares the last term first, then the length", () => {
  const log = logOf([1, 1, 2]);
  const cases: [LogPosition, boolean][] = [
    [{ index: 3, term: 2 }, true],
    [{ index: 4, term: 2 }, true],
    [{ index: 1, term: 3 }, true],
    [{ index: 2, term: 2 }, false],
    [{ index: 9, term: 1 }, false],
    [ORIGIN, false],
  ];
  for (const [last, expected] of cases) assert.equal(log.isUpToDate(last), expected);
  assert.ok(emptyLog().isUpToDate(ORIGIN));
});

Deno.test("finds the last position whose term is at most the given term", () => {
  const log = logOf([1, 1, 1, 4, 4, 6]);
  const cases: [number, number, number, number][] = [
    [6, 9, 6, 6],
    [6, 5, 5, 4],
    [5, 4, 5, 4],
    [4, 4, 4, 4],
    [6, 3, 3, 1],
    [2, 3, 2, 1],
    [99, 4, 5, 4],
    [6, 0, 0, 0],
    [0, 9, 0, 0],
  ];
  for (const [index, term, ...expected] of cases) {
    const { index: at, term: of } = log.findLastWithTermAtMost(index, term);
    assert.deepEqual([at, of], expected, `${index}/${term}`);
  }
});

Deno.test("returns committed entries on disk once, in order", () => {
  const log = logOf([1, 1, 1, 1]);
  log.persistedIndex = 2;
  log.commitIndex = 3;
  assert.deepEqual(log.takeEntriesToApply().map(({ index }) => index), [1, 2]);
  assert.deepEqual(log.takeEntriesToApply(), []);
  log.persistedIndex = 4;
  assert.deepEqual(log.takeEntriesToApply().map(({ index }) => index), [3]);
  log.commitIndex = 4;
  assert.deepEqual(log.takeEntriesToApply().map(({ index }) => index), [4]);
});

Deno.test("read respects its limits but returns at least one entry", () => {
  const log = emptyLog();
  log.append([entry(1, 1, 500), entry(2, 1, 500), entry(3, 1, 500)]);
  const read = (...args: [number, number, number]) => log.read(...args)?.map(({ index }) => index);
  assert.deepEqual(read(1, 10, BIG), [1, 2, 3]);
  assert.deepEqual(read(2, 10, BIG), [2, 3]);
  assert.deepEqual(read(1, 2, BIG), [1, 2]);
  assert.deepEqual(read(1, 10, 1_300), [1, 2]);
  assert.deepEqual(read(1, 10, 1), [1]);
  assert.deepEqual(read(4, 10, BIG), []);
});

Deno.test("applied entries stay in memory up to a limit, unapplied ones always", () => {
  const log = emptyLog(2_000);
  for (let index = 1; index <= 10; index++) log.append([entry(index, 1, 900)]);
  assert.equal(log.read(1, 100, BIG)?.length, 10);
  log.persistedIndex = 10;
  log.commitIndex = 8;
  assert.equal(log.takeEntriesToApply().length, 8);
  // Two entries of about 1,000 bytes are within the limit; these two are not applied.
  assert.equal(log.read(8, 100, BIG), undefined);
  assert.deepEqual(log.read(9, 100, BIG)?.map(({ index }) => index), [9, 10]);
  log.append([entry(9, 2, 10)]);
  assert.deepEqual(log.read(9, 100, BIG)?.map(({ term }) => term), [2]);
});

Deno.test("evicted entries release their memory at once", () => {
  const log = emptyLog(MIB);
  const before = referencedBufferBytes();
  for (let index = 1; index <= 500; index++) {
    log.append([entry(index, 1, MIB)]);
    log.persistedIndex = index;
    log.commitIndex = index;
    log.takeEntriesToApply();
  }
  const grown = referencedBufferBytes() - before;
  assert.ok(grown < 250 * MIB, `${grown} bytes are still referenced`);
});

Deno.test("indexes stay correct over many appends, evictions and truncations", () => {
  const log = emptyLog(1_000);
  for (let index = 1; index <= 5_000; index++) {
    log.append([entry(index, 1, 50)]);
    if (index % 7 === 0) log.append([entry(index - 1, 1, 60), entry(index, 1, 60)]);
    if (index % 5 !== 0) continue;
    log.persistedIndex = index;
    log.commitIndex = index - 3;
    for (const { index: at } of log.takeEntriesToApply()) assert.ok(at <= index - 3);
  }
  assert.equal(log.lastIndex, 5_000);
  assert.deepEqual(log.read(4_998, 10, BIG)?.map(({ index }) => index), [4_998, 4_999, 5_000]);
});

Deno.test("compaction moves the base forward only and keeps later terms", () => {
  const log = logOf([1, 1, 2, 2, 3], { committed: 5 });
  log.compactTo({ index: 3, term: 2 });
  assert.deepEqual(log.base, { index: 3, term: 2 });
  assert.deepEqual(terms(log), [undefined, undefined, undefined, 2, 2, 3, undefined]);
  log.compactTo({ index: 1, term: 1 });
  assert.deepEqual(log.base, { index: 3, term: 2 });
  assert.deepEqual(log.findLastWithTermAtMost(5, 1), { index: 3, term: 2 });
  log.compactTo({ index: 5, term: 3 });
  assert.deepEqual(log.lastPosition, { index: 5, term: 3 });
  log.append(entries(6, 3));
  assert.deepEqual(log.lastPosition, { index: 6, term: 3 });
});

Deno.test("a reset log starts after the snapshot", () => {
  const log = logOf([1, 1, 2], { committed: 1 });
  log.resetTo({ index: 9, term: 4 });
  assert.deepEqual(log.lastPosition, { index: 9, term: 4 });
  assert.deepEqual([log.persistedIndex, log.commitIndex, log.appliedIndex], [9, 9, 9]);
  assert.equal(log.termAt(3), undefined);
  log.append(entries(10, 4, 5));
  log.persistedIndex = 11;
  log.commitIndex = 11;
  assert.deepEqual(log.takeEntriesToApply().map(({ index }) => index), [10, 11]);
});

Deno.test("a recovered log continues from the state on disk", () => {
  const log = new RaftLog({
    hardState: { term: 5, votedFor: undefined },
    base: { index: 10, term: 2 },
    termRuns: [{ index: 11, term: 2 }, { index: 13, term: 5 }],
    lastIndex: 14,
    applied: 12,
    entries: entries(13, 5, 5),
    memberships: [],
  }, BIG);
  assert.deepEqual([10, 11, 12, 13, 14].map((index) => log.termAt(index)), [2, 2, 2, 5, 5]);
  assert.deepEqual([log.persistedIndex, log.commitIndex, log.appliedIndex], [14, 12, 12]);
  assert.equal(log.read(12, 10, BIG), undefined);
  log.commitIndex = 14;
  assert.deepEqual(log.takeEntriesToApply().map(({ index }) => index), [13, 14]);
});
