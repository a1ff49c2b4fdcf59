import assert from "node:assert/strict";
import type { TableLoad } from "../../steps/loads.ts";
import type { Origin } from "./cursor.ts";
import {
  type Answers,
  type CursorTraits,
  decideWithKey,
  decideWithoutKey,
  type Decision,
  describeDropped,
  type KnownTable,
} from "./change_rules.ts";
import type { Newest } from "./cursor_queries.ts";
import type { SnapshotColumn } from "./snapshot.ts";

/** The changes to a table that is as the last run has left it. */
type Situation = {
  readonly known?: Partial<KnownTable>;
  readonly earlier?: Partial<TableLoad>;
  readonly traits?: Partial<CursorTraits>;
  /** The queries that the decision needs, and no others. */
  readonly answers?: Partial<Answers>;
};

function column(name: string): SnapshotColumn {
  return { name, type: "t", isNullable: false, sql: name, textSql: name };
}

const AT = column("at");
const ID = column("id");
const ORIGIN: Origin = { name: "db.public.t", oid: "1", files: ["10", "20"] };
const LAST = ["2026-03-01 10:00:00", "5"];
const SAME: Newest = { cursor: LAST, isNew: false, isReached: true };
const NEWER: Newest = { cursor: ["2026-03-02 10:00:00", "6"], isNew: true, isReached: true };
const OLDER: Newest = { cursor: ["2026-02-01 10:00:00", "1"], isNew: false, isReached: false };
const ADDED: Partial<Answers> = { recent: ["a", "b"], newest: NEWER, doubtful: ["a"] };
const CHANGED: Partial<Answers> = { recent: ["b"], newest: SAME, doubtful: ["b"] };
const NO_LATE_ROWS: Partial<Answers> = { newest: SAME, lateCount: 0 };
const DROPPED: Partial<TableLoad> = { columns: [["at", "t"], ["id", "t"], ["old", "t"]] };
const FROM_0_6: Partial<TableLoad> = { columns: undefined, recent: undefined };

function tableOf({ known, earlier }: Situation): KnownTable {
  return {
    table: { name: { schema: "public", name: "t" }, columns: [AT, ID] },
    method: { kind: "cursor", key: ["id"], given: [AT], cursor: [AT, ID] },
    facts: ORIGIN,
    earlier: {
      kind: "table",
      id: "1",
      name: "t",
      rows: 5,
      columns: [["at", "t"], ["id", "t"]],
      cursor: ["at", "id"],
      position: LAST,
      origin: ORIGIN,
      recent: ["a"],
      ...earlier,
    },
    target: undefined,
    targetColumns: undefined,
    ...known,
  };
}

function decide(situation: Situation): Decision {
  const { traits, answers = {} } = situation;
  const given: Partial<Answers> = {};
  for (;;) {
    const next = decideWithKey(
      tableOf(situation),
      { overlapMs: 0, hasClock: true, ...traits },
      given,
    );
    if (next.kind !== "ask") {
      assert.deepEqual(given, answers);
      return next;
    }
    assert.ok(next.query in answers && !(next.query in given), `needless query ${next.query}`);
    Object.assign(given, { [next.query]: answers[next.query] });
  }
}

const UNCHANGED: Decision = { kind: "unchanged" };

function all(reason?: string): Decision {
  return { kind: "read_all", reason };
}

function after(last: readonly string[], newest?: Newest): Decision {
  return { kind: "continue", range: { last, newest: newest?.cursor, hasDoubt: false } };
}

function around(last: readonly string[]): Decision {
  return { kind: "continue", range: { last, newest: undefined, hasDoubt: true } };
}

