import assert from "node:assert/strict";
import { join } from "@std/path";
import { FatalError, nodeId } from "../../../base/mod.ts";
import type { HardState } from "../../raft/mod.ts";
import { type LogMark, LogMarkFile } from "./log_mark_file.ts";

const NO_VOTE: HardState = { term: 0, votedFor: undefined };
const VOTED: HardState = { term: 4, votedFor: nodeId(2) };

function mark(index: number, rest: Partial<LogMark> = {}): LogMark {
  return { index, checksum: 1_000 + index, commitIndex: index - 1, hardState: VOTED, ...rest };
}

/** Runs `body` with a function that reopens the same file. */
function testMark(name: string, body: (reopen: () => LogMarkFile, path: string) => void): void {
  Deno.test(name, () => {
    const directory = Deno.makeTempDirSync({ prefix: "conveyor-" });
    const path = join(directory, "log.mark");
    let open: LogMarkFile | undefined;
    try {
      body(() => {
        open?.close();
        open = undefined;
        return open = new LogMarkFile(path);
      }, path);
    } finally {
      open?.close();
      Deno.removeSync(directory, { recursive: true });
    }
  });
}

/** Whether a log with the entries of `mark`, ending at `last`, passes the check. */
function accepts(marks: LogMarkFile, last: number, hardState = VOTED, offset = 1_000): boolean {
  try {
    marks.verify(last, (index) => index <= last ? offset + index : undefined, hardState);
    return true;
  } catch (error) {
    assert.ok(error instanceof FatalError);
    return false;
  }
}

function damage(path: string, at: number): void {
  const bytes = Deno.readFileSync(path);
  bytes[at]! ^= 1;
  Deno.writeFileSync(path, bytes);
}

testMark("a new mark accepts an empty log", (reopen) => {
  assert.ok(accepts(reopen(), 0, NO_VOTE));
  assert.equal(reopen().commitIndex, 0);
});

testMark("a log passes if it is at least as long as the mark", (reopen) => {
  reopen().write(mark(10));
  const marks = reopen();
  assert.deepEqual([9, 10, 11].map((last) => accepts(marks, last)), [false, true, true]);
  assert.equal(marks.commitIndex, 9);
});

testMark("a different entry at the marked index is detected", (reopen) => {
  reopen().write(mark(10));
  assert.ok(!accepts(reopen(), 10, VOTED, 2_000));
});

testMark("a compacted entry is not compared", (reopen) => {
  reopen().write(mark(10));
  reopen().verify(20, () => undefined, VOTED);
});

testMark("a lost vote is detected, a newer one is accepted", (reopen) => {
  const marks = reopen();
  marks.write(mark(1));
  const states = [
    { term: 3, votedFor: nodeId(2) },
    { term: 4, votedFor: undefined },
    { term: 4, votedFor: nodeId(3) },
    VOTED,
    { term: 5, votedFor: undefined },
  ];
  assert.deepEqual(states.map((state) => accepts(marks, 1, state)), [
    false,
    false,
    false,
    true,
    true,
  ]);
  marks.write(mark(1, { hardState: { term: 4, votedFor: undefined } }));
  assert.ok(accepts(marks, 1, VOTED), "the node crashed between writing the vote and the mark");
});

testMark("the newest of the two slots is used", (reopen) => {
  for (let index = 1; index <= 5; index++) {
    reopen().write(mark(index));
    assert.ok(!accepts(reopen(), index - 1));
    assert.ok(accepts(reopen(), index));
  }
});

testMark("if one slot is damaged, the other one is used", (reopen, path) => {
  const marks = reopen();
  marks.write(mark(1));
  marks.write(mark(2));
  damage(path, 3);
  assert.deepEqual([0, 1].map((last) => accepts(reopen(), last)), [false, true]);
});

testMark("a file with two damaged slots is rejected", (reopen, path) => {
  const marks = reopen();
  marks.write(mark(1));
  marks.write(mark(2));
  damage(path, 3);
  damage(path, 60);
  assert.throws(reopen, FatalError);
});

testMark("a file whose first write was lost accepts an empty log", (reopen, path) => {
  reopen().write(mark(1));
  Deno.writeFileSync(path, new Uint8Array(96));
  assert.ok(accepts(reopen(), 0, NO_VOTE));
});

testMark("writeDurably replaces both slots", (reopen, path) => {
  const marks = reopen();
  marks.write(mark(9));
  marks.write(mark(10));
  marks.writeDurably({ index: 5, checksum: 1_005, hardState: VOTED });
  for (const at of [3, 60]) {
    damage(path, at);
    assert.deepEqual([4, 5].map((last) => accepts(reopen(), last)), [false, true]);
    assert.equal(reopen().commitIndex, 5);
    damage(path, at);
  }
});
