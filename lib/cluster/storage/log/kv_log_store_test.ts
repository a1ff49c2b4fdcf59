import assert from "node:assert/strict";
import { join } from "@std/path";
import { FatalError, integerBetween, seededRng, STORAGE_LIMITS } from "../../../base/mod.ts";
import type { Entry } from "../../raft/mod.ts";
import {
  append,
  type Contents,
  entries,
  entry,
  recover,
} from "../../../../tests/support/storage/entries.ts";
import { encodedBytes } from "./entry_codec.ts";
import { KvLogStore } from "./kv_log_store.ts";
import { LogMarkFile } from "./log_mark_file.ts";
import { MemoryLogStore } from "../../../../tests/support/storage/memory/mod.ts";

type Database = {
  readonly kv: Deno.Kv;
  /** Recovers the log like a new process, which can commit `commits` times until it crashes. */
  open(commits?: number): Promise<{ readonly log: KvLogStore; readonly found: Contents }>;
};

class Crash extends Error {}

/** Fails at the commit after the given number of commits. */
function crashingKv(kv: Deno.Kv, commits: number): Deno.Kv {
  const atomic = () => {
    const operation = kv.atomic();
    const { commit } = operation;
    operation.commit = () => {
      if (commits-- <= 0) throw new Crash();
      return commit.call(operation);
    };
    return operation;
  };
  return { get: kv.get.bind(kv), list: kv.list.bind(kv), atomic } as unknown as Deno.Kv;
}

async function withDatabase(body: (database: Database) => Promise<void>): Promise<void> {
  const dir = await Deno.makeTempDir({ prefix: "conveyor-" });
  const kv = await Deno.openKv(":memory:");
  let mark: LogMarkFile | undefined;
  try {
    await kv.set(["format"], 1);
    await body({
      kv,
      async open(commits = Infinity) {
        mark?.close();
        mark = new LogMarkFile(join(dir, "log.mark"));
        const log = new KvLogStore(crashingKv(kv, commits), mark);
        return { log, found: await recover(log) };
      },
    });
  } finally {
    mark?.close();
    kv.close();
    await Deno.remove(dir, { recursive: true });
  }
}

/** The keys of all values of the log. */
async function keysOf(kv: Deno.Kv): Promise<Deno.KvKey[]> {
  const keys: Deno.KvKey[] = [];
  for await (const { key } of kv.list({ prefix: ["log"] })) keys.push(key.slice(1));
  return keys;
}

/** An entry of this size on disk. */
function entryOf(index: number, bytes: number): Entry {
  return entry(index, 1, bytes - encodedBytes(entry(index, 1, 0)));
}

Deno.test("entries that are appended together share values up to the limit", () =>
  withDatabase(async ({ kv, open }) => {
    const { log } = await open();
    const half = STORAGE_LIMITS.valueBytes / 2;
    await append(log, entries(1, 100));
    await append(log, [entryOf(101, half), entryOf(102, half), entry(103)]);
    await append(log, [entryOf(104, half), entryOf(105, half + 1)]);
    await append(log, [entry(106), entryOf(107, STORAGE_LIMITS.valueBytes + 1), entry(108)]);
    assert.deepEqual(await keysOf(kv), [
      ...[[1], [101], [103], [104], [105]],
      ...[[106], [107], [107, 1], [108]],
    ]);
  }));

Deno.test("a group can be replaced and compacted from each of its entries on", async () => {
  for (let index = 4; index <= 8; index++) {
    await withDatabase(async ({ open }) => {
      const { log } = await open();
      for (const [first, last] of [[1, 3], [4, 7], [8, 9]]) {
        await append(log, entries(first!, last!));
      }
      await append(log, [entry(index, 2)]);
      const whole = [...entries(1, index - 1), entry(index, 2)];
      assert.deepEqual(await log.read(1, 99, Infinity), whole);
      await log.compact({ index: index - 2, term: 1 });
      assert.deepEqual(await log.read(index - 1, 99, Infinity), whole.slice(-2));
      assert.deepEqual((await open()).found.entries, whole.slice(-2));
    });
  }
});

