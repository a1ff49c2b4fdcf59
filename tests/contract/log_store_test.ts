/** The contract of log stores, for Deno KV and for memory. */
import assert from "node:assert/strict";
import { FatalError, nodeId, STORAGE_LIMITS } from "../../lib/base/mod.ts";
import { ORIGIN } from "../../lib/cluster/raft/mod.ts";
import type { LogStore } from "../../lib/cluster/storage/mod.ts";
import { append, entries, entry, recover } from "../support/storage/entries.ts";
import { type Disk, testOnEveryDisk } from "../support/storage/stores.ts";

const NO_ENTRIES = { hardState: undefined, entries: [], commitIndex: 0 };

async function freshLog(disk: Disk): Promise<LogStore> {
  const { log } = await disk.open();
  await recover(log);
  return log;
}

/** Opens and recovers the log like a new process. */
async function reopened(disk: Disk) {
  const { log } = await disk.open();
  return { log, ...await recover(log) };
}

testOnEveryDisk("a new log is empty and has term 0 without a vote", async (disk) => {
  const { log } = await disk.open();
  const found = await recover(log);
  assert.deepEqual(found, {
    hardState: { term: 0, votedFor: undefined },
    base: ORIGIN,
    termRuns: [],
    lastIndex: 0,
    commitIndex: 0,
    entries: [],
    committed: 0,
  });
});

testOnEveryDisk("recovers all appended entries", async (disk) => {
  const log = await freshLog(disk);
  const written = [
    { ...entry(1), kind: "membership" as const },
    { ...entry(2), kind: "noop" as const, data: new Uint8Array() },
    ...entries(3, 10),
  ];
  await append(log, written.slice(0, 4));
  await append(log, written.slice(4));
  const found = await reopened(disk);
  assert.deepEqual(found.entries, written);
  assert.equal(found.lastIndex, 10);
});

testOnEveryDisk("recovers term and vote, written alone or with entries", async (disk) => {
  const log = await freshLog(disk);
  await log.append({ ...NO_ENTRIES, hardState: { term: 3, votedFor: nodeId(2) } });
  assert.deepEqual((await reopened(disk)).hardState, { term: 3, votedFor: 2 });
  const { log: next } = await reopened(disk);
  const hardState = { term: 4, votedFor: undefined };
  await next.append({ hardState, entries: entries(1, 2, 4), commitIndex: 0 });
  await next.append({ hardState: undefined, entries: entries(3, 4, 4), commitIndex: 0 });
  assert.deepEqual((await reopened(disk)).hardState, hardState);
});

testOnEveryDisk("an entry with an existing index replaces all later entries", async (disk) => {
  const log = await freshLog(disk);
  await append(log, entries(1, 10, 1));
  await append(log, entries(4, 5, 2));
  const whole = [...entries(1, 3, 1), ...entries(4, 5, 2)];
  assert.deepEqual(await log.read(1, 99, Infinity), whole);
  const found = await reopened(disk);
  assert.deepEqual(found.entries, whole);
  assert.deepEqual(found.termRuns, [{ index: 1, term: 1 }, { index: 4, term: 2 }]);
});

testOnEveryDisk("the first entry can be replaced", async (disk) => {
  const log = await freshLog(disk);
  await append(log, entries(1, 3, 1));
  await append(log, entries(1, 1, 2));
  assert.deepEqual((await reopened(disk)).entries, entries(1, 1, 2));
});

testOnEveryDisk("large entries replace small ones and vice versa", async (disk) => {
  const log = await freshLog(disk);
  await append(log, entries(1, 4, 1, 300 * 1024));
  await append(log, entries(2, 3, 2, 1));
  await append(log, [entry(3, 3, 300 * 1024)]);
  const found = await reopened(disk);
  assert.deepEqual(found.entries, [
    entry(1, 1, 300 * 1024),
    entry(2, 2, 1),
    entry(3, 3, 300 * 1024),
  ]);
});

