import assert from "node:assert/strict";
import { NO_BYTES } from "../../base/mod.ts";
import { decodePosition, encodePosition } from "../../steps/servers/stream_progress.ts";
import type { ResumePoint } from "../../steps/step.ts";
import { countTrimmed, earliestOffset, POSITION, type Position, rewind } from "./position.ts";

const UNREAD: Position = {
  version: 1,
  stream: "s",
  created: "2026-01-01T00:00:00Z",
  base: 1_000,
  start: 10,
  after: 10,
  checked: 10,
};
const CURRENT: ResumePoint = {
  sequence: 1_050n,
  position: encodePosition({ ...UNREAD, after: 50, timeNs: "7", checked: 60 }),
};

Deno.test("only unread messages before the first one of the stream count as trimmed", () => {
  const cases: readonly [after: number, read: number[], first: number, count: number][] = [
    [0, [], 0, 0],
    [5, [], 1, 0],
    [5, [], 6, 0],
    [5, [], 7, 1],
    [5, [10, 11], 10, 4],
    [5, [6, 7], 10, 2],
    [5, [6, 7, 8, 9], 10, 0],
    [5, [4, 5], 10, 4],
  ];
  for (const [after, read, first, count] of cases) {
    const messages = read.map((sequence) => ({ sequence }));
    assert.equal(countTrimmed(after, messages, first), count, `${after}, [${read}], ${first}`);
  }
});

Deno.test("a rewind continues after its offset, not before the start, and checks for losses again", () => {
  for (const [offset, after] of [[1_020n, 20], [1_011n, 11], [1_009n, 10], [0n, 10]] as const) {
    const { sequence, position } = rewind(CURRENT, offset);
    assert.equal(sequence, offset);
    assert.deepEqual(decodePosition(POSITION, position), { ...UNREAD, after, checked: after });
  }
});

Deno.test("no rewind reaches a stream that was replaced", () => {
  assert.equal(earliestOffset(CURRENT), 1_000n);
});

Deno.test("an offset without a position can go back to 0", () => {
  const current: ResumePoint = { sequence: 5n, position: NO_BYTES };
  assert.equal(earliestOffset(current), 0n);
  assert.deepEqual(rewind(current, 2n), { sequence: 2n, position: NO_BYTES });
});