Deno.test("random appends, replacements, compactions and reads match the log in memory", () =>
  withDatabase(async ({ open }) => {
    const rng = seededRng(5);
    const model = new MemoryLogStore();
    let { log } = await open();
    for (let term = 1; term <= 300; term++) {
      const { base, lastIndex } = await recover(model);
      const replaced = rng.next() < 0.4 ? integerBetween(rng, 0, 30) : 0;
      const first = Math.max(base.index, lastIndex - replaced) + 1;
      const batch = Array.from({ length: integerBetween(rng, 1, 20) }, (_, i) => {
        return entry(first + i, term, integerBetween(rng, 0, rng.next() < 0.1 ? 80_000 : 50));
      });
      const from = integerBetween(rng, base.index, first + batch.length);
      const to = integerBetween(rng, from, first + batch.length);
      const cut = rng.next() < 0.3 ? (await model.read(from, from, 1))[0] : undefined;
      for (const store of [model, log]) {
        await append(store, batch);
        if (cut !== undefined && cut.index < first) {
          await store.compact({ index: cut.index, term: cut.term });
        }
      }
      const maxBytes = integerBetween(rng, 0, 2_000);
      assert.deepEqual(await log.read(from, to, maxBytes), await model.read(from, to, maxBytes));
      if (rng.next() < 0.8) continue;
      const reopened = await open();
      assert.deepEqual(reopened.found, await recover(model));
      log = reopened.log;
    }
  }));

/** A group of seven entries and, to need several atomic operations, many groups of one. */
const STORED = entries(1, 7 + STORAGE_LIMITS.atomicMutations);

/** Crashes at the first commit of `change`, then at the second, and so on. Returns what is recovered. */
async function recoverFromCrashes(change: (log: KvLogStore) => Promise<void>): Promise<Contents[]> {
  const outcomes: Contents[] = [];
  for (let isComplete = false; !isComplete;) {
    await withDatabase(async ({ open }) => {
      const { log } = await open();
      await append(log, STORED.slice(0, 7));
      for (const one of STORED.slice(7)) await append(log, [one]);
      const { log: crashing } = await open(outcomes.length);
      isComplete = await change(crashing).then(() => true, (error) => {
        assert.ok(error instanceof Crash, `${error}`);
        return false;
      });
      outcomes.push((await open()).found);
    });
  }
  return outcomes;
}

Deno.test("a crash at any commit of a replacement leaves the start of the old log", async () => {
  const replacement = entries(5, 6, 2);
  const outcomes = await recoverFromCrashes((log) => append(log, replacement));
  const last = outcomes.pop();
  assert.deepEqual(last?.entries, [...STORED.slice(0, 4), ...replacement]);
  for (const { entries, lastIndex } of outcomes) {
    assert.deepEqual(entries, STORED.slice(0, lastIndex));
  }
  // Before and after the group is divided, after the first deletion, and after the last.
  const { length } = STORED;
  assert.deepEqual(outcomes.map(({ lastIndex }) => lastIndex), [length, length, 7, 4]);
});

Deno.test("a crash at any commit of a compaction leaves the end of the log", async () => {
  const to = { index: 5, term: 1 };
  const outcomes = await recoverFromCrashes((log) => log.compact(to));
  for (const { base, entries } of outcomes) assert.deepEqual(entries, STORED.slice(base.index));
  assert.deepEqual(outcomes.map(({ base }) => base.index), [0, 0, 5]);
});

Deno.test("a group that is lost while the node runs is noticed", () =>
  withDatabase(async ({ kv, open }) => {
    const { log } = await open();
    for (const first of [1, 4, 7]) await append(log, entries(first, first + 2));
    await kv.delete(["log", 4]);
    await assert.rejects(log.read(2, 9, Infinity), FatalError);
    await assert.rejects(log.compact({ index: 5, term: 1 }), /log entry 4 is missing/);
    await assert.rejects(append(log, [entry(6, 2)]), /log entry 4 is missing/);
    await assert.rejects(open(), /log entry 4 is missing/);
  }));