const SIZES = {
  "no byte": 0,
  "1 byte": 1,
  "one value less its header": STORAGE_LIMITS.valueBytes - 18,
  "exactly one value": STORAGE_LIMITS.valueBytes,
  "512 KiB": 512 * 1024,
};
for (const [name, size] of Object.entries(SIZES)) {
  testOnEveryDisk(`recovers an entry of ${name} between others`, async (disk) => {
    const log = await freshLog(disk);
    const written = [entry(1), entry(2, 1, size), entry(3)];
    await append(log, written);
    assert.deepEqual(await log.read(1, 3, Infinity), written);
    assert.deepEqual((await reopened(disk)).entries, written);
  });
}

testOnEveryDisk("appends a batch that needs several atomic writes", async (disk) => {
  const log = await freshLog(disk);
  const many = entries(1, 3 * STORAGE_LIMITS.atomicMutations, 1, 1);
  await append(log, many);
  const large = entries(many.length + 1, many.length + 5, 1, 512 * 1024);
  await append(log, large);
  const found = await reopened(disk);
  assert.equal(found.lastIndex, many.length + 5);
  assert.deepEqual(found.entries, [...many, ...large]);
});

testOnEveryDisk("one entry replaces a long tail", async (disk) => {
  const log = await freshLog(disk);
  await append(log, entries(1, 2_000));
  await append(log, [entry(11, 2)]);
  assert.deepEqual((await reopened(disk)).entries, [...entries(1, 10), entry(11, 2)]);
});

testOnEveryDisk("rejects entries that leave a gap after the log", async (disk) => {
  const log = await freshLog(disk);
  await append(log, entries(1, 3));
  await assert.rejects(append(log, [entry(5)]), FatalError);
});

testOnEveryDisk("rejects entries with a gap between them", async (disk) => {
  const log = await freshLog(disk);
  await assert.rejects(append(log, [entry(1), entry(3)]), FatalError);
});

testOnEveryDisk("recovers the commit index, but none beyond the last entry", async (disk) => {
  const log = await freshLog(disk);
  await append(log, entries(1, 10), 7);
  const found = await reopened(disk);
  assert.deepEqual([found.commitIndex, found.committed], [7, 7]);
  await append(found.log, entries(11, 12), 99);
  assert.equal((await reopened(disk)).commitIndex, 12);
});

testOnEveryDisk("a read is limited by bytes but returns at least one entry", async (disk) => {
  const log = await freshLog(disk);
  const all = entries(1, 10, 1, 100);
  await append(log, all);
  assert.deepEqual(await log.read(3, 5, Infinity), all.slice(2, 5));
  assert.deepEqual(await log.read(3, 10, 250), all.slice(2, 4));
  assert.deepEqual(await log.read(3, 10, 200), all.slice(2, 4));
  assert.deepEqual(await log.read(3, 10, 1), all.slice(2, 3));
  assert.deepEqual(await log.read(9, 99, Infinity), all.slice(8));
});

testOnEveryDisk("a read outside the log returns nothing", async (disk) => {
  const log = await freshLog(disk);
  assert.deepEqual(await log.read(1, 5, Infinity), []);
  await append(log, entries(1, 10));
  await log.compact({ index: 4, term: 1 });
  assert.deepEqual(await log.read(11, 12, Infinity), []);
  assert.deepEqual(await log.read(4, 10, Infinity), []);
  assert.deepEqual(await log.read(5, 6, Infinity), entries(5, 6));
});

testOnEveryDisk("a compacted log starts after its base and accepts new entries", async (disk) => {
  const log = await freshLog(disk);
  await append(log, [...entries(1, 5, 1), ...entries(6, 10, 3)], 10);
  await log.compact({ index: 6, term: 3 });
  await append(log, entries(11, 12, 3), 10);
  const found = await reopened(disk);
  assert.deepEqual(found.base, { index: 6, term: 3 });
  assert.deepEqual(found.termRuns, [{ index: 7, term: 3 }]);
  assert.deepEqual(found.entries, entries(7, 12, 3));
  assert.equal(found.commitIndex, 10);
});