const CASES: Readonly<Record<string, Situation & { readonly expected: Decision }>> = {
  "a first run": { known: { earlier: undefined }, expected: all() },
  "a table that is still empty": {
    earlier: { position: undefined },
    answers: { hasRowsBeyond: false },
    expected: UNCHANGED,
  },
  "the first rows": {
    earlier: { position: undefined },
    answers: { hasRowsBeyond: true },
    expected: all(),
  },
  "the same rows": { answers: { recent: ["a"] }, expected: UNCHANGED },
  "a new row": { answers: ADDED, expected: after(LAST, NEWER) },
  "many new rows": { answers: { ...ADDED, recent: null }, expected: after(LAST, NEWER) },
  "a row with null in the cursor": {
    answers: { ...ADDED, newest: SAME, hasRowsBeyond: true },
    expected: after(LAST),
  },
  "a changed row with the last value": { answers: CHANGED, expected: around(LAST) },
  "too many rows with the last value": {
    answers: { recent: null, newest: SAME, doubtful: null },
    expected: around(LAST),
  },
  "a changed row with the last id": {
    known: { method: { kind: "cursor", key: ["id"], given: [ID], cursor: [ID] } },
    earlier: { cursor: ["id"], position: ["5"] },
    answers: CHANGED,
    expected: all("the row at its last position has changed"),
  },
  "a deleted last row, by time": {
    answers: { recent: [], newest: OLDER, doubtful: [], hasRowsBeyond: false },
    expected: UNCHANGED,
  },
  "a deleted last row, by a counter": {
    traits: { hasClock: false },
    answers: { recent: [], newest: OLDER },
    expected: all("it ends before its last position"),
  },
  "an empty target": {
    known: { target: "empty" },
    expected: all("its target is missing or empty"),
  },
  "a changed target": {
    known: { target: "changed" },
    answers: { newest: SAME, doubtful: ["a"] },
    expected: after(LAST),
  },
  "another cursor": { earlier: { cursor: ["id"] }, expected: all("it has another cursor or key") },
  "a new column and a new type": {
    earlier: { columns: [["id", "other"]] },
    expected: all('it has the new or changed columns "at", "id"'),
  },
  "a dropped column": {
    earlier: DROPPED,
    answers: { newest: SAME, doubtful: ["a"] },
    expected: after(LAST),
  },
  "a new table of that name": {
    known: { facts: { ...ORIGIN, oid: "2" } },
    expected: all("it was created again"),
  },
  "a restarted identity": {
    known: { facts: { ...ORIGIN, files: ["11", "21"] } },
    expected: all("it was truncated or rewritten"),
  },
  "a rewritten table with its old rows": {
    known: { facts: { ...ORIGIN, files: ["11", "20"] } },
    answers: ADDED,
    expected: after(LAST, NEWER),
  },
  "a rewritten table with other rows": {
    known: { facts: { ...ORIGIN, files: ["11", "20"] } },
    answers: CHANGED,
    expected: all("it was truncated or rewritten"),
  },
  "no hashes, and no late row": {
    earlier: { recent: undefined },
    answers: { ...NO_LATE_ROWS, hasRowsBeyond: false },
    expected: UNCHANGED,
  },
  "no hashes, and a late row": {
    earlier: { recent: undefined },
    answers: { newest: SAME, lateCount: 1 },
    expected: around(LAST),
  },
  "no hashes, and an overlap": {
    earlier: { recent: undefined },
    traits: { overlapMs: 1 },
    answers: { newest: SAME },
    expected: around(LAST),
  },
  "no hashes, and the number of a batch": {
    earlier: { recent: undefined, position: ["7", "5"] },
    answers: { newest: SAME },
    expected: around(["7", "5"]),
  },
  "a number from 0.6.0": {
    earlier: { ...FROM_0_6, position: ["7", "5"] },
    answers: NO_LATE_ROWS,
    expected: after(["7", "5"]),
  },
  "a day from 0.6.0": {
    earlier: { ...FROM_0_6, position: ["2026-03-01", "5"] },
    answers: { newest: SAME },
    expected: around(["2026-03-01", "5"]),
  },
  "a target from 0.6.0 that lacks a column": {
    known: { targetColumns: ["ID"] },
    earlier: FROM_0_6,
    expected: all('it has the new or changed column "at"'),
  },
};

for (const [name, { expected, ...situation }] of Object.entries(CASES)) {
  Deno.test(`the rows to read with a key: ${name}`, () =>
    assert.deepEqual(decide(situation), expected));
}

Deno.test("without a key, rows are read again only if the position is given up", () => {
  const cases = [
    [{}, true, SAME, undefined],
    [{}, true, undefined, undefined],
    [{}, true, NEWER, { last: LAST, newest: NEWER.cursor }],
    [{}, false, OLDER, { last: undefined, newest: OLDER.cursor }],
    [{}, false, undefined, { last: undefined, newest: undefined }],
    [DROPPED, true, SAME, { last: LAST, newest: undefined }],
  ] as const;
  for (const [earlier, keepsPosition, newest, range] of cases) {
    assert.deepEqual(
      decideWithoutKey(tableOf({ earlier }), keepsPosition, newest),
      range && { ...range, hasDoubt: false },
    );
  }
});

Deno.test("a dropped column gets a note", () => {
  assert.deepEqual(describeDropped(tableOf({})), []);
  assert.match(
    describeDropped(tableOf({ earlier: DROPPED })).join(),
    /no longer has the column "old"/,
  );
});
