import assert from "node:assert/strict";
import { findHistory, type History, type Observation, type StreamState } from "./history.ts";
import { NO_ID, type Position } from "./position.ts";

/** The changes to a stream of five entries, of which three were read. */
type Case = {
  readonly position?: Partial<Position>;
  readonly state?: Partial<StreamState>;
  readonly seen?: Partial<Observation>;
  readonly expected: History;
};

const idOf = (number: number): string => `1700000000000-${number}`;
const GONE: Partial<Observation> = { checksum: undefined };

function continued(lostCount: number | undefined, passedCount: number | undefined): History {
  return { kind: "continued", lostCount, passedCount };
}

const CASES: Readonly<Record<string, Case>> = {
  "nothing has changed": { expected: continued(0, 3) },
  "the rest exceeds a page": { seen: { restCount: undefined }, expected: continued(0, 3) },
  "read entries are trimmed": {
    state: { firstId: idOf(4), length: 2 },
    seen: GONE,
    expected: continued(0, 3),
  },
  "an unread entry is trimmed": {
    state: { firstId: idOf(5), length: 1 },
    seen: GONE,
    expected: continued(1, 4),
  },
  "all entries are trimmed": {
    state: { firstId: undefined, length: 0 },
    seen: GONE,
    expected: continued(2, 5),
  },
  "an unread entry is deleted": {
    state: { deletedId: idOf(4), length: 4 },
    seen: { restCount: 1 },
    expected: continued(1, 4),
  },
  "the last read entry is deleted": {
    state: { deletedId: idOf(3), length: 4 },
    seen: GONE,
    expected: continued(0, 3),
  },
  "a position without a count is trimmed": {
    position: { passedCount: undefined },
    state: { firstId: idOf(5), length: 1 },
    seen: GONE,
    expected: continued(undefined, 4),
  },
  "the time of since has not come": {
    position: { after: idOf(9), checksum: undefined, passedCount: undefined },
    expected: continued(0, undefined),
  },
  "the last read entry has other content": {
    seen: { checksum: 8 },
    expected: { kind: "replaced" },
  },
  "the key is deleted": {
    state: { exists: false, firstId: undefined, lastId: NO_ID, length: 0, addedCount: 0 },
    seen: GONE,
    expected: { kind: "replaced" },
  },
  "a new stream has later ids": {
    state: { firstId: idOf(8), lastId: idOf(9), length: 2, addedCount: 2 },
    seen: GONE,
    expected: { kind: "replaced" },
  },
  "the newest entries are lost": {
    state: { lastId: idOf(2), length: 2, addedCount: 2 },
    seen: { checksum: undefined, restCount: 0 },
    expected: { kind: "set_back" },
  },
  "new entries follow lost ones": { seen: GONE, expected: { kind: "set_back" } },
};

for (const [name, { position, state, seen, expected }] of Object.entries(CASES)) {
  Deno.test(`the history of a stream: ${name}`, () => {
    const history = findHistory(
      {
        version: 1,
        stream: "s",
        start: NO_ID,
        after: idOf(3),
        checksum: 7,
        passedCount: 3,
        floor: "0",
        ...position,
      },
      {
        state: {
          exists: true,
          length: 5,
          addedCount: 5,
          firstId: idOf(1),
          lastId: idOf(5),
          deletedId: NO_ID,
          ...state,
        },
        checksum: 7,
        restCount: 2,
        ...seen,
      },
    );
    assert.deepEqual(history, expected);
  });
}