testOnEveryDisk(
  "a log can be compacted up to its last entry and accepts new ones",
  async (disk) => {
    const log = await freshLog(disk);
    await append(log, entries(1, 10, 2));
    await log.compact({ index: 10, term: 2 });
    const empty = await reopened(disk);
    assert.deepEqual([empty.base, empty.lastIndex, empty.entries], [
      { index: 10, term: 2 },
      10,
      [],
    ]);
    await append(empty.log, [entry(11, 2)]);
    assert.deepEqual((await reopened(disk)).entries, [entry(11, 2)]);
  },
);

testOnEveryDisk("compaction up to an earlier index changes nothing", async (disk) => {
  const log = await freshLog(disk);
  await append(log, entries(1, 10));
  await log.compact({ index: 8, term: 1 });
  await log.compact({ index: 8, term: 1 });
  await log.compact({ index: 3, term: 1 });
  const found = await reopened(disk);
  assert.deepEqual([found.base, found.entries], [{ index: 8, term: 1 }, entries(9, 10)]);
});

testOnEveryDisk("compacts large entries with several atomic writes", async (disk) => {
  const log = await freshLog(disk);
  await append(log, entries(1, 2_500, 1, 1));
  await append(log, entries(2_501, 2_504, 1, 400 * 1024));
  await log.compact({ index: 2_503, term: 1 });
  const found = await reopened(disk);
  assert.deepEqual([found.base.index, found.lastIndex], [2_503, 2_504]);
  assert.deepEqual(found.entries, [entry(2_504, 1, 400 * 1024)]);
});

testOnEveryDisk("entries after the base can be replaced", async (disk) => {
  const log = await freshLog(disk);
  await append(log, entries(1, 10, 1));
  await log.compact({ index: 5, term: 1 });
  await append(log, entries(6, 7, 2));
  await assert.rejects(append(log, [entry(5, 3)]), FatalError);
  assert.deepEqual((await reopened(disk)).entries, entries(6, 7, 2));
});

testOnEveryDisk("a reset to a later index removes all entries and keeps the vote", async (disk) => {
  const log = await freshLog(disk);
  await log.append({
    hardState: { term: 2, votedFor: nodeId(3) },
    entries: entries(1, 10, 2),
    commitIndex: 4,
  });
  await log.reset({ index: 500, term: 2 });
  const found = await reopened(disk);
  assert.deepEqual(found.base, { index: 500, term: 2 });
  assert.deepEqual([found.lastIndex, found.entries, found.termRuns], [500, [], []]);
  assert.deepEqual(found.hardState, { term: 2, votedFor: 3 });
  await append(found.log, entries(501, 503, 2));
  assert.deepEqual((await reopened(disk)).entries, entries(501, 503, 2));
});

testOnEveryDisk(
  "a reset to an earlier index removes all entries",
  async (disk) => {
    const log = await freshLog(disk);
    await append(log, entries(1, 100, 1), 10);
    await log.reset({ index: 50, term: 2 });
    const found = await reopened(disk);
    assert.deepEqual([found.base, found.lastIndex], [{ index: 50, term: 2 }, 50]);
    assert.ok(found.commitIndex <= 50);
    await append(found.log, entries(51, 52, 2));
    assert.equal((await reopened(disk)).lastIndex, 52);
  },
);

testOnEveryDisk("a second recovery has the same result", async (disk) => {
  const log = await freshLog(disk);
  await append(log, entries(1, 5), 3);
  await log.compact({ index: 2, term: 1 });
  const once = await recover(log);
  assert.deepEqual(await recover(log), once);
  await append(log, [entry(6)]);
  assert.equal((await reopened(disk)).lastIndex, 6);
});
