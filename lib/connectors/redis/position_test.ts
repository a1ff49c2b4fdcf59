import assert from "node:assert/strict";
import { decodePosition, encodePosition } from "../../steps/servers/stream_progress.ts";
import type { ResumePoint } from "../../steps/step.ts";
import {
  earliestOffset,
  idBefore,
  isBefore,
  NO_ID,
  numberOf,
  POSITION,
  type Position,
  rewind,
  timeOf,
} from "./position.ts";

const UNREAD: Position = { version: 1, stream: "s", start: "5-1", after: "5-1", floor: "0" };

function pointOf(changes: Partial<Position>): ResumePoint {
  return { sequence: 9_000_000n, position: encodePosition({ ...UNREAD, ...changes }) };
}

Deno.test("ids are ordered as two integers of 64 bits", () => {
  const ids = [NO_ID, "9-2", "9-10", "9-18446744073709551614", idBefore(10), "10-0"];
  for (const [i, a] of ids.entries()) {
    for (const [j, b] of ids.entries()) assert.equal(isBefore(a, b), i < j, `${a}, ${b}`);
  }
  assert.equal(idBefore(0), NO_ID);
});

Deno.test("an id has an exact number, or none", () => {
  assert.equal(numberOf("0-1"), 1n);
  assert.equal(numberOf("7999999999999-999999"), 7_999_999_999_999_999_999n);
  assert.equal(numberOf("1-1000000"), 0n);
  assert.equal(numberOf("8000000000000-0"), 0n);
});

Deno.test("only an id from a clock has a time", () => {
  assert.equal(timeOf("999999999999-0"), undefined);
  assert.equal(timeOf("1000000000000-3"), 1e12);
  assert.equal(timeOf("8000000000000-0"), undefined);
});

Deno.test("a rewind continues after its offset, not before the start, and forgets the last entry", () => {
  const current = pointOf({ after: "9-0", checksum: 7, passedCount: 4 });
  for (const [id, after] of [["7-3", "7-3"], ["5-2", "5-2"], ["5-0", "5-1"]] as const) {
    const { sequence, position } = rewind(current, numberOf(id));
    assert.equal(sequence, numberOf(id));
    assert.deepEqual(decodePosition(POSITION, position), { ...UNREAD, after });
  }
});

Deno.test("no rewind reaches numbers that were counted", () => {
  assert.equal(earliestOffset(pointOf({})), 0n);
  assert.equal(earliestOffset(pointOf({ floor: "40" })), 41n);
});
