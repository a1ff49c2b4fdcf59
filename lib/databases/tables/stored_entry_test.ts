import assert from "node:assert/strict";
import { decodePosition, type Origin, positionEncoder } from "./cursor.ts";
import type { SnapshotColumn } from "./snapshot.ts";
import { alignEntry, toEntry, toSeen } from "./stored_entry.ts";
import { compareColumns } from "./table_rules.ts";

const ORIGIN: Origin = { name: "db.public.t", oid: "7", files: ["8", null] };

function column(name: string): SnapshotColumn {
  return { name, type: "t", isNullable: false, sql: name, textSql: name };
}

Deno.test("a converted position loses included columns, and gets the order of its cursor", () => {
  const entry = toEntry({ cursor: ["1", "2", "3"], origin: undefined }, ["2024", "at", "note"]);
  const { cursor, position } = alignEntry(entry, ["at", "2024"].map(column), ["note"]);
  assert.deepEqual([cursor, position], [["at", "2024"], ["2", "1"]]);
});

Deno.test("the position of the widest table shows a retyped column", () => {
  const columns = Array.from({ length: 1_600 }, (_, i) => column(`c${i}`));
  const seen = toSeen({
    ...toEntry({ cursor: ["1"], origin: ORIGIN }, ["c0"]),
    columns: columns.map(({ name, type }) => [name, type]),
    recent: new Array(200).fill("0123456789"),
  });
  const stored = decodePosition(positionEncoder(["c0"], ORIGIN, seen)(["1"])!, ["c0"], []);
  const findChanged = (now: SnapshotColumn[]): readonly string[] =>
    compareColumns(toEntry(stored, ["c0"], now).columns ?? [], now).changed;
  assert.deepEqual(findChanged(columns), []);
  assert.ok(findChanged(columns.with(9, { ...column("c9"), type: "u" })).includes("c9"));
});
