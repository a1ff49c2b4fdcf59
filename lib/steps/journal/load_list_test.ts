import assert from "node:assert/strict";
import type { LoadSession, TableLoad } from "../mod.ts";
import { LoadList } from "./load_list.ts";
import { LoadProgress, toRanges } from "./load_progress.ts";

function sessionOn(stored: Map<string, string>): LoadSession {
  return {
    lock: (_, id) => Promise.resolve(stored.get(id)),
    update: (_, id, content) => Promise.resolve(void stored.set(id, content)),
    write: (_, rows) => Promise.resolve(rows.forEach((it) => stored.set(it.id, it.content))),
    clear: () => Promise.resolve(stored.clear()),
  };
}

/** A table with two parts of 5 rows. Its position is the number of the last row that is settled. */
function open(runId = "a") {
  const clock = { wall: () => 0, monotonic: () => 0 };
  const list = new LoadList({ id: "list", runId, target: "t", clock }, new Map(), false);
  list.put({ kind: "table", id: "t", name: "t", rows: 0, cursor: [] });
  const progress = new LoadProgress(0n, (id) => list.get(id));
  for (const base of [0, 5]) {
    progress.add({
      id: "t",
      count: 5,
      onSettled: (load, count) => ({ ...load, position: [`${base + count}`] }),
    });
  }
  return {
    list,
    progress,
    write: (stored: Map<string, string>, ...numbers: number[]) =>
      list.write(
        sessionOn(stored),
        () => progress.findChange(toRanges(numbers.length, (i) => numbers[i]!)),
      ),
    entry: () => [list.get("t")?.rows, Number((list.get("t") as TableLoad).position ?? 0)],
  };
}

Deno.test("a position passes a dead letter only when that is stored", async () => {
  const stored = new Map();
  const { write, entry, progress } = open();
  (await write(stored, 1, 2, 4, 5, 6))();
  assert.deepEqual(entry(), [5, 2]);
  progress.addDead([3]);
  (await write(stored, 7))();
  assert.deepEqual(entry(), [6, 7]);
});

Deno.test("the head shows whether a commit without an answer has succeeded", async () => {
  const stored = new Map();
  const { list, write, entry, progress } = open();
  await write(new Map(), 1, 2);
  assert.equal(await list.resolve(sessionOn(stored)), false);
  assert.deepEqual([entry(), progress.hasDone([0, 2])], [[0, 0], false]);
  await write(stored, 1, 2);
  await assert.rejects(write(stored, 1, 2), /has succeeded/);
  assert.deepEqual([entry(), progress.hasDone([0, 2])], [[2, 2], true]);
});

Deno.test("of two runs with one list, the second cannot write", async () => {
  const stored = new Map();
  (await open("a").write(stored, 1))();
  await assert.rejects(open("b").write(stored, 1), /another run has written/);
});
